"""The index's rows of locks, which outlast the locks in the state."""

from collections.abc import Iterable, Sequence

from outcry.exchange import Event, Exchange
from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.service.tables import LockRow
from outcry.features.crosschain.types.events import LockChanged, LockOpened
from outcry.features.crosschain.types.locks import SwapLock
from outcry.features.crosschain.types.queries import signed_since
from outcry.node.execution.recorder import Recorder
from outcry.primitives import codec
from outcry.storage import ChainRecord


class LockRecorder(Recorder):
    """The recorder of each lock's newest state."""

    def add_state(
        self, record: ChainRecord, events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        locks = exchange.context.get(Locks)
        if locks is None or not locks.table.places:
            return record
        changed = [
            one.lock for one in events if type(one) is LockOpened or type(one) is LockChanged
        ]
        return _with_rows(record, map(locks.table.find, dict.fromkeys(changed)))

    def add_snapshot(self, record: ChainRecord, exchange: Exchange) -> ChainRecord:
        locks = exchange.context.get(Locks)
        kept = filter(None, locks.table.slots if locks else [])
        return _with_rows(record, sorted(kept, key=lambda lock: lock.terms.expires_ms))

    def wants_checkpoint(self, record: ChainRecord, exchange: Exchange) -> bool:
        """Whether a lock has changed, or the proofs of locks need a later time."""
        context, locks = exchange.context, exchange.context.get(Locks)
        if locks is None or not locks.solvers.records:
            return False
        return bool(record.rows_of(LockRow)) or context.before_ms < signed_since(context.time_ms)


def _with_rows(record: ChainRecord, locks: Iterable[SwapLock]) -> ChainRecord:
    rows = [
        LockRow(lock.id, account, codec.encode(lock))
        for lock in locks
        for account in (lock.terms.trader, lock.terms.solver)
    ]
    return record.with_rows(rows)
