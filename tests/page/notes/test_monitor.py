"""The page's view of funds, queues and the treasury."""

import pytest
from playwright.sync_api import expect

from outcry.client.synchronous import Trader
from outcry.devnet.cluster import Cluster
from outcry.features.funds.types.actions import AppointTreasury
from outcry.testing import local_node
from tests.features.funds.local_fund import FUND, open_fund, resolve
from tests.features.funds.service.test_monitor import SHARES, join
from tests.page.browser import PHONE, serious_faults
from tests.page.test_pages import fits


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("network")
    with local_node(folder, realtime=True) as node:
        open_fund(node)
        with (
            Trader.connect(node.url, node.wallet(USD=50)) as treasury,
            Trader.connect(node.url, node.wallet(XOM=500, USD=500)) as provider,
        ):
            for trader in (treasury, provider):
                trader.confirm(trader.authorize())
            resolve(node, AppointTreasury(treasury.address))
            treasury.confirm(treasury.funds.allocate(FUND, SHARES, dollars=20))
            join([provider], level=50)
        yield Cluster(folder)


def test_the_monitor_shows_alerts_queues_and_allocations_also_on_a_phone(visit):
    page = visit(path="#/funds", screen=PHONE)
    for card, text in {
        "Alerts": "The treasury has run out of a token.",
        "All funds": "XOM-USD",
        "Queues": "1 at level 50, wait over 1 h",
        "Treasury": "20.00 USD",
    }.items():
        expect(page.get_by_role("region", name=card)).to_contain_text(text)
    assert fits(page)
    assert serious_faults(page) == []
