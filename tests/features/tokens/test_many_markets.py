"""A network has up to 128 perpetual markets."""

from itertools import product

import pytest
from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.consensus.participation.duties import OracleDuty
from outcry.exchange.types.scopes import Scope
from outcry.features.perpetuals.service.oracle import reporting
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.prices import Price, PriceReport, decode_prices
from outcry.testing import local_node
from tests.cli.conftest import outcry  # noqa: F401
from tests.features.tokens.journey import operators
from tests.features.tokens.test_rules import SOL

ASSETS = ["Q" + "".join(letters) for letters in product("ACDEFHJKMNPR", repeat=2)]
LISTINGS = [replace(SOL, asset=asset) for asset in ASSETS]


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


@pytest.mark.long
def test_a_node_prices_and_trades_a_hundred_listed_markets(tmp_path, counted, outcry):  # noqa: F811
    with local_node(tmp_path / "network") as node:
        with Trader.connect(node.url, operators(tmp_path / "network")[0]) as operator:
            operator.confirm(operator.authorize(Scope.STAKE))
            for first in range(0, 100, 5):
                operator.confirm(operator.batch(LISTINGS[first : first + 5]))
                node.advance(1)
        node.advance(5)
        counted.clear()
        node.advance(2)
        assert set(counted) == {103}
        symbol = f"{ASSETS[99]}-PERP"
        for side in ("sell", "buy"):
            with Trader.connect(node.url, node.wallet(USD=1_000)) as trader:
                trader.confirm(trader.authorize())
                trader.confirm(trader.perpetuals.add_margin("USD", 500))
                trader.accept_terms(symbol)
                trader.confirm(getattr(trader, side)(symbol, 1, 1_000))
                positions, oracle = trader.perpetuals.margin().positions, trader.perpetuals.oracle()
        assert len(positions) == 1
        assert [one.state for one in oracle.markets] == ["good"] * 103
        assert oracle.markets[-1].mark == 100_000
        shown = outcry("oracle", "status", "--node", node.url).out
        assert symbol in shown.partition("prices of these sources")[2]
