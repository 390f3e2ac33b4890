"""A proven state whose operator, owner and fee account is the contract `QuorumOperators`.

    quorum = deploy_quorum(chain, QuorumPlan(vault, provers, bond, inbox_fee), [0, 1], folder)
    digest = quorum.statement(quorum.commits(), block.hash()).digest()
    if not quorum.has_signers(signers):
        chain.send(quorum.set_signers(signers))
    chain.send(quorum.commit(block, absent, bls.aggregate([key.sign(digest) for key in keys])))

Tokens go by the vault's ids. Any method that reads can raise a `ChainFault`.

The contract stores the signers, up to 64, or 32 in version 1. After a change nobody can commit
until somebody has sent the new ones. A rollup block names them before it is final, or an alarm
would leave the state to former validators for days. The sender of a commit is not signed, so that
the next validator can take over; a stranger who copies a credential only risks its own bond.

Anybody can list a token of the vault, except a fund's shares, and have the fees deposited in the
vault for the provers. If the vault takes no coin, inbox fees wait for `burn_coin`.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, Self

from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import COIN, BoundContract, StateCall, is_recorded
from outcry.features.states.settlement.deployment import (
    Progress,
    StatesVersion,
    artifact_of,
    creation_code,
)
from outcry.features.states.settlement.faults import QuorumNotGenuine, QuorumTermsUnfit
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PIECES_MAX, StateBlock
from outcry.features.states.types.commits import CommitStatement
from outcry.primitives import bls
from outcry.primitives.evm.anchors import signers_table, word
from outcry.primitives.evm.guard import GUARDED_VERSION
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.artifacts import QUORUM
from outcry.settlement.deploying.discovery import later_token
from outcry.settlement.deploying.inspection import creation_block
from outcry.settlement.faults import ChainContradiction, TransactionRefused, TransactionReverted
from outcry.settlement.reading import BlockId, read_code, view_if_there
from outcry.settlement.rollups import Signer, VaultRollup

INBOX_FEE_WEI_MAX = 2 * 10**16  # as in `States.vy`; more: refused with E792
CLOSING_GAS_MAX = 300_000  # a contract that needs more to close its state is not called
_NO_STATE = 2**256 - 1


class QuorumPlan(NamedTuple):
    """The signers of `vault` operate the state, and its fees go to the account `provers` there.

    `bond` is in the stake token's smallest unit, and `inbox_fee` in wei. Neither can change.
    """

    vault: bytes
    provers: bytes
    bond: int
    inbox_fee: int

    def creation(self, chain: StatesChain, version: StatesVersion = 2) -> bytes:
        """What creates the contract. That of version 1 takes only 32 signers."""
        return creation_code(artifact_of(QUORUM, version), chain.states.address, *self)


class QuorumContract:
    """The operators' contract of a `state`. A method that returns a `StateCall` sends nothing."""

    def __init__(self, state: StateContract, address: bytes, vault: bytes) -> None:
        """Trust a contract that was `verified` before."""
        self.state, self.chain, self.address = state, state.chain, address
        self.block_slots_max = PIECES_MAX * self.chain.plan.keys.large.size
        self._own = BoundContract(self.chain.web3, QUORUM, address)
        self._vault = BoundContract(self.chain.web3, "Vault", vault)

    @classmethod
    def verified(cls, state: StateContract, vault: bytes, provers: bytes) -> Self:
        """The state's operators, if they have a release's code for this vault and account.

        Errors: `QuorumNotGenuine`, `StateNotFound`.
        """
        terms, web3 = state.standing().terms, state.chain.web3
        quorum, shown = cls(state, terms.operators, vault), checksum_address(terms.operators)
        plan = QuorumPlan(vault, provers, terms.bond, terms.fee_max)
        created = view_if_there(web3, shown, "CREATED()(uint256)", None)
        if created is None or all(
            creation_block(web3, shown, created, one) is None
            for one in _creations(state.chain, plan)
        ):
            raise QuorumNotGenuine(
                f"the operator of state {state.number}, {shown}, is not this release's contract "
                "for this network's vault and provers"
            )
        if quorum._own.read("state") != state.number:
            raise QuorumNotGenuine(f"{shown} has not registered state {state.number}")
        return quorum

    def check(self, blocks: bytes, tokens: Sequence[int], block_slots: int) -> None:
        """Check what a resolution says of the state. Errors: `QuorumTermsUnfit`."""
        own, listed = self.chain.blocks.address, self.tokens()
        if blocks != own:
            raise QuorumTermsUnfit(f"the state's blocks are at {checksum_address(own)}")
        if list(tokens) != listed[: len(tokens)]:
            raise QuorumTermsUnfit(f"the state's tokens have the ids {listed}, not {list(tokens)}")
        if block_slots > self.block_slots_max:
            raise QuorumTermsUnfit(f"its keys prove at most {self.block_slots_max} slots a block")

    # commits

    def commits(self, at: BlockId | None = None) -> bytes:
        """The running hash of the blocks that it has admitted, with those that were reverted."""
        return bytes(self._own.read("commits", at=at))

    def signers_hash(self, at: BlockId | None = None) -> bytes:
        """The hash of those who have to sign, as the vault has it."""
        return VaultRollup(*self._vault.read("last_rollup", at=at)).signers_hash

    def has_signers(self, signers: Sequence[Signer]) -> bool:
        """Whether it has stored these keys and powers."""
        return bool(self._own.read("signers") == signers_table(signers))

    def set_signers(self, signers: Sequence[Signer]) -> StateCall:
        """Store the vault's signers. That is due before the first commit, and after a change."""
        return self._own.call("set_signers", signers_table(signers))

    def statement(self, commits: bytes, block_hash: bytes) -> CommitStatement:
        """What admits a block after these `commits`."""
        place = self.chain.chain_id, self.address, self.state.number
        return CommitStatement(*place, commits, block_hash)

    def commit(self, block: StateBlock, absent: int, signature: bytes) -> StateCall:
        """Add a block. Errors: those of `credential`."""
        return self.state.commit(block, credential=credential(absent, signature))

    # tokens and fees

    def tokens(self) -> list[int]:
        """The vault's id of each token of the state. Both have the same units."""
        return list(self._own.read("tokens"))

    def list_token(self, token: int) -> StateCall:
        """List a token that the registry has; see `add_token`."""
        return self._own.call("list_token", token)

    def fees(self, token: int) -> int:
        """The units that `forward` would deposit: claimed payouts, and inbox fees."""
        contract, scale = _vault_token(self._vault, token)
        waiting = self.chain.inbox_fees(self.address) if contract == COIN else 0
        return (self.chain.balance(contract, self.address) + waiting) // scale

    def forward(self, token: int) -> StateCall:
        """Deposit the `fees` in the vault, for the provers. It fails if there are none."""
        return self._own.call("forward", token)

    # the end

    def is_vault_stopped(self, at: BlockId | None = None) -> bool:
        """Whether the vault has stopped. Then nobody can commit, and anybody can `close`."""
        return bool(self._vault.read("stopped", at=at))

    def close(self) -> StateCall:
        """Close the state, because the vault has stopped."""
        return self._own.call("close")


def _creations(chain: StatesChain, plan: QuorumPlan) -> Iterator[bytes]:
    """The creation code of each version that takes as many signers as the vault, newest first."""
    yield plan.creation(chain)
    vault = checksum_address(plan.vault)
    if view_if_there(chain.web3, vault, "version()(uint256)", 1) < GUARDED_VERSION:
        yield plan.creation(chain, 1)


def follows_vault(state: StateContract, vault: bytes) -> bool:
    """Predict whether a state can be closed once this vault has stopped. It verifies nothing.

    The operators' contract has no view of its vault, but has the address in its code.
    """
    return word(int.from_bytes(vault)) in read_code(state.chain.web3, state.standing().terms.owner)


def closing_after_stop(state: StateContract) -> StateCall | None:
    """The call that closes an open state of validators, if their vault has stopped.

    An owner who leaves may not know the vault, and so cannot verify the contract. Hence the call
    is only tried on one that owns, operates and names this state, and its gas is limited.
    """
    standing, chain = state.standing(), state.chain
    address = standing.terms.operators
    if standing.is_closed or address != standing.terms.owner:
        return None
    contract = BoundContract(chain.web3, QUORUM, address)
    call = contract.call("close")
    with suppress(ChainContradiction, TransactionRefused, TransactionReverted):
        if (
            contract.read("state") == state.number
            and (gas := chain.gas_of(call)) <= CLOSING_GAS_MAX
        ):
            return call._replace(gas=gas)
    return None


def credential(absent: int, signature: bytes) -> bytes:
    """What `admits` takes: a bit for each absent signer, from the lowest, and the 96-byte aggregate
    of the others. Errors: ValueError if that is no signature."""
    return word(absent) + bls.evm_signature(signature)


def deploy_quorum(
    chain: StatesChain,
    plan: QuorumPlan,
    tokens: Sequence[int],
    folder: Path,
    on_progress: Progress | None = None,
) -> QuorumContract:
    """Deploy the contract, register its state, and list these tokens of the vault.

    With the same `folder`, a repetition sends only what is missing.
    Errors: `QuorumTermsUnfit` before anything is sent, and those of `send`.
    """
    if plan.inbox_fee > INBOX_FEE_WEI_MAX:
        raise QuorumTermsUnfit("an inbox fee is at most 0.02 of the coin")
    for token in tokens:
        _vault_token(BoundContract(chain.web3, "Vault", plan.vault), token)
    record, call = folder / f"{QUORUM}.json", StateCall(None, plan.creation(chain))
    earlier = StateCall(None, plan.creation(chain, 1))
    address = chain.send(earlier if is_recorded(earlier, record) else call, record).contract
    if address is None:
        raise ChainContradiction("the receipt of a deployment names no contract")
    own = BoundContract(chain.web3, QUORUM, address)
    if own.read("state") == _NO_STATE:
        fee = chain.stake(chain.plan.state_fee)
        chain.send(own.call("register", takes=fee), folder / "register.json")
    quorum = QuorumContract(StateContract(chain, own.read("state")), address, plan.vault)
    for done, token in enumerate(tokens, 1):
        add_token(quorum, token)
        if on_progress:
            on_progress(done, len(tokens))
    return quorum


def add_token(quorum: QuorumContract, token: int) -> None:
    """Register and list a token of the vault, as far as nobody has.

    Errors: `QuorumTermsUnfit`, and those of `send`.
    """
    chain, found = quorum.chain, _vault_token(quorum._vault, token)
    if not chain.token_id(*found):
        chain.send(chain.register_token(*found))
    if token not in quorum.tokens():
        chain.send(quorum.list_token(token))


def _vault_token(vault: BoundContract, token: int) -> tuple[bytes, int]:
    """A token's contract and scale. Errors: `QuorumTermsUnfit`."""
    if token < len(first := vault.read("tokens")):
        return first[token], vault.read("scales")[token]
    if later := later_token(vault.web3, checksum_address(vault.address), token):
        return later.address_bytes, later.scale
    raise QuorumTermsUnfit(f"the vault does not take the token with the id {token}")
