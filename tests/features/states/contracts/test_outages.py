"""An outage of the chain burns no bond and closes no state, and grace periods do not add up."""

from contextlib import suppress

import pytest

from tests.features.states.contracts.machines import ALICE, BOB, OPERATOR, Refused
from tests.features.states.contracts.rig import BOND, GRACE_BLOCKS, A
from tests.features.states.contracts.state_lies import NEXT_ENTRY
from tests.features.states.world import DAY, HOUR, USD

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]


def suffer_outage(rig, *announcers):
    """The chain stops for two days, and a stranger's calls come first afterwards."""
    rig.states.force_withdrawal(1, A, USD, by=ALICE)
    block = rig.one.commit(*rig.one.inbox())
    rig.wait(2 * DAY, blocks=1)
    for contract in announcers:
        contract.announce(1, by=BOB)
    with suppress(Refused):
        rig.blocks.revert_blocks(1, by=BOB)
    with suppress(Refused):
        rig.states.close_overdue(1, NEXT_ENTRY, by=BOB)
    return block


def test_an_outage_burns_no_bond_and_closes_no_state(rig):
    suffer_outage(rig, rig.blocks, rig.states).prove().claim()
    rig.wait(DAY, GRACE_BLOCKS)
    with pytest.raises(Refused, match="entry is final"):
        rig.states.close_overdue(1, NEXT_ENTRY)
    assert (rig.blocks.bonds(1, OPERATOR), rig.states.operation(1)[2]) == (BOND, False)


def test_serving_one_overdue_block_and_entry_gains_no_time_for_the_next(rig, one):
    for _ in range(2):
        rig.states.deposit(1, A, ALICE, USD, 1)
    first, _ = map(one.commit, one.inbox())
    rig.wait(DAY + 2)
    for contract in rig.blocks, rig.states:
        contract.announce(1)
    rig.wait(DAY, GRACE_BLOCKS)
    first.prove()
    for contract in rig.blocks, rig.states:
        with pytest.raises(Refused, match="announced already"):
            contract.announce(1)
    rig.states.close_overdue(1, NEXT_ENTRY + 1)
    rig.blocks.revert_blocks(1)
    assert rig.blocks.bonds(1, OPERATOR) == 0


def test_the_end_of_a_grace_period_is_in_the_future_while_blocks_are_missing(rig, one):
    one.commit()
    deadline = rig.evm.now + HOUR
    rig.wait(HOUR + 1)
    assert rig.blocks.grace_end(1, deadline) == 2**256 - 1
    rig.blocks.announce(1)
    assert rig.blocks.grace_end(2, deadline) == 2**256 - 1
    rig.wait(DAY, GRACE_BLOCKS - 1)
    assert rig.blocks.grace_end(1, deadline) == rig.evm.now + 1
    rig.wait(0, blocks=1)
    assert rig.blocks.grace_end(1, deadline) == deadline + 1 + HOUR
