"""What a side stores about each swap before it acts, so that it pays at most once.

    journal = SwapJournal.of(wallet, network)
    entry = journal.begin(terms)                          # before the request or `OpenLock`
    entry = journal.change(entry, paying=Paying.DECLINED)

A change succeeds only if the stored entry is still the one that the caller has read. So of two
programs that want to pay, or to pay and to return the lock, only one does.
"""

import time
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from pathlib import Path
from typing import Final

import msgspec

from outcry.client.faults import RecordUnusable
from outcry.client.store import RecordStore
from outcry.client.wallet import Wallet
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.faults import SwapJournalInUse, SwapJournalUnwritable
from outcry.features.crosschain.lib.policy import Paying
from outcry.features.crosschain.types.terms import LockTerms

ENDED_KEPT_S: Final = 30 * 86_400  # then the entry of a failed swap is removed
_FORMAT: Final = "outcry/crosschain-swap/1"


class UnfinalSweep(msgspec.Struct, frozen=True):
    """A sweep for an ended lock `to` an address, which should be final at the time `due_ms`."""

    seen: SeenLock
    to: str
    due_ms: int


class SwapEntry(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """One side's memory of a swap. It has no secrets.

    signed       the transactions of its payment
    is_opened    whether it has seen the lock
    backs_out    whether its user has cancelled it
    is_taking    whether a node may have its key share
    has_arrived  whether the whole payment was at the joint address before a sweep
    swept        the units of the asset that its sweeps have brought
    is_diverted  whether they went to the wallet instead of a withdrawal's receiver
    unfinal      its last sweep, while a reorganisation could undo that
    has_failed   whether it has ended without bringing the trader what the terms say
    ended_s      the machine's time at which it ended, or 0
    """

    format: str
    terms: LockTerms
    paying: Paying
    signed: tuple[bytes, ...]
    is_opened: bool = False
    backs_out: bool = False
    is_taking: bool = False
    has_arrived: bool = False
    swept: int = 0
    is_diverted: bool = False
    unfinal: UnfinalSweep | None = None
    has_failed: bool = False
    ended_s: float = 0


class SwapJournal:
    """One wallet's swaps on a network, in the wallet's `store` or in a folder, else in memory."""

    def __init__(self, network: bytes, folder: RecordStore | Path | None = None) -> None:
        store = folder if isinstance(folder, RecordStore) else RecordStore(folder, has_header=False)
        self._network, self.store = network, store.raising(SwapJournalUnwritable, _in_use)
        self.folder = store.folder

    @staticmethod
    def of(wallet: Wallet, network: bytes) -> "SwapJournal":
        """The journal beside the wallet's file. Without a file, it lives as long as the wallet."""
        return SwapJournal(network, wallet.store("crosschain"))

    def read(self, terms: LockTerms) -> SwapEntry:
        """A swap's entry. If it is missing or damaged, a blank one with `Paying.UNKNOWN`."""
        return self._own_entry(self._key(terms)) or SwapEntry(_FORMAT, terms, Paying.UNKNOWN, ())

    def entries(self) -> list[SwapEntry]:
        """All readable entries, the oldest first."""
        try:
            found = filter(None, map(self._own_entry, self.store.names()))
        except SwapJournalUnwritable:  # swaps can still be ended by what the nodes show
            return []
        return sorted(found, key=lambda entry: entry.terms.expires_ms)

    def check_intact(self) -> None:
        """Check that no damaged entry hides an interrupted swap.

        Errors: `RecordUnusable`, `SwapJournalUnwritable`.
        """
        for key in self.store.names():
            try:
                self._load(key)
            except SwapJournalUnwritable as fault:
                raise RecordUnusable(
                    f"{fault.sentence}; finish your swaps with outcry crosschain resume, and move "
                    "the file away if it stays. To begin a new swap anyway, add --another"
                ) from None

    def unfinished(self) -> list[LockTerms]:
        """The swaps that have not ended."""
        return [one.terms for one in self.entries() if not one.ended_s]

    def unfinal(self) -> list[LockTerms]:
        """The ended swaps whose sweeps are not known to be final."""
        return [one.terms for one in self.entries() if one.ended_s and one.unfinal]

    def begin(self, terms: LockTerms) -> SwapEntry:
        """Store a swap that has no lock yet as unpaid, unless it has an entry, even a damaged one.

        Errors: those of `change`.
        """
        unpaid = SwapEntry(_FORMAT, terms, Paying.UNSIGNED, ())
        self._store(unpaid, lambda: not self.store.has(self._key(terms)))
        return self.read(terms)

    def change(self, entry: SwapEntry, **fields: object) -> SwapEntry:
        """Replace fields of an entry durably.

        Errors: `SwapJournalInUse` if it has changed since it was read; `SwapJournalUnwritable`.
        """
        changed = msgspec.structs.replace(entry, **fields)
        if not self._store(changed, lambda: self.read(entry.terms) == entry):
            raise _in_use()
        return changed

    def remove(self, terms: LockTerms) -> None:
        """Forget a swap that has ended."""
        with suppress(SwapJournalUnwritable):  # then the next program finds that it has ended
            self.store.remove(key := self._key(terms))
            self.store.remove_locks(key)

    def prune(self) -> None:
        """Forget the swaps that ended long ago."""
        for entry in self.entries():
            if 0 < entry.ended_s < time.time() - ENDED_KEPT_S and not entry.unfinal:
                self.remove(entry.terms)

    def holding(self, terms: LockTerms) -> AbstractContextManager[None]:
        """Show other calls that this swap is not interrupted. Errors: those of `change`."""
        return self.store.locked(f"{self._key(terms)}.call")

    def _key(self, terms: LockTerms) -> str:
        return terms.lock_id(self._network).hex()

    def _store(self, entry: SwapEntry, is_expected: Callable[[], bool]) -> bool:
        return self.store.put_if(self._key(entry.terms), entry, is_expected)

    def _load(self, key: str) -> SwapEntry | None:
        if entry := self.store.get(key, SwapEntry):
            has_paid = entry.paying is Paying.SIGNED
            if entry.format != _FORMAT or bool(entry.signed) != has_paid:
                self.store.reject(key, "is damaged, or has another format")
        return entry

    def _own_entry(self, key: str) -> SwapEntry | None:
        """The entry under a key; None if it is damaged, or belongs to another network."""
        with suppress(SwapJournalUnwritable):
            if (entry := self._load(key)) and self._key(entry.terms) == key:
                return entry
        return None


def _in_use(*_: object) -> SwapJournalInUse:
    return SwapJournalInUse("another program is working on this swap")
