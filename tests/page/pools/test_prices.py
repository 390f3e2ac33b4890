"""The price check, the list of pools, and resizing a position, in the page."""

import pytest
from playwright.sync_api import expect

from tests.page.browser import PHONE, fits, serious_faults
from tests.page.test_liquidity import (
    FUNDS,  # noqa: F401
    cluster,  # noqa: F401
    expect_notice,  # noqa: F401
    field,
    folder,  # noqa: F401
    node,  # noqa: F401
    other_trader,  # noqa: F401
)
from tests.page.trading import cell, confirm_terms, fact, number, press, rows
from tests.page.wallet import funded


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
