"""Contracts of version 1 stay genuine and usable."""

import shutil

import pytest

from outcry.features.states.holder.account import StateOwner
from outcry.features.states.holder.exits import StateExit
from outcry.features.states.holder.folder import KeptState, StateFolder
from outcry.features.states.settlement.connection import StateCall
from outcry.features.states.settlement.faults import QuorumNotGenuine
from outcry.features.states.settlement.quorum import QuorumContract, deploy_quorum
from outcry.settlement.artifacts import QUORUM
from tests.features.states.contracts.quorum_rig import quorum_plan
from tests.features.states.world import DAY, FUNDS, USD

pytestmark = [pytest.mark.long, pytest.mark.parametrize("world", [1], indirect=True)]


def test_an_owner_leaves_in_one_step_with_the_key_of_a_kit(world, tmp_path, monkeypatch):
    own, kit = StateFolder(tmp_path / "alice"), StateFolder(tmp_path / "kit")
    StateOwner(world.alice.state, world.alice.wallet, own).deposit("USD", "5")
    assert kit.copy_from(own, KeptState(world.deployment, 1))
    world.settle(world.inbox())
    world.open(world.bob)
    world.commit()
    world.advance(DAY + 60)
    shutil.rmtree(own.path)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "empty"))
    monkeypatch.setattr("outcry.features.states.lib.keys.development_circuits", tuple)
    alice = StateOwner(world.alice.state, world.alice.wallet, own)
    steps = StateExit(alice, world.alice.address, kit.kept_key(world.keys.exit)).steps()
    assert [step.kind for step in steps] == ["closed", "reverted", "claimed", "exited"]
    assert world.units(world.alice.address, USD) == FUNDS


def test_the_first_quorum_is_genuine_unless_the_vault_can_outgrow_it(world, tmp_path):
    def verify(vault_version, version):
        plan, folder = quorum_plan(world, vault_version), tmp_path / f"{vault_version}-{version}"
        creation = StateCall(None, plan.creation(world.chain, version))
        address = world.send(creation, folder / f"{QUORUM}.json").contract
        state = deploy_quorum(world.chain, plan, [], folder).state
        assert QuorumContract.verified(state, plan.vault, plan.provers).address == address

    verify(2, 1)
    verify(3, 2)
    with pytest.raises(QuorumNotGenuine):
        verify(3, 1)
