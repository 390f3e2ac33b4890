"""The lies against grace periods."""

from tests.features.states.contracts.machines import ALICE, Contract
from tests.features.states.contracts.rig import GRACE_BLOCKS, A
from tests.features.states.contracts.state_lies import NEXT_ENTRY
from tests.features.states.contracts.switches import lie
from tests.features.states.world import DAY, HOUR


def announce_block(rig, one):
    one.commit()
    rig.wait(HOUR + 1)
    rig.blocks.announce(1)


def deploy_with_grace(rig, *grace):
    Contract.deployed(rig.evm, rig.load("States"), *[ALICE] * 5, 0, ALICE, 0, 0, ALICE, *grace)


@lie("grace too long")
def a_deployer_puts_off_exits_by_time(rig):
    deploy_with_grace(rig, DAY + 1, 0)


@lie("grace too long (2)")
def a_deployer_puts_off_exits_by_blocks(rig):
    deploy_with_grace(rig, 0, 7_201)


@lie("deadline not missed")
def a_deadline_is_announced_a_second_early(rig, one):
    one.commit()
    rig.wait(HOUR)
    rig.blocks.announce(1)


@lie("announced already")
@lie("announce: self._announced", "announced already")
def an_operator_begins_its_grace_period_again(rig, one):
    announce_block(rig, one)
    rig.wait(HOUR - 1)
    rig.blocks.announce(1)


@lie("not announced")
@lie("revert_blocks: grace.check_over", "not announced")
def an_announcement_is_kept_for_the_next_block_with_that_number(rig, one):
    one.commit()
    one.revert()
    rig.blocks.post_bond(1)
    one.commit()
    rig.wait(DAY, GRACE_BLOCKS)
    rig.blocks.revert_blocks(1)


@lie("close_overdue: grace.check_over", "not announced")
def a_state_is_closed_without_warning(rig):
    rig.states.rekey(1, A, 0, by=ALICE)
    rig.wait(9 * DAY, GRACE_BLOCKS)
    rig.states.close_overdue(1, NEXT_ENTRY)


@lie("in grace period")
def a_grace_period_ends_a_second_early(rig, one):
    announce_block(rig, one)
    rig.wait(HOUR - 1, GRACE_BLOCKS)
    rig.blocks.revert_blocks(1)


@lie("too few blocks of grace")
def a_grace_period_passes_in_an_outage(rig, one):
    announce_block(rig, one)
    rig.wait(DAY, GRACE_BLOCKS - 1)
    rig.blocks.revert_blocks(1)
