"""Orders that end by themselves, beside a trader who cancels them in time."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.orders.commitments import commitment
from outcry.exchange.orders.timetable import UNWANTED_ITEMS_MAX
from outcry.exchange.types.actions import (
    Cancel,
    CancelClient,
    Commit,
    Lifetime,
    Place,
    PlaceUntil,
    Replace,
    Reveal,
    SelfTrade,
    Side,
)
from outcry.exchange.types.events import Closed, Filled, Timed
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from tests.exchange.world import BASE, NETWORK, QUOTE, World, buy, codes, sell

SALT = b"s" * 32
IOC = Lifetime.IOC


@pytest.fixture
def world() -> World:
    return World()


def ended(result) -> list[tuple[int, str]]:
    return [(event.order, event.reason) for event in result.events if isinstance(event, Closed)]


def open_(world: World, trader) -> list[tuple[int, int]]:
    return [(view.order, view.until_ms) for view in world.exchange.open_orders(trader.address)]


def test_an_order_is_gone_before_anybody_acts_in_the_block_that_reaches_its_end(world):
    alice, bob = world.alice, world.bob
    result = world.run(alice.envelope(PlaceUntil(sell(100, 5), 1_000)))
    assert [event.until_ms for event in result.events if isinstance(event, Timed)] == [1_000]
    assert open_(world, alice) == [(1, 1_000)]
    take = buy(100, 2, lifetime=IOC)
    assert ended(world.run(bob.envelope(take), time_ms=999)) == [(2, "filled")]
    late = world.run(bob.envelope(take), time_ms=1_000)
    assert ended(late) == [(1, "expired"), (3, "unfilled")]
    assert world.balance(alice, BASE) == (1_000_000 - 20, 0)


def test_an_order_whose_end_has_come_before_its_turn_is_refused(world):
    late = PlaceUntil(sell(100, 5, client_id="x"), world.exchange.time_ms + 10)
    (refused,) = world.run(world.alice.envelope(late)).events
    assert (refused.code, refused.client_id) == ("E240", "x")


def test_an_order_that_does_not_rest_has_no_end_to_wait_for(world):
    world.run(world.alice.envelope(sell(100, 5)))
    result = world.run(world.bob.envelope(PlaceUntil(buy(100, 5), 1_000)))
    assert not [event for event in result.events if isinstance(event, Timed)]
    assert codes(world.run(world.bob.envelope(PlaceUntil(buy(1, 10**9), 1_000)))) == ["E105"]


def test_what_replaces_an_order_ends_with_it(world):
    alice = world.alice
    world.run(alice.envelope(PlaceUntil(sell(100, 5, client_id="x"), 1_000)))
    change = [Replace(0, "x", price, 4, False, SelfTrade.CANCEL_RESTING) for price in (100, 101)]
    world.run(alice.envelope(*change))
    assert open_(world, alice) == [(2, 1_000)]
    assert ended(world.run(time_ms=1_000)) == [(2, "expired")]


def test_a_block_ends_a_limited_number_the_soonest_first_and_the_next_one_goes_on(
    world, monkeypatch
):
    monkeypatch.setattr("outcry.exchange.orders.expiry.ENDS_PER_BLOCK_ITEMS_MAX", 4)
    timed = [PlaceUntil(buy(1, 1), 1_000 - number) for number in range(6)]
    other = PlaceUntil(buy(1, 1, market=1), 1_000)
    world.run(world.alice.envelope(*timed, other))
    assert ended(world.run(time_ms=1_000)) == [(6, "expired"), (5, "expired"), (7, "expired")]
    assert [order for order, _ in ended(world.run())] == [4, 3, 2, 1]


def test_orders_that_ended_otherwise_are_forgotten(world):
    alice = world.alice
    kept = PlaceUntil(buy(1, 1), 10**9)
    world.run(alice.envelope(kept))
    for _ in range(UNWANTED_ITEMS_MAX // 16):
        made = [PlaceUntil(buy(1, 1, client_id="x"), 10**9), CancelClient(0, "x")] * 32
        world.run(alice.envelope(*made))
    assert open_(world, alice) == [(1, 10**9)]
    assert 1 <= world.exchange.statistics().deadlines <= UNWANTED_ITEMS_MAX + 2


def test_an_order_that_ends_when_an_auction_is_due_takes_no_part():
    rules = MarketRules(auction_ms=1_000)
    world = World(markets=[Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)])
    world.run(world.alice.envelope(PlaceUntil(sell(100, 5), 1_000), PlaceUntil(sell(99, 1), 1_001)))
    result = world.run(world.bob.envelope(buy(100, 5)), time_ms=1_000)
    assert [event.size for event in result.events if isinstance(event, Filled)] == [1]


def test_once_a_book_has_closed_no_order_ends_before_the_auction():
    rules = MarketRules(auction_ms=10_000, reveal_ms=REVEAL_MS_MIN, bond_units=1)
    world = World(markets=[Market("CALL", BASE, QUOTE, 10, 2, 0, 0, rules)])
    alice, bob, hidden = world.alice, world.bob, buy(100, 3)
    name = commitment(NETWORK, bob.address, hidden, SALT)
    world.run(
        alice.envelope(PlaceUntil(sell(100, 5), 10_001)), bob.envelope(Commit(0, name, (50, 50)))
    )
    world.run(time_ms=10_000)
    late = alice.envelope(PlaceUntil(sell(1, 1), 10_015))
    assert world.run(late, time_ms=10_010).waiting == {late.id}
    result = world.run(bob.envelope(Reveal(hidden, SALT)), time_ms=10_020)
    assert [event.size for event in result.events if isinstance(event, Filled)] == [3]
    assert codes(result) == ["E240"]
    assert ended(world.run()) == [(1, "expired")]


ids = st.sampled_from(["", "a", "b"])
orders = st.builds(
    Place,
    st.just(0),
    st.sampled_from(Side),
    st.integers(8, 12),
    st.integers(1, 5),
    st.sampled_from([Lifetime.GTC, Lifetime.GTC, Lifetime.POST_ONLY, IOC]),
    st.sampled_from(SelfTrade),
    ids,
)
steps = st.one_of(
    st.tuples(orders, st.integers(0, 6)),
    st.tuples(orders, st.integers(0, 6)),
    st.tuples(st.builds(CancelClient, st.just(0), ids), st.none()),
    st.tuples(
        st.builds(
            Replace,
            st.just(0),
            st.one_of(st.integers(1, 12), st.sampled_from("ab")),
            st.integers(8, 12),
            st.integers(1, 5),
            st.booleans(),
            st.sampled_from(SelfTrade),
        ),
        st.none(),
    ),
)
flows = st.lists(st.lists(st.tuples(st.booleans(), steps), max_size=4), max_size=12)
BLOCK_MS = 10


def cancelling(world: World, ends: dict[int, int], time_ms: int) -> list[object]:
    """What a trader sends who cancels in time."""
    asked = []
    for trader in (world.alice, world.bob):
        for view in world.exchange.open_orders(trader.address):
            if ends.get(view.order, time_ms + 1) <= time_ms:
                asked.append(trader.envelope(Cancel(0, view.order)))
    return asked


@given(flows, st.sampled_from([0, 3 * BLOCK_MS]))
@pytest.mark.long
def test_an_order_that_ends_is_one_that_is_cancelled_in_time(flow, auction_ms):
    """The slow way knows when each order should end, and cancels it before all others act."""
    market = Market("A-B", BASE, QUOTE, 10, 2, 1_000, 2_000, MarketRules(auction_ms=auction_ms))
    world, slow, ends = World(markets=[market]), World(markets=[market]), {}
    for block in flow:
        time_ms = world.exchange.time_ms + BLOCK_MS
        asked, by_hand = [], cancelling(slow, ends, time_ms)
        for who, (action, blocks) in block:
            until_ms = time_ms + (blocks or 0) * BLOCK_MS
            timed = PlaceUntil(action, until_ms) if blocks else action
            asked.append((world.alice if who else world.bob).envelope(timed))
            by_hand.append((slow.alice if who else slow.bob).envelope(action))
        result = world.run(*asked, time_ms=time_ms)
        expected = slow.run(*by_hand, time_ms=time_ms)
        ends |= {event.order: event.until_ms for event in result.events if isinstance(event, Timed)}
        assert [e for e in result.events if isinstance(e, Filled)] == [
            e for e in expected.events if isinstance(e, Filled)
        ]
        assert world.exchange.book(0) == slow.exchange.book(0)
        for mine, other in ((world.alice, slow.alice), (world.bob, slow.bob)):
            assert world.balance(mine, BASE) == slow.balance(other, BASE)
            assert world.balance(mine, QUOTE) == slow.balance(other, QUOTE)
            assert all(not 0 < until_ms <= time_ms for _, until_ms in open_(world, mine))
    again = World(funded=False, markets=[market])
    for block in world.blocks:
        again.carry_out(block)
    assert again.exchange.root == world.exchange.root
