"""The price check in the forms for orders, swaps and liquidity."""

from playwright.sync_api import expect

from tests.page.browser import serious_faults
from tests.page.test_liquidity import (  # noqa: F401
    FUNDS,
    cluster,
    expect_notice,
    field,
    folder,
    node,
    other_trader,
)
from tests.page.trading import Form, confirm_terms, fact, press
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
