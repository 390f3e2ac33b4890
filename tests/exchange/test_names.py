"""Names: who asks first has one, and what he leaves rests for him."""

import pytest

from outcry.exchange.envelope import Scope
from outcry.exchange.types.actions import CloseAccount, Transfer
from outcry.exchange.types.faults import MalformedEnvelope, StateCorrupt
from outcry.features.names.rules import REST_MS, Names
from outcry.features.names.types import Named, TakeName
from tests.exchange.world import ALL, QUOTE, Trader, World, codes, restored

SPEAKING = ALL | Scope.CHAT


@pytest.fixture
def world() -> World:
    world = World()
    world.run(world.alice.authorize(SPEAKING), world.bob.authorize(SPEAKING))
    return world


def call(world: World, who: Trader, name: str, *, after_ms: int = 10) -> list[str]:
    """The codes with which it is refused, if it is."""
    now_ms = world.exchange.time_ms
    return codes(world.run(who.envelope(TakeName(name)), time_ms=now_ms + after_ms))


def test_who_asks_first_has_a_name(world):
    alice, bob = world.alice, world.bob
    asked = alice.envelope(TakeName("ann")), bob.envelope(TakeName("ann"))
    result = world.run(*asked)
    assert codes(result) == ["E282"]
    assert result.events[0] == Named(asked[0].id, alice.address, "ann", "", 0)
    assert world.exchange.owner_called("ann") == alice.address
    assert [world.exchange.name_of(who.address) for who in (alice, bob)] == ["ann", ""]


def test_a_name_that_was_left_rests_for_thirty_days(world):
    alice, bob = world.alice, world.bob
    call(world, alice, "ann")
    call(world, alice, "")
    assert world.exchange.owner_called("ann") is None
    until_ms = world.exchange.time_ms + REST_MS
    assert world.exchange.account(alice.address).resting == (("ann", until_ms),)
    assert call(world, bob, "ann", after_ms=REST_MS - 1) == ["E282"]
    assert call(world, bob, "ann", after_ms=1) == []
    assert call(world, alice, "ann") == ["E282"]
    assert world.exchange.account(alice.address).resting == ()


def test_whoever_has_left_a_name_can_go_back_but_not_on_to_a_third(world):
    alice = world.alice
    for name in ("ann", "alice", "ann", "", "alice"):
        assert call(world, alice, name) == []
        assert world.exchange.name_of(alice.address) == name
    assert call(world, alice, "alina") == ["E283"]
    assert call(world, alice, "") == []  # that is always possible
    assert call(world, alice, "alina") == ["E283"]
    assert call(world, alice, "alina", after_ms=REST_MS) == []


def test_to_ask_for_the_name_that_one_has_changes_nothing(world):
    call(world, world.alice, "ann")
    for name in ("ann", "", ""):
        call(world, world.alice, name)
    assert len(world.exchange.account(world.alice.address).resting) == 1
    assert world.run(world.alice.envelope(TakeName(""))).events == ()


def test_subaccounts_are_called_as_their_owner_and_name_nobody(world):
    alice = world.alice
    world.run(alice.envelope(TakeName("ann"), Transfer(QUOTE, 5, 2)))
    assert world.exchange.account(alice.at(2)).name == "ann"
    assert codes(world.run(alice.envelope(TakeName("bee"), subaccount=2))) == ["E284"]


@pytest.mark.parametrize("scope", [Scope.CHAT | Scope.TRADE, ALL])
def test_a_key_must_be_allowed_to_speak_and_to_spend(world, scope):
    """So no broker's key can do it."""
    world.run(world.alice.authorize(scope))
    assert call(world, world.alice, "ann") == ["E109"]


@pytest.mark.parametrize(
    "name", ["an", "a" * 21, "Ann", "1ann", "_ann", "ann ", "ann\n", "an-n", "\u0430nn", "änn"]
)
def test_nobody_looks_like_somebody_else(world, name):
    with pytest.raises(MalformedEnvelope):
        world.alice.envelope(TakeName(name))


def test_a_closed_account_has_left_its_name(world):
    alice = world.alice
    call(world, alice, "ann")
    call(world, alice, "alice")
    assert codes(world.run(alice.envelope(CloseAccount()))) == []
    view = world.exchange.account(alice.address)
    assert (view.name, [name for name, _ in view.resting]) == ("", ["ann", "alice"])


def test_an_accounts_leaf_has_its_name_only_if_there_is_one(world):
    accounts = world.exchange.accounts
    account = accounts.known(world.alice.address)
    without = accounts.leaf(account)
    account.name = "ann"
    assert accounts.leaf(account) != without
    account.name = ""
    assert accounts.leaf(account) == without


def test_names_outlive_a_snapshot(world):
    call(world, world.alice, "ann")
    call(world, world.alice, "alice")
    world.exchange = restored(world.exchange)
    assert world.exchange.owner_called("alice") == world.alice.address
    assert call(world, world.bob, "ann") == ["E282"]


def test_a_name_with_two_owners_stops_everything(world):
    call(world, world.alice, "ann")
    world.exchange.accounts.known(world.bob.address).name = "ann"
    with pytest.raises(StateCorrupt, match="exactly one owner"):
        world.exchange.context.the(Names).audit()
