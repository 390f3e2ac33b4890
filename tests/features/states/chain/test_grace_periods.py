"""Owners, operators and validators take both steps of a deadline."""

import pytest

from outcry.features.proven.service.duties.calls import ValidatorCalls
from outcry.features.proven.service.retirement.closing import closing_step
from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.exits import StateExit
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.settlement.quorum import deploy_quorum
from outcry.features.states.types.blocks import build_block
from outcry.features.states.types.ledger import StateLedger
from tests.features.states.contracts.quorum_rig import Validators, quorum_plan
from tests.features.states.world import BOND, DAY, FUNDS, HOUR, PADDING, USD, Template

pytestmark = [pytest.mark.long, pytest.mark.endpoint(empty_block_s=None)]

BLOCKS = 6


@pytest.fixture(scope="module")
def world_template(tmp_path_factory):
    return Template.deployed(tmp_path_factory.mktemp("states"), grace=(DAY, BLOCKS))


def test_an_owner_announces_waits_and_leaves_without_a_proving_key(world, tmp_path, monkeypatch):
    def leave():
        return [step.kind for step in StateExit(alice, world.alice.address).steps()]

    monkeypatch.delattr(StateFolder, "exit_key")
    alice = StateOwner(world.alice.state, world.alice.wallet, StateFolder(tmp_path / "alice"))
    alice.deposit("USD", "5")
    world.settle(world.inbox())
    world.commit()
    assert leave() == ["forced", "waiting"]
    world.advance(DAY + 60)
    assert leave() == ["announced", "announced", "waiting"]
    world.advance(DAY + 60)
    assert leave() == ["waiting"]
    world.advance(blocks=BLOCKS)
    assert leave() == ["closed", "reverted", "claimed", "exited"]
    assert world.units(world.alice.address, USD) == FUNDS


def test_validators_close_an_abandoned_state_in_two_steps(world):
    def count_steps():
        return len([send() for send in iter(lambda: closing_step(world.carol.state), None)])

    world.commit()
    assert count_steps() == 1
    world.advance(DAY + 60)
    assert count_steps() == 2
    assert (world.state.standing().is_closed, world.state.last()) == (False, 1)
    world.advance(DAY + 60, BLOCKS)
    assert count_steps() == 2
    assert (world.state.standing().is_closed, world.state.last()) == (True, 0)


def test_a_validator_sees_the_grace_period_of_a_block_and_reverts_after_it(world, tmp_path):
    quorum, validators = deploy_quorum(world.chain, quorum_plan(world), [], tmp_path), Validators()
    state, calls = quorum.state, ValidatorCalls(quorum)
    block, _ = build_block(StateLedger(), state.domain, world.now(), [PADDING], 1)
    world.send(state.post_bond())
    signature = validators.sign(quorum.statement(quorum.commits(), block.hash()))
    calls.commit(block, validators.signers, 0, signature)
    world.advance(HOUR + 1)
    assert calls.head().grace_end_s is None
    for _ in range(2):
        calls.revert_overdue(1, world.now())
    assert (calls.head().grace_end_s, state.bond(calls.address)) == (world.now() + HOUR, BOND)
    world.advance(HOUR, BLOCKS)
    calls.revert_overdue(1, world.now())
    assert (state.last(), state.bond(calls.address)) == (0, 0)
