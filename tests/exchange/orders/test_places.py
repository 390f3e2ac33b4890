"""Who may have how many orders that wait outside a market's book."""

import pytest

from outcry.exchange.orders import places
from outcry.exchange.types import actions
from outcry.exchange.types.events import Armed, Disarmed, Triggered
from tests.exchange.test_bounds import steps
from tests.exchange.world import QUOTE, Trader, World, buy, codes, sell

STOP = actions.Conditional(sell(80, 1), actions.Trigger.FALLS, 90, 0, "")


@pytest.fixture
def world(monkeypatch) -> World:
    """A market has 40 places, and an owner may have a tenth of those that are left."""
    monkeypatch.setattr(places, "PLACES_PER_MARKET_MAX", 40)
    monkeypatch.setattr(places, "OWNER_PARTS", 10)
    return World()


def crowd(world: World, owners: int) -> list[Trader]:
    """So many more people who own next to nothing."""
    people = [Trader(100 + number) for number in range(owners)]
    report = [world.chain.add(person.address, QUOTE, 100) for person in people]
    world.run(*[person.authorize() for person in people], report=report)
    return people


def fill(world: World, person: Trader) -> int:
    """Let somebody take all the places that he gets; how many."""
    before = world.exchange.statistics().waiting_orders
    refused = codes(world.run(person.envelope(*[STOP] * 9)))
    assert set(refused) <= {"E246"}
    return world.exchange.statistics().waiting_orders - before


def test_an_owner_gets_fewer_places_the_fewer_are_left(world):
    assert [fill(world, person) for person in crowd(world, 8)] == [4, 3, 3, 3, 2, 2, 2, 2]


def test_who_comes_last_still_finds_one(world):
    *early, late = crowd(world, 20)
    for person in early:
        fill(world, person)
    assert fill(world, late) == 1


def test_the_places_of_a_market_are_bounded(world):
    people = crowd(world, 30)
    taken = [fill(world, person) for person in people]
    assert sum(taken) == places.PLACES_PER_MARKET_MAX
    assert taken[-1] == 0


def test_all_accounts_of_an_owner_share_his_places(world):
    alice = world.alice
    world.run(alice.envelope(actions.Transfer(QUOTE, 1_000, 1)))
    whole = actions.AllOrNone(buy(10, 4, lifetime=actions.Lifetime.FOK))
    asked = alice.envelope(whole, whole), alice.envelope(STOP, STOP, STOP, subaccount=1)
    assert codes(world.run(*asked)) == ["E246"]
    assert (
        codes(world.run(alice.envelope(actions.CancelAll(None)), alice.envelope(STOP, STOP))) == []
    )


def test_an_account_has_fifty_in_all_markets():
    world = World()
    orders = [sell(80, 1, market=number % 2) for number in range(51)]
    stops = [actions.Conditional(order, actions.Trigger.FALLS, 90, 0, "") for order in orders]
    assert codes(world.run(world.alice.envelope(*stops))) == ["E246"]


def test_no_exit_loses_its_place_because_others_have_come(world):
    """It waits for its entry first, and for its price then."""
    alice, bob = world.alice, world.bob
    stop = actions.Conditional(
        sell(0, 5, lifetime=actions.Lifetime.IOC), actions.Trigger.FALLS, 90, 0, ""
    )
    profit = actions.Conditional(sell(110, 5), actions.Trigger.RISES, 105, 0, "")
    world.run(alice.envelope(actions.Bracket(buy(100, 5), [stop, profit])))
    for person in crowd(world, 30):
        fill(world, person)
    events = world.run(bob.envelope(sell(100, 5))).events
    assert [type(event) for event in events if isinstance(event, Armed | Triggered | Disarmed)] == [
        Triggered,
        Armed,
        Triggered,
        Armed,
    ]


def test_to_find_a_place_costs_no_more_where_many_wait():
    def arming(owners: int) -> int:
        world = World()
        for person in crowd(world, owners):
            world.run(person.envelope(*[STOP] * 9))
        return steps(world, STOP)

    assert arming(20) < 1.05 * arming(2)
