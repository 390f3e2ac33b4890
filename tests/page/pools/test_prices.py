"""The price check, the list of pools, and resizing a position, in the page."""

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, serious_faults
from tests.page.test_liquidity import (  # noqa: F401
    FUNDS,
    cluster,
    expect_notice,
    field,
    folder,
    node,
    other_trader,
)
from tests.page.test_pages import fits
from tests.page.trading import Form, cell, confirm_terms, fact, number, press, rows
from tests.page.wallet import funded


def test_a_pool_far_from_the_index_gets_the_sdks_warning_in_each_form(node, cluster, sign_in):  # noqa: F811
    with other_trader(node) as trader:
        pools = trader.liquidity
        trader.confirm(pools.add(pools.plan("ETH-USD", 30, 40, {"USD": 200})))
        swap = pools.quote("0.1", "ETH", "USD").price_check
        order = trader.check_price("ETH-USD", "sell", "0.1", 40)
    page = sign_in(wallet=funded(cluster.layout, FUNDS), path="#/trade/ETH-USD")
    warning, box = page.locator(".price-check"), page.get_by_label("I accept this price")

    def expect_warning(check):
        expect(warning).to_contain_text(str(check).replace("of 3000", "of 3\u202f000"))

    Form(page).choose("Sell")
    Form(page).fill(price="40", size="0.1")
    expect_warning(order)
    page.get_by_role("link", name="Swap", exact=True).click()
    page.get_by_label("Token to pay").select_option("ETH")
    field(page, "You pay").fill("10")
    page.get_by_role("button", name="Use 5.").click()
    expect(fact(page, "Route")).to_have_text("ETH → USD")
    field(page, "You pay").fill("0.1")
    expect_warning(swap)
    press(page, "Swap")
    expect(box).to_be_focused()
    box.check()
    press(page, "Swap")
    confirm_terms(page)
    expect_notice(page, "Swapped 0.10 ETH")

    page.get_by_role("link", name="Earn").click()
    field(page, "ETH").fill("1")
    expect(warning).to_contain_text("You could lose about 2\u202f9")
    press(page, "Add liquidity")
    expect(box).to_be_focused()
    assert serious_faults(page) == []


def test_a_position_in_a_listed_pool_grows_and_shrinks(cluster, sign_in):  # noqa: F811
    wallet = funded(cluster.layout, {"USD": 10_000, "BTC": 1})
    page = sign_in(wallet=wallet, path="#/liquidity/XOM-USD", screen=PHONE)
    position, dialog = page.get_by_role("article"), page.get_by_role("dialog")
    pool = rows(page, "Pools", "BTC-USD")
    assert number(cell(pool, "Value locked")) == pytest.approx(120_000, rel=0.05)
    pool.get_by_role("link").click()
    expect(field(page, "BTC")).to_be_visible()
    field(page, "USD").fill("100.1")
    press(page, "Add liquidity")
    confirm_terms(page)
    press(position, "Add")
    field(dialog, "USD").fill("100")
    press(dialog, "Add liquidity")
    expect(fact(position, "Position holds")).to_contain_text("+ 200.")
    press(position, "Remove")
    dialog.get_by_role("slider").fill("99")
    expect(dialog).to_contain_text("Remove at most 9")
    dialog.get_by_role("radio", name="25%").check()
    assert serious_faults(page) == []
    press(dialog, "Remove")
    expect(fact(position, "Position holds")).to_contain_text("+ 150.")
    assert fits(page)
