"""A market that holds auctions, as a real server shows it before, during and after one."""

import httpx
import pytest
import trio

from outcry.client import Trader as RemoteTrader
from outcry.client import Wallet
from outcry.exchange.orders.commitments import commitment
from outcry.exchange.types.actions import Commit, Reveal, Side
from outcry.exchange.types.genesis import MarketRules
from outcry.node.api.routes.markets import rule_text
from tests.node.api.api_client import connected
from tests.node.api.api_people import CALL_RULES
from tests.node.api.api_world import CALL, FUNDS, Trader, buy, sell
from tests.node.api.test_api_stream import serving

NUMBER = 2
DEADLINE_S = 60.0


@pytest.fixture
async def world(tmp_path):
    async with serving(tmp_path) as world:
        world.alice, world.bob = Trader(1), Trader(2)
        await world.fund(world.alice, world.bob)
        url = world.url.replace("ws://", "http://").removesuffix("/v1/stream")
        async with httpx.AsyncClient(base_url=url, trust_env=False) as client:
            world.client = client
            yield world


async def read(world, path):
    answer = await world.client.get(path)
    assert answer.status_code == 200, answer.text
    return answer.json()


async def test_orders_wait_in_a_crossed_book_and_trade_at_one_price(world):
    async with connected(world) as client:
        assert (await client.subscribe("book", market=CALL))["data"]["auction"] is None
        await world.do(world.alice, sell(100, 5, market=NUMBER), sell(104, 5, market=NUMBER))
        await client.hear()
        await world.do(world.bob, buy(110, 7, market=NUMBER))
        expected = {"price": 104, "size": 7, "imbalance": -3}
        assert (await client.hear())["data"]["auction"] == expected
        book = await read(world, f"/v1/markets/{CALL}/book")
        assert (book["bids"], book["asks"]) == ([[110, 7]], [[100, 5], [104, 5]])
        assert book["auction"] == expected
        assert (await read(world, f"/v1/markets/{CALL}/trades"))["trades"] == []
        while world.node.exchange.time_ms % 10_000:
            await world.block()
        told = (await client.hear())["data"]
        assert (told["bids"], told["asks"], told["auction"]) == (
            [[110, 0]],
            [[104, 3], [100, 0]],
            None,
        )
    trades = (await read(world, f"/v1/markets/{CALL}/trades"))["trades"]
    assert [(trade["price"], trade["size"], trade["side"]) for trade in trades] == [
        (104, 2, "buy"),
        (104, 5, "buy"),
    ]
    (candle,) = (await read(world, f"/v1/markets/{CALL}/candles"))["candles"]
    assert (candle["low"], candle["high"], candle["volume"]) == (104, 104, 7)
    (order,) = (await read(world, f"/v1/accounts/{world.bob.hex}/orders?status=all"))["orders"]
    assert (order["status"], order["filled"]) == ("filled", 7)


async def test_a_book_that_has_closed_says_so_and_lets_everybody_wait(world):
    order, salt = sell(100, 5, market=NUMBER), b"s" * 32
    name = commitment(world.network, world.alice.address, order, salt)
    async with connected(world) as client:
        assert (await client.subscribe("book", market=CALL))["data"]["closed"] is False
        await world.do(world.alice, Commit(NUMBER, name, (1_000, 10_000)))
        while world.node.exchange.time_ms % 10_000:
            await world.block()
        assert (await client.hear())["data"]["closed"] is True
        assert (await read(world, f"/v1/markets/{CALL}/book"))["closed"] is True
        early = await world.do(world.bob, buy(110, 5, market=NUMBER))
        path = f"/v1/envelopes/0x{early.hex()}"
        assert (await read(world, path))["state"] == "sequenced"
        await world.do(world.alice, Reveal(order, salt))
        told = (await client.hear())["data"]
        assert (told["closed"], told["auction"]["size"]) == (False, 5)
        assert (await read(world, path))["state"] == "executed"


async def test_the_sdk_reveals_a_hidden_order_when_the_book_has_closed(world):
    """Blocks are made until then, and further ones only for what is sent."""

    async def make_blocks():
        while True:
            if world.node.waiting or not world.node.exchange.book(NUMBER).closed:
                await world.block()
            await trio.sleep(0.01)

    wallet = Wallet(bytes([1]) * 32, bytes([101]) * 32)  # alice's
    async with (
        RemoteTrader.connect(str(world.client.base_url), wallet, sealed=False) as trader,
        trio.open_nursery() as nursery,
    ):
        nursery.start_soon(make_blocks)
        with trio.fail_after(DEADLINE_S):
            sent = await trader.commit(trader.order(CALL, Side.SELL, "0.01", "100"))
            trader.check_actions(await trader.wait_executed(sent.id))
            (placed,) = await trader.placed_by(sent.id)
        nursery.cancel_scope.cancel()
    assert (placed.market, placed.status) == (CALL, "open")
    assert world.node.exchange.account(world.alice.address).balances[0] == (FUNDS, 0)


async def test_markets_say_by_which_rules_they_trade(world):
    markets = {item["symbol"]: item for item in (await read(world, "/v1/markets"))["markets"]}
    assert markets[CALL]["auction_ms"] == 10_000
    assert markets[CALL]["rule"] == rule_text(CALL_RULES)
    assert markets["BTC-USD"]["rule"] == "continuous price-time"


@pytest.mark.parametrize(
    ("rules", "text"),
    [
        (MarketRules(cancels_first=True), "continuous price-time, cancels first"),
        (
            MarketRules(5_000, reveal_ms=1_000, bond_units=1),
            "uniform-price auction every 5000 ms, with up to 1000 ms to reveal committed orders",
        ),
    ],
)
def test_every_rule_has_its_words(rules, text):
    assert rule_text(rules) == text
