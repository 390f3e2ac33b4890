"""A network has up to 128 perpetual markets."""

import pytest

from outcry.client.synchronous import Trader
from outcry.consensus.participation.duties import OracleDuty
from outcry.features.perpetuals.service.oracle import reporting
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.prices import Price, PriceReport, decode_prices
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401


@pytest.fixture
def counted(monkeypatch):
    """The number of prices in each report that reaches the duty `oracle`."""
    found, see = [], OracleDuty.see

    def watched(duty, facts):
        found.extend(len(prices) for _, prices in facts.prices)
        see(duty, facts)

    monkeypatch.setattr(OracleDuty, "see", watched)
    return found


def test_a_report_holds_the_largest_prices_up_to_its_limit():
    price = Price(4_095, AMOUNT_MAX, AMOUNT_MAX, 16)
    full, overfull = (codec.encode(PriceReport([price] * count)) for count in (128, 129))
    assert decode_prices(full) == [price] * 128
    assert decode_prices(overfull) == []


@pytest.mark.long
def test_a_node_takes_long_reports(counted, monkeypatch):
    monkeypatch.setattr(reporting, "PriceReport", lambda prices: PriceReport(prices * 22))
    with local_node() as node, Trader.connect(node.url, node.wallet()) as trader:
        assert {one.state for one in trader.perpetuals.oracle().markets} == {"good"}
    assert set(counted) == {66}
