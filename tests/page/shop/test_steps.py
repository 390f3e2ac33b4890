"""The rarer steps of a purchase in the page, and large files."""

import random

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
from tests.page.trading import fact, press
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


def test_an_attachment_above_the_size_of_an_answer_is_saved(seller, visit, tmp_path):
    files = [tmp_path / "first.txt", tmp_path / "manual.pdf"]
    for file, size in zip(files, (9, 17 << 20), strict=True):
        file.write_bytes(random.randbytes(size))
    listing = seller.marketplace.publish(draft("Loom", attachments=files, is_premium=True))
    page = visit(path=f"#/shop/listing/{listing}")
    with page.expect_download() as saving:
        page.get_by_role("button", name="manual").click()
    assert saving.value.path().read_bytes() == files[1].read_bytes()


def test_a_delivery_that_is_too_large_for_a_tab_names_its_command(
    cluster, seller, sign_in, tmp_path
):
    wallet, shop = funded(cluster.layout), seller.marketplace
    with program(cluster, wallet) as other:
        movie, song = draft("Film", kind="digital"), draft("Song", kind="digital")
        sale = shop.buy(shop.quote(other.marketplace.publish(movie))).number
        bought = other.marketplace.buy(other.marketplace.quote(shop.publish(song))).number
    seller.confirm(shop.ship(bought, "Enjoy"))
    page = sign_in(wallet=wallet, path=f"#/shop/purchase/{bought}")
    large = {"content-length": str(2**28)}
    page.route("**/v1/files/*", lambda route: route.fulfill(headers=large))
    press(page, "Unlock with your wallet")
    expect(card(page, "Delivery")).to_contain_text(f"outcry shop download {bought}")
    with (tmp_path / "film").open("wb") as film:
        film.truncate(2**28)
    go(page, f"purchase/{sale}")
    take(page, "Accept order")
    press(page, "Mark as shipped")
    page.get_by_label("Files for the buyer").set_input_files(film.name)
    press(page.get_by_role("dialog"), "Mark as shipped")
    expect(page.get_by_role("dialog")).to_contain_text(f"outcry shop ship {sale} --file")
