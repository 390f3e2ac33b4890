"""Cancels first: who leaves is gone before others act, and every action is answered once."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import Cancel, CancelAll, CancelClient, Lifetime, Transfer
from outcry.exchange.types.events import ActionRejected, Closed, Filled, Rejected
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.world import BASE, QUOTE, World, buy, codes, sell

MARKETS = [
    Market("FIRST", BASE, QUOTE, 10, 2, 0, 0, MarketRules(cancels_first=True)),
    Market("PLAIN", BASE, QUOTE, 10, 2, 0, 0),
]
FIRST, PLAIN = range(2)
IOC = Lifetime.IOC


@pytest.fixture
def world() -> World:
    return World(markets=MARKETS)


def traded(result) -> list[int]:
    return [event.maker for event in result.events if isinstance(event, Filled)]


def closed(result) -> list[tuple[int, str]]:
    return [(event.order, event.reason) for event in result.events if isinstance(event, Closed)]


@pytest.mark.parametrize(
    "cancel", [Cancel(FIRST, 1), CancelClient(FIRST, "mine"), CancelAll(FIRST)]
)
def test_a_maker_who_leaves_is_not_picked_off_by_the_same_batch(world, cancel):
    world.run(world.alice.envelope(sell(100, 5, client_id="mine")))
    result = world.run(world.bob.envelope(buy(100, 5, lifetime=IOC)), world.alice.envelope(cancel))
    assert closed(result) == [(1, "cancelled"), (2, "unfilled")]
    assert codes(result) == []


def test_elsewhere_everything_keeps_its_place(world):
    world.run(world.alice.envelope(sell(100, 5, market=PLAIN)))
    take = world.bob.envelope(buy(100, 5, market=PLAIN))
    assert codes(world.run(take, world.alice.envelope(Cancel(PLAIN, 1)))) == ["E203"]
    world.run(world.alice.envelope(sell(100, 5, market=PLAIN), sell(100, 5, market=FIRST)))
    take = world.bob.envelope(buy(100, 5, market=PLAIN), buy(100, 5, market=FIRST))
    assert traded(world.run(take, world.alice.envelope(CancelAll(None)))) == [3]


def test_an_order_that_comes_with_the_batch_is_cancelled_at_the_place_of_the_cancel(world):
    placed = world.alice.envelope(sell(100, 5, client_id="new"))
    taken = world.bob.envelope(buy(100, 2))
    result = world.run(placed, taken, world.alice.envelope(CancelClient(FIRST, "new")))
    assert traded(result) == [1]
    assert closed(result) == [(2, "filled"), (1, "cancelled")]


def test_an_order_is_replaced_under_the_same_client_id(world):
    world.run(world.alice.envelope(sell(100, 5, client_id="x")))
    again = CancelClient(FIRST, "x"), sell(101, 5, client_id="x")
    result = world.run(
        world.bob.envelope(buy(100, 5)), world.alice.envelope(*again), world.alice.envelope(*again)
    )
    assert closed(result) == [(1, "cancelled"), (3, "cancelled")]
    assert [view.order for view in world.exchange.open_orders(world.alice.address)] == [4]


def test_cancel_all_takes_what_was_there_first_and_what_came_before_it_later(world):
    world.run(world.alice.envelope(sell(100, 1)))
    result = world.run(
        world.bob.envelope(buy(100, 1, lifetime=IOC)),
        world.alice.envelope(sell(100, 2), CancelAll(None), sell(100, 3)),
    )
    assert closed(result) == [(1, "cancelled"), (2, "unfilled"), (3, "cancelled")]
    assert [view.size for view in world.exchange.open_orders(world.alice.address)] == [3]


def test_only_envelopes_that_are_executed_cancel(world):
    world.run(world.alice.envelope(sell(100, 1), sell(100, 1)))
    nonce = world.alice.nonce
    result = world.run(
        world.alice.envelope(Cancel(FIRST, 1), nonce=nonce),
        world.alice.envelope(Cancel(FIRST, 2), nonce=nonce),  # used by then
        world.alice.authorize(Scope(0)),
        world.alice.envelope(Cancel(FIRST, 2), nonce=nonce + 1),  # revoked by then
    )
    assert closed(result) == [(1, "cancelled")]
    assert codes(result) == ["E104", "E109"]


def test_an_account_can_act_in_the_block_that_opens_it(world):
    """There is nothing to cancel in it yet, so it is judged in its turn."""
    alice = world.alice
    opening = alice.envelope(Transfer(QUOTE, 1_000, 2))
    early, late = (alice.envelope(buy(10, 1), subaccount=2) for _ in range(2))
    result = world.run(early, opening, late)
    assert [event for event in result.events if isinstance(event, Rejected)] == [
        Rejected(early.id, "E108")
    ]
    assert codes(result) == ["E108"]


def test_a_key_can_cancel_in_the_block_that_authorizes_it(world):
    world.run(world.alice.envelope(sell(100, 1)), world.alice.authorize(Scope(0)))
    take = world.bob.envelope(buy(100, 1))
    leave = world.alice.envelope(Cancel(FIRST, 1))
    assert closed(world.run(take, world.alice.authorize(), leave)) == [(1, "cancelled")]


ids = st.sampled_from(["a", "b", "c"])
steps = st.one_of(
    st.builds(CancelClient, st.just(FIRST), ids),
    st.builds(Cancel, st.just(FIRST), st.integers(1, 8)),
    st.builds(sell, st.integers(8, 10), st.integers(1, 4), client_id=ids),
    st.builds(buy, st.integers(9, 11), st.integers(1, 4), client_id=ids),
)
batches = st.lists(st.tuples(st.booleans(), st.lists(steps, min_size=1, max_size=4)), max_size=6)


@given(batches, batches)
@pytest.mark.long
def test_nobody_trades_what_its_owner_cancels_and_each_action_is_answered_once(before, batch):
    world = World(markets=MARKETS)

    def signed(given):
        return [(world.alice if who else world.bob).envelope(*actions) for who, actions in given]

    world.run(*signed(before))
    names = {
        (trader, view.client_id or view.order): view.order
        for trader in (world.alice, world.bob)
        for view in world.exchange.open_orders(trader.address)
    }
    result = world.run(*signed(batch))
    leaving = {
        names.get((world.alice if who else world.bob, action.client_id))
        for who, actions in batch
        for action in actions
        if isinstance(action, CancelClient)
    }
    assert not leaving & {
        order for e in result.events if isinstance(e, Filled) for order in (e.maker, e.taker)
    }
    asked = sum(isinstance(a, Cancel | CancelClient) for _, actions in batch for a in actions)
    answers = Counter(reason for _, reason in closed(result))
    refused = [e for e in result.events if isinstance(e, ActionRejected) and e.code == "E203"]
    assert answers["cancelled"] + len(refused) == asked
