"""The rarer steps of a purchase in the page, and large files."""

import pytest
from playwright.sync_api import expect

from outcry.features.marketplace.service.reviews import ReviewOpener
from tests.page.shop.shopping import (
    card,
    check_out,
    draft,
    go,
    paid_number,
    pay_button,
    program,
    review,
    take,
)
from tests.page.trading import fact
from tests.page.wallet import funded

pytestmark = pytest.mark.long


@pytest.fixture(scope="module", autouse=True)
def _short_epochs():
    """Arbiters are drawn once in an epoch, which is a day on a node in this process."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("outcry.testing._genesis.DAY_S", 10)
        yield


@pytest.fixture(scope="module")
def seller(cluster):
    with program(cluster, funded(cluster.layout)) as trader:
        yield trader


def test_a_drawn_arbiter_rules_and_an_author_publishes_a_due_review(seller, sign_in, monkeypatch):
    monkeypatch.setattr(ReviewOpener, "note", lambda *_: None)
    shop, arbiter = seller.marketplace, sign_in(path="#/shop/sell/arbiter")
    arbiter.get_by_role("main").locator("fieldset button.primary").click()
    buyer = sign_in(path=f"#/shop/listing/{shop.publish(draft('Clock'))}")
    check_out(buyer)
    pay_button(buyer).click()
    number = paid_number(buyer)
    seller.confirm(shop.ship(number))
    take(buyer, "Open a dispute")
    go(arbiter, f"purchase/{number}")
    take(arbiter, "Rule", refund="15")
    expect(card(buyer, "Ruled").get_by_role("button").last).to_have_text("Give up the dispute")
    buyer.wallet.asked()
    take(buyer, "Give up the dispute")
    expect(fact(buyer, "Paid to the seller")).to_be_visible()
    assert buyer.wallet.asked() == ["eth_signTypedData_v4"]

    review(buyer, 2, "It ticks.")
    seller.confirm(shop.review(number, 3))
    take(buyer, "Publish my review")
    expect(card(buyer, "Reviews")).to_contain_text("It ticks.")
    expect(buyer.locator("html[data-is-whole='shop rooms']")).to_be_attached()  # both prefetched
