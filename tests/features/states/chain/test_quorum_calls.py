"""Deploying, verifying and using the contract of a quorum, through an endpoint."""

import pytest

from outcry.features.states.settlement.connection import COIN, StateCall
from outcry.features.states.settlement.faults import (
    QuorumNotGenuine,
    QuorumTermsUnfit,
    StateBlockOutdated,
    StateCallEarly,
)
from outcry.features.states.settlement.quorum import QuorumContract, QuorumPlan, deploy_quorum
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import build_block
from outcry.features.states.types.ledger import StateLedger
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.deploying.preparation import vault_creation
from outcry.settlement.deployment import TokenDeployment
from tests.features.states.contracts.quorum_rig import PROVERS, Validators
from tests.features.states.world import BOND, DAY, FEE_MAX, PADDING, USD

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("quorum-calls")]

COIN_SCALE = 10**9  # which the registry lacks


@pytest.fixture(scope="module")
def world(world_template, tmp_path_factory):
    with world_template.copy(tmp_path_factory.mktemp("quorum") / "world") as world:
        yield world


@pytest.fixture(scope="module")
def plan(world):
    pairs = (world.tokens[USD], 1), (COIN, COIN_SCALE)
    tokens = [TokenDeployment("", checksum_address(one), 6, scale) for one, scale in pairs]
    creation = vault_creation(1, Validators().hash, tokens, [DAY, DAY, 0])
    return QuorumPlan(world.send(StateCall(None, creation)).contract, PROVERS, BOND, FEE_MAX)


@pytest.fixture(scope="module")
def quorum(world, plan, tmp_path_factory):
    folder = tmp_path_factory.mktemp("sent")
    deploy_quorum(world.chain, plan, [1], folder)
    return deploy_quorum(world.chain, plan, [0, 1], folder)


@pytest.mark.endpoint(empty_block_s=None)
def test_an_impossible_plan_sends_nothing(world, plan, tmp_path):
    before = world.chain.head()
    for unfit in (plan, [2]), (plan._replace(inbox_fee=10**17), [0]):
        with pytest.raises(QuorumTermsUnfit):
            deploy_quorum(world.chain, *unfit, tmp_path)
    assert world.chain.head() == before


def test_a_commit_needs_the_stored_signers(world, quorum):
    validators = Validators()
    block, _ = build_block(StateLedger(), quorum.state.domain, world.now(), [PADDING], 1)
    statement = quorum.statement(quorum.commits(), block.hash())
    call = quorum.commit(block, 2, validators.sign(statement, absent=2))
    world.send(quorum.state.post_bond())
    assert quorum.signers_hash() == validators.hash
    assert not quorum.has_signers(validators.signers)
    with pytest.raises(StateBlockOutdated):
        world.send(call)
    world.send(quorum.set_signers(validators.signers))
    world.send(call)
    assert (quorum.state.last(), quorum.has_signers(validators.signers)) == (1, True)


def test_inbox_fees_count_until_they_are_forwarded(world, quorum):
    world.send(quorum.state.open(7))
    assert (quorum.fees(0), quorum.fees(1)) == (0, FEE_MAX // COIN_SCALE)
    world.send(quorum.forward(1))
    assert quorum.fees(1) == 0


def test_closing_waits_for_the_vault(world, quorum):
    assert not quorum.is_vault_stopped()
    with pytest.raises(StateCallEarly):
        world.send(quorum.close())


def test_only_the_contracts_own_state_vault_and_provers_are_genuine(world, plan, quorum):
    assert QuorumContract.verified(quorum.state, plan.vault, PROVERS).address == quorum.address
    other = world.alice.address
    receipt = world.send(world.chain.register_state(quorum.state.standing().terms, other))
    imitation = StateContract(world.chain, world.chain.opened_by(receipt)[0])
    for lie in [
        (world.state, plan.vault, PROVERS),
        (imitation, plan.vault, PROVERS),
        (quorum.state, other, PROVERS),
        (quorum.state, plan.vault, other),
    ]:
        with pytest.raises(QuorumNotGenuine):
            QuorumContract.verified(*lie)


def test_terms_must_fit_blocks_tokens_and_keys(world, quorum):
    blocks = world.chain.blocks.address
    quorum.check(blocks, [1], 32)
    for lie in (PROVERS, [1], 32), (blocks, [0, 1], 32), (blocks, [1, 0, 2], 32), (blocks, [1], 33):
        with pytest.raises(QuorumTermsUnfit):
            quorum.check(*lie)
