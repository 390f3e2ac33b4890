"""All actions of an envelope or none, beside the same actions without that wish."""

import pytest
from hypothesis import assume, event, given
from hypothesis import strategies as st

from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.exchange.types.actions import (
    Action,
    AllOrNone,
    Cancel,
    CancelAfter,
    CancelAll,
    CancelClient,
    Conditional,
    Fence,
    Lifetime,
    Place,
    Replace,
    SelfTrade,
    Side,
    Together,
    Trigger,
)
from outcry.exchange.types.events import ActionRejected, Filled, Rejected
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.test_bounds import steps
from tests.exchange.world import BASE, QUOTE, World, buy, codes, sell

POST_ONLY = Lifetime.POST_ONLY
KEEP = SelfTrade.CANCEL_RESTING


@pytest.fixture
def world() -> World:
    return World()


def quote(side: Side, price: int, size: int, client_id: str = "", market: int = 0) -> Place:
    return Place(market, side, price, size, POST_ONLY, KEEP, client_id)


def prices(world: World, trader) -> list[int]:
    return [view.price for view in world.exchange.open_orders(trader.address)]


def test_quotes_move_together_or_stay(world):
    alice, bob = world.alice, world.bob
    old = quote(Side.BUY, 99, 5, "bid"), quote(Side.SELL, 101, 5, "ask")
    world.run(alice.envelope(*old), bob.envelope(sell(105, 1)))
    up = Replace(0, "bid", 104, 5, True, KEEP), Replace(0, "ask", 106, 5, True, KEEP)
    assert codes(world.run(alice.envelope(Together(), *up))) == ["E205", "E205"]
    assert prices(world, alice) == [99, 101]
    assert codes(world.run(alice.envelope(Together(), *reversed(up)))) == []
    assert prices(world, alice) == [106, 104]


def test_a_refusal_names_the_action_and_the_envelope(world):
    asked = world.alice.envelope(Together(), quote(Side.BUY, 1, 1), Cancel(0, 77))
    assert world.run(asked).events == (
        ActionRejected(asked.id, 2, world.alice.address, "E203", ""),
        Rejected(asked.id, "E203"),
    )
    assert codes(world.run(asked)) == ["E104"]


@pytest.mark.parametrize(
    "action",
    [buy(1, 1, lifetime=Lifetime.IOC), CancelAll(None), CancelAfter(0), Fence()],
)
def test_what_cannot_be_known_beforehand_is_refused_clearly(world, action):
    assert codes(world.run(world.alice.envelope(Together(), action))) == ["E242", "E242"]


def test_an_order_that_would_trade_takes_its_companions_with_it(world):
    world.run(world.bob.envelope(sell(100, 1)))
    asked = world.alice.envelope(Together(), buy(99, 1), buy(100, 1))
    assert codes(world.run(asked)) == ["E242", "E242"]
    assert prices(world, world.alice) == []


def test_a_profit_and_a_stop_come_together_or_not_at_all(world):
    def pair(trigger: int) -> list[Action]:
        stop = sell(0, 5, lifetime=Lifetime.IOC)
        return [
            Together(),
            sell(110, 5, client_id="profit"),
            Conditional(stop, Trigger.FALLS, trigger, 0, "profit"),
        ]

    world.run(world.bob.envelope(sell(105, 1)))
    assert codes(world.run(world.alice.envelope(*pair(105)))) == ["E245", "E245"]
    assert prices(world, world.alice) == []
    assert codes(world.run(world.alice.envelope(*pair(95)))) == []
    assert (prices(world, world.alice), world.exchange.statistics().waiting_orders) == ([110], 1)


def test_a_stop_is_judged_by_the_orders_that_come_with_it(world):
    stop = Conditional(sell(0, 5, lifetime=Lifetime.IOC), Trigger.FALLS, 110, 0, "")
    assert codes(world.run(world.alice.envelope(Together(), sell(110, 5), stop))) == ["E245"] * 2


@pytest.mark.parametrize("rules", [MarketRules(auction_ms=1_000), MarketRules(cancels_first=True)])
def test_the_rules_of_a_market(rules):
    """An auction has time for each by itself; and nothing of it comes first when it may fail."""
    world = World(markets=[Market("A-B", BASE, QUOTE, 10, 2, 0, 0, rules)])
    world.run(world.alice.envelope(sell(100, 5)))
    take = world.bob.envelope(buy(100, 5))
    leave = world.alice.envelope(Together(), Cancel(0, 1))
    result = world.run(take, leave)
    assert codes(result) == (["E242"] * 2 if rules.auction_ms else ["E203"] * 2)
    assert len([e for e in result.events if isinstance(e, Filled)]) == bool(rules.cancels_first)


def test_as_many_orders_as_one_may_have_are_renewed_together(world):
    alice = world.alice
    for _ in range(OPEN_ORDERS_PER_ACCOUNT_MAX // 50):
        world.run(alice.envelope(*[quote(Side.BUY, 1, 1)] * 50))
    more = quote(Side.BUY, 2, 1), quote(Side.BUY, 2, 1)
    assert codes(world.run(alice.envelope(Together(), Cancel(0, 1), *more))) == ["E208", "E208"]
    assert codes(world.run(alice.envelope(Together(), Cancel(0, 1), more[0]))) == []


def deciding(orders: int) -> int:
    """The steps of refusing new quotes in the place of so many, which stand before another's."""
    world = World()
    world.run(world.alice.envelope(sell(200, 1)))
    for _ in range(orders // 50):
        world.run(world.bob.envelope(*[quote(Side.SELL, 100, 1)] * 50))
    bids = [quote(Side.BUY, 150, 1)] * 60
    return steps(world, Together(), CancelAll(0), *bids, quote(Side.BUY, 200, 1))


@pytest.mark.long
def test_orders_that_leave_are_stepped_over_once():
    assert deciding(800) - deciding(400) < 400 * 60


ids = st.sampled_from(["", "a", "b", "c"])
sides, sizes, levels = st.sampled_from(Side), st.integers(1, 40), st.integers(96, 104)
markets = st.sampled_from([0, 0, 0, 1])
quotes = st.builds(quote, sides, levels, sizes, ids, markets)
plain = st.builds(buy, levels, sizes, client_id=ids) | st.builds(sell, levels, sizes, client_id=ids)
actions = st.one_of(
    quotes,
    quotes,
    plain,
    st.builds(Conditional, plain, st.sampled_from(Trigger), levels, st.just(0), ids),
    st.builds(Cancel, markets, st.integers(1, 12)),
    st.builds(CancelClient, markets, st.sampled_from("abc")),
    st.builds(CancelAll, markets),
    st.builds(
        Replace,
        markets,
        st.one_of(st.integers(1, 12), st.sampled_from("abc")),
        levels,
        sizes,
        st.booleans(),
        st.sampled_from(SelfTrade),
    ),
)
before = st.lists(st.tuples(st.booleans(), quotes), max_size=10)
FUNDS = 10_000


def prepared(history) -> World:
    """Both have little of either token, so that it matters what an order reserves."""
    world = World(funded=False)
    both = world.alice, world.bob
    report = [world.chain.add(who.address, token, FUNDS) for who in both for token in (0, 1)]
    world.run(*(who.authorize() for who in both), report=report)
    world.run(*((world.alice if who else world.bob).envelope(order) for who, order in history))
    return world


def state(world: World) -> list[object]:
    exchange = world.exchange
    return [
        [exchange.account(who.address).balances, exchange.open_orders(who.address)]
        for who in (world.alice, world.bob)
    ] + [(exchange.book(0), exchange.book(1), exchange.engine.placed)]


@given(before, st.lists(actions, min_size=1, max_size=6))
def test_all_is_done_as_it_would_be_done_one_by_one_or_nothing(history, asked):
    world, slow = prepared(history), prepared(history)
    untouched, placed = state(world), world.exchange.engine.placed
    # What the envelope itself places has no number yet: one by one, a guessed one would be right.
    assume(
        all(
            not isinstance(getattr(one, "order", 0), int) or one.order <= placed
            for one in asked
            if isinstance(one, Cancel | Replace)
        )
    )
    result = world.run(world.alice.envelope(Together(), *asked))
    refused = codes(slow.run(slow.alice.envelope(*asked)))
    told = codes(result)
    event(told[0] if told else "done")
    if told:
        assert told[0] == "E242" or told[0] == refused[0]
        assert state(world) == untouched
    else:
        assert refused == []
        assert state(world) == state(slow)


def test_a_group_whose_stop_names_a_parent_order_is_refused_whole():
    world = World()
    world.run(world.alice.envelope(AllOrNone(buy(5, 9, lifetime=Lifetime.FOK, client_id="x"))))
    stop = Conditional(sell(1, 1), Trigger.FALLS, 2, 0, "x")
    assert codes(world.run(world.alice.envelope(Together(), sell(100, 1), stop)))
    assert world.balance(world.alice, BASE) == (1_000_000, 0)
