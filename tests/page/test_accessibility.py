"""The frame and its tabs, in the colours that the other tests do not look at."""

import re

from tests.page.browser import serious_faults
from tests.page.trading import press, show


def test_no_part_of_a_market_has_a_serious_fault_of_accessibility(sign_in):
    page = sign_in(path="#/trade/BTC-PERP", color_scheme="light")
    for tab in ("Trades", "Book", "Positions", "Balances"):
        show(page, tab)
        assert serious_faults(page) == [], tab
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    page.get_by_role("button", name=re.compile("^Use (light|dark) colours")).click()
    press(page, "Live")
    assert serious_faults(page) == []
