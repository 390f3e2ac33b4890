"""Who signs two rollup blocks under one number loses his stake, and nobody else does."""

import pytest
from msgspec import structs

from outcry.exchange import Accusation, BlockInput, Observation, SignedRollup
from outcry.exchange.money.rollups import UNSETTLED_ITEMS_MAX
from outcry.features.staking.types.actions import Join, Leave, RotateKeys
from outcry.primitives import bls
from outcry.primitives.evm.anchors import OBJECTION, rollup_digest
from tests.exchange.staking.staking_world import (
    FUNDS,
    VAULT,
    StakingWorld,
    anchor,
    make_keys,
    node_record,
    proved,
)
from tests.exchange.world import BASE, restored

CHAIN_ID = 31_337


@pytest.fixture
def world():
    return StakingWorld()


def accuse(seed, contents=(b"a" * 32, b"b" * 32), vault=VAULT, chain_id=CHAIN_ID, number=7):
    """That the holder of the anchor key `seed` signed both."""
    key = bls.AnchorKey(seed.to_bytes(32, "big"))
    signed = [
        SignedRollup(content, key.sign(rollup_digest(chain_id, vault, number, content)))
        for content in contents
    ]
    return Accusation(key.public, number, *signed)


def report(world, accusation, validator=0):
    """What a block does in which a validator accuses somebody."""
    seen = Observation(7, b"h" * 32, 0, world.exchange.inbox.accumulator, [], 0, accusation)
    exchange = world.exchange
    block = BlockInput(exchange.height + 1, exchange.time_ms + 10, (), ((validator, seen),))
    return world.carry_out(block)


def names(result):
    return [type(event).__name__ for event in result.events]


def test_the_accused_loses_everything_and_leaves(world):
    operator, reserve = world.operators[1], world.exchange.staking.rewards.reserve
    before = reserve.wallets[BASE].free
    assert world.stake(operator) == (FUNDS - 10_000, 10_000, 0)
    assert names(report(world, accuse(2))) == ["Slashed", "LeaveAnnounced"]
    assert world.stake(operator) == (FUNDS - 10_000, 0, 0)
    assert reserve.wallets[BASE].free == before + 10_000
    (listed,) = [item for item in world.exchange.roster() if item.operator == operator.address]
    assert (listed.stake, listed.leaving) == (0, True)
    assert names(report(world, accuse(2))) == [], "there is nothing left to lose"


@pytest.mark.parametrize(
    "wrong",
    [
        accuse(2, contents=[b"a" * 32] * 2),
        accuse(2, contents=[b"b" * 32, b"a" * 32]),
        accuse(2, vault=b"w" * 20),
        accuse(2, chain_id=1),
        structs.replace(accuse(2), number=8),
        structs.replace(accuse(2), anchor=accuse(3).anchor),
        structs.replace(accuse(2), second=accuse(3).second),
    ],
)
def test_a_wrong_accusation_costs_its_author_the_ear_for_an_epoch(world, wrong):
    assert names(report(world, wrong)) == []
    assert names(report(world, accuse(2))) == []
    assert names(report(world, accuse(2), validator=3)) == ["Slashed", "LeaveAnnounced"]
    world.begin()
    assert names(report(world, accuse(1))) == ["Slashed", "LeaveAnnounced"]


@pytest.mark.parametrize("content", [b"a" * 32, b"z" * 32], ids=["first", "second"])
def test_an_objection_costs_no_stake(world, content):
    world.begin()
    assert names(report(world, accuse(2, sorted([content, OBJECTION])))) == []
    assert "Slashed" in names(report(world, accuse(3)))


def test_numbers_that_lost_blocks_may_have_used_convict_nobody_after_a_joint_restart(world):
    world.begin()
    kept, skipped = world.exchange.rollups.number, 3
    last = kept + UNSETTLED_ITEMS_MAX + 1 + skipped
    world.epoch += skipped
    world.begin()
    world.begin()
    world.exchange = restored(world.exchange)
    for number in (kept + 1, last):
        assert names(report(world, accuse(2, number=number))) == []
    assert "Slashed" in names(report(world, accuse(2, number=kept)))
    assert "Slashed" in names(report(world, accuse(3, number=last + 1)))


def test_an_unknown_key_costs_nobody_anything(world):
    assert names(report(world, accuse(77))) == []
    assert names(report(world, accuse(2))) == ["Slashed", "LeaveAnnounced"]


def test_neither_new_keys_nor_leaving_help(world):
    leaver, changer = world.operators[:2]
    world.ask(leaver, Leave())
    world.ask(changer, RotateKeys(make_keys(60, changer)))
    world.begin(holders=[item.address for item in world.operators[1:]])
    assert world.stake(leaver) == (FUNDS - 10_000, 0, 10_000)
    assert names(report(world, accuse(1))) == ["Slashed"]
    assert names(report(world, accuse(2))) == ["Slashed", "LeaveAnnounced"]
    assert world.stake(leaver) == world.stake(changer) == (FUNDS - 10_000, 0, 0)


def test_nobody_gets_rid_of_a_key_by_having_others_register_it(world):
    """Whoever registers it, too, answers for it beside its owner, and not instead of him."""
    thief, helper = world.operators[1], world.outsiders[0]
    borrowed = proved(70, helper, node_record(70, anchor=anchor(2)[0]), anchored=2)
    world.ask(thief, RotateKeys(make_keys(60, thief)))
    world.ask(helper, Join(borrowed, 5_000))
    world.begin()
    world.ask(helper, RotateKeys(make_keys(61, helper)))
    world.ask(helper, Leave())
    world.begin()
    result = report(world, accuse(2), validator=2)
    slashed = [event.operator for event in result.events if type(event).__name__ == "Slashed"]
    assert thief.address in slashed
    assert world.stake(thief) == (FUNDS - 10_000, 0, 0)
