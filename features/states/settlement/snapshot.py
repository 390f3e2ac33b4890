"""A proven state without its old blocks, from which a follower resumes, and its file.

The file is a CRC-32 and a `_Stored` in msgpack. Loading it decodes and hashes no account.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, Self
from zlib import crc32

import msgspec

from outcry.features.states.settlement.history import LoggedBlock, StateEntry, StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.features.states.types.ledger import StateLedger
from outcry.features.states.types.pruned_list import PrunedList
from outcry.features.states.types.slots import StateOrder
from outcry.features.states.types.tree import TreeLevels
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.durable import replacing
from outcry.settlement.reading import BlockId, Log

FORMAT: Final = "outcry/states/snapshot/1"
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
        return history


class _Stored(msgspec.Struct):
    """A stored `StateSnapshot`. Its `history` is JSON, which has integers of any size."""

    format: str
    last: int
    head: BlockId
    history: bytes
    accounts: dict[int, bytes]


@dataclass
class StateSnapshot:
    """The `history` after the logs up to block `last`, on the chain of `head`.

    It has no `head` until it has taken logs.
    """

    history: StateHistory
    last: int
    head: BlockId | None = None

    def resumed(self) -> StateHistory:
        """A copy of the history, to which later logs can be applied."""
        return _HistoryRecord.of(self.history).restored(self.history.ledger.accounts.pack())

    def advance(self, logs: Iterable[Log], last: int, head: BlockId) -> None:
        """Apply the next logs, which must have been checked, and drop what is over."""
        history = self.history
        for log in logs:
            history.apply(log)
        history.prune(history.final)
        earliest_s = head.time_s - AGE_S_MAX  # the time of any block that can still be committed
        history.orders = {at: one for at, one in history.orders.items() if one.until >= earliest_s}
        self.last, self.head = last, head

    def write(self, path: Path) -> None:
        """Replace the file, and remove what killed writers have left. Errors: `OSError`."""
        assert self.head is not None, "an empty snapshot has no file"
        record = msgspec.json.encode(_HistoryRecord.of(self.history))
        accounts = self.history.ledger.accounts.pack()
        wire = msgspec.msgpack.encode(_Stored(FORMAT, self.last, self.head, record, accounts))
        for unfinished in path.parent.glob(f".{path.name}.*.new"):
            unfinished.unlink()
        with replacing(path) as file:
            file.write(crc32(wire).to_bytes(_CHECKSUM_BYTES))
            file.write(wire)

    @classmethod
    def read(cls, path: Path, domain: int) -> Self | None:
        """The snapshot in a file; None if it is missing, damaged, or of another state or format."""
        try:
            content = memoryview(path.read_bytes())
        except OSError:
            return None
        checksum, wire = content[:_CHECKSUM_BYTES], content[_CHECKSUM_BYTES:]
        if crc32(wire) != int.from_bytes(checksum):
            return None
        try:
            stored = msgspec.msgpack.decode(wire, type=_Stored)
            record = msgspec.json.decode(stored.history, type=_HistoryRecord)
        except UNDECODABLE:
            return None
        if (stored.format, record.domain) != (FORMAT, domain):
            return None
        return cls(record.restored(stored.accounts), stored.last, stored.head)
