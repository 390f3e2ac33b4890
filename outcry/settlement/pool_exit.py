"""The emergency exit for private notes, as far as it needs no secret.

    way = PoolExit(exits, LastPool.of(exits.balances))
    way.opening()                                        # once, by the first to exit
    claim = ...way.context(recipient, fee)...    # see `features.notes.lib.drafts.draft_exit`
    way.payment(keys, claim, proof, recipient, fee)      # send its `data` to its `to`

Synchronous: run it in a thread.
"""

from functools import cached_property
from typing import Final, Self

from outcry.primitives import codec
from outcry.primitives.bn254.field import to_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.balances import Balances, balance_root
from outcry.primitives.evm.pool_commitment import WITHOUT_NOTES, LaterToken, PoolCommitment
from outcry.primitives.notes.claims import TransactionClaim, exit_context, vault_keys_hash
from outcry.primitives.notes.entries import FundOpening, decode_entry, nullifiers_of
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.notes.nullifiers import Gap, Nullifiers
from outcry.settlement.exits import NOTES, OPENING, Exits, Payment
from outcry.settlement.faults import PoolLogDiffers, PoolOutdated
from outcry.settlement.pool import notes_call, open_call

POOL_BYTES_MAX: Final = 1 << 32  # some six million entries; a longer file is refused with E735


class LastPool(Record):
    """The pool's whole log as of one rollup block, and what ties it to that block."""

    accounts_root: Bytes32
    annex: PoolCommitment
    entries: list[bytes]

    @classmethod
    def of(cls, balances: Balances) -> "LastPool | None":
        """That which the rollup blocks have published; None if nobody has shielded money."""
        if balances.annex is None or balances.annex.notes == WITHOUT_NOTES.notes:
            return None
        pool = balances.accounts_root, balances.annex, balances.entries
        if not balances.named:
            return cls(*pool)
        entries = map(decode_entry, balances.entries)
        funds = [FundLeaf.of(one, balances) for one in entries if isinstance(one, FundOpening)]
        return LastPoolWithFunds(*pool, balances.named, funds)

    @classmethod
    def decode(cls, data: bytes) -> "LastPool":
        """Read one that was saved. Errors: `PoolOutdated`."""
        shape = LastPoolWithFunds if codec.has_fields_of(LastPoolWithFunds, data) else cls
        try:
            return codec.decode(shape, data, bytes_max=POOL_BYTES_MAX)
        except (codec.Malformed, codec.Oversized):
            raise PoolOutdated("the saved log of the pool is damaged") from None


class FundLeaf(Record):
    """A fund's account in a rollup block, with its `proof`; the `owner` is its exit contract."""

    opening: FundOpening
    index: Unsigned
    owner: Bytes20
    units: list[Unsigned]
    proof: list[Bytes32]

    @classmethod
    def of(cls, opening: FundOpening, balances: Balances) -> Self:
        """Find a fund's account. Errors: `PoolLogDiffers` if the rollup block has none."""
        try:
            (owner,) = (token.contract for token in balances.named if token.id == opening.fund)
            (index,) = balances.of_owner(owner)
        except ValueError:
            raise PoolLogDiffers("funds") from None
        return cls(opening, index, owner, list(balances.leaf(index)[1]), balances.proof(index))


class LastPoolWithFunds(LastPool):
    """That of a network with `funds`, and all later `tokens` that the rollup block names."""

    tokens: list[LaterToken]
    funds: list[FundLeaf]


class PoolExit:
    """The pool of a vault, with its `last` state. Errors of all methods: those of `Pool`."""

    def __init__(self, exits: Exits, last: LastPool) -> None:
        self.last = last
        self.pool = exits.pool
        self.exits = exits

    def check_current(self) -> None:
        """Raise `PoolOutdated` unless the loaded log matches the vault's last rollup block."""
        if balance_root(self.last.accounts_root, self.last.annex) != self.exits.last_root():
            raise PoolOutdated("this log of the pool does not match the vault's last rollup block")

    def check_tree(self, root: int) -> None:
        """Raise `PoolLogDiffers` unless the root computed from the log is the signed one."""
        if to_word(root) != self.last.annex.notes:
            raise PoolLogDiffers("notes")

    def takes(self, keys: VerifyingKeys) -> bool:
        """Whether the pool checks proofs with these keys."""
        return vault_keys_hash(keys) == self.last.annex.keys

    def context(self, recipient: bytes, fee: int) -> int:
        """What a proof is bound to that pays `recipient`, but for the sender's `fee`."""
        return exit_context(self.exits.deployment.chain_id, self.pool.address, recipient, fee)

    def opening(self) -> Payment | None:
        """What must be sent before any notes; None if somebody has done that."""
        if self.pool.is_open():
            return None
        data = open_call(self.last.annex, self.last.accounts_root)
        return Payment("open", OPENING, 0, 0, data, to=self.pool.address)

    def payment(
        self, keys: VerifyingKeys, claim: TransactionClaim, proof: bytes, recipient: bytes, fee: int
    ) -> Payment:
        """What pays the notes of a proof. Errors: `PoolLogDiffers`."""
        gaps = [self.gap(claim.nullifier_0), self.gap(claim.nullifier_1)]
        data = notes_call(keys, claim, proof, recipient, fee, gaps)
        return Payment("notes", NOTES, claim.token, claim.out, data, fee, self.pool.address)

    def gap(self, nullifier: int) -> Gap:
        """What shows that the exchange has not seen it. Errors: `PoolLogDiffers`."""
        return self._used.gap(to_word(nullifier))

    @cached_property
    def _used(self) -> Nullifiers:
        entries = map(decode_entry, self.last.entries)
        try:
            used = Nullifiers(one for entry in entries for one in nullifiers_of(entry))
        except ValueError:
            raise PoolLogDiffers("nullifiers") from None
        if used.root != self.last.annex.nullifiers:
            raise PoolLogDiffers("nullifiers")
        return used
