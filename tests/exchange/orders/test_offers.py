"""Private offers: who can accept them, what both pay, and what they leave alone."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.orders import offers, places
from outcry.exchange.types.actions import (
    Accept,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Conditional,
    Fence,
    Lifetime,
    Offer,
    Place,
    Replace,
    SelfTrade,
    Side,
    Together,
    Trigger,
    Withdraw,
)
from outcry.exchange.types.events import Filled, Offered, OfferEnded, OfferTaken, Triggered
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, FEES, QUOTE, Trader, World, buy, codes, place, sell

MARKETS = [
    Market("PLAIN", BASE, QUOTE, 10, 2, 1_000, 2_000),
    Market("CALL", BASE, QUOTE, 10, 2, 0, 0, MarketRules(auction_ms=1_000)),
]
PLAIN, CALL = range(2)
ALL = 1_000_000


@pytest.fixture
def world() -> World:
    world = World(markets=MARKETS)
    world.carol = Trader(3)
    deposits = [world.chain.add(world.carol.address, token, ALL) for token in (BASE, QUOTE)]
    world.run(world.carol.authorize(), report=deposits)
    return world


def to_bob(order: Place, until_ms: int = 0) -> Offer:
    return Offer(order, Trader(2).address, until_ms)


def offered(world: World, order: Place, until_ms: int = 0) -> int:
    """Alice's offer to Bob; its number."""
    result = world.run(world.alice.envelope(to_bob(order, until_ms)))
    assert codes(result) == []
    return next(event.offer for event in result.events if isinstance(event, Offered))


def said(result, kind) -> list:
    return [event for event in result.events if isinstance(event, kind)]


# ---- who, and how much ------------------------------------------------------------------------


def test_the_party_takes_it_at_its_price_and_both_pay_their_fees(world):
    number = offered(world, sell(100, 50))
    assert world.balance(world.alice, BASE) == (ALL - 500, 500)
    result = world.run(world.bob.envelope(Accept(PLAIN, number, 50)))
    (taken,) = said(result, OfferTaken)
    assert (taken.price, taken.size, taken.fee, taken.taker_fee) == (100, 50, 10, 1)
    assert world.balance(world.alice, BASE) == (ALL - 500, 0)
    assert world.balance(world.alice, QUOTE) == (ALL + 10_000 - 10, 0)
    assert world.balance(world.bob, BASE) == (ALL + 500 - 1, 0)
    assert world.balance(world.bob, QUOTE) == (ALL - 10_000, 0)
    fees = world.exchange.account(FEES).balances
    assert (fees[BASE][0], fees[QUOTE][0]) == (1, 10)
    assert said(result, OfferEnded)[0].reason == "taken"


def test_it_is_taken_in_parts_whose_fees_are_those_of_the_whole(world):
    number = offered(world, buy(20, 250))
    parts = [Accept(PLAIN, number, size) for size in (50, 90, 110)]
    result = world.run(world.bob.envelope(*parts))
    assert sum(event.fee for event in said(result, OfferTaken)) == 2  # 0.1% of 2,500 units
    assert world.balance(world.alice, QUOTE) == (ALL - 10_000, 0)


def test_nobody_else_can_take_it(world):
    number = offered(world, sell(100, 5))
    for trader in (world.carol, world.alice):
        result = world.run(trader.envelope(Accept(PLAIN, number, 1)))
        assert codes(result) == ["E275"]


def test_who_has_no_money_for_it_cannot_take_it(world):
    number = offered(world, sell(100, 5_001))
    assert codes(world.run(world.bob.envelope(Accept(PLAIN, number, 5_001)))) == ["E105"]


@pytest.mark.parametrize(
    ("market", "other", "size", "code"),
    [(PLAIN, 0, 6, "E276"), (PLAIN, 1, 5, "E275"), (CALL, 0, 5, "E275")],
)
def test_what_is_not_offered_cannot_be_taken(world, market, other, size, code):
    number = offered(world, sell(100, 5))
    result = world.run(world.bob.envelope(Accept(market, number + other, size)))
    assert codes(result) == [code]


# ---- the market ---------------------------------------------------------------------------------


def test_it_is_none_of_the_markets(world):
    stop = Conditional(sell(1, 1), Trigger.FALLS, 90, 0, "")
    world.run(world.carol.envelope(stop))
    before = world.exchange.book(PLAIN)
    number = offered(world, sell(50, 5))
    result = world.run(world.bob.envelope(Accept(PLAIN, number, 5)))
    assert said(result, Triggered) == said(result, Filled) == []
    assert world.exchange.book(PLAIN) == before
    assert world.exchange.statistics().trades == 0


# ---- how it ends --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    "end",
    [
        lambda number: Cancel(PLAIN, number),
        lambda _: CancelClient(PLAIN, "mine"),
        lambda _: CancelAll(PLAIN),
        lambda _: CancelAll(None),
        lambda _: Fence(),
    ],
)
def test_its_owner_cancels_it_as_any_order(world, end):
    number = offered(world, sell(100, 5, client_id="mine"))
    result = world.run(world.alice.envelope(end(number)))
    assert [(event.remaining, event.reason) for event in said(result, OfferEnded)] == [
        (5, "cancelled")
    ]
    assert world.balance(world.alice, BASE) == (ALL, 0)
    assert codes(world.run(world.bob.envelope(Accept(PLAIN, number, 1)))) == ["E275"]


def test_it_ends_at_its_time_before_anybody_acts(world):
    number = offered(world, sell(100, 5), until_ms=1_000)
    result = world.run(world.bob.envelope(Accept(PLAIN, number, 1)), time_ms=1_000)
    assert codes(result) == ["E275"]
    assert said(result, OfferEnded)[0].reason == "expired"


def test_if_very_many_end_at_once_the_rest_ends_in_the_next_block(world, monkeypatch):
    monkeypatch.setattr(offers, "OFFERS_ENDED_PER_BLOCK_ITEMS_MAX", 1)
    for _ in range(2):
        offered(world, sell(100, 5), until_ms=1_000)
    assert len(said(world.run(time_ms=1_000), OfferEnded)) == 1
    assert len(said(world.run(), OfferEnded)) == 1


def test_nobody_takes_it_after_its_time_though_very_many_end_before_it(world, monkeypatch):
    monkeypatch.setattr(offers, "OFFERS_ENDED_PER_BLOCK_ITEMS_MAX", 1)
    last = [offered(world, sell(100, 5), until_ms=1_000) for _ in range(2)][-1]
    result = world.run(world.bob.envelope(Accept(PLAIN, last, 1)), time_ms=1_000)
    assert codes(result) == ["E275"]


def test_the_switch_ends_it_too(world):
    offered(world, sell(100, 5))
    world.run(world.alice.envelope(CancelAfter(5_000)))
    assert said(world.run(time_ms=10_000), OfferEnded)[0].reason == "cancelled"


def test_it_is_never_changed(world):
    offered(world, sell(100, 5, client_id="mine"))
    change = Replace(PLAIN, "mine", 101, 5, False, SelfTrade.CANCEL_RESTING)
    assert codes(world.run(world.alice.envelope(change))) == ["E203"]


def test_what_it_reserved_pays_for_what_is_asked_together_with_its_end(world):
    offered(world, sell(100, 100_000))
    order = sell(100, 100_000, lifetime=Lifetime.POST_ONLY)
    result = world.run(world.alice.envelope(Together(), CancelAll(PLAIN), order))
    assert codes(result) == []


def test_what_it_reserved_pays_once_however_often_all_is_cancelled_together(world):
    offered(world, sell(100, 100_000))
    order = sell(100, 100_000, lifetime=Lifetime.POST_ONLY)
    twice = CancelAll(PLAIN), CancelAll(PLAIN), order, order
    assert codes(world.run(world.alice.envelope(Together(), *twice))) == ["E105", "E105"]
    assert world.balance(world.alice, BASE) == (0, ALL)  # none of it was done


# ---- what is refused ----------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (to_bob(sell(100, 5, market=9)), "E201"),
        (to_bob(sell(100, 5, market=CALL)), "E211"),
        (to_bob(sell(0, 5)), "E207"),
        (to_bob(sell(100, 5, lifetime=Lifetime.IOC)), "E207"),
        (to_bob(sell(2**40, 2**40)), "E207"),
        (Offer(sell(100, 5), Trader(1).address, 0), "E207"),
        (to_bob(sell(100, 5), until_ms=1), "E240"),
        (to_bob(sell(100, 5, client_id="mine")), "E204"),
        (to_bob(sell(100, 10**6)), "E105"),
    ],
)
def test_what_nobody_could_accept_is_refused(world, action, code):
    world.run(world.alice.envelope(buy(1, 1, client_id="mine")))
    result = world.run(world.alice.envelope(action))
    assert codes(result) == [code]
    assert len(result.events) == 1


def test_offers_count_among_the_orders_that_wait(world, monkeypatch):
    monkeypatch.setattr(places, "PLACES_PER_ACCOUNT_MAX", 1)
    asked = [to_bob(sell(100, 5))] * 2
    assert codes(world.run(world.alice.envelope(*asked))) == ["E246"]


def test_no_waiting_order_is_paired_with_one(world):
    stop = Conditional(sell(1, 1), Trigger.FALLS, 90, 0, "mine")
    result = world.run(world.alice.envelope(to_bob(sell(100, 5, client_id="mine")), stop))
    assert codes(result) == ["E203"]


# ---- invariants ---------------------------------------------------------------------------------


actions = st.one_of(
    st.builds(
        lambda side, price, size, to, until: Offer(
            place(side, price, size), Trader(to).address, until
        ),
        st.sampled_from(Side),
        st.integers(1, 300),
        st.integers(1, 60_000),
        st.integers(1, 2),
        st.sampled_from([0, 50, 100]),
    ),
    st.builds(Accept, st.just(PLAIN), st.integers(1, 12), st.integers(1, 60_000)),
    st.builds(Accept, st.just(PLAIN), st.integers(1, 12), st.integers(1, 9)),
    st.builds(Cancel, st.just(PLAIN), st.integers(1, 12)),
    st.builds(Withdraw, st.sampled_from([BASE, QUOTE]), st.integers(1, ALL), st.just(bytes(20))),
    st.builds(buy, st.integers(1, 300), st.integers(1, 5_000)),
    st.builds(sell, st.integers(1, 300), st.integers(1, 60_000)),
)


@given(st.lists(st.tuples(st.booleans(), actions), max_size=30))
def test_money_is_conserved_and_an_offer_trades_no_more_than_its_size(flow):
    """`World.run` counts all money, reserved for offers too, after each block."""
    world, left = World(markets=MARKETS), {}
    for is_alice, action in flow:
        trader = world.alice if is_alice else world.bob
        for event in world.run(trader.envelope(action)).events:
            if isinstance(event, Offered):
                left[event.offer] = event.action.order.size
            elif isinstance(event, OfferTaken):
                left[event.offer] -= event.size
            elif isinstance(event, OfferEnded):
                assert left.pop(event.offer) == event.remaining
    assert all(lots > 0 for lots in left.values())
