"""A solver pays out no more on other chains than it could withdraw today."""

import pytest

from outcry.exchange.money import daily_limits
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.types.actions import Withdraw
from outcry.features.crosschain.types.errors import LockAboveLimit
from tests.exchange.world import restored
from tests.features.crosschain.rules.world import UNITS, USD, LockWorld, Swap

REFUSED = [LockAboveLimit.code]


def limit(world):
    return world.exchange.context.the(OutflowLimits).limit(USD)


@pytest.fixture
def world(monkeypatch):
    """A network with room for one lock."""
    monkeypatch.setattr(daily_limits, "DEVELOPMENT_FLOOR_SIZES", 1)
    world = LockWorld()
    world.wait(2 * DAY_MS)
    withdrawal = Withdraw(USD, limit(world).room - UNITS, world.stranger.address)
    assert not world.refusals(world.stranger, withdrawal)
    return world


def complete(world, direction):
    swap = world.opened(direction)
    assert swap.send("owner", "confirm") == swap.send("payer", "take") == []


def test_an_open_lock_counts_until_it_is_undone(world):
    swap = world.opened("withdrawal")
    assert Swap(world, "withdrawal").open() == REFUSED
    assert not swap.send("payer", "return")
    world.opened("withdrawal")


def test_a_taken_lock_counts_until_midnight_and_only_for_its_solver(world):
    complete(world, "withdrawal")
    world.exchange = restored(world.exchange)
    assert Swap(world, "withdrawal").open() == REFUSED
    assert limit(world).room == UNITS
    world.wait(DAY_MS)
    world.opened("withdrawal")


def test_deposits_offset_withdrawals_but_make_no_more_room(world):
    for direction in "withdrawal", "deposit", "deposit", "withdrawal":
        complete(world, direction)
    assert Swap(world, "withdrawal").open() == REFUSED


def test_a_small_lock_passes_at_the_limit(world):
    world.opened("withdrawal")
    world.opened("withdrawal", units=limit(world).small)
