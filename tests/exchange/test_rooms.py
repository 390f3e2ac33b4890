"""Community rooms: whose they are, what they cost, and that the bond always comes back."""

import pytest

from outcry.exchange import EntryKind, RoomView
from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import CloseAccount, Transfer, Withdraw
from outcry.exchange.types.events import Withdrawn
from outcry.exchange.types.faults import MalformedEnvelope, StateCorrupt
from outcry.features.rooms import rules
from outcry.features.rooms.rules import Rooms
from outcry.features.rooms.types import CloseRoom, RoomClosed, RoomSet, SetRoom
from tests.exchange.staking.staking_world import FUNDS, STAKE_MIN, StakingWorld
from tests.exchange.world import ALL, BASE, World, buy, codes, sell

BOND = STAKE_MIN // 10
LOUNGE = SetRoom("lounge", "All are welcome", 5_000, 0, [])


@pytest.fixture
def world() -> StakingWorld:
    world = StakingWorld()
    world.run(*(trader.authorize(ALL | Scope.CHAT) for trader in world.outsiders))
    return world


@pytest.fixture
def alice(world):
    return world.outsiders[0]


@pytest.fixture
def bob(world):
    return world.outsiders[1]


def test_a_room_costs_its_owner_a_bond_while_it_is_open(world, alice, bob):
    (told,) = world.ask(alice, LOUNGE).events
    about = "lounge", "All are welcome", 5_000, 0, [], world.exchange.time_ms, BOND
    assert told == RoomSet(told.source, alice.address, *about)
    assert world.balance(alice, BASE) == (FUNDS - BOND, BOND)
    opened_ms, looking = world.exchange.time_ms, sorted([bob.address, b"m" * 20])
    assert codes(world.ask(alice, SetRoom("lounge", "", 0, 9, [*looking[::-1], bob.address]))) == []
    assert world.exchange.rooms() == [
        RoomView("lounge", alice.address, "", 0, 9, tuple(looking), opened_ms, BOND)
    ]
    assert world.balance(alice, BASE) == (FUNDS - BOND, BOND)
    (told,) = world.ask(alice, CloseRoom("lounge")).events
    assert told == RoomClosed(told.source, alice.address, "lounge")
    assert world.balance(alice, BASE) == (FUNDS, 0)


def test_only_its_owner_can_change_or_close_a_room(world, alice, bob):
    world.ask(alice, SetRoom("lounge", "", 0, 0, [bob.address]))
    assert codes(world.ask(bob, LOUNGE, CloseRoom("lounge"))) == ["E285"] * 2
    assert codes(world.ask(alice, CloseRoom("lobby"))) == ["E285"]
    world.ask(alice, CloseRoom("lounge"))
    assert codes(world.ask(bob, LOUNGE)) == []


def test_who_cannot_put_down_the_bond_opens_nothing(world, alice):
    assert codes(world.ask(alice, Withdraw(BASE, FUNDS - BOND + 1, alice.address), LOUNGE)) == [
        "E105"
    ]
    assert len(world.exchange.rooms()) == 0


def test_there_is_a_limited_number_of_rooms(world, alice, monkeypatch):
    monkeypatch.setattr(rules, "ROOMS_ITEMS_MAX", 1)
    asked = LOUNGE, SetRoom("lobby", "", 0, 0, []), LOUNGE
    assert codes(world.ask(alice, *asked)) == ["E286"]


def test_subaccounts_have_no_rooms(world, alice):
    world.ask(alice, Transfer(BASE, 500, 2))
    assert codes(world.run(alice.envelope(LOUNGE, subaccount=2))) == ["E284"]


def test_without_stakes_there_are_no_rooms():
    world = World()
    world.run(world.alice.authorize(ALL | Scope.CHAT))
    assert codes(world.run(world.alice.envelope(LOUNGE, CloseRoom("lounge")))) == ["E231"] * 2


@pytest.mark.parametrize(
    "change",
    [
        {"name": "Lounge"},
        {"name": "lou_nge"},
        {"name": "#lounge"},
        {"about": "two\nlines"},
        {"about": "\u202eright to left"},
        {"about": "x" * 201},
        {"slow_ms": 3_600_001},
        {"keep_hours": 87_601},
        {"moderators": [b"m" * 20] * 17},
    ],
)
def test_no_envelope_carries_a_room_that_cannot_be(alice, change):
    asked = {
        "name": "lounge",
        "about": "Grüße, 世界",
        "slow_ms": 0,
        "keep_hours": 0,
        "moderators": [],
    }
    alice.envelope(SetRoom(**asked))
    with pytest.raises(MalformedEnvelope):
        alice.envelope(SetRoom(**(asked | change)))


# ---- the bond comes back ----------------------------------------------------------------------


def withdrawn(result) -> list[int]:
    return [
        event.units
        for event in result.events
        if isinstance(event, Withdrawn) and event.token == BASE
    ]


def test_closing_an_account_closes_its_rooms(world, alice, bob):
    world.ask(bob, SetRoom("lobby", "", 0, 0, []))
    world.ask(alice, LOUNGE, SetRoom("library", "", 0, 0, []))
    assert withdrawn(world.ask(alice, CloseAccount())) == [FUNDS]
    assert [room.name for room in world.exchange.rooms()] == ["lobby"]


def test_closing_through_the_vault_does_it_too(world, alice):
    world.ask(alice, LOUNGE, buy(1, 1))
    entry = world.chain.add(alice.address, 0, 0, EntryKind.CLOSE)
    assert withdrawn(world.run(report=[entry])) == [FUNDS]
    assert world.exchange.rooms() == []
    assert world.balance(alice, BASE) == (0, 0)


def test_who_wants_his_money_through_the_vault_keeps_his_rooms(world, alice):
    """And his orders, if none is in the way."""
    world.ask(alice, LOUNGE, buy(1, 1))
    entry = world.chain.add(alice.address, BASE, 0, EntryKind.WITHDRAW)
    assert withdrawn(world.run(report=[entry])) == [FUNDS - BOND]
    assert world.exchange.account(alice.address).open_orders == 1
    world.run(report=[world.chain.act(alice.address, CloseRoom("lounge"))])
    assert world.balance(alice, BASE) == (BOND, 0)


def test_beside_a_room_orders_give_way_as_ever(world, alice):
    world.ask(alice, LOUNGE, sell(9, 1))
    entry = world.chain.add(alice.address, BASE, 0, EntryKind.WITHDRAW)
    assert withdrawn(world.run(report=[entry])) == [FUNDS - BOND]
    assert world.exchange.account(alice.address).open_orders == 0


def test_whoever_leaves_by_a_rollup_block_takes_the_bond_along(world, alice):
    world.ask(alice, LOUNGE)
    rollup = world.run(time_ms=world.exchange.time_ms + 7 * 3_600_000).rollup
    assert rollup is not None
    index = world.exchange.accounts.known(alice.address).index
    assert world.balances.leaf(index) == (alice.address, (FUNDS, FUNDS))


def test_a_bond_without_a_room_stops_everything(world, alice):
    world.ask(alice, LOUNGE)
    world.exchange.context.the(Rooms)._open.clear()
    with pytest.raises(StateCorrupt, match="should have reserved"):
        world.exchange.audit()
