"""Markets and sides are understood as traders write them."""

import pytest

from outcry.client import AmountOffGrid, Side, UnknownSymbol
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.markets.words import side_of
from outcry.client.talk import room_name
from tests.client.conftest import make_genesis


@pytest.mark.parametrize(
    "written",
    ["BTC-USD", "btc-usd", "BTC/USD", "btc/usd", "btc_usd", " Btc / Usd ", "BTC:USD", "btcusd"],
)
def test_a_market_is_found_by_what_other_exchanges_call_it(written):
    assert KnownMarkets(make_genesis()).find(written)[1].symbol == "BTC-USD"


@pytest.mark.parametrize("written", ["USD/BTC", "BTC", "", "BTC-USD2", "BTC--USD"])
def test_another_market_is_not_guessed_at(written):
    with pytest.raises(UnknownSymbol):
        KnownMarkets(make_genesis()).find(written)


@pytest.mark.parametrize(("written", "side"), [("BUY", "BUY"), ("sell", "SELL"), (" Buy ", "BUY")])
def test_a_side_is_known_by_its_name(written, side):
    assert side_of(written) is Side[side] is side_of(Side[side])


def test_another_side_is_refused_with_what_to_write():
    with pytest.raises(AmountOffGrid, match="'hold' is not a side; write buy or sell"):
        side_of("hold")


def test_a_room_is_called_as_its_market():
    assert [room_name("btc/usd"), room_name("#Pit")] == ["BTC-USD", "#pit"]
