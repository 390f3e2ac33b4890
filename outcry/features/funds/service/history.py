"""The past of funds, from the pool's log and the index, so that a restart loses none of it."""

from collections import Counter, deque
from collections.abc import Hashable, Iterable, Sequence
from typing import Final, Generic, Self, TypeVar

from outcry.exchange import Event
from outcry.exchange.money.accounts import Accounts
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.tokens import FIRST_FUND_ID
from outcry.features.funds.rules.tickets import QueueId
from outcry.features.funds.service.tables import ExpiredTicketRow
from outcry.features.funds.types.events import TicketEnded
from outcry.features.funds.types.terms import LEVELS
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.primitives.codec import Record
from outcry.primitives.notes.entries import FundTrade, PoolEntry, Shielding
from outcry.storage import ChainRecord

ALERT_WINDOW_MS: Final = 3_600_000

Key = TypeVar("Key", bound=Hashable)


class SlidingSums(Generic[Key]):
    """The `sums`, by key, of the amounts that were added in the last `window_ms`."""

    def __init__(self, window_ms: int) -> None:
        self.sums: Counter[Key] = Counter()
        self._window_ms = window_ms
        self._added: deque[tuple[int, Key, int]] = deque()

    def add(self, time_ms: int, key: Key, amount: int) -> None:
        """Add an amount that is not older than any other."""
        self._added.append((time_ms, key, amount))
        self.sums[key] += amount
        self.advance(time_ms)

    def extend(self, amounts: Iterable[tuple[int, Key, int]]) -> None:
        """Add each (time, key, amount), the oldest first."""
        for time_ms, key, amount in amounts:
            self.add(time_ms, key, amount)

    def amounts(self) -> list[tuple[int, Key, int]]:
        """Return each (time, key, amount) in the window, the oldest first."""
        return list(self._added)

    def advance(self, now_ms: int) -> None:
        """Forget what has left the window."""
        while self._added and self._added[0][0] <= now_ms - self._window_ms:
            _, key, amount = self._added.popleft()
            self.sums[key] -= amount


class FundHistoryRecord(Record, tag="outcry/fund-history/1"):
    """The part of a `FundHistory` that comes from the log. Expired tickets are in the index."""

    entries: int
    purchases: list[tuple[QueueId, int]]
    batches: list[tuple[int, QueueId, int]]
    filled: list[tuple[int, tuple[QueueId, int], int]]
    redeemed: list[tuple[int, int, int]]
    subaccounts: list[tuple[bytes, bytes]]
    batch: tuple[int, QueueId] | None
    batch_size: int


class FundHistory:
    """A summary of the log's first `entries`, and of the expired tickets up to `last_expiry`.

    purchases    all, by queue
    batches      of the last day, by queue
    filled       the last day's tickets, by queue and by each level that their batch reached
    expired      the last day's tickets, by queue; `just_expired` are the last hour's, by fund
    redeemed     the last hour's shares, by fund
    subaccounts  the owner of each that has shielded, in the order of the log
    """

    def __init__(self) -> None:
        self.entries = 0
        self.last_expiry = 0, 0  # the time and the position of its row
        self.purchases: Counter[QueueId] = Counter()
        self.batches = SlidingSums[QueueId](DAY_MS)
        self.filled = SlidingSums[tuple[QueueId, int]](DAY_MS)
        self.expired = SlidingSums[QueueId](DAY_MS)
        self.just_expired = SlidingSums[int](ALERT_WINDOW_MS)
        self.redeemed = SlidingSums[int](ALERT_WINDOW_MS)
        self.subaccounts: dict[bytes, bytes] = {}
        self._batch: tuple[int, QueueId] | None = None
        self._batch_size = 0

    @classmethod
    def restored(cls, record: FundHistoryRecord) -> Self:
        """Return the history that gave this record, without its expired tickets."""
        history = cls()
        history.entries = record.entries
        history.purchases.update(dict(record.purchases))
        history.batches.extend(record.batches)
        history.filled.extend(record.filled)
        history.redeemed.extend(record.redeemed)
        history.subaccounts.update(record.subaccounts)
        history._batch, history._batch_size = record.batch, record.batch_size
        return history

    def record(self) -> FundHistoryRecord:
        """Return the state for `restored`."""
        return FundHistoryRecord(
            self.entries,
            list(self.purchases.items()),
            self.batches.amounts(),
            self.filled.amounts(),
            self.redeemed.amounts(),
            list(self.subaccounts.items()),
            self._batch,
            self._batch_size,
        )

    def read(self, entry: PoolEntry, accounts: Accounts) -> None:
        """Count the log's next entry."""
        self.entries += 1
        if isinstance(entry, Shielding):
            if (account := accounts.get(entry.account)) and account.owner is not account:
                self.subaccounts[account.address] = account.owner.address
            if entry.token >= FIRST_FUND_ID:
                self._fill(entry.time_ms, (entry.token, entry.units))
        elif isinstance(entry, FundTrade):
            if entry.token == entry.fund:
                self.redeemed.add(entry.time_ms, entry.fund, entry.out)
            elif entry.proceeds:
                self.purchases[entry.proceeds[-1]] += 1

    def _fill(self, time_ms: int, queue: QueueId) -> None:
        if self._batch != (time_ms, queue):
            self._batch, self._batch_size = (time_ms, queue), 0
            self.batches.add(time_ms, queue, 1)
        self._batch_size += 1
        self.purchases[queue] += 1
        for level in LEVELS:
            if self._batch_size >= level:
                self.filled.add(time_ms, (queue, level), level if self._batch_size == level else 1)

    def expire(self, row: ExpiredTicketRow) -> None:
        """Count the next expired ticket."""
        self.last_expiry = row.time_ms, row.position
        self.expired.add(row.time_ms, (row.fund, row.shares), 1)
        self.just_expired.add(row.time_ms, row.fund, 1)

    def advance(self, now_ms: int) -> None:
        """Forget what is too old at this block time."""
        for sums in (self.batches, self.filled, self.expired, self.just_expired, self.redeemed):
            sums.advance(now_ms)


class ExpiredTicketRecorder(Recorder):
    """The recorder of expired tickets, which leave no entry in the log."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        rows = [
            ExpiredTicketRow(record.block.height, record.block.time_ms, event.fund, event.shares)
            for event in by_type[TicketEnded]
            if event.reason == "expired"
        ]
        return record.with_rows(rows)
