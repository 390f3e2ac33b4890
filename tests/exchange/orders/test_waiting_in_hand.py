"""What waits for a price is kept in hand as open orders are, and stays with its partner."""

import pytest

from outcry.exchange.orders.commitments import commitment
from outcry.exchange.types import actions
from outcry.exchange.types.genesis import REVEAL_MS_MIN, Market, MarketRules
from tests.exchange.world import BASE, NETWORK, QUOTE, World, buy, codes, sell

PLAIN, CALL = 0, 1
AUCTION_MS = 10_000
HIDING = MarketRules(auction_ms=AUCTION_MS, reveal_ms=REVEAL_MS_MIN, bond_units=1)
MARKETS = [
    Market("PLAIN", BASE, QUOTE, 10, 2, 0, 0),
    Market("CALL", BASE, QUOTE, 10, 2, 0, 0, HIDING),
]
PROFIT, STOP = 110, 90


@pytest.fixture
def world() -> World:
    return World(markets=MARKETS)


def stop(client_id: str = "stop", other: str = "") -> actions.Conditional:
    order = sell(0, 10, lifetime=actions.Lifetime.IOC, client_id=client_id)
    return actions.Conditional(order, actions.Trigger.FALLS, STOP, 0, other)


def pair(world: World) -> None:
    """A profit to take in the book, and a stop that names it."""
    profit = sell(PROFIT, 10, client_id="profit")
    assert codes(world.run(world.alice.envelope(profit, stop(other="profit")))) == []


def to(
    price: int, size: int, name: int | str = "profit", *, post_only: bool = False
) -> actions.Replace:
    return actions.Replace(PLAIN, name, price, size, post_only, actions.SelfTrade.CANCEL_RESTING)


def waiting(world: World) -> list[int]:
    """The sizes of what Alice has waiting."""
    view = world.exchange.account(world.alice.address)
    assert view is not None
    return [item.size for item in view.waiting_orders]


def open_sizes(world: World) -> list[int]:
    return [view.size for view in world.exchange.open_orders(world.alice.address)]


def close_a_book(world: World) -> None:
    """Have another market wait for an order that is hidden."""
    name = commitment(NETWORK, world.bob.address, buy(100, 3, market=CALL), b"s" * 32)
    world.run(world.bob.envelope(actions.Commit(CALL, name, (50, 50))))
    world.run(time_ms=AUCTION_MS)
    assert world.exchange.book(CALL).closed


# ---- whatever cancels all orders --------------------------------------------------------------


@pytest.mark.parametrize("is_closed", [False, True])
@pytest.mark.parametrize(
    "action", [actions.CancelAll(None), actions.CancelAll(PLAIN), actions.Fence()]
)
def test_who_cancels_all_has_nothing_waiting_also_where_another_book_has_closed(
    world, action, is_closed
):
    if is_closed:
        close_a_book(world)
    pair(world)
    assert codes(world.run(world.alice.envelope(action))) == []
    assert (waiting(world), open_sizes(world)) == ([], [])


@pytest.mark.parametrize("is_closed", [False, True])
def test_who_falls_silent_has_nothing_waiting_either(world, is_closed):
    if is_closed:
        close_a_book(world)
    pair(world)
    world.run(world.alice.envelope(actions.CancelAfter(5_000)))
    silent_ms = world.exchange.time_ms + 5_000
    world.run(time_ms=silent_ms - 1)
    assert waiting(world) == [10]
    world.run(time_ms=silent_ms)
    assert (waiting(world), open_sizes(world)) == ([], [])


def test_what_waits_counts_for_how_many_orders_a_block_cancels_for_the_silent(world, monkeypatch):
    monkeypatch.setattr("outcry.exchange.orders.switches.CANCELLED_PER_BLOCK_ITEMS_MAX", 3)
    stops = [stop(name) for name in "abc"]
    asked = [item.envelope(*stops, actions.CancelAfter(5_000)) for item in (world.bob, world.alice)]
    world.run(*asked, time_ms=1_000)
    world.run(time_ms=6_000)
    assert world.exchange.statistics().waiting_orders == 3
    world.run()
    assert world.exchange.statistics().waiting_orders == 0


# ---- replacing one of a pair ------------------------------------------------------------------


@pytest.mark.parametrize("size", [10, 8])
def test_what_replaces_the_named_order_ends_the_waiting_one_when_it_is_filled(world, size):
    pair(world)
    world.run(world.alice.envelope(to(PROFIT + 1, size)))
    assert waiting(world) == [10]
    world.run(world.bob.envelope(buy(PROFIT + 1, size)))
    assert waiting(world) == []


def test_it_ends_when_the_waiting_one_is_triggered(world):
    pair(world)
    world.run(world.alice.envelope(to(PROFIT + 1, 12)))
    world.run(world.bob.envelope(buy(STOP, 1)), world.alice.envelope(sell(STOP, 1)))
    assert (waiting(world), open_sizes(world)) == ([], [])


@pytest.mark.parametrize(("size", "left"), [(14, [10]), (12, [8]), (8, [4]), (4, []), (3, [])])
def test_it_does_not_matter_whether_a_fill_or_a_replacement_comes_first(size, left):
    for is_late in (False, True):
        world = World(markets=MARKETS)
        pair(world)
        steps = [world.alice.envelope(to(PROFIT, size)), world.bob.envelope(buy(PROFIT, 4))]
        for step in reversed(steps) if is_late else steps:
            world.run(step)
        assert waiting(world) == left


@pytest.mark.parametrize(("offered", "left"), [(4, [6]), (10, [])])
def test_a_replacement_may_trade_at_once(world, offered, left):
    pair(world)
    world.run(world.bob.envelope(buy(105, offered)))
    world.run(world.alice.envelope(to(105, 10)))
    assert waiting(world) == left


def test_a_refused_replacement_leaves_the_pair_as_it_was(world):
    pair(world)
    world.run(world.bob.envelope(buy(105, 1)))
    assert codes(world.run(world.alice.envelope(to(105, 10, post_only=True)))) == ["E205"]
    world.run(world.bob.envelope(buy(PROFIT, 10)))
    assert waiting(world) == []


def test_an_order_that_ends_at_its_time_leaves_the_one_that_waits(world):
    profit = actions.PlaceUntil(sell(PROFIT, 10, client_id="profit"), 1_000)
    world.run(world.alice.envelope(profit, stop(other="profit")))
    world.run(time_ms=1_000)
    assert (waiting(world), open_sizes(world)) == ([10], [])


def test_what_waits_is_not_replaced_but_cancelled_and_asked_for_again(world):
    pair(world)
    assert codes(world.run(world.alice.envelope(to(95, 5, "stop")))) == ["E203"]
    assert waiting(world) == [10]
    again = world.alice.envelope(actions.CancelClient(PLAIN, "stop"), stop(other="profit"))
    assert codes(world.run(again)) == []


# ---- all or none ------------------------------------------------------------------------------


@pytest.mark.parametrize("action", [actions.CancelClient(PLAIN, "stop"), actions.Cancel(PLAIN, 2)])
def test_nothing_that_waits_can_be_named_where_all_or_none_is_asked_for(
    world, action: actions.Action
):
    pair(world)
    assert codes(world.run(world.alice.envelope(actions.Together(), action))) == ["E242", "E242"]


def test_there_too_cancelling_all_ends_what_waits_and_frees_its_name(world):
    pair(world)
    quote = sell(PROFIT, 3, lifetime=actions.Lifetime.POST_ONLY, client_id="stop")
    assert (
        codes(world.run(world.alice.envelope(actions.Together(), actions.CancelAll(PLAIN), quote)))
        == []
    )
    assert (waiting(world), open_sizes(world)) == ([], [3])
