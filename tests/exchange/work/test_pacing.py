"""Which large envelopes a node takes while others are under way."""

import pytest

from outcry.exchange.types.faults import Overdrawn
from outcry.exchange.work.pacing import LargeEnvelopes, check_pace
from tests.exchange.work.world import BURN, CENT, WorkWorld
from tests.exchange.world import QUOTE, buy

ORDERS = [buy(1, 1)] * 64


def under_way(accounts, each=1):
    large = LargeEnvelopes()
    for number in range(accounts * each):
        large.count((number % accounts).to_bytes(20), 1)
    return large


def check(world, who, actions, large):
    check_pace(who.envelope(*actions), world.exchange.pace(who.address), large)


def test_a_small_fee_covers_only_as_many_envelopes_as_it_pays_for():
    world, large = WorkWorld(), under_way(200)
    who = world.person(10)
    world.allowance(who).credit_fee(QUOTE, CENT // 10, world.exchange.time_ms)
    check(world, who, ORDERS, large)
    large.count(who.address, 1)
    with pytest.raises(Overdrawn):
        check(world, who, ORDERS, large)


def test_busy_market_makers_leave_places_until_bursts_use_up_their_limit():
    world, large = WorkWorld(), under_way(12, each=100)
    who, *many = (world.person(10) for _ in range(6))
    check(world, who, ORDERS, large)
    world.run(*(one.envelope(*BURN) for one in many * 4))
    with pytest.raises(Overdrawn):
        check(world, who, ORDERS, large)


def test_open_orders_can_be_cancelled_without_a_place():
    world, large = WorkWorld(), under_way(200)
    who = world.person(10)
    world.run(who.envelope(*ORDERS[:20]))
    check(world, who, BURN[:20], large)
    with pytest.raises(Overdrawn):
        check(world, who, BURN[:21], large)
