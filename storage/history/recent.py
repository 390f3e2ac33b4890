"""The outcomes of the newest transactions, in memory.

Clients ask for them after each order. They get them without waiting for the indexer, and also
while the history's database is away.
"""

from collections import deque
from threading import Lock
from typing import Final, TypeAlias

from outcry.storage.rows import ChainRecord, RejectionRow, TransactionRow

RECENT_ROWS_MAX: Final = 30_000  # of transactions and rejections; older ones come from the history

Outcome: TypeAlias = tuple[TransactionRow, list[RejectionRow]]


class RecentOutcomes:
    """Recent outcomes. The history has those of all other transactions once it is at `height`."""

    def __init__(self, height: int) -> None:
        self.height = height
        self._lock = Lock()
        self._blocks: deque[tuple[int, list[bytes]]] = deque()  # heights, with their new ids
        self._transactions: dict[bytes, TransactionRow] = {}
        self._rejections: dict[bytes, list[RejectionRow]] = {}
        self._unfilled: set[bytes] = set()
        self._rows = 0

    def get(self, source: bytes) -> Outcome | None:
        """Return a recent transaction with its refused actions, or None."""
        with self._lock:
            row = self._transactions.get(source)
            return None if row is None else (row, [*self._rejections.get(source, ())])

    def certain(self, source: bytes) -> Outcome | None:
        """As `get`, but None for a refusal: the history may have an earlier outcome then."""
        found = self.get(source)
        return None if found is None or found[0].code else found

    def is_unfilled(self, source: bytes) -> bool:
        """Whether an order of a recent transaction has ended at once with lots left."""
        return source in self._unfilled

    def add(self, record: ChainRecord) -> None:
        """Take the outcomes in the next recorded block."""
        known, height = self._transactions, record.block.height
        with self._lock:
            if new := {row.source: row for row in record.transactions if row.source not in known}:
                sources = list(new)
                self._blocks.append((new[sources[-1]].height, sources))
                known.update(new)
                self._rows += len(new)
            for source, status, ended, code in record.statuses:
                if source not in known:
                    self.height = height
                elif known[source].status == "sequenced":
                    known[source] = known[source]._replace(status=status, ended=ended, code=code)
            for rejection in record.rejections:
                if rejection.source in known:
                    self._rejections.setdefault(rejection.source, []).append(rejection)
                    self._rows += 1
                else:
                    self.height = height
            self._unfilled |= known.keys() & _left_unfilled(record)
            while self._rows > RECENT_ROWS_MAX:
                self._forget_oldest(height)

    def forget(self, below: int, height: int) -> None:
        """Forget the blocks before height `below`. The newest recorded one has `height`."""
        with self._lock:
            while self._blocks and self._blocks[0][0] < below:
                self._forget_oldest(height)

    def _forget_oldest(self, height: int) -> None:
        _, sources = self._blocks.popleft()
        ends = [row.ended or height for row in map(self._transactions.pop, sources)]
        self.height = max(self.height, *ends)
        self._rows -= len(sources)
        self._unfilled.difference_update(sources)
        for source in self._rejections.keys() & sources:
            self._rows -= len(self._rejections.pop(source))


def _left_unfilled(record: ChainRecord) -> set[bytes]:
    """The transactions with an order that came in this block, and that found too few offers."""
    ended = {row.order for row in record.closed if row.status in ("unfilled", "band")}
    return {row.source for row in record.orders if row.order in ended} if ended else set()
