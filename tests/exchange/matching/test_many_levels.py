"""A side with thousands of prices holds them in several lists; nobody can tell."""

import random

import pytest

from outcry.exchange.matching.book import KEYS_ITEMS_MAX
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Cancel, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.genesis import Market
from outcry.exchange.views import merged_depth

SOURCE = bytes(32)
TICKS = 6 * KEYS_ITEMS_MAX
ORDERS = 4 * KEYS_ITEMS_MAX


def limit(side: Side, price: int, size: int) -> Place:
    return Place(0, side, price, size, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")


def full(side: Side) -> tuple[Engine, list[Account], dict[int, tuple[Account, int]]]:
    """An engine with one order at each of very many prices: price -> (owner, order)."""
    accounts = [Account(index, index.to_bytes(20, "big"), 2) for index in range(12)]
    for account in accounts:
        for wallet in account.wallets:
            wallet.free = 10**12
    engine, open_ = Engine([Market("A-B", 0, 1, 1, 1, 0, 0)], accounts[0]), {}
    prices = random.Random(5).sample(range(1, TICKS), ORDERS)
    for count, price in enumerate(prices):
        owner = accounts[2 + count % 10]
        engine.place(owner, limit(side, price, 1), SOURCE)
        open_[price] = owner, engine.placed
    return engine, accounts, open_


def check(engine: Engine, side: Side, prices: set[int]) -> None:
    book = engine.books[0]
    resting = book.bids if side is Side.BUY else book.asks
    expected = [(price, 1) for price in sorted(prices, reverse=side is Side.BUY)]
    assert resting.depth(TICKS) == expected
    assert resting.depth(3) == expected[:3]
    assert [level.price for level in resting.from_best()] == [price for price, _ in expected]
    merged, _ = merged_depth(resting, 4, 1)
    assert merged == expected[:4]
    assert bool(resting.keys) == bool(prices)


@pytest.mark.long
def test_orders_leave_from_anywhere():
    for side in Side:
        engine, _, open_ = full(side)
        check(engine, side, set(open_))
        leaving = random.Random(6).sample(sorted(open_), ORDERS)
        for count, price in enumerate(leaving, 1):
            owner, order = open_.pop(price)
            engine.cancel(owner, Cancel(0, order))
            if count % 1_000 == 0:
                check(engine, side, set(open_))
        check(engine, side, set())


def test_a_large_order_trades_through_all_of_them():
    for side in Side:
        engine, accounts, open_ = full(side)
        engine.drain()
        other, worst = (Side.SELL, 1) if side is Side.BUY else (Side.BUY, TICKS)
        engine.place(accounts[1], limit(other, worst, ORDERS - 10), SOURCE)
        left = sorted(open_, reverse=side is Side.BUY)[-10:]
        check(engine, side, set(left))
