"""The recent history that a node needs beside the state, and that snapshots include.

    wire = history_up_to(index, height).encode()

The ids of envelopes that have their place, so that none takes a second one; the withdrawals of the
newest rollup blocks, so that their owners get proofs from any node, and validators know who signs
the next one; who was moderator of a community room when, and which key could speak for whom, so
that all judge alike what somebody said there (the state forgets keys that expired). All of it
follows from the blocks, so every node writes the same.
"""

from collections.abc import Iterator
from itertools import groupby
from operator import itemgetter
from typing import Annotated, Final

import msgspec

from outcry import storage
from outcry.consensus import ReplicaPosition
from outcry.node.agreement.recovery import sequenced_up_to
from outcry.node.execution.marks import position_mark
from outcry.node.execution.recording import set_mark
from outcry.node.settlement.signers import SIGNERS_BYTES_MAX
from outcry.primitives import codec, later_fields
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.evm.guard import TERMS_BYTES_MAX

ROLLUPS_ITEMS_MAX: Final = 4_096  # the withdrawals of older ones are known to nodes that were there
ROOM_CHANGES_ITEMS_MAX: Final = storage.QUERY_ROWS_MAX  # likewise older changes of community rooms

KEY_CHANGES_ITEMS_MAX: Final = 20_000  # likewise older changes of keys; each takes some 80 bytes


class RolledUp(Record):
    """A rollup block, who signs the next one, and its withdrawals in the order of their leaves."""

    later = 1

    number: Unsigned
    height: Unsigned
    root: Bytes32
    balance_root: Bytes32
    withdrawal_root: Bytes32
    entries: Unsigned
    accumulator: Bytes32
    data_hash: Bytes32
    signers: Annotated[bytes, msgspec.Meta(max_length=SIGNERS_BYTES_MAX)]
    withdrawals: list[tuple[Bytes20, Unsigned, Unsigned, Unsigned]]
    terms: Annotated[bytes, msgspec.Meta(max_length=TERMS_BYTES_MAX)] = b""

    def stored(self) -> tuple[object, ...]:
        """Its fields in a snapshot, which without terms are those that all releases write."""
        return msgspec.structs.astuple(self)[: None if self.terms else -1]


class History(Record):
    """The recent history in a snapshot.

    `sequenced` are ids by height, `rollups` the newest ones, `rooms` and `keys` how community rooms
    and trading keys changed lately; all ascend. Only a snapshot within an epoch has the replica's
    `position`, and the certificate of the `next_set` if a block has carried it by then.
    """

    later = 2

    sequenced: list[tuple[Unsigned, list[Bytes32]]]
    rollups: list[RolledUp]
    rooms: list[storage.RoomRow]
    keys: list[storage.KeyRow]
    position: ReplicaPosition | None = None
    next_set: bytes | None = None

    def encode(self) -> bytes:
        """Return its bytes, which at the start of an epoch are those that all releases write."""
        fields = {name: getattr(self, name) for name in later_fields.shown(self)}
        fields["rollups"] = [item.stored() for item in self.rollups]
        return codec.encode(list(fields.values()))

    def marks(self) -> Iterator[tuple[str, bytes]]:
        """The marks that the earlier blocks of the epoch would have left in the index."""
        if self.position is not None:
            yield position_mark(self.position)
            if (following := self.position.tip.following) and self.next_set:
                yield set_mark(following.epoch), self.next_set

    def transactions(self) -> list[storage.TransactionRow]:
        """Rows for the ids; what became of them is not known, and pruning need not wait for it."""
        return [
            storage.TransactionRow(name, height, position, "sequenced", "", height)
            for height, names in self.sequenced
            for position, name in enumerate(names)
        ]

    def rollup_rows(self) -> list[storage.RollupRow]:
        return [
            storage.RollupRow(*msgspec.structs.astuple(item)[:9])._replace(terms=item.terms)
            for item in self.rollups
        ]

    def withdrawal_rows(self) -> list[storage.WithdrawalRow]:
        return [
            storage.WithdrawalRow(item.number, leaf, *withdrawal)
            for item in self.rollups
            for leaf, withdrawal in enumerate(item.withdrawals)
        ]


def history_up_to(
    index: storage.Index, height: int, position: ReplicaPosition | None = None
) -> History:
    """What an index knows of it after the block at `height`; later ones may be there already."""
    following = None if position is None else position.tip.following
    return History(
        [
            (number, [name for _, name in group])
            for number, group in groupby(sequenced_up_to(index, height), key=itemgetter(0))
        ],
        list(_rollups(index, height))[::-1],
        index.room_changes(height, ROOM_CHANGES_ITEMS_MAX),
        index.key_changes(height, KEY_CHANGES_ITEMS_MAX),
        position,
        None if following is None else index.mark(set_mark(following.epoch)),
    )


def _rollups(index: storage.Index, height: int) -> Iterator[RolledUp]:
    """The newest first."""
    count, before = 0, None
    while rows := index.rollups(storage.QUERY_ROWS_MAX, before):
        for row in rows:
            if row.height > height:
                continue
            if count == ROLLUPS_ITEMS_MAX:
                return
            count += 1
            withdrawals = [item[2:] for item in _leaves(index, row)]
            yield RolledUp(*row[:9], withdrawals, row.terms)  # nodes differ in the rest of a row
        before = rows[-1].number


def _leaves(index: storage.Index, row: storage.RollupRow) -> Iterator[storage.WithdrawalRow]:
    after = None
    while rows := index.rollup_withdrawals(row.number, storage.QUERY_ROWS_MAX, after):
        yield from rows
        after = rows[-1].leaf
