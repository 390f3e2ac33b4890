"""An auction with hidden orders comes out as one that knows them, and withholding moves little."""

from collections import Counter

import pytest
from hypothesis import given
from hypothesis import strategies as st

from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.events import Committed, Filled, Forfeited, Placed, Revealed
from tests.exchange.matching.test_engine_invariants import actions
from tests.exchange.orders.hidden_orders import BONDS, Round, run_hidden, run_known
from tests.exchange.world import BASE, QUOTE, buy, sell

hidden = st.builds(
    Place,
    st.just(0),
    st.sampled_from(Side),
    st.integers(0, 5),
    st.integers(1, 12),
    st.sampled_from(Lifetime),
    st.sampled_from(SelfTrade),
    st.sampled_from(["", "", "x", "y"]),
)
steps = st.one_of(
    st.tuples(st.integers(0, 1), actions, st.none()),
    st.tuples(st.integers(0, 1), hidden, st.sampled_from([True, True, False])),
)
flows = st.lists(st.lists(steps, max_size=8), max_size=4)
offers = st.lists(
    st.tuples(st.sampled_from([buy, sell]), st.integers(1, 9), st.integers(1, 9)),
    min_size=1,
    max_size=9,
)


@given(flows)
@pytest.mark.long
def test_an_auction_comes_out_as_if_all_revealed_orders_had_been_in_the_book(flow):
    assert run_hidden(flow).told == run_known(flow).told


@given(flows)
@pytest.mark.long
def test_bonds_come_back_or_are_lost_and_nothing_else_differs(flow):
    run, known = run_hidden(flow), run_known(flow)
    for number, name in enumerate(("alice", "bob")):
        for token, bond in zip((QUOTE, BASE), BONDS, strict=True):
            free, reserved = known.world.balance(getattr(known.world, name), token)
            balance = run.world.balance(getattr(run.world, name), token)
            assert balance == (free - known.lost[number] * bond, reserved)
    ended = sum(isinstance(event, Revealed) for event in run.events)
    ended += sum(isinstance(event, Forfeited) and event.token == BASE for event in run.events)
    assert ended == sum(isinstance(event, Committed) for event in run.events)


@given(offers, st.data())
@pytest.mark.long
def test_whoever_withholds_an_order_moves_no_more_lots_than_it_has(offered, data):
    """So its bond, a part of its worth, is one of all that it decides over; but for the price."""
    withheld = data.draw(st.integers(0, len(offered) - 1))
    orders = [side(price, size, client_id=str(n)) for n, (side, price, size) in enumerate(offered)]
    whole: Round = [(int(order.side is Side.SELL), order, True) for order in orders]
    part: Round = [(*step[:2], number != withheld) for number, step in enumerate(whole)]
    before, after = traded(whole), traded(part)
    for side in Side:
        others = [str(n) for n, order in enumerate(orders) if order.side is side and n != withheld]
        assert sum(abs(before[n] - after[n]) for n in others) <= orders[withheld].size


def traded(flow: Round) -> Counter[str]:
    """Lots by client id."""
    events = run_hidden([flow]).events
    names = {event.order: event.client_id for event in events if isinstance(event, Placed)}
    lots: Counter[str] = Counter()
    for event in events:
        if isinstance(event, Filled):
            lots[names[event.maker]] += event.size
            lots[names[event.taker]] += event.size
    return lots
