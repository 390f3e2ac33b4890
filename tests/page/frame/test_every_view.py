"""Every view on the screen of a phone; web/testing/views.mjs finds and checks them.

To look at them, set OUTCRY_PAGE_SCREENSHOTS to a folder.
"""

import json
import os
import re
import subprocess

import pytest

from outcry.features.outcomes.types.actions import OpenOutcome
from outcry.testing import local_node
from tests.features.funds.local_fund import open_fund
from tests.features.outcomes.local import add_feed, send, trader_of
from tests.page.browser import AXE, NO_CHROMIUM, PHONE, chromium, forbid_higher_priorities
from tests.page.shop.shopping import draft
from tests.page.wallets.packages import FOLDER, NODE, ROOT, install_packages


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with local_node(tmp_path_factory.mktemp("network"), proven=True) as running:
        open_fund(running)
        feed = add_feed(running, closes_ms=10**8, at_ms=2 * 10**8, deadline_ms=3 * 10**8)
        with trader_of(running) as opener:
            send(opener, OpenOutcome(feed, 10, fee_max=10**12))
        yield running


@pytest.fixture(scope="module")
def starts(bob, rollup):
    """The addresses of the page's own list of pages, and of views to which no link leads."""
    source = (ROOT / "web/src/app/route.ts").read_text()
    pages = re.findall(r'"(\w+)"', re.search(r"PAGES = \[(.*?)\]", source, re.DOTALL)[1])
    bob.confirm(bob.sell("XOM-USD", "500", "1.01"))
    status = bob.wait_executed(bob.buy("XOM-USD", "20", "1.009").id)
    listing = bob.marketplace.publish(draft("Desk lamp"))
    others = [
        f"explorer/block/{status.height}",
        f"explorer/rollup/{rollup}",
        "explorer/account/bob",
        "explorer?search=nobody",
        f"shop/listing/{listing}",
        "trade/ETH-PERP",
    ]
    return [f"#/{path}" for path in (*pages, *others)]


@pytest.mark.skipif(not chromium() and not os.environ.get("CI"), reason=NO_CHROMIUM)
def test_every_view_opens_fits_the_screen_and_is_accessible(node, starts):
    install_packages()
    forbid_higher_priorities()
    folder = os.environ.get("OUTCRY_PAGE_SCREENSHOTS")
    settings = {
        "name": "chromium",
        "program": chromium(),
        "viewport": PHONE["viewport"],
        "url": node.url,
        "starts": starts,
        "axe": str(AXE),
        "screenshots": folder and f"{folder}/chromium-phone",
    }
    command = [NODE, FOLDER / "views.mjs", json.dumps(settings)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
