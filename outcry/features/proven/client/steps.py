"""The record of a deposit, payment or move, by which a repeated call continues it."""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import msgspec

from outcry.client.evm.chain import Mined
from outcry.client.pending import LockedTransactions, PendingTransaction
from outcry.client.store import RecordStore
from outcry.features.proven.client.faults import ProvenStateReplaced


class StepsDone(msgspec.Struct, frozen=True):
    """What was signed: a withdrawal with a `nonce`, after a `rollup` block; a payment of an
    `account` with a `rank`, after a `height`; a `deposit` into the vault. `state` is the
    `CheckedState.prefix` of the state in which that was, and `units` what "all" stood for."""

    nonce: int = 0
    rollup: int = 0
    is_paid: bool = False  # to the wallet
    account: int = 0
    rank: int = 0
    height: int = 0
    deposit: Mined | None = None
    state: str = ""
    units: int = 0


class Steps:
    """What one call has `done`, with a folder for the `records` of its transactions."""

    def __init__(
        self, notes: LockedTransactions, note: PendingTransaction, store: RecordStore
    ) -> None:
        self._notes, self._note, self._store = notes, note, store
        self.records = store.path(note.signed[0].hex())
        saved = note.signed[-1] if note.signed[1:] else b"{}"
        self.done = msgspec.json.decode(saved, type=StepsDone)

    @property
    def has_begun(self) -> bool:
        """Whether anything may be signed."""
        unsigned = StepsDone(state=self.done.state, units=self.done.units)
        return self.done != unsigned or self.records.exists()

    def prepare_records(self) -> None:
        """Create the folder `records`, from when on the call counts as begun."""
        self._store.prepared_path(f"{self.records.name}/deposit.json")

    def save(self, **changes: Any) -> None:
        """Store a step before it is sent. Errors: `RecordUnusable`."""
        done = msgspec.structs.replace(self.done, **changes)
        self._notes.add(self._note, msgspec.json.encode(done))
        self.done = done

    def end(self) -> None:
        """Let the next call begin anew."""
        self._notes.end(self._note)
        self._store.remove_group(self.records.name)


def unfinished(notes: LockedTransactions, store: RecordStore) -> list[tuple[str, Steps]]:
    """The intent and steps of each call that runs or was interrupted, only for reading."""
    prefix = _prefix(store)
    found = notes.starting_with(prefix)
    return [(note.wanted.removeprefix(prefix), Steps(notes, note, store)) for note in found]


def _prefix(store: RecordStore) -> str:
    return f"proven {store.path().name} "


@contextmanager
def continued(
    notes: LockedTransactions, store: RecordStore, state: str, intent: str, *, another: bool
) -> Iterator[Steps]:
    """The steps that a failed or killed call has left, unless `another` gives them up.

    Errors: `ProvenStateReplaced` if they began in another `state`.
    """
    wanted = _prefix(store) + intent
    left = notes.left(wanted)
    if left and another:
        Steps(notes, left, store).end()
    note = left if left and not another else notes.begin(wanted, secrets.token_bytes(16))
    try:
        steps = Steps(notes, note, store)
        if steps.has_begun and steps.done.state != state:
            raise ProvenStateReplaced(f'"{intent}" was interrupted in an earlier proven state')
        steps.save(state=state)
        try:
            yield steps
        except BaseException:
            if not steps.has_begun:
                steps.end()
            raise
        steps.end()
    finally:
        notes.release(note)
