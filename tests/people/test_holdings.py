"""The holdings of a person who uses every feature are complete."""

from unittest.mock import patch

import pytest

from outcry.features.outcomes.types.actions import OpenIndexOutcome
from outcry.features.proven.client.money import ProvenMoney
from outcry.node.risk.holdings import holding_sources
from outcry.storage import DAY_MS
from tests.all_features.findings import Violation
from tests.all_features.holdings import check_holdings
from tests.people.person import invested, network

pytestmark = pytest.mark.long

USD = 10**6
BROUGHT = 26_100 * USD  # dollars and ETH; XOM has no price
COSTS = 20 * USD  # at most: fees, and what her reward has paid to others


@pytest.fixture(scope="module")
def scene(tmp_path_factory):
    """Her holdings in the middle of a move between the ledgers, and the exchange at rest."""
    with network(tmp_path_factory.mktemp("network")) as node, invested(node) as ann:
        ann.confirm(ann.listings.open_market("ETH-USD", price_step="0.1", size_step="0.00001"))
        ann.confirm(ann.validators.delegate("v0", 5_000))
        at_ms, index = (node.time_ms // DAY_MS + 2) * DAY_MS, ann.grid("BTC-PERP").market
        ann.confirm(ann.batch([OpenIndexOutcome(index, at_ms, 1, USD)]))
        killed = patch.object(ProvenMoney, "_enter_proven", side_effect=InterruptedError)
        with killed, pytest.raises(InterruptedError):
            ann.proven.move("USD", 70)
        return ann.holdings(), node._validator.node.exchange


def test_all_that_she_has_brought_is_in_her_total_and_none_of_it_is_profit(scene):
    found, _ = scene
    assert found.unread == []
    assert BROUGHT - COSTS < found.total <= BROUGHT
    assert -COSTS < found.pnl.profit < 0
    assert [row.units for row in found.holdings if row.place == "transit"] == [70 * USD]


def test_a_feature_that_holds_money_and_reports_none_fails_the_check(scene):
    _, exchange = scene
    check_holdings(exchange)
    for source in holding_sources():
        with patch.object(source, "holdings", return_value=()), pytest.raises(Violation):
            check_holdings(exchange)
