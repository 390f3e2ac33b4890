"""A rollup block whose contents are fixed, and whose leaves are not all hashed yet."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import Self

from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import Valuation
from outcry.exchange.types.block import Withdrawal
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.balances import Leaf, encode_changes, leaf_units


class Contents(Record):
    """What a rollup block has besides the balances.

    `askers` are the owners who have asked for its `withdrawals`. It consumes so many `entries` of
    the inbox, whose running hash is `accumulator`. `pool_update` is its encoded pool commitment.
    """

    withdrawals: list[Withdrawal]
    askers: list[Bytes20]
    entries: Unsigned
    accumulator: Bytes32
    pool_update: bytes


class DraftRecord(Record):
    """The stored form of a `Draft`, with accounts given by their index."""

    contents: Contents
    valuation: list[tuple[Unsigned, list[Unsigned]]]
    changes: bytes
    next_index: Unsigned


@dataclass(slots=True)
class Draft:
    """The next rollup block. `valuation` has the accounts that remain, by ascending index.

    `changes` encodes the leaves so far, the last of which is the one before `next_index`.
    """

    contents: Contents
    valuation: Valuation
    changes: bytearray = field(default_factory=bytearray)
    next_index: int = 0

    def take(self, count: int | None) -> Valuation:
        """Remove and return the next `count` accounts, or all of them."""
        return {one: self.valuation.pop(one) for one in list(islice(self.valuation, count))}

    def append(self, changed: Sequence[tuple[int, Leaf, Leaf]], genesis_tokens: int) -> None:
        """Encode further leaves, each given with its index and its predecessor."""
        if changed:
            relative = ((index - self.next_index, before, now) for index, before, now in changed)
            self.changes += encode_changes(relative, genesis_tokens)
            self.next_index = changed[-1][0] + 1

    def record(self) -> DraftRecord:
        """Zeros at the end are left out, because a custodian's cache may have added them."""
        valuation = [
            (account.index, list(leaf_units(units, account.genesis_tokens)))
            for account, units in self.valuation.items()
        ]
        return DraftRecord(self.contents, valuation, bytes(self.changes), self.next_index)

    @classmethod
    def restored(cls, record: DraftRecord, accounts: Sequence[Account]) -> Self:
        valuation = {accounts[index]: units for index, units in record.valuation}
        return cls(record.contents, valuation, bytearray(record.changes), record.next_index)
