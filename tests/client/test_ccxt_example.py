"""Copies of ccxt_shaped.py, an example of earlier releases, keep working."""

import importlib.util
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from types import ModuleType, SimpleNamespace
from typing import Any

import pytest

from outcry import RefusedByNode, UnknownSymbol
from outcry.client.pinning.records import note_development
from tests.node.api.api_served import living
from tests.node.api.api_world import FUNDS, World
from tests.node.api.api_world import Trader as Owner
from tests.released.examples import editions

SYMBOL = "BTC/USD"
# As ccxt's base/types.py names them, without those that only derivatives have.
ORDER = {
    *("id", "clientOrderId", "timestamp", "datetime", "lastTradeTimestamp", "status", "symbol"),
    *("type", "timeInForce", "side", "price", "average", "amount", "filled", "remaining", "cost"),
    *("trades", "fee", "info", "lastUpdateTimestamp", "reduceOnly", "postOnly"),
}
TRADE = {
    *("info", "amount", "datetime", "id", "order", "price", "timestamp", "type", "side", "symbol"),
    *("takerOrMaker", "cost", "fee"),
}
TICKER = {
    *("info", "symbol", "timestamp", "datetime", "high", "low", "bid", "bidVolume", "ask", "vwap"),
    *("askVolume", "open", "close", "last", "previousClose", "change", "percentage", "average"),
    *("quoteVolume", "baseVolume"),
}


@pytest.fixture(scope="module", params=editions("ccxt_shaped.py"))
def example(request: pytest.FixtureRequest) -> ModuleType:
    path = request.param / "ccxt_shaped.py"
    spec = importlib.util.spec_from_file_location("ccxt_shaped", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


async def fund(world: World, owner: Owner) -> None:
    """Dollars and bitcoins, with the next block."""
    async with world.turn:
        for token in (0, 1):
            world.deposit(owner, token, FUNDS)
    await world.block()


@pytest.fixture(scope="module")
def bots(example: ModuleType, tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Any]]:
    """Two exchange objects, each with a wallet that has money and may trade."""
    with living(tmp_path_factory.mktemp("world")) as running, ExitStack() as opened:
        made = []
        for number in (1, 2):
            owner = Owner(number)
            running.call(fund, running.world, owner)
            bot = example.Outcry({"nodes": running.url, "privateKey": owner.owner.secret.hex()})
            opened.callback(bot.close)
            note_development(bot.trader.wallet, bot.trader.network)  # no price is signed here
            bot.trader.wait_executed(bot.trader.authorize().id)
            made.append(bot)
        yield made


def test_markets_have_their_steps(bots: list[Any]) -> None:
    market = bots[0].load_markets()[SYMBOL]
    assert (market["id"], market["base"], market["quote"]) == ("BTC-USD", "BTC", "USD")
    assert market["precision"] == {"amount": 0.0001, "price": 1.0}
    assert market["taker"] == 0.0005
    assert bots[0].amount_to_precision(SYMBOL, 0.12345) == "0.1234"
    assert bots[0].price_to_precision(SYMBOL, 30_000.5) == "30001"


def test_an_order_rests_is_seen_and_is_cancelled(bots: list[Any]) -> None:
    bot = bots[0]
    made = bot.create_order(SYMBOL, "limit", "buy", 0.1, 20_000, {"clientOrderId": "mine"})
    assert set(made) == ORDER
    assert made["datetime"].startswith("2023-11-14T")  # when this world began
    assert (made["status"], made["price"], made["remaining"]) == ("open", 20_000, 0.1)
    assert [one["clientOrderId"] for one in bot.fetch_open_orders(SYMBOL)] == ["mine"]
    book = bot.fetch_order_book(SYMBOL, 5)
    assert [20_000, 0.1] in book["bids"]
    held = bot.fetch_balance()
    assert held["USD"]["used"] == held["used"]["USD"] == 2_000
    assert held["USD"]["total"] == held["free"]["USD"] + 2_000
    assert bot.cancel_order(made["id"])["status"] == "canceled"
    assert bot.fetch_open_orders() == []


def test_a_trade_is_in_orders_trades_candles_and_ticker(bots: list[Any]) -> None:
    maker, taker = bots
    resting = maker.create_order(SYMBOL, "limit", "sell", 0.3, 25_000)
    bought = taker.create_order(SYMBOL, "market", "buy", 0.1)
    assert (bought["status"], bought["average"], bought["cost"]) == ("closed", 25_000, 2_500)
    assert bought["fee"] == {"currency": "BTC", "cost": 0.00005}
    sold = maker.fetch_order(resting["id"], SYMBOL)
    assert (sold["status"], sold["filled"], sold["average"]) == ("open", 0.1, 25_000)

    [trade] = taker.fetch_my_trades(SYMBOL, since=bought["lastTradeTimestamp"])
    assert set(trade) == TRADE
    assert (trade["order"], trade["takerOrMaker"]) == (bought["id"], "taker")
    assert taker.fetch_my_trades(SYMBOL, since=trade["timestamp"] + 1) == []

    ticker = taker.fetch_ticker(SYMBOL)
    assert set(ticker) == TICKER
    assert (ticker["last"], ticker["ask"], ticker["askVolume"]) == (25_000, 25_000, 0.2)
    since = trade["timestamp"] - 60_000
    *_, (start_ms, _, _, _, close, _) = taker.fetch_ohlcv(SYMBOL, "1m", since, limit=5)
    assert close == 25_000
    assert start_ms <= trade["timestamp"] < start_ms + 60_000


def test_an_order_with_an_unknown_parameter_is_not_placed(bots: list[Any]) -> None:
    before = bots[0].fetch_open_orders()
    with pytest.raises(ValueError, match="triggerPrice"):
        bots[0].create_order(SYMBOL, "limit", "buy", 0.1, 20_000, {"triggerPrice": 21_000})
    assert bots[0].fetch_open_orders() == before


def test_faults_are_those_of_ccxt_if_the_bot_has_it(
    bots: list[Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    too_much = SYMBOL, "limit", "buy", 9_000, 99_000
    with pytest.raises(RefusedByNode) as caught:
        bots[0].create_order(*too_much)
    assert caught.value.code == "E105"
    with pytest.raises(UnknownSymbol):
        bots[0].fetch_ticker("NO/SUCH")
    names = ["InsufficientFunds", "OrderNotFound", "ExchangeError"]
    theirs = SimpleNamespace(**{name: type(name, (Exception,), {}) for name in names})
    monkeypatch.setitem(sys.modules, "ccxt", theirs)
    with pytest.raises(theirs.InsufficientFunds):
        bots[0].create_order(*too_much)
    with pytest.raises(theirs.OrderNotFound):
        bots[0].cancel_order("1000000")
