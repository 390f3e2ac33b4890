"""What a side stores about each swap before it acts, so that it pays at most once.

    journal = SwapJournal.of(wallet, network)
    entry = journal.begin(terms)                          # before the request or `OpenLock`
    entry = journal.change(entry, paying=Paying.DECLINED)

A change succeeds only if the stored entry is still the one that the caller has read. So of two
programs that want to pay, or to pay and to return the lock, only one does.
"""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Final
from weakref import WeakKeyDictionary

import msgspec

from outcry.client.wallet import Wallet
from outcry.features.crosschain.client.answers import SeenLock
from outcry.features.crosschain.client.faults import SwapJournalInUse, SwapJournalUnwritable
from outcry.features.crosschain.lib.policy import Paying
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.durable import replace_file, sync_directory
from outcry.primitives.runtime.locking import FileLock

ENTRY_BYTES_MAX: Final = 1 << 20  # a larger file counts as damaged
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
    """One wallet's swaps on a network: a file for each in `folder`, or without one in memory."""

    def __init__(self, network: bytes, folder: Path | None = None) -> None:
        self._network, self.folder = network, folder
        self._memory: dict[bytes, SwapEntry] = {}
        self._locked: set[str] = set()

    @staticmethod
    def of(wallet: Wallet, network: bytes) -> "SwapJournal":
        """The journal beside the wallet's file. Without a file, it lives as long as the wallet."""
        if (file := wallet._file) is None:
            return _IN_MEMORY.setdefault(wallet.notes, {}).setdefault(network, SwapJournal(network))
        return SwapJournal(network, file.with_name(f"{file.name}.crosschain"))

    def read(self, terms: LockTerms) -> SwapEntry:
        """A swap's entry. If it is missing or damaged, a blank one with `Paying.UNKNOWN`."""
        path = self._path(terms)
        found = self._load(path) if path else self._memory.get(terms.lock_id(self._network))
        return found or SwapEntry(_FORMAT, terms, Paying.UNKNOWN, ())

    def entries(self) -> list[SwapEntry]:
        """All readable entries, the oldest first."""
        found = map(self._load, self.folder.glob("*.json")) if self.folder else ()
        entries = [*filter(None, found), *self._memory.values()]
        return sorted(entries, key=lambda entry: entry.terms.expires_ms)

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
        with _writing(), self._locking(terms, "write"):
            path = self._path(terms)
            if not (path.exists() if path else terms.lock_id(self._network) in self._memory):
                self._store(SwapEntry(_FORMAT, terms, Paying.UNSIGNED, ()))
        return self.read(terms)

    def change(self, entry: SwapEntry, **fields: object) -> SwapEntry:
        """Replace fields of an entry durably.

        Errors: `SwapJournalInUse` if it has changed since it was read; `SwapJournalUnwritable`.
        """
        changed = msgspec.structs.replace(entry, **fields)
        with _writing(), self._locking(entry.terms, "write"):
            if self.read(entry.terms) != entry:
                raise _in_use()
            self._store(changed)
        return changed

    def remove(self, terms: LockTerms) -> None:
        """Forget a swap that has ended."""
        self._memory.pop(terms.lock_id(self._network), None)
        if path := self._path(terms):
            with suppress(OSError):  # then the next program finds that it has ended
                path.unlink(missing_ok=True)
                for lock in path.parent.glob(f"{path.stem}.*.lock"):
                    lock.unlink()

    def prune(self) -> None:
        """Forget the swaps that ended long ago."""
        for entry in self.entries():
            if 0 < entry.ended_s < time.time() - ENDED_KEPT_S and not entry.unfinal:
                self.remove(entry.terms)

    @contextmanager
    def holding(self, terms: LockTerms) -> Iterator[None]:
        """Show other calls that this swap is not interrupted. Errors: those of `change`."""
        with self._locking(terms, "call"):
            yield

    @contextmanager
    def _locking(self, terms: LockTerms, purpose: str) -> Iterator[None]:
        name = f"{terms.lock_id(self._network).hex()}.{purpose}"
        if name in self._locked:
            raise _in_use()
        with ExitStack() as stack:
            if self.folder:
                with _writing():
                    if not self.folder.is_dir():
                        self.folder.mkdir(mode=0o700, exist_ok=True)
                        sync_directory(self.folder.parent)
                    stack.callback(FileLock(self.folder / name, _in_use).release)
            self._locked.add(name)
            stack.callback(self._locked.remove, name)
            yield

    def _path(self, terms: LockTerms) -> Path | None:
        return self.folder and self.folder / f"{terms.lock_id(self._network).hex()}.json"

    def _store(self, entry: SwapEntry) -> None:
        if path := self._path(entry.terms):
            replace_file(path, msgspec.json.encode(entry), mode=0o600)
        else:
            self._memory[entry.terms.lock_id(self._network)] = entry

    def _load(self, path: Path) -> SwapEntry | None:
        """The entry in a file; None if it is damaged, or of another format or network."""
        try:
            with path.open("rb") as file:
                entry = msgspec.json.decode(file.read(ENTRY_BYTES_MAX), type=SwapEntry)
        except (OSError, *UNDECODABLE):
            return None
        is_sound = entry.format == _FORMAT and bool(entry.signed) == (entry.paying is Paying.SIGNED)
        return entry if is_sound and path == self._path(entry.terms) else None


_IN_MEMORY: Final = WeakKeyDictionary[object, dict[bytes, SwapJournal]]()  # by a wallet's notes


def _in_use(*_: object) -> SwapJournalInUse:
    return SwapJournalInUse("another program is working on this swap")


@contextmanager
def _writing() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise SwapJournalUnwritable(f"the swap's file cannot be written ({error})") from None
