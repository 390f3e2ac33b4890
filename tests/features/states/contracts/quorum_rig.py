"""A real vault, and the state that its signers operate."""

from functools import cache

from msgspec.structs import astuple, replace

from outcry.features.states.settlement.connection import COIN, StateCall
from outcry.features.states.settlement.quorum import QuorumPlan, credential
from outcry.features.states.types.commits import CommitStatement
from outcry.features.states.types.slots import Slot
from outcry.primitives import bls
from outcry.primitives.evm.anchors import data_hash, signers_hash, signers_table, word
from outcry.primitives.evm.balances import balance_root
from outcry.primitives.evm.guard import VoteKind, vote_digest
from outcry.primitives.evm.pool_commitment import LaterToken, PoolCommitment, tokens_hash
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement import artifacts
from outcry.settlement.deploying.preparation import GuardPlan, vault_creation
from outcry.settlement.deployment import TokenDeployment
from outcry.settlement.pool import register_call
from outcry.settlement.rollups import RollupStatement
from tests.features.states import world as worlds
from tests.features.states.contracts.machines import CHAIN_ID, OPERATOR, Contract
from tests.features.states.contracts.rig import BOND, FEE_MAX, WALLET, RigState
from tests.features.states.world import DAY, HOUR
from tests.settlement.guard import bench

PROVERS = b"\x77" * 20
LATER = 5
ZERO = bytes(32)


@cache
def _key(seed):
    return bls.AnchorKey(word(seed))


class Validators:
    """Anchor keys from the seed `first` on, with these powers."""

    def __init__(self, powers=(1, 1, 1, 1, 1), first=0):
        self.keys = [_key(first + place) for place in range(len(powers))]
        self.signers = [(key.public, power) for key, power in zip(self.keys, powers, strict=True)]
        self.table, self.hash = signers_table(self.signers), signers_hash(self.signers)

    def sign(self, statement, absent=0):
        present = (key for place, key in enumerate(self.keys) if not absent >> place & 1)
        return bls.aggregate([key.sign(statement.digest()) for key in present])


@cache
def _stakers():
    return bench.Validators([1])


def _vault_creation(version, validators, tokens):
    """What creates a vault, and the codes that complete it."""
    guard = GuardPlan(_stakers().tree.root, {}, grace_s=0) if version == 3 else None
    listed = [TokenDeployment("", checksum_address(one), 6, scale) for one, scale in tokens.items()]
    creation = vault_creation(version, validators.hash, listed, [DAY, DAY, HOUR], guard=guard)
    return creation, guard.codes() if guard else ()


def quorum_plan(world, version=2):
    """The plan for a new vault on a world's chain."""
    creation, _ = _vault_creation(version, Validators(), {COIN: 1})
    return QuorumPlan(world.send(StateCall(None, creation)).contract, PROVERS, worlds.BOND, 0)


class QuorumRig:
    """The operators' `contract` and its `state`, in which `OPERATOR` has a bond.

    `tokens` has the scale of each of the vault's tokens, by contract. None is listed yet.
    """

    def __init__(self, rig, vault="Vault", validators=None, tokens=None):
        self.rig, self.validators = rig, validators or Validators()
        tokens = tokens or {rig.usd.address: 1, COIN: 1}
        (version,) = (number for number, name in artifacts.VAULTS.items() if name == vault)
        creation, codes = _vault_creation(version, self.validators, tokens)
        self.vault = Contract(rig.evm, artifacts.load(vault), rig.evm.send(OPERATOR, b"", creation))
        for code in codes:
            self.vault.complete(code)
        plan = rig.states.address, self.vault.address, PROVERS, BOND, FEE_MAX
        self.contract = Contract.deployed(rig.evm, rig.load(artifacts.QUORUM), *plan)
        self.creation_gas = rig.evm.gas
        rig.xom.approve(self.contract.address, WALLET)
        self.contract.register()
        self.state = RigState(rig, rig.states.count() - 1)
        self.signers_gas = self.contract.set_signers(self.validators.table)
        rig.blocks.post_bond(self.state.number)

    def credential(self, built, absent=0, **lies):
        place = CHAIN_ID, self.contract.address, built.state.number
        statement = CommitStatement(*place, self.contract.commits(), built.block.hash())
        return credential(absent, self.validators.sign(replace(statement, **lies), absent))

    def commit(self, built=None, by=OPERATOR, **options):
        built = built or self.state.build()
        return built.commit(by, self.credential(built, **options))

    def rollup(self, successors, root=ZERO):
        """The vault's first rollup block, and the arguments that show its signature."""
        fields = 1, 1, ZERO, root, ZERO, 0, ZERO, data_hash([b""]), successors.hash
        statement = RollupStatement(CHAIN_ID, self.vault.address, *fields)
        signature = bls.evm_signature(self.validators.sign(statement))
        return statement, (self.validators.table, 0, signature)

    def post_rollup(self, successors, **fields):
        statement, signed = self.rollup(successors, **fields)
        self.vault.commit(*astuple(statement)[2:9], ZERO, b"", successors.hash, *signed)
        return statement

    def admit(self, contract):
        """Show the vault the token `LATER`, which counts after an hour."""
        later = [LaterToken(LATER, contract, 1)]
        annex = PoolCommitment(
            notes=ZERO, nullifiers=ZERO, keys=ZERO, tokens=tokens_hash(later), loans=None, hidden=[]
        )
        self.post_rollup(self.validators, root=balance_root(ZERO, annex))
        self.rig.evm.send(OPERATOR, self.vault.address, register_call(annex, ZERO, later, 0))

    def vote(self, kind):
        """Have all stake raise the alarm for the third vault's first rollup block, or drop it."""
        address = bytes.fromhex(self.vault.guard()[2:])
        guard = Contract(self.rig.evm, artifacts.load("Guard"), address)
        digest = vote_digest(kind, CHAIN_ID, self.vault.address, 1, self.vault.contents(1))
        votes = _stakers().votes(kind, digest, [0])
        if kind is VoteKind.ALARM:
            guard.alarm(1, votes)
        else:
            guard.confirm(1, 7 * ZERO + Validators().hash, votes)

    def stop(self):
        self.rig.wait(DAY + 1)
        self.vault.stop(0)


def gas_of(rig, validators):
    """The gas that a quorum adds to a commit, and that of storing signers and new powers."""
    quorum, size = QuorumRig(rig, "Vault3", Validators([1] * validators)), rig.keys.small.size
    plain = rig.register(tokens=())
    for _ in range(2):  # the first pays for counters
        listed = plain.made_up([Slot()] * size, size).commit().prove()
        signed = quorum.commit(quorum.state.made_up([Slot()] * size, size)).prove()
    successors = Validators([2] * validators)
    quorum.post_rollup(successors)
    return {
        "deploy": quorum.creation_gas,
        "commit": signed.commit_gas - listed.commit_gas,
        "signers": quorum.signers_gas,
        "powers": quorum.contract.set_signers(successors.table),
    }
