"""Confirmed locks in light rollup blocks."""

import pytest

from outcry.exchange.money import light_rollups
from outcry.exchange.types.actions import Pay, Withdraw
from tests.features.crosschain.rules.world import FUNDS, UNITS, USD, LockWorld


@pytest.fixture
def large(monkeypatch):
    world = LockWorld()
    world.begin()
    monkeypatch.setattr(light_rollups, "ALWAYS_FULL_ACCOUNTS_MAX", 0)
    return world


def after_a_light_block(world):
    """The published dollars of the trader and the solver."""
    other = world.outsiders[-1]
    asked = other.envelope(Withdraw(USD, 100, other.address))
    rollup = world.run(asked, time_ms=world.exchange.time_ms + 1_000).rollup
    assert world.exchange.included_height(rollup.height) < rollup.height
    known = world.exchange.accounts.known
    return [known(one.address).published[1][USD] for one in (world.trader, world.solver)]


def confirmed(world):
    swap = world.opened("withdrawal")
    assert swap.send("owner", "confirm") == []
    return swap


def take_back(swap):
    while swap.turn.side != "owner":
        swap.wait_for_turn(swap.turn.number + 1)
    assert swap.send("owner", "take") == []


def test_a_light_block_moves_a_confirmed_lock_and_moves_it_back(large):
    swap = confirmed(large)
    assert after_a_light_block(large) == [FUNDS - UNITS, FUNDS + UNITS]
    take_back(swap)
    assert after_a_light_block(large) == [FUNDS, FUNDS]


def test_a_lock_moves_as_far_as_its_owners_published_balance_goes_and_no_more_moves_back(large):
    trader, friend = large.trader, large.outsiders[-1]
    large.run(friend.authorize())
    assert large.refusals(friend, Pay(USD, 2 * UNITS, trader.address)) == []
    assert large.refusals(trader, Withdraw(USD, FUNDS - 30, trader.address)) == []
    assert after_a_light_block(large) == [30, FUNDS]
    swap = confirmed(large)
    assert after_a_light_block(large) == [0, FUNDS + 30]
    take_back(swap)
    assert after_a_light_block(large) == [30, FUNDS]


def test_a_confirmed_lock_comes_before_its_owners_withdrawal(large):
    trader, friend = large.trader, large.outsiders[-1]
    large.run(friend.authorize())
    assert large.refusals(friend, Pay(USD, 2 * UNITS, trader.address)) == []
    confirmed(large)
    assert large.refusals(trader, Withdraw(USD, FUNDS, trader.address)) == []
    assert after_a_light_block(large) == [FUNDS - UNITS, FUNDS + UNITS]
