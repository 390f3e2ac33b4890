"""What a node says of markets cannot take the place of what the genesis says."""

import pytest
from msgspec.structs import replace

from outcry.client.faults import UnknownSymbol
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.views import MarketView
from tests.genesis import make_genesis, of_first_release

LATER = MarketView(3, "XOM-USD2", "XOM", "USD", 1_000, 5, 1_000, 2_000, "continuous price-time")


@pytest.fixture
def known():
    return KnownMarkets(make_genesis())


@pytest.fixture
def upgraded():
    """The markets of a network that got its perpetual ones by an upgrade."""
    return KnownMarkets(of_first_release(make_genesis()))


def test_a_market_that_was_opened_later_can_be_named(known):
    with pytest.raises(UnknownSymbol):
        known.find("XOM-USD2")
    known.learn([LATER])
    number, market = known.find("xom-usd2")
    assert (number, market.base, market.quote, market.lot_units) == (3, 0, 1, 1_000)


@pytest.mark.parametrize(
    "lie",
    [
        {"symbol": "XOM-USD"},
        {"symbol": "BTC-USD"},
        {"base": "USD", "quote": "XOM"},
        {"base": "BTC"},
        {"id": 0},
        {"lot_units": 10**9},
        {"taker_ppm": 100_000},
    ],
)
def test_what_no_market_can_be_is_not_believed(known, lie):
    known.learn([replace(LATER, **lie)])
    assert known.find("XOM-USD") == (0, make_genesis().exchange.markets[0])
    with pytest.raises(UnknownSymbol):
        known.find("XOM-USD2")


def test_a_network_that_began_with_perpetual_markets_needs_no_node_to_know_them(known):
    known.learn_perpetuals({"BTC-PERP": 7, "ETH-PERP": 8})
    assert [known.find(name)[0] for name in ("btc-perp", "ETHPERP")] == [1, 2]
    assert known.symbols() == ["XOM-USD"]


def test_after_an_upgrade_a_node_tells_the_numbers_of_perpetual_markets(upgraded):
    with pytest.raises(UnknownSymbol, match="this network has none"):
        upgraded.find_perpetual("BTC-PERP")
    upgraded.learn([replace(LATER, id=1)])
    upgraded.learn_perpetuals({"BTC-PERP": 2, "ETH-PERP": 3})
    assert upgraded.find_perpetual("ETH-PERP")[0] == 3


@pytest.mark.parametrize("numbers", [(0, 1), (2, 1), (1, 3), (1,), (4_095, 4_096)])
def test_numbers_that_perpetual_markets_cannot_have_are_not_believed(upgraded, numbers):
    upgraded.learn_perpetuals(dict(zip(("BTC-PERP", "ETH-PERP"), numbers, strict=False)))
    assert upgraded.perpetual_symbols() == []
    assert upgraded.find("XOM-USD")[0] == 0
