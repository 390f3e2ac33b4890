"""A vault's signers operate a state, whose fees reach their provers. `-s` shows the gas."""

import pytest

from outcry.features.proven.cli.operators.sizing import quorum_gas
from outcry.features.states.settlement.connection import COIN
from outcry.features.states.settlement.quorum import credential
from outcry.features.states.types.slots import account_key
from outcry.primitives import bls
from outcry.primitives.evm.anchors import entry_accumulator, keccak, rollup_digest, word
from outcry.primitives.evm.guard import VoteKind
from outcry.settlement.artifacts import FIRST_VAULT
from outcry.settlement.deploying.preparation import GUARDED_SIGNERS_MAX, SIGNERS_MAX
from tests.features.states.contracts.machines import ALICE, BOB, CHAIN_ID, OPERATOR, Refused
from tests.features.states.contracts.quorum_rig import (
    LATER,
    PROVERS,
    ZERO,
    QuorumRig,
    Validators,
    gas_of,
)
from tests.features.states.contracts.rig import BOND, FEE_MAX, FUNDS, trading_key
from tests.features.states.world import DAY, HOUR, USD
from tests.sizes import sized

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("state-contracts")]
both_vaults = pytest.mark.parametrize("vault", [FIRST_VAULT, "Vault"])
all_vaults = pytest.mark.parametrize("vault", [FIRST_VAULT, "Vault", "Vault3"])


def refused(reason):
    return pytest.raises(Refused, match=f"^{reason}$")


def open_account(quorum):
    """Alice deposits the vault's first token, in two entries."""
    state, key = quorum.state, account_key(trading_key(1).public)
    quorum.contract.list_token(0, by=BOB)
    quorum.rig.states.open(state.number, key, USD, FUNDS, by=ALICE, value=2 * FEE_MAX)
    quorum.commit(state.build(*state.inbox())).prove()


def forwards(quorum, token, units):
    """Whether forwarding a token makes a deposit of these units for the provers."""
    index, before, _ = quorum.vault.head()
    quorum.contract.forward(token, by=BOB)
    return quorum.vault.head()[1] == entry_accumulator(before, index, 0, PROVERS, token, units)


@all_vaults
def test_a_quorum_commits_and_the_fees_reach_the_provers(rig, vault):
    quorum = QuorumRig(rig, vault, tokens={rig.usd.address: 1, COIN: 30})
    open_account(quorum)
    built = quorum.state.build(quorum.state.filled(most=100, least=60))
    quorum.commit(built, absent=0b100).prove().claim()
    assert forwards(quorum, 0, 20)  # the other half is burnt
    assert forwards(quorum, 1, 3)
    assert rig.wallet(quorum.contract.address) == [0, 0, 10]


@both_vaults
def test_the_largest_set_hands_over_to_a_smaller_one(rig, vault):
    quorum = QuorumRig(rig, vault, Validators([1] * SIGNERS_MAX))
    quorum.commit(absent=(1 << 10) - 1 << 22)
    successors = Validators(first=1)
    quorum.post_rollup(successors)
    quorum.contract.set_signers(successors.table, by=BOB)
    with refused("bad signature"):
        quorum.commit()
    quorum.validators = successors
    quorum.commit()


@both_vaults
def test_after_a_dispute_nobody_commits_and_traders_leave_at_once(rig, vault):
    quorum, wallet = QuorumRig(rig, vault), rig.usd.balanceOf(ALICE)
    open_account(quorum)
    before, (true, signed) = quorum.vault.last_rollup(), quorum.rollup(quorum.validators)
    stolen = quorum.post_rollup(Validators(first=9))
    quorum.vault.dispute(before, stolen.content(), true.content(), *signed)
    with refused("vault stopped"):
        quorum.commit()
    quorum.contract.close(by=BOB)
    quorum.state.exit()
    assert rig.usd.balanceOf(ALICE) == wallet


def test_it_takes_43_of_the_third_vaults_64_signers(rig):
    quorum = QuorumRig(rig, "Vault3", Validators([1] * GUARDED_SIGNERS_MAX))
    with refused("too little power"):
        quorum.commit(absent=(1 << 22) - 1 << 42)
    assert quorum.commit(absent=(1 << 21) - 1).place == (quorum.state.number, 1)


def test_the_signers_of_a_forged_rollup_block_take_nothing_and_end_with_it(rig):
    quorum, wallet = QuorumRig(rig, "Vault3"), rig.usd.balanceOf(ALICE)
    open_account(quorum)
    state, thieves, leaving = quorum.state, Validators(first=9), quorum.state.exit_call()
    quorum.post_rollup(thieves)
    quorum.contract.set_signers(thieves.table)
    quorum.validators = thieves
    theft = quorum.commit(state.build(state.fill(state.order(), FUNDS, 0)))
    with refused("block not final"):
        theft.claim()
    quorum.vote(VoteKind.CONFIRMATION)
    with refused("vault stopped"):
        quorum.commit()
    quorum.contract.close(by=BOB)
    state.revert()
    rig.states.exit(*leaving)
    assert (rig.usd.balanceOf(ALICE), rig.blocks.bonds(state.number, OPERATOR)) == (wallet, 0)


def test_an_alarm_holds_up_no_commit_and_a_forged_token_is_never_listed(rig):
    quorum = QuorumRig(rig, "Vault3")
    quorum.admit(rig.xom.address)
    quorum.vote(VoteKind.ALARM)
    rig.wait(DAY)
    quorum.commit().prove()
    with refused("vault not stopped"):
        quorum.contract.close()
    with refused("not final yet"):
        quorum.contract.list_token(LATER)
    quorum.vote(VoteKind.CONFIRMATION)
    rig.wait(7 * DAY)
    with refused("disputed"):
        quorum.contract.list_token(LATER)


def test_a_signature_holds_for_one_chain_contract_state_past_and_block(rig):
    quorum = QuorumRig(rig)
    lies = {"chain_id": 1, "operators": BOB, "state": 1, "commits": word(1), "block": ZERO}
    for name, value in lies.items():
        with refused("bad signature"):
            quorum.commit(**{name: value})


def test_a_signature_does_not_hold_after_another_parent_with_the_same_root(rig):
    dropped, quorum = QuorumRig(rig), QuorumRig(rig)  # as two branches of the chain
    dropped.commit()
    quorum.commit()
    with refused("bad signature"):
        quorum.commit(commits=dropped.contract.commits())


def test_a_signature_in_the_form_of_a_rollup_block_admits_nothing(rig):
    quorum = QuorumRig(rig)
    built = quorum.state.build()
    content = keccak(word(quorum.state.number) + word(0) + built.block.hash())
    digest = rollup_digest(CHAIN_ID, quorum.contract.address, 0, content)
    signature = bls.aggregate([key.sign(digest) for key in quorum.validators.keys])
    for given in credential(0, signature), b"", bytes(288):
        with pytest.raises(Refused):
            built.commit(credential=given)


def test_a_stranger_who_copies_a_credential_risks_its_own_bond(rig):
    quorum = QuorumRig(rig)
    with refused("no bond"):
        quorum.commit(by=BOB)
    rig.blocks.post_bond(quorum.state.number, by=BOB)
    quorum.commit(by=BOB)
    quorum.state.revert()
    assert [rig.blocks.bonds(quorum.state.number, one) for one in (OPERATOR, BOB)] == [BOND, 0]
    assert quorum.commit().place == (quorum.state.number, 1)


def test_the_deployer_has_no_power_over_the_state(rig):
    number = QuorumRig(rig).state.number
    with refused("not the state's owner"):
        rig.states.close(number)
    assert rig.states.states(number)[1] == FEE_MAX


@all_vaults
def test_only_the_vaults_tokens_are_listed_and_only_in_its_units(rig, vault):
    contract = QuorumRig(rig, vault, tokens={rig.usd.address: 10}).contract
    with refused("token not registered"):
        contract.list_token(0)
    rig.registry.register(rig.usd.address, 1)
    contract.list_token(0)
    for token in 0, 1:
        with pytest.raises(Refused):
            contract.list_token(token)
    assert contract.tokens() == (0,)


def test_a_later_token_is_listed_and_forwarded_once_it_is_final(rig):
    quorum = QuorumRig(rig)
    quorum.admit(rig.xom.address)
    with refused("not final yet"):
        quorum.contract.list_token(LATER)
    rig.wait(HOUR)
    quorum.contract.list_token(LATER)
    rig.xom.mint(quorum.contract.address, 7)
    assert forwards(quorum, LATER, 7)


def test_inbox_fees_go_to_the_burner_if_the_vault_lacks_the_coin(rig):
    quorum = QuorumRig(rig, tokens={rig.usd.address: 1})
    open_account(quorum)
    quorum.contract.burn_coin(by=BOB)
    assert rig.wallet(rig.burner.address) == [0, 0, 2 * FEE_MAX]


@pytest.mark.parametrize("validators", sized([5], [5, SIGNERS_MAX, GUARDED_SIGNERS_MAX]))
def test_a_quorum_adds_the_gas_that_sizing_expects(rig, validators):
    print(gas := gas_of(rig, validators))
    assert gas["commit"] == pytest.approx(quorum_gas(validators), rel=0.01)
