"""Which large envelopes a node takes while others are under way."""

import pytest

from outcry.exchange.types.faults import Overdrawn
from outcry.exchange.work.pacing import LargeEnvelopes, check_pace
from tests.exchange.work.world import BURN, CENT, WorkWorld
from tests.exchange.world import QUOTE, buy

ORDERS = [buy(1, 1)] * 64


def under_way(accounts, each=1, owner_of=lambda account: account):
    large = LargeEnvelopes(owner_of)
    for number in range(accounts * each):
        large.add(number.to_bytes(32), (number % accounts).to_bytes(20))
    return large


def check(world, who, actions, large):
    check_pace(who.envelope(*actions), world.exchange.pace(who.address), large)


def test_a_small_fee_covers_only_as_many_envelopes_as_it_pays_for():
    world, large = WorkWorld(), under_way(200)
    who = world.person(10)
    world.allowance(who).credit_fee(QUOTE, CENT // 10, world.exchange.time_ms)
    check(world, who, ORDERS, large)
    large.add(b"first", who.address)
    with pytest.raises(Overdrawn):
        check(world, who, ORDERS, large)


def test_busy_market_makers_leave_places_until_bursts_use_up_their_limit():
    world, large = WorkWorld(), under_way(12, each=100)
    who, *many = (world.person(10) for _ in range(6))
    check(world, who, ORDERS, large)
    world.run(*(one.envelope(*BURN) for one in many * 4))
    with pytest.raises(Overdrawn):
        check(world, who, ORDERS, large)


def test_the_accounts_of_one_owner_share_its_credit_and_leave_places_to_others():
    world = WorkWorld()
    owner, other = world.person(10), world.person(10)
    large = under_way(200, owner_of=lambda one: one if one == other.address else owner.address)
    check(world, other, ORDERS, large)
    with pytest.raises(Overdrawn):
        check(world, owner, ORDERS, large)


def test_an_envelope_that_arrived_before_its_account_frees_its_place():
    owners = {}
    large = LargeEnvelopes(lambda account: owners.get(account, b"nobody"))
    large.add(b"envelope", b"account")
    owners[b"account"] = b"owner"
    large.discard(b"envelope")
    assert (large.places, large.count(b"account"), large.count(b"unknown")) == (0, 0, 0)


def test_open_orders_can_be_cancelled_without_a_place():
    world, large = WorkWorld(), under_way(200)
    who = world.person(10)
    world.run(who.envelope(*ORDERS[:20]))
    check(world, who, BURN[:20], large)
    with pytest.raises(Overdrawn):
        check(world, who, BURN[:21], large)
