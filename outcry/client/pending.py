"""A wallet's transactions without a known outcome, which outlast a program that is killed.

    record = pending.begin("deposit ...", raw)      # stored before it is sent, or it raises
    record = pending.left("deposit ...")            # what an earlier call has left, in any process
    pending.end(record)                             # its outcome is known

A damaged record may be that of any payment, so it stops all of them with `RecordUnusable`.
"""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

import msgspec

from outcry.client.faults import RecordUnusable
from outcry.client.store import RecordStore, wallet_store
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.formats import WRITTEN_LATER, is_later

PENDING_ITEMS_MAX = 4_096  # with so many records, a further payment is refused with E571
SIGNATURES_KEPT_ITEMS_MAX = 4  # in a locked record: the first, and the newest
KEPT_MS = 30 * 86_400_000  # what nobody has asked for since is forgotten
THROUGH_VAULT = "request to "  # begins the `wanted` of a payment that is a request to the vault
_FORMAT = "outcry/under-way/1"
_IF_DAMAGED = "check whether your last payment was made, and then move the file away"
_IF_INACCESSIBLE = "make the folder readable and writable, or free some disk space"
_OVERRIDE = "To send anyway, at the risk of paying twice: outcry --allow-unrecorded COMMAND"


class PendingTransaction(msgspec.Struct, eq=False):
    """A payment without a known outcome, and all versions of it that were `signed`.

    They have the same nonce, so at most one is executed. `wanted` is the same text whenever the
    same payment is requested. No version has more than so many `actions`. Releases up to 0.3.0
    wrote no `checksum`.
    """

    wanted: str
    since_ms: int
    signed: list[bytes]
    format: str = _FORMAT
    checksum: str = ""
    actions: int = 1

    @property
    def key(self) -> str:
        """Its key in the store, which stays the same when another version is signed."""
        return keccak(self.signed[0]).hex()

    @property
    def raw(self) -> bytes:
        """The newest of its signed transactions."""
        return self.signed[-1]

    @property
    def hashes(self) -> list[bytes]:
        """The hashes of its transactions, the newest first."""
        return [keccak(raw) for raw in reversed(self.signed)]


class PendingTransactions:
    """The pending payments of one wallet. Errors of reading and writing: `RecordUnusable`.

    Several programs can wait for one transaction, such as a deposit. But the record of a payment
    through the vault is *exclusive*: one call at a time holds it across all processes, so an equal
    call beside it is a payment of its own. An exclusive record that no call holds is not kept in
    memory, because another program may end it.
    """

    def __init__(self, store: RecordStore | None = None) -> None:
        self._store = (store or wallet_store(None, "under-way")).raising(_unusable)
        self._kept: dict[str, PendingTransaction] = {}
        self._held: set[str] = set()
        self._locks: dict[str, ExitStack] = {}  # of the exclusive ones among them
        self._settled: dict[str, PendingTransaction] | None = None  # see `keeping_settled`

    def move_to(self, store: RecordStore) -> None:
        """Use another store, and copy to it the records that this process has in memory."""
        for key, lock in self._locks.items():
            store.acquire(key, lock, if_supported=True)
        store = store.raising(_unusable)
        for record in list(self._kept.values() if self._store.folder else self._all()):
            _write(store, record, record.signed)
        self._store = store

    @property
    def held(self) -> list[PendingTransaction]:
        """The records of calls that still run in this process."""
        return [record for key, record in self._kept.items() if key in self._held]

    def has(self, wanted: str) -> bool:
        """Whether an earlier call has left a record of this payment."""
        return any(one.wanted == wanted and one.key not in self._held for one in self._all())

    def starting_with(self, prefix: str) -> list[PendingTransaction]:
        """The records, held or not, of the payments whose `wanted` starts with this text."""
        return [one for one in self._all() if one.wanted.startswith(prefix)]

    def left(self, wanted: str, *, another: bool = False) -> PendingTransaction | None:
        """The oldest record that an earlier call has left behind; it is held from now on.

        If `another` payment is wanted, that record ends instead, so that no later call resumes it.
        """
        found = [record for record in self._all() if record.wanted == wanted]
        for record in sorted(found, key=lambda one: one.since_ms):
            if record.key not in self._held and self._resume(record):
                if not another:
                    return record
                self.end(record)
                break
        return None

    def begin(self, wanted: str, raw: bytes) -> PendingTransaction:
        """Store a signed transaction before it is sent, and hold its record."""
        if len(self._store.names()) >= PENDING_ITEMS_MAX and not self._store.allow_unrecorded:
            raise RecordUnusable(
                f"the wallet has {PENDING_ITEMS_MAX} unfinished payments; repeat them to finish "
                "them, or send this with: outcry --allow-unrecorded COMMAND"
            )
        record = PendingTransaction(wanted, _now_ms(), [raw])
        self._hold(record)
        try:
            _write(self._store, record, [raw])
        except RecordUnusable:
            self._kept.pop(record.key, None)
            self.release(record)
            raise
        return record

    def add(self, record: PendingTransaction, raw: bytes) -> None:
        """Store another transaction with the same nonce, before it is sent."""
        self.catch_up(record)
        if raw not in record.signed:
            _write(self._store, record, [*record.signed, raw])

    def count_actions(self, record: PendingTransaction, actions: int) -> None:
        """Store that a version has so many actions."""
        if actions > record.actions:
            record.actions = actions
            _write(self._store, record, record.signed)

    def catch_up(self, record: PendingTransaction) -> None:
        """Add the versions that other programs, which wait for the same payment, have signed."""
        with suppress(RecordUnusable):  # the versions in memory can still be waited for
            if stored := self._read(record.key):
                own = [raw for raw in record.signed if raw not in stored.signed]
                record.signed[:] = [*stored.signed, *own]

    def is_written(self, record: PendingTransaction) -> bool:
        """Whether a repetition will find the record. Only `allow_unrecorded` makes this false."""
        return not self._store.is_unwritten(record.key)

    def reject(self, record: PendingTransaction) -> None:
        """Stop at a record that the wallet has not signed; with `allow_unrecorded`, delete it."""
        self._kept.pop(record.key, None)
        self.release(record)
        self._store.reject(record.key, "is damaged, or belongs to another wallet")
        self.end(record)

    def release(self, record: PendingTransaction) -> None:
        """Leave a record to the next call for the same payment, unless it has ended.

        An exclusive one stays locked while another call or `keeping_settled` has it.
        """
        key = record.key
        if self._is_exclusive(record):
            if self._kept.get(key, record) is not record or key in (self._settled or ()):
                return
            self._kept.pop(key, None)
        self._held.discard(key)
        if lock := self._locks.pop(key, None):
            lock.close()

    def end(self, record: PendingTransaction) -> None:
        """Delete a record, because its outcome is known."""
        self._kept.pop(record.key, None)
        with suppress(RecordUnusable):  # then the next call reports the same outcome
            self._store.remove(record.key)
        self.release(record)
        self._store.remove_locks(record.key)
        self._store.remove_if_empty()

    def settle(self, record: PendingTransaction) -> None:
        """Delete the record of a payment that has succeeded."""
        if self._settled is None:
            self.end(record)
        else:
            self._settled[record.key] = record

    @contextmanager
    def keeping_settled(self) -> Iterator[None]:
        """Delete the records of successful payments only once the body has come to a result.

        A command prints its result in here. If it raises, its user repeats it, and that has to
        resume the steps that have succeeded.
        """
        settled: dict[str, PendingTransaction] = {}
        outer, self._settled = self._settled, settled
        finish = self.release
        try:
            yield
            finish = self.settle
        finally:
            self._settled = outer
            with ExitStack() as locks:
                for record in settled.values():
                    locks.callback(self.release, record)
                    finish(record)

    def end_settled(self) -> None:
        """Delete the records that `keeping_settled` has so far, because their steps were undone."""
        while self._settled:
            self.end(self._settled.popitem()[1])

    def end_of(self, tx: bytes) -> None:
        """Delete the record of the transaction with this hash, which has succeeded."""
        with suppress(RecordUnusable):  # a payment that has succeeded must not look failed
            for record in self._all():
                if tx in record.hashes:
                    self.settle(record)

    def _is_exclusive(self, record: PendingTransaction, /) -> bool:
        return record.wanted.startswith(THROUGH_VAULT)

    def _hold(self, record: PendingTransaction) -> bool:
        if self._is_exclusive(record):
            if not self._store.acquire(record.key, lock := ExitStack(), if_supported=True):
                return False
            self._locks[record.key] = lock
        self._kept[record.key] = record
        self._held.add(record.key)
        return True

    def _resume(self, record: PendingTransaction) -> bool:
        """Hold a record. An exclusive one is read again: its last holder may have changed it."""
        if not self._hold(record):
            return False
        if not self._is_exclusive(record):
            return True
        try:
            stored = self._read(record.key)
        except RecordUnusable:
            self.release(record)
            raise
        if stored is None:
            self.end(record)
            return False
        record.signed[:], record.actions = stored.signed, stored.actions
        return True

    def _all(self) -> Iterator[PendingTransaction]:
        yield from list(self._kept.values())
        oldest_ms = _now_ms() - KEPT_MS
        for key in self._store.names():
            if key in self._kept or (record := self._read(key)) is None:
                continue
            if record.since_ms < oldest_ms:
                self.end(record)
            else:
                yield record

    def _read(self, key: str) -> PendingTransaction | None:
        if (record := self._store.get(key, PendingTransaction)) is None:
            return None
        is_intact = record.signed and record.checksum in ("", _checksum(record))
        if is_intact and (record.format, record.key) == (_FORMAT, key):
            return record
        self._store.reject(key, WRITTEN_LATER if is_later(record.format, _FORMAT) else "is damaged")
        return None


class LockedTransactions(PendingTransactions):
    """Pending envelopes and signed withdrawals, all of which are exclusive."""

    def add(self, record: PendingTransaction, raw: bytes) -> None:
        """Store another signature with the same nonce, before it is sent."""
        newest = [*record.signed[1:], raw][1 - SIGNATURES_KEPT_ITEMS_MAX :]
        _write(self._store, record, [record.signed[0], *newest])

    def _is_exclusive(self, _record: PendingTransaction, /) -> bool:
        return True


def _write(store: RecordStore, record: PendingTransaction, signed: list[bytes]) -> None:
    """Give a record these versions: first in the store, so that none is sent if that fails."""
    changed = PendingTransaction(record.wanted, record.since_ms, signed, actions=record.actions)
    changed.checksum = _checksum(changed)
    store.put(changed.key, changed)
    record.signed[:] = signed


def _checksum(record: PendingTransaction) -> str:
    return keccak(
        msgspec.msgpack.encode([record.wanted, str(record.since_ms), record.signed])
    ).hex()


def _unusable(sentence: str) -> RecordUnusable:
    if WRITTEN_LATER in sentence:
        return RecordUnusable(sentence)
    advice = _IF_INACCESSIBLE if sentence.startswith("cannot ") else _IF_DAMAGED
    return RecordUnusable(f"{sentence}; {advice}. {_OVERRIDE}")


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
