"""Parent orders: what their children trade and when, what ends them, and what is refused."""

import pytest

from outcry.exchange.orders import all_or_none, places, twaps
from outcry.exchange.orders import percentage_of_volume as participation
from outcry.exchange.types import actions
from outcry.exchange.types.events import ChildPlaced, Filled, ParentEnded, ParentStarted, Unplaced
from outcry.exchange.types.genesis import Market, MarketRules
from tests.exchange.test_bounds import steps
from tests.exchange.world import BASE, QUOTE, Trader, World, buy, codes, sell

IOC, FOK = actions.Lifetime.IOC, actions.Lifetime.FOK
MARKETS = [
    Market("PLAIN", BASE, QUOTE, 10, 2, 0, 0),
    Market("CALL", BASE, QUOTE, 10, 2, 0, 0, MarketRules(auction_ms=1_000)),
]


@pytest.fixture
def world() -> World:
    return World(markets=MARKETS)


@pytest.fixture
def carol(world) -> Trader:
    return world.newcomer()


def twap(order: actions.Place, slices: int = 5, span_ms: int = 4_000) -> actions.Twap:
    return actions.Twap(order, slices, span_ms)


def said(result, kind) -> list:
    return [event for event in result.events if isinstance(event, kind)]


def trades(result) -> list[tuple[int, int]]:
    return [(event.size, event.price) for event in said(result, Filled)]


def ended(result) -> list[str]:
    return [event.reason for event in said(result, ParentEnded)]


def going_on(world: World) -> list[tuple[int, int]]:
    """(number, lots filled) of what Alice has waiting."""
    view = world.exchange.account(world.alice.address)
    return [(item.order, item.filled) for item in view.parent_orders]


# ---- slices over a span of time ---------------------------------------------------------------


def test_slices_come_evenly_and_to_exactly_the_size(world):
    world.run(world.bob.envelope(buy(100, 100)))
    seen = [trades(world.run(world.alice.envelope(twap(sell(90, 13, lifetime=IOC)))))]
    seen += [trades(world.run(time_ms=world.exchange.time_ms + 1_000)) for _ in range(4)]
    assert seen == [[(lots, 100)] for lots in (2, 3, 2, 3, 3)]
    assert going_on(world) == []


def test_nothing_is_placed_beyond_the_limit_and_later_slices_catch_up_three_at_a_time(world):
    world.run(world.alice.envelope(twap(sell(90, 50, lifetime=IOC), 10, 9_000)))
    for _ in range(7):
        assert world.run(time_ms=world.exchange.time_ms + 1_000).events == ()
    world.run(world.bob.envelope(buy(100, 100)))
    seen = [world.run(time_ms=world.exchange.time_ms + 1_000) for _ in range(2)]
    assert [trades(result) for result in seen] == [[(15, 100)], [(15, 100)]]
    assert ended(seen[-1]) == ["over"]


def test_when_blocks_stood_still_the_slices_missed_come_as_one(world):
    world.run(world.bob.envelope(buy(100, 100)))
    world.run(world.alice.envelope(twap(sell(90, 50, lifetime=IOC), 10, 9_000)))
    assert trades(world.run(time_ms=world.exchange.time_ms + 2_000)) == [(10, 100)]


# ---- a part of what others trade --------------------------------------------------------------


def test_it_trades_its_part_of_what_others_have_and_not_of_its_own(world, carol):
    world.run(world.bob.envelope(buy(100, 100), sell(110, 100)))
    taking = actions.Participate(sell(90, 50, lifetime=IOC), 250_000, 60_000)
    world.run(world.alice.envelope(taking))
    seen = [trades(world.run(carol.envelope(sell(100, lots)))) for lots in (8, 1, 1, 1, 1, 40)]
    assert [items[1:] for items in seen] == [
        [(2, 100)], [], [], [], [(1, 100)], [(10, 100)]
    ]  # fmt: skip
    assert world.run().events == ()


def test_two_of_them_do_not_feed_each_other(world, carol):
    world.run(world.bob.envelope(buy(100, 1_000)))
    taking = actions.Participate(sell(90, 500, lifetime=IOC), 500_000, 60_000)
    world.run(world.alice.envelope(taking, taking))
    result = world.run(carol.envelope(sell(100, 8)))
    assert trades(result) == [(8, 100), (4, 100), (4, 100)]
    assert world.run().events == ()


def test_it_does_not_catch_up_and_ends_with_its_time(world, carol):
    taking = actions.Participate(buy(101, 50, lifetime=IOC), 500_000, 1_000)
    world.run(world.alice.envelope(taking), world.bob.envelope(sell(102, 50)))
    assert trades(world.run(carol.envelope(buy(102, 20)))) == [(20, 102)]
    world.run(world.bob.envelope(sell(101, 30)))
    assert trades(world.run(carol.envelope(buy(101, 2)))) == [(2, 101), (1, 101)]
    assert ended(world.run(time_ms=world.exchange.time_ms + 1_000)) == ["over"]


# ---- all or none ------------------------------------------------------------------------------


def test_it_waits_until_all_of_it_is_offered(world):
    world.run(world.alice.envelope(actions.AllOrNone(buy(100, 10, lifetime=FOK))))
    assert trades(world.run(world.bob.envelope(sell(99, 6)))) == []
    assert trades(world.run(world.bob.envelope(sell(101, 6)))) == []
    result = world.run(world.bob.envelope(sell(100, 6)))
    assert trades(result) == [(6, 99), (4, 100)]
    assert ended(result) == ["filled"]


def test_the_best_price_comes_first_then_the_oldest(world):
    waiting = [actions.AllOrNone(buy(price, 5, lifetime=FOK)) for price in (100, 102, 100, 102)]
    begun = said(world.run(world.alice.envelope(*waiting)), ParentStarted)
    result = world.run(world.bob.envelope(sell(100, 17)))
    numbers = [event.order for event in begun]
    assert [event.order for event in said(result, ParentEnded)] == [
        numbers[place] for place in (1, 3, 0)
    ]


def test_a_block_tries_a_limited_number_and_the_next_goes_on(world, monkeypatch):
    monkeypatch.setattr(all_or_none, "TRIES_PER_BLOCK_MAX", 2)
    sizes = (50, 50, 50, 50, 3, 50, 4)
    waiting = [actions.AllOrNone(buy(100, size, lifetime=FOK)) for size in sizes]
    world.run(world.alice.envelope(*waiting))
    results = [world.run(world.bob.envelope(sell(100, 7))), *[world.run() for _ in range(5)]]
    assert [trades(result) for result in results] == [[], [], [(3, 100)], [(4, 100)], [], []]


# ---- bounds -----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("module", "bound", "action"),
    [
        (
            participation,
            "CHILD_ORDERS_PER_BLOCK_MAX",
            actions.Participate(sell(90, 10, lifetime=IOC), 500_000, 60_000),
        ),
    ],
)
def test_children_beyond_the_limit_of_a_block_come_first_in_the_next(
    world, carol, monkeypatch, module, bound, action
):
    monkeypatch.setattr(module, bound, 2)
    world.run(world.alice.envelope(*[action] * 3))
    began = world.run(world.bob.envelope(buy(90, 100)), carol.envelope(sell(90, 10)))
    later = world.run()
    assert [len(said(result, ChildPlaced)) for result in (began, later)] == [2, 1]


def test_slices_beyond_the_limit_of_a_block_come_first_in_the_next(world, monkeypatch):
    monkeypatch.setattr(twaps, "SLICES_PER_BLOCK_MAX", 2)
    world.run(world.bob.envelope(buy(90, 100)))
    action = twap(sell(90, 10, lifetime=IOC))
    results = world.run(world.alice.envelope(*[action] * 3)), world.run(), world.run()
    assert [len(said(result, ChildPlaced)) for result in results] == [2, 1, 0]


def test_whose_time_is_over_trades_no_more_even_if_too_many_end_with_him(world, carol, monkeypatch):
    monkeypatch.setattr(participation, "CHILD_ORDERS_PER_BLOCK_MAX", 1)
    taking = [
        actions.Participate(sell(90, 50, lifetime=IOC), ppm, 1_000) for ppm in (100_000, 500_000)
    ]
    world.run(world.bob.envelope(buy(100, 100)), world.alice.envelope(*taking))
    later_ms = world.exchange.time_ms + 1_000
    assert trades(world.run(carol.envelope(sell(100, 8)), time_ms=later_ms)) == [(8, 100)]
    assert [ended(world.run()) for _ in range(2)] == [["over"], []]


def test_slices_that_find_nobody_hold_up_none_in_another_market(monkeypatch):
    monkeypatch.setattr(twaps, "SLICES_PER_BLOCK_MAX", 2)
    world = World(markets=[MARKETS[0], Market("OTHER", BASE, QUOTE, 10, 2, 0, 0)])
    world.run(world.bob.envelope(buy(90, 100, market=1)))
    idle, traded = (twap(sell(90, 10, lifetime=IOC, market=market)) for market in (0, 1))
    assert trades(world.run(world.alice.envelope(*[idle] * 3, traded))) == [(2, 90)]


@pytest.mark.parametrize("price", [100, 90])
def test_what_is_not_due_makes_no_block_longer(price):
    def trading(parents: int) -> int:
        world = World()
        waiting = [
            twap(buy(price, 10, lifetime=IOC), 2, 60_000),
            actions.Participate(buy(price, 10, lifetime=IOC), 1, 60_000),
            actions.AllOrNone(buy(price, 1_000, lifetime=FOK)),
        ]
        world.run(world.alice.envelope(*waiting * parents))
        world.run(world.bob.envelope(sell(101, 10)))
        return steps(world, sell(102, 10))

    assert trading(parents=16) == trading(parents=1)


# ---- waiting, like other orders ---------------------------------------------------------------

KINDS = [
    twap(sell(100, 12, lifetime=IOC, client_id="mine")),
    actions.Participate(sell(100, 12, lifetime=IOC, client_id="mine"), 100_000, 5_000),
    actions.AllOrNone(sell(100, 12, lifetime=FOK, client_id="mine")),
]


@pytest.mark.parametrize("action", KINDS, ids=lambda action: type(action).__name__)
def test_it_is_cancelled_by_number_by_client_id_or_with_all_and_nothing_is_left(world, action):
    before = world.balance(world.alice, BASE)
    for cancel in (
        actions.Cancel,
        actions.CancelClient,
        actions.CancelAll,
        lambda *_: actions.CancelAll(None),
    ):
        (started,) = said(world.run(world.alice.envelope(action)), ParentStarted)
        assert codes(world.run(world.alice.envelope(sell(99, 1, client_id="mine")))) == ["E204"]
        name = {actions.Cancel: (started.order,), actions.CancelClient: ("mine",)}.get(cancel, ())
        result = world.run(world.alice.envelope(cancel(0, *name)))
        assert (codes(result), ended(result)) == ([], ["cancelled"])
        assert world.balance(world.alice, BASE) == before
        assert world.exchange.statistics().waiting_orders == 0


@pytest.mark.parametrize("action", KINDS, ids=lambda action: type(action).__name__)
def test_if_the_money_is_gone_a_child_is_refused_and_its_parent_ends(world, carol, action):
    world.run(world.alice.envelope(actions.Withdraw(BASE, 999_999, b"a" * 20)))
    offers = world.bob.envelope(buy(100, 50), sell(110, 50))
    result = world.run(offers, world.alice.envelope(action), carol.envelope(buy(110, 40)))
    assert (codes(result), ended(result)) == (["E105"], ["refused"])
    (parent,), (unplaced,) = said(result, ParentStarted), said(result, Unplaced)
    assert (unplaced.order, unplaced.reason) == (parent.order, "E105")
    assert going_on(world) == []


@pytest.mark.parametrize(
    ("action", "code"),
    [
        (actions.AllOrNone(sell(100, 12, market=9, lifetime=FOK)), "E201"),
        (actions.AllOrNone(sell(100, 12, client_id="mine", lifetime=FOK)), "E204"),
        (actions.AllOrNone(sell(100, 12, lifetime=IOC)), "E207"),
        (actions.AllOrNone(sell(0, 12, lifetime=FOK)), "E207"),
        (actions.AllOrNone(sell(2**40, 2**40, lifetime=FOK)), "E207"),
        (actions.AllOrNone(sell(100, 12, market=1, lifetime=FOK)), "E211"),
        (twap(sell(100, 12, lifetime=IOC), 6, 4_999), "E265"),
        (actions.Conditional(sell(90, 1), actions.Trigger.FALLS, 90, 0, "mine"), "E203"),
        (actions.Replace(0, "mine", 101, 5, False, actions.SelfTrade.CANCEL_RESTING), "E203"),
    ],
)
def test_what_is_refused_changes_nothing(world, action, code):
    world.run(world.alice.envelope(KINDS[1]))
    result = world.run(world.alice.envelope(action))
    assert (codes(result), len(result.events)) == ([code], 1)


def test_they_count_among_those_that_wait(world, monkeypatch):
    monkeypatch.setattr(places, "PLACES_PER_ACCOUNT_MAX", 2)
    stop = actions.Conditional(sell(80, 1), actions.Trigger.FALLS, 80, 0, "")
    other = actions.AllOrNone(sell(100, 12, lifetime=FOK))
    assert codes(world.run(world.alice.envelope(stop, other, other, stop))) == ["E246", "E246"]
