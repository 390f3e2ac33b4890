"""Auctions: the price, what everybody pays and gets, and when they are held."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.matching.auctions import clear
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import Cancel, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.events import Closed, Event, Filled, Placed
from outcry.exchange.types.genesis import PPM, Market, MarketRules
from tests.exchange.matching.reference_auction import ReferenceAuction, best_price, most_lots
from tests.exchange.matching.test_engine_invariants import (
    ACCOUNTS,
    FUNDS,
    actions,
    ask_engine,
    ask_reference,
    funded,
)
from tests.exchange.world import BASE, QUOTE, World, buy, codes, context_of, sell

AUCTION_MS = 100
RULES = MarketRules(auction_ms=AUCTION_MS)
MARKET = Market("A-B", 0, 1, 7, 3, 1_237, 23_456, RULES)

levels = st.dictionaries(st.integers(1, 12), st.integers(1, 6), max_size=6)
flows = st.lists(
    st.one_of(st.none(), *[st.tuples(st.integers(0, ACCOUNTS - 1), actions)] * 6), max_size=60
)


@given(levels, levels)
def test_the_price_is_the_one_that_the_rules_name(wanted, offered):
    bids, asks = sorted(wanted.items(), reverse=True), sorted(offered.items())
    found = clear(bids, asks)
    assert found == best_price(bids, asks)
    if found is not None:
        most, prices = most_lots(bids, asks)
        left = [
            sum(lots for limit, lots in bids if limit >= price)
            - sum(lots for limit, lots in asks if limit <= price)
            for price in prices
        ]
        assert (found.price in prices, found.lots) == (True, most)
        assert abs(found.imbalance) == min(map(abs, left))


@pytest.mark.parametrize(
    ("bids", "asks", "found"),
    [
        ([], [], None),
        ([(99, 1)], [(100, 1)], None),
        ([(105, 9)], [(95, 9)], (100, 9, 0)),  # the middle
        ([(105, 9)], [(96, 9)], (100, 9, 0)),  # the lower one of two
        ([(105, 9)], [(95, 4)], (105, 4, 5)),  # bids are left over: the highest
        ([(105, 4)], [(95, 9)], (95, 4, -5)),  # asks are: the lowest
        ([(105, 9), (99, 2)], [(95, 9), (100, 3)], (99, 9, 2)),  # the smaller imbalance
        ([(105, 9), (99, 3)], [(95, 9), (100, 2)], (100, 9, -2)),
    ],
)
def test_the_price_of_some_books(bids, asks, found):
    assert clear(bids, asks) == found


def test_levels_that_do_not_trade_are_not_looked_at():
    def then_fail(*given):
        yield from given
        raise AssertionError("one level too many")

    found = clear(then_fail((100, 5), (98, 1)), then_fail((99, 5), (101, 1)))
    assert found == (99, 5, 0)


@given(flows)
def test_the_engine_holds_the_auctions_of_the_slow_book(flow):
    context = context_of(MARKET)
    accounts, fees, engine = funded(), context.fee_collector, context.engine
    slow = ReferenceAuction(MARKET, [list(FUNDS) for _ in accounts])
    limits: dict[int, tuple[Side, int]] = {}
    for step in flow:
        if step is None:
            engine.hold_auction(engine.books[0])
            lots = slow.auction()
            fills = [event for event in engine.drain() if isinstance(event, Filled)]
            assert sum(fill.size for fill in fills) == lots
            check_fills(fills, limits)
        else:
            number, action = step
            refused = ask_reference(slow, number, action)
            assert ask_engine(engine, accounts[number], action) == refused
            events = engine.drain()
            assert not any(isinstance(event, Filled) for event in events)
            limits |= {e.order: (e.side, e.price) for e in events if isinstance(e, Placed)}
        for index, account in enumerate(accounts):
            assert [wallet.free for wallet in account.wallets] == slow.funds[index]
            assert [wallet.reserved for wallet in account.wallets] == slow.reserved(index)
        assert [wallet.free for wallet in fees.wallets] == slow.fees == engine.collected
        book = engine.books[0]
        assert book.bids.depth(100) == slow.depth(Side.BUY)
        assert book.asks.depth(100) == slow.depth(Side.SELL)


def check_fills(fills: list[Filled], limits: dict[int, tuple[Side, int]]) -> None:
    """One price, within everybody's limit, and never between an account and itself."""
    assert len({fill.price for fill in fills}) <= 1
    for fill in fills:
        assert fill.maker < fill.taker
        assert fill.maker_account != fill.taker_account
        assert limits[fill.taker][0] is fill.side
        assert {limits[fill.maker][0], fill.side} == set(Side)
        for side, limit in (limits[fill.maker], limits[fill.taker]):
            assert fill.price <= limit if side is Side.BUY else fill.price >= limit


@given(st.lists(st.integers(1, 50), min_size=1, max_size=12), st.sampled_from(Side))
def test_many_fills_cost_what_one_fill_costs(sizes, side):
    one, many = funded(2, [10**12, 10**12])
    engine = context_of(MARKET).engine
    other = side.opposite
    rest = (Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
    engine.place(one, Place(0, side, 5, sum(sizes), *rest), bytes(32))
    for size in sizes:
        engine.place(many, Place(0, other, 5, size, *rest), bytes(32))
        engine.hold_auction(engine.books[0])
    fills = [event for event in engine.drain() if isinstance(event, Filled)]
    received = sum(sizes) * 7 if side is Side.BUY else sum(sizes) * 5 * 3
    assert sum(fill.maker_fee for fill in fills) == received * MARKET.maker_ppm // PPM


@pytest.fixture
def world() -> World:
    """Its first market holds auctions; the blocks so far ended at 10 ms."""
    return World(markets=[Market("BASE-QUOTE", 0, 1, 10, 2, 1_000, 2_000, RULES)])


def fills(events: tuple[Event, ...]) -> list[tuple[int, int]]:
    return [(event.price, event.size) for event in events if isinstance(event, Filled)]


def closed(events: tuple[Event, ...]) -> list[tuple[int, int, str]]:
    return [(e.order, e.remaining, e.reason) for e in events if isinstance(e, Closed)]


def test_orders_meet_in_the_first_block_that_reaches_a_multiple_of_the_interval(world):
    met = world.alice.envelope(sell(100, 3)), world.bob.envelope(buy(104, 3))
    assert fills(world.run(*met, time_ms=99).events) == []
    assert fills(world.run(time_ms=100).events) == [(102, 3)]
    assert world.balance(world.bob, QUOTE) == (1_000_000 - 3 * 102 * 2, 0)
    assert world.balance(world.bob, BASE) == (1_000_000 + 30, 0)  # the fee is less than a unit


def test_one_auction_is_held_however_many_were_due_and_counts_its_own_block(world):
    world.run(world.alice.envelope(sell(100, 3)), time_ms=150)
    result = world.run(world.bob.envelope(buy(100, 5)), time_ms=730)
    assert fills(result.events) == [(100, 3)]
    assert fills(world.run(world.alice.envelope(sell(100, 9)), time_ms=799).events) == []
    assert fills(world.run(time_ms=800).events) == [(100, 2)]


def test_an_ioc_order_is_good_for_one_auction(world):
    world.run(world.alice.envelope(sell(100, 3)), time_ms=20)
    once = world.bob.envelope(buy(100, 5, lifetime=Lifetime.IOC), buy(90, 1, lifetime=Lifetime.IOC))
    assert closed(world.run(once, time_ms=30).events) == []
    told = closed(world.run(time_ms=100).events)
    assert told == [(1, 0, "filled"), (2, 2, "unfilled"), (3, 1, "unfilled")]
    assert world.balance(world.bob, QUOTE) == (1_000_000 - 600, 0)


def test_an_ioc_order_can_be_cancelled_before(world):
    world.run(world.alice.envelope(sell(100, 3, lifetime=Lifetime.IOC), Cancel(0, 1)))
    assert world.exchange.engine.books[0].passing == {}
    assert closed(world.run(time_ms=100).events) == []


@pytest.mark.parametrize(
    "order", [buy(0, 1, lifetime=Lifetime.IOC), buy(9, 1, lifetime=Lifetime.FOK)]
)
def test_what_would_have_to_match_at_once_is_refused_with_e211(world, order):
    assert codes(world.run(world.alice.envelope(order))) == ["E211"]


def test_an_ioc_order_counts_among_the_open_ones(world):
    account = world.exchange.accounts.known(world.alice.address)
    for _ in range(OPEN_ORDERS_PER_ACCOUNT_MAX):
        world.exchange.engine.place(account, buy(1, 1), bytes(32))
    world.exchange.engine.drain()
    late = world.alice.envelope(buy(1, 1, lifetime=Lifetime.IOC))
    result = world.run(late)
    assert codes(result) == ["E208"]
