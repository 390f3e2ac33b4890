"""The lies against the contract of a quorum of validators."""

from outcry.settlement import artifacts
from tests.features.states.contracts.machines import BOB, Contract
from tests.features.states.contracts.quorum_rig import LATER, QuorumRig, Validators
from tests.features.states.contracts.switches import lie
from tests.features.states.world import HOUR


@lie("caller is not the blocks")
def a_stranger_uses_up_a_credential(rig):
    quorum = QuorumRig(rig)
    built = quorum.state.build()
    quorum.contract.admits(quorum.state.number, BOB, built.block.hash(), quorum.credential(built))


@lie("not the quorum's state")
def another_state_moves_the_running_hash(rig):
    quorum = QuorumRig(rig)
    quorum.commit(rig.register(quorum.contract, tokens=()).build())


@lie("vault stopped")
def validators_without_stakes_commit(rig):
    quorum = QuorumRig(rig)
    quorum.stop()
    quorum.commit()


@lie("signers outdated")
def former_validators_commit(rig):
    quorum = QuorumRig(rig)
    quorum.post_rollup(Validators(first=1))
    quorum.commit()


@lie("too little power")
def two_thirds_of_the_power_commit(rig):
    QuorumRig(rig, validators=Validators([2, 1, 1, 1, 1])).commit(absent=1)


@lie("bad signature")
@lie("admits: self.commits", "bad signature")
def a_credential_is_used_twice(rig):
    quorum = QuorumRig(rig)
    built = quorum.state.build()  # padding leaves the root as it is
    credential = quorum.credential(built)
    built.commit(credential=credential).commit(credential=credential)


@lie("not the vault's signers")
def a_stranger_replaces_the_stored_signers(rig):
    QuorumRig(rig).contract.set_signers(Validators(first=1).table, by=BOB)


@lie("state registered")
def a_state_loses_its_operator_to_a_new_one(rig):
    QuorumRig(rig).contract.register()


@lie("token has no allowances")
def a_funds_shares_keep_all_later_tokens_out(rig):
    quorum = QuorumRig(rig)
    shares = Contract.deployed(rig.evm, artifacts.load("FundExit"), quorum.vault.address)
    quorum.admit(shares.address)
    rig.wait(HOUR)
    rig.registry.register(shares.address, 0)
    quorum.contract.list_token(LATER, by=BOB)


@lie("vault not stopped")
def a_stranger_closes_the_validators_state(rig):
    QuorumRig(rig).contract.close(by=BOB)


@lie("unknown call")
def an_unknown_call_seems_to_succeed(rig):
    rig.evm.send(BOB, QuorumRig(rig).contract.address, b"call", 1)


@lie("coin is the provers'")
def the_provers_pay_is_burnt(rig):
    QuorumRig(rig).contract.burn_coin(by=BOB)
