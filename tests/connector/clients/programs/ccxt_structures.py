"""Runs tests from ccxt's wheel on one futures market, and writes each outcome to outcomes.json.

They are named one by one, because ccxt's own runner also contacts outside hosts.
"""

import asyncio
import inspect
import json
import sys
from importlib import import_module
from pathlib import Path

import ccxt.async_support
import ccxt.pro
from ccxt.test.exchange.base import test_ohlcv, test_order, test_shared_methods

TEST_S_MAX = 300
CONFIG = json.loads(Path("ccxt.json").read_text())
PLAN = json.loads(Path("plan.json").read_text())
SYMBOL = sys.argv[1]
ARGUMENTS = {"symbol": SYMBOL, "symbols": [SYMBOL], "code": "USD"}
outcomes = {}

# The tests of streams would pass if every call ended with a network error.
test_shared_methods.is_temporary_failure = lambda _error: False


async def settled(result):
    return await asyncio.wait_for(result, TEST_S_MAX) if inspect.isawaitable(result) else result


async def record(name, test, *arguments):
    try:
        await settled(test(*arguments))
        outcomes[name] = "passed"
    except Exception as error:  # noqa: BLE001  # guard: the test judges each outcome
        outcomes[name] = repr(error)[:1_000]


async def run(exchange, style, name):
    package = "ccxt.pro.test.Exchange" if style == "pro" else f"ccxt.test.exchange.{style}"
    test = getattr(import_module(f"{package}.test_{name}"), f"test_{name}")
    further = [ARGUMENTS[one] for one in list(inspect.signature(test).parameters)[2:]]
    await record(f"{style} {name}", test, exchange, PLAN["skipped"].get(name, {}), *further)


async def order_life(exchange, suffix=""):
    """Apply ccxt's check of an order to the methods that have no working test of their own."""

    async def call(name, *arguments):
        order = await settled(getattr(exchange, name + suffix)(*arguments))
        test_order(exchange, {}, name, order, SYMBOL, exchange.milliseconds())
        return order

    placed = await call("create_order", SYMBOL, "limit", "buy", 5, 0.97)
    edited = await call("edit_order", placed["id"], SYMBOL, "limit", "buy", 6, 0.98)
    found = await call("fetch_order", edited["id"], SYMBOL)
    assert (found["status"], found["amount"], found["price"]) == ("open", 6, 0.98), found
    assert (await call("cancel_order", found["id"], SYMBOL))["status"] == "canceled"
    # ccxt's test of a position needs a liquidation price, which only a short always has.
    assert (await call("create_order", SYMBOL, "market", "sell", 1_000))["filled"] == 1_000


async def other_methods(exchange):
    """Check the values of further methods for which ccxt has no test."""

    def call(name, *arguments):
        return settled(getattr(exchange, name)(*arguments))

    algo = {"trigger": True}
    stop = await call("create_order", SYMBOL, "market", "buy", 5, None, {"stopLossPrice": 1.04})
    assert (await call("fetch_order", stop["id"], SYMBOL, algo))["triggerPrice"] == 1.04
    await call("cancel_all_orders", SYMBOL, algo)
    assert await call("fetch_open_orders", SYMBOL, None, None, algo) == []
    assert (await call("fetch_bids_asks", [SYMBOL]))[SYMBOL]["ask"] == 1.002
    assert (await call("transfer", "USD", 1, "spot", "linear"))["id"]
    order = {"symbol": SYMBOL, "type": "limit", "side": "buy", "amount": 5, "price": 0.97}
    ids = [one["id"] for one in await call("create_orders", [order, order])]
    assert [one["status"] for one in await call("cancel_orders", ids, SYMBOL)] == ["canceled"] * 2
    await call("set_leverage", 5, SYMBOL)
    assert (await call("fetch_leverage", SYMBOL))["longLeverage"] == 5
    assert (await call("fetch_funding_rate", SYMBOL))["indexPrice"] == 1
    assert (await call("fetch_funding_interval", SYMBOL))["interval"] == "1h"
    assert (await call("fetch_open_interest", SYMBOL))["openInterestAmount"] >= 1_000
    for name in ("fetch_mark_ohlcv", "fetch_index_ohlcv"):
        candle = (await call(name, SYMBOL))[-1]
        test_ohlcv(exchange, {}, name, candle, SYMBOL, exchange.milliseconds())


async def keep_trading(exchange):
    while True:
        for side in ("buy", "sell"):
            await exchange.create_order(SYMBOL, "market", side, 2)
            await asyncio.sleep(0.5)


async def watch(name, markets):
    """Each test has its own client: they would take each other's updates."""
    async with ccxt.pro.binance(CONFIG) as exchange:
        exchange.set_markets_from_exchange(markets)
        await run(exchange, "pro", name)


async def main():
    plain = ccxt.binance(CONFIG)
    async with ccxt.async_support.binance(CONFIG) as rest, ccxt.pro.binance(CONFIG) as pro:
        for style, exchange in (("sync", plain), ("async", rest)):
            await record(f"{style} order_life", order_life, exchange)
            await record(f"{style} other_methods", other_methods, exchange)
            plain.create_order(SYMBOL, "limit", "buy", 5, 0.96)
            for name in PLAN["rest"]:
                await run(exchange, style, name)
        await record("pro order_life", order_life, pro, "_ws")
        trading = asyncio.create_task(keep_trading(rest))
        await asyncio.gather(*(watch(name, pro) for name in PLAN["pro"]))
        trading.cancel()
    return {"outcomes": outcomes, "urls": pro.urls, "market": plain.market(SYMBOL)}


Path("outcomes.json").write_text(json.dumps(asyncio.run(main())))
