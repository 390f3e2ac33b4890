"""A proven state without its old blocks, from which a follower resumes, and its file.

The file is a CRC-32 and a `_Stored` in msgpack. Loading it decodes and hashes no account.
Operators and nodes serve it as it is; `snapshot_checks` has what a reader must check.
"""

from collections.abc import Collection, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, NamedTuple, Self
from zlib import crc32

import msgspec

from outcry.features.states.settlement.faults import StateSnapshotInvalid
from outcry.features.states.settlement.history import LoggedBlock, StateEntry, StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.pruned_list import PrunedList
from outcry.features.states.types.slots import StateOrder
from outcry.features.states.types.tree import TreeLevels
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.durable import remove_unfinished, replacing
from outcry.settlement.reading import BlockId, Log

FORMAT: Final = "outcry/states/snapshot/2"
_CHECKSUM_BYTES: Final = 4


class _HistoryRecord(msgspec.Struct):
    """A `StateHistory` without its head and its ledger's accounts."""

    domain: int
    token_ids: list[int]
    owners: list[bytes]
    inbox: tuple[int, list[StateEntry]]
    orders: list[StateOrder]
    blocks: tuple[int, list[LoggedBlock]]
    payouts: dict[int, list[int]]
    tree: TreeLevels
    final: int
    reverts: int
    is_closed: bool
    old_payouts: dict[int, list[int]]
    old_slots: list[int]
    is_copied: bool

    @classmethod
    def of(cls, history: StateHistory) -> Self:
        """The record of a history, with which it shares its lists."""
        return cls(
            domain=history.domain,
            token_ids=history.token_ids,
            owners=history.owners,
            inbox=history.inbox.kept,
            orders=list(history.orders.values()),
            blocks=history.blocks.kept,
            payouts=history.payouts,
            tree=history.ledger.tree.stored(),
            final=history.final,
            reverts=history.reverts,
            is_closed=history.is_closed,
            old_payouts=history.old_payouts,
            old_slots=history.old_slots,
            is_copied=history.is_copied,
        )

    def restored(self, accounts: dict[int, bytes]) -> StateHistory:
        """An independent history with these packed accounts."""
        history, (first, blocks) = StateHistory(self.domain), self.blocks
        history.token_ids, history.owners = list(self.token_ids), list(self.owners)
        history.inbox = PrunedList(*self.inbox)
        history.orders = {order.head: order for order in self.orders}
        history.blocks = PrunedList(first, (replace(one, payouts=[*one.payouts]) for one in blocks))
        history.payouts = dict(self.payouts)
        history.ledger = StateLedger.restored(self.tree, accounts)
        history.final, history.reverts, history.is_closed = self.final, self.reverts, self.is_closed
        history.old_payouts, history.old_slots = dict(self.old_payouts), self.old_slots
        history.is_copied = self.is_copied
        return history


class PaidBlocks(NamedTuple):
    """All payouts of the blocks with these `numbers` were claimed at this `height` of the chain."""

    height: int = 0
    numbers: frozenset[int] = frozenset()


_NONE_PAID: Final = PaidBlocks()


class _Stored(msgspec.Struct):
    """A stored `StateSnapshot`. Its `history` is JSON, which has integers of any size."""

    format: str
    last: int
    head: BlockId
    history: bytes
    accounts: dict[int, bytes]
    paid: PaidBlocks


@dataclass
class StateSnapshot:
    """The `history` after the logs up to block `last`, on the chain of `head`.

    It has no `head` until it has taken logs.
    """

    history: StateHistory
    last: int
    head: BlockId | None = None
    paid: PaidBlocks = _NONE_PAID

    def resumed(self) -> StateHistory:
        """A copy of the history, to which later logs can be applied."""
        return _HistoryRecord.of(self.history).restored(self.history.ledger.accounts.pack())

    def advance(
        self, logs: Iterable[Log], last: int, head: BlockId, accounts: Collection[int] = ()
    ) -> None:
        """Apply the next logs, which must have been checked, and drop what is over."""
        history = self.history
        for log in logs:
            history.apply(log)
        history.prune(history.final, accounts)
        earliest_s = head.time_s - AGE_S_MAX  # the time of any block that can still be committed
        history.orders = {at: one for at, one in history.orders.items() if one.until >= earliest_s}
        self.last, self.head = last, head

    def drop_paid(self, paid: PaidBlocks, deepest: int) -> None:
        """Drop the payouts that are `paid` now, and were so at the height `deepest` or before.

        A reorganisation can undo a newer claim.
        """
        if self.paid.height <= deepest:
            for number in paid.numbers & self.paid.numbers:
                del self.history.old_payouts[number]
            self.paid = PaidBlocks(paid.height, paid.numbers - self.paid.numbers)

    def encode(self) -> bytes:
        """The content of its file."""
        assert self.head is not None, "an empty snapshot has no file"
        record = msgspec.json.encode(_HistoryRecord.of(self.history))
        accounts = self.history.ledger.accounts.pack()
        stored = _Stored(FORMAT, self.last, self.head, record, accounts, self.paid)
        wire = msgspec.msgpack.encode(stored)
        return crc32(wire).to_bytes(_CHECKSUM_BYTES) + wire

    @classmethod
    def decode(cls, content: bytes, domain: int) -> Self:
        """The unchecked snapshot in a file's content. Errors: `StateSnapshotInvalid`."""
        wire = memoryview(content)[_CHECKSUM_BYTES:]
        if crc32(wire) != int.from_bytes(content[:_CHECKSUM_BYTES]):
            raise StateSnapshotInvalid("the file is damaged, or is not a snapshot")
        with suppress(ValueError, *UNDECODABLE):
            stored = msgspec.msgpack.decode(wire, type=_Stored)
            record = msgspec.json.decode(stored.history, type=_HistoryRecord)
            if (stored.format, record.domain) == (FORMAT, domain):
                return cls(record.restored(stored.accounts), stored.last, stored.head, stored.paid)
        raise StateSnapshotInvalid("the snapshot belongs to another state or release")

    def write(self, path: Path) -> None:
        """Replace the file, and remove what killed writers have left. Errors: `OSError`."""
        path.parent.mkdir(parents=True, exist_ok=True)
        remove_unfinished(path.parent, path.name)
        with replacing(path) as file:
            file.write(self.encode())

    @classmethod
    def read(cls, path: Path, domain: int) -> Self | None:
        """The snapshot in a file; None if it is missing, damaged, or of another state or format."""
        try:
            return cls.decode(path.read_bytes(), domain)
        except (OSError, StateSnapshotInvalid):
            return None
