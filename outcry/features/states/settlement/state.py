"""The reads and calls of one proven state. Tokens are the state's numbers, and amounts are units.

A method that returns a `StateCall` sends nothing: give the call to `StatesChain.send`.
Any method that reads can raise a `ChainFault`.
"""

from collections.abc import Iterable, Mapping, Sequence
from itertools import compress, starmap
from typing import Any, NamedTuple

from outcry.features.states.settlement.bulk import read_many
from outcry.features.states.settlement.chain import StatesChain, StateTerms
from outcry.features.states.settlement.connection import COIN, StateCall
from outcry.features.states.settlement.deployment import words_of
from outcry.features.states.settlement.faults import StateNotFound
from outcry.features.states.types.blocks import StateBlock, state_domain
from outcry.features.states.types.slots import HEAD, StateOrder, unpack
from outcry.primitives import groth16
from outcry.settlement.deployment import TokenDeployment
from outcry.settlement.reading import BlockId

_STORED = {"time_s": 32, "deadline_s": 32, "consumed": 32, "operator": 160}
_STORED_WORDS = 4  # of a block
_WORD_BITS = 256
_SIBLINGS = 3  # on each level of a path


class StateStanding(NamedTuple):
    """A state's terms, its `fee` in wei for an inbox entry, and its counts."""

    terms: StateTerms
    fee: int
    accounts: int
    entries: int
    is_closed: bool


class BlockRecord(NamedTuple):
    """What the contract keeps of a block. `claims` is a hash until it is proved, and then zero."""

    root: int
    claims: bytes
    payouts: bytes
    operator: bytes
    time_s: int
    deadline_s: int
    consumed: int


class AuthoredRun(NamedTuple):
    """The owner of the account `author` has signed `length` words from the `first` on."""

    author: int
    first: int
    length: int
    nonce: int
    signature: bytes


class SharedBlock(NamedTuple):
    """One of two blocks that share orders, with its proofs."""

    state: int
    block: StateBlock
    proofs: Sequence[bytes]
    runs: Sequence[AuthoredRun] = ()
    credential: bytes = b""


class SharedFlow(NamedTuple):
    """The block at `giver`, 0 or 1, gives the other `units`. Each has its number in `tokens`."""

    giver: int
    tokens: tuple[int, int]
    units: int


class StateContract:
    """The state with this `number`, and the `domain` of its orders and proofs."""

    def __init__(self, chain: StatesChain, number: int) -> None:
        self.chain, self.number = chain, number
        self.domain = state_domain(chain.chain_id, chain.blocks.address, number)
        self._states, self._blocks = chain.states, chain.blocks

    # reads

    def standing(self, at: BlockId | None = None) -> StateStanding:
        """Its terms and counts. Errors: `StateNotFound`."""
        terms, *rest = self._states.read("states", self.number, at=at)
        standing = StateStanding(StateTerms(*terms), *rest)
        if not standing.accounts:
            raise StateNotFound(f"there is no state {self.number}")
        return standing

    def token_ids(self, at: BlockId | None = None) -> list[int]:
        """The registry's id of each listed token."""
        return list(self._states.read("tokens", self.number, at=at))

    def tokens(self) -> list[TokenDeployment]:
        """The listed tokens, by number."""
        return [*map(self.chain.token, self.token_ids())]

    def amount(self, token: int, units: int) -> tuple[bytes, int]:
        """A token's contract, and the units in its smallest unit. Errors: `StateNotFound`."""
        ids = self.token_ids()
        if not 0 <= token < len(ids):
            raise StateNotFound(f"state {self.number} has no token {token}")
        contract, scale = self.chain.registry.read("token", ids[token])
        return contract, units * scale

    def burn_ppm(self, token: int) -> int:
        """The burner's share of fees in a token."""
        return int(self._states.read("burn_ppm", self.number, token))

    def held(self, token: int) -> int:
        """The units that the contract holds for this state."""
        return int(self._states.read("held", self.number, token))

    def owner(self, account: int) -> bytes:
        """An account's owner; zero if it is not open."""
        return bytes(self._states.read("owners", self.number, account))

    def owners(self, first: int = 0) -> list[bytes]:
        """The owners of all accounts from the `first` on."""
        words = self.read_all("owners", range(first, self.standing().accounts))
        return [one.to_bytes(32)[-20:] for one in words]

    def read_all(self, mapping: str, keys: Iterable[int], at: BlockId | None = None) -> list[int]:
        """This state's words in a mapping of the contract `States`, hundreds in a request."""
        return read_many(self._states, mapping, [(self.number, key) for key in keys], at)

    def entry(self, index: int) -> int:
        """An inbox entry's word; 0 once it is refunded."""
        return int(self._states.read("entries", self.number, index))

    def is_registered(self, order: StateOrder) -> bool:
        """Whether the contract has this order's hash."""
        return bool(self._states.read("orders", self.number, order.head) == order.hash(self.domain))

    def last(self, at: BlockId | None = None) -> int:
        """The number of the last committed block; the first is 1."""
        return int(self._blocks.read("last", self.number, at=at))

    def final(self, at: BlockId | None = None) -> int:
        """The number of the last final block."""
        return int(self._blocks.read("final", self.number, at=at))

    def final_root(self, at: BlockId | None = None) -> int:
        """The root after the last final block."""
        return int(self._blocks.read("final_block", self.number, at=at)[0])

    def block(self, number: int, at: BlockId | None = None) -> BlockRecord:
        """The record of a block up to the `last`."""
        return self.block_records([number], at)[0]

    def block_records(self, numbers: Sequence[int], at: BlockId | None = None) -> list[BlockRecord]:
        """The records of several blocks."""
        rows = [(self.number, number) for number in numbers]
        words = read_many(self._blocks, "blocks", rows, at, _STORED_WORDS)
        starts = range(0, len(words), _STORED_WORDS)
        return [_record(*words[start : start + _STORED_WORDS]) for start in starts]

    def unpaid(self, number: int, payouts: Sequence[int]) -> list[int]:
        """The indexes of a block's payouts that nobody has claimed."""
        return self.all_unpaid({number: payouts})[number]

    def all_unpaid(
        self, payouts: Mapping[int, Sequence[int]], at: BlockId | None = None
    ) -> dict[int, list[int]]:
        """The indexes of the unclaimed payouts of several blocks, by their numbers."""
        rows = [
            (self.number, number, first // _WORD_BITS)
            for number, words in payouts.items()
            for first in range(0, len(words), _WORD_BITS)
        ]
        paid, claimed = dict.fromkeys(payouts, 0), read_many(self._states, "claimed", rows, at)
        for (_, number, part), bits in zip(rows, claimed, strict=True):
            paid[number] |= bits << part * _WORD_BITS
        return {
            number: [index for index in range(len(words)) if not paid[number] >> index & 1]
            for number, words in payouts.items()
        }

    def all_exited(self, balances: Sequence[tuple[int, int]], at: BlockId) -> set[tuple[int, int]]:
        """Those of these pairs of account and token that `exit` has paid."""
        return set(compress(balances, self.read_all("has_exited", starmap(_place, balances), at)))

    def has_exited(self, account: int, token: int) -> bool:
        """Whether `exit` has paid this balance."""
        return bool(self._states.read("has_exited", self.number, _place(account, token)))

    def author_nonce(self, author: int) -> int:
        """The last nonce of an account's runs."""
        return int(self._blocks.read("author_nonces", self.number, author))

    def shares_with(self, other: int) -> bool:
        """Whether this state consents to sharing orders with another."""
        return bool(self._states.read("shares_with", self.number, other))

    def bond(self, operator: bytes) -> int:
        """The stake tokens that an operator has posted."""
        return int(self._blocks.read("bonds", self.number, operator))

    def seats(self, holder: bytes) -> int:
        """The seats that an address has staked for."""
        return int(self.chain.by_stake.read("seats", self.number, holder))

    def may_commit(self, operator: bytes) -> bool:
        """Whether list or turn admit an operator now; true under any other operator contract."""
        known = {one.address: one for one in (self.chain.by_list, self.chain.by_stake)}
        contract = known.get(self.standing().terms.operators)
        return contract is None or bool(contract.read("may_commit", self.number, operator))

    # the state's owner

    def list_token(self, token_id: int) -> StateCall:
        """List a registered token. In state 0 anybody can, for the fee of a state."""
        fee = None if self.number else self.chain.stake(self.chain.plan.state_fee)
        return self._states.call("list_token", self.number, token_id, takes=fee)

    def set_fee(self, wei: int) -> StateCall:
        """Set the fee for an inbox entry."""
        return self._states.call("set_fee", self.number, wei)

    def set_sharing(self, other: int, *, is_allowed: bool) -> StateCall:
        """Give or end the consent to sharing orders with another state."""
        return self._states.call("set_sharing", self.number, other, is_allowed)

    def set_operator(self, operator: bytes, *, is_listed: bool) -> StateCall:
        """Change the list of operators."""
        return self.chain.by_list.call("set_operator", self.number, operator, is_listed)

    def close(self) -> StateCall:
        """End commits and entries for good."""
        return self._states.call("close", self.number)

    # accounts' owners

    def open(self, key: int, token: int = 0, units: int = 0) -> StateCall:
        """Open an account, with a deposit unless `units` is 0; `opened_by` tells its number."""
        call = self._entering("open", key, token, units)
        return self._funded(call._replace(value=2 * call.value), token, units) if units else call

    def open_for(self, owner: bytes, key: int, expires_s: int, signature: bytes) -> StateCall:
        """Open an account for an owner who has signed the `open_digest`."""
        return self._entering("open_for", owner, key, expires_s, _parts(signature))

    def deposit(self, account: int, owner: bytes, token: int, units: int) -> StateCall:
        """Deposit to an account, if it is this owner's."""
        return self._funded(self._entering("deposit", account, owner, token, units), token, units)

    def rekey(self, account: int, key: int) -> StateCall:
        """Replace an account's key."""
        return self._entering("rekey", account, key)

    def force_withdrawal(self, account: int, token: int) -> StateCall:
        """Demand a whole balance. It offers the highest fee, up to half the sender's coins, so
        that no change of the fee keeps it out. The contract returns the rest."""
        call = self._entering("force_withdrawal", account, token)
        affordable = self.chain.balance(COIN, self.chain.sender.address) // 2
        return call._replace(value=max(call.value, min(self.standing().terms.fee_max, affordable)))

    def register_order(self, order: StateOrder) -> StateCall:
        """Consent to an order without a key."""
        return self._states.call("register_order", self.number, *self._order(order))

    def pull(self, order: StateOrder, signature: bytes) -> StateCall:
        """Register and fund an order whose owner has signed the `pull_digest`, and allowed it."""
        return self._entering("pull", *self._order(order), _parts(signature))

    # operators

    def post_bond(self) -> StateCall:
        """Post what is missing of the sender's bond."""
        missing = self.standing().terms.bond - self.bond(self.chain.sender.address)
        return self._blocks.call("post_bond", self.number, takes=self.chain.stake(missing))

    def withdraw_bond(self) -> StateCall:
        """Take back the sender's bond."""
        return self._blocks.call("withdraw_bond", self.number)

    def set_seats(self, seats: int) -> StateCall:
        """Stake or unstake until the sender has so many seats."""
        more = max(0, seats - self.seats(self.chain.sender.address))
        stake = self.chain.stake(more * self.chain.plan.seat_stake)
        return self.chain.by_stake.call("set_seats", self.number, seats, takes=stake)

    def commit(
        self, block: StateBlock, runs: Sequence[AuthoredRun] = (), credential: bytes = b""
    ) -> StateCall:
        """Add a block."""
        return self._blocks.call("commit", _given(self.number, block, runs), credential)

    def share(self, both: Sequence[SharedBlock], flows: Sequence[SharedFlow]) -> StateCall:
        """Commit and prove the blocks of two states at once."""
        given = [_given(one.state, one.block, one.runs) for one in both]
        proofs = [[*map(_points, one.proofs)] for one in both]
        return self._blocks.call("share", given, [one.credential for one in both], flows, proofs)

    # anybody

    def prove(self, number: int, block: StateBlock, proofs: Sequence[bytes]) -> StateCall:
        """Prove a block, with a compressed proof for each piece."""
        points = [*map(_points, proofs)]
        return self._blocks.call("prove", self.number, number, block.size, block.claims(), points)

    def revert_blocks(self) -> StateCall:
        """Drop all blocks that are not final, because the first is overdue."""
        return self._blocks.call("revert_blocks", self.number)

    def close_overdue(self, index: int) -> StateCall:
        """Close the state, because this inbox entry is overdue."""
        return self._states.call("close_overdue", self.number, index)

    def claim(self, number: int, payouts: Sequence[int], indexes: Sequence[int]) -> StateCall:
        """Pay those at these indexes of all payouts of a final block."""
        return self._states.call("claim", self.number, number, payouts, indexes)

    def exit(self, account: int, token: int, units: int, proof: bytes) -> StateCall:
        """In withdrawal mode, pay a balance to its owner.

        `proof` is the final ledger's `exit_path`, or for contracts of version 1 a compressed proof.
        """
        given = _points(proof) if self.chain.deployment.needs_exit_key else _levels(proof)
        return self._states.call("exit", self.number, _place(account, token), units, given)

    def refund(self, index: int) -> StateCall:
        """In withdrawal mode, pay back a deposit that is in no final block."""
        return self._states.call("refund", self.number, index)

    def _entering(self, function: str, *arguments: Any) -> StateCall:
        return self._states.call(function, self.number, *arguments, value=self.standing().fee)

    def _funded(self, call: StateCall, token: int, units: int) -> StateCall:
        contract, amount = self.amount(token, units)
        if contract == COIN:
            return call._replace(value=call.value + amount)
        return call._replace(takes=(contract, amount))

    def _order(self, order: StateOrder) -> tuple[int, int, int]:
        return order.head, order.terms, order.hash(self.domain)


def _record(root: int, claims: int, payouts: int, packed: int) -> BlockRecord:
    fields = unpack(packed, _STORED)
    operator = fields.pop("operator").to_bytes(20)
    return BlockRecord(root, claims.to_bytes(32), payouts.to_bytes(32), operator, **fields)


def _place(account: int, token: int) -> int:
    return account << HEAD["sells"] | token


def _points(proof: bytes) -> list[int]:
    return words_of(groth16.expand(proof))


def _levels(path: bytes) -> list[list[int]]:
    words = words_of(path)
    return [words[at : at + _SIBLINGS] for at in range(0, len(words), _SIBLINGS)]


def _parts(signature: bytes) -> tuple[int, bytes, bytes]:
    return signature[64], signature[:32], signature[32:64]


def _given(state: int, block: StateBlock, runs: Sequence[AuthoredRun]) -> tuple[Any, ...]:
    signed = [(*run[:-1], _parts(run.signature)) for run in runs]
    return state, block.time_s, block.parent, block.words, block.extras, block.ends, signed
