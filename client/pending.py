"""A wallet's transactions without a known outcome, even after a program was killed.

    note = notes.begin("deposit ...", raw)      # written down before it is sent
    note = notes.left("deposit ...")            # what an earlier call has left, in any process
    notes.end(note)                             # its outcome is known

Each is a file of its own in a folder beside the wallet's, so programs that use it at the same time
are not in each other's way. A wallet without a file remembers as long as it lives.
"""

import os
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import msgspec

from outcry.client.logs import get_logger
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.evm.anchors import keccak
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.locking import try_lock, unlock_and_close

log = get_logger(__name__)

NOTES_ITEMS_MAX = 256  # more in a folder are not read
NOTE_BYTES_MAX = 1 << 20  # a larger file is none of ours
SIGNATURES_KEPT_ITEMS_MAX = 4  # in a locked note: the first, and the newest
KEPT_MS = 30 * 86_400_000  # what nobody has asked for since is forgotten
_FORMAT = "outcry/under-way/1"
_FOLDER = ".under-way"


class Note(msgspec.Struct, eq=False):
    """A pending call to the EVM chain, and the transactions that were signed for it.

    All of them have the same nonce, so the chain takes one of them at most. `wanted` tells it from
    everything else that may be wanted.
    """

    wanted: str
    since_ms: int
    signed: list[bytes]
    format: str = _FORMAT

    @property
    def name(self) -> str:
        """The name of its file; it stays when another transaction is signed."""
        return f"{keccak(self.signed[0]).hex()}.json"

    @property
    def hashes(self) -> list[bytes]:
        """The hashes of its transactions, the newest first."""
        return [keccak(raw) for raw in reversed(self.signed)]


class Notes:
    """The pending EVM calls of one wallet; those that still run in this process are `held`."""

    def __init__(self, wallet: Path | None = None) -> None:
        self._folder: Path | None = None
        self._kept: dict[str, Note] = {}
        self._held: set[str] = set()
        if wallet is not None:
            self.keep_beside(wallet)

    def keep_beside(self, wallet: Path) -> None:
        """The wallet has a file now, or another one."""
        self._folder = wallet.with_name(wallet.name + _FOLDER)
        for note in list(self._kept.values()):
            self._write(note)

    @property
    def held(self) -> list[Note]:
        """The notes of calls that still run in this process."""
        return [note for name, note in self._kept.items() if name in self._held]

    def has(self, wanted: str) -> bool:
        """Whether an earlier call has left one."""
        return any(note.wanted == wanted and note.name not in self._held for note in self._all())

    def left(self, wanted: str) -> Note | None:
        """The oldest that an earlier call has left behind; it is held from now on."""
        found = [note for note in self._all() if note.wanted == wanted]
        for note in sorted(found, key=lambda one: one.since_ms):
            if self._is_left(note):
                self._kept[note.name] = note
                self._held.add(note.name)
                return note
        return None

    def begin(self, wanted: str, raw: bytes) -> Note:
        """Remember a signed transaction before it is sent."""
        note = Note(wanted, _now_ms(), [raw])
        self._kept[note.name] = note
        self._held.add(note.name)
        self._write(note)
        return note

    def add(self, note: Note, raw: bytes) -> None:
        """Remember another transaction with the same nonce, before it is sent."""
        self.catch_up(note)
        if raw not in note.signed:
            note.signed.append(raw)
            self._write(note)

    def catch_up(self, note: Note) -> None:
        """Learn what other programs, which wait for the same, have signed for it meanwhile."""
        if self._folder is None or not (path := self._folder / note.name).is_file():
            return
        if (kept := _read(path)) is not None:
            note.signed[:] = [*kept.signed, *(raw for raw in note.signed if raw not in kept.signed)]

    def is_written(self, note: Note) -> bool:
        """Whether other programs will find it; true where there is no file to find it by."""
        return self._folder is None or (self._folder / note.name).is_file()

    def is_current(self, note: Note) -> bool:
        """As `is_written`, with all that was added to it."""
        kept = note if self._folder is None else _read(self._folder / note.name)
        return kept is not None and kept.signed == note.signed

    def release(self, note: Note) -> None:
        """The call ends and knows no outcome: the next one for the same finds it."""
        self._held.discard(note.name)

    def end(self, note: Note) -> None:
        """Its outcome is known."""
        self._held.discard(note.name)
        self._kept.pop(note.name, None)
        if self._folder is not None:
            try:
                (self._folder / note.name).unlink(missing_ok=True)
                self._folder.rmdir()
            except OSError:
                pass  # others are under way

    def end_of(self, tx: bytes) -> None:
        """The outcome of this transaction is known."""
        for note in list(self._all()):
            if tx in note.hashes:
                self.end(note)

    def _is_left(self, note: Note) -> bool:
        return note.name not in self._held

    def _all(self) -> Iterator[Note]:
        yield from list(self._kept.values())
        if self._folder is None or not self._folder.is_dir():
            return
        oldest_ms = _now_ms() - KEPT_MS
        for path in sorted(self._folder.glob("*.json"))[:NOTES_ITEMS_MAX]:
            if path.name in self._kept or (note := _read(path)) is None:
                continue
            if note.since_ms < oldest_ms:
                self.end(note)
            else:
                yield note

    def _write(self, note: Note) -> None:
        if self._folder is None:
            return
        for is_last in (False, True):
            try:
                self._folder.mkdir(mode=0o700, exist_ok=True)
                self._store(note, self._folder / note.name)
                return
            except OSError as error:  # another process may have removed the empty folder just now
                if is_last:
                    log.warning("transaction_not_noted", folder=self._folder, fault=str(error))

    def _store(self, note: Note, path: Path) -> None:
        replace_file(path, msgspec.json.encode(note), mode=0o600)


class LockedNotes(Notes):
    """Pending EVM calls, each locked by one caller at a time across all processes.

    A call locks a file beside its note's until it ends, or until its process does: Windows cannot
    replace a file that is open. A note that has a file and no call is not kept in memory, because
    another program may end it.
    """

    def __init__(self, wallet: Path | None = None) -> None:
        self._locks: dict[str, int] = {}  # descriptors, by the note's name
        super().__init__(wallet)

    def add(self, note: Note, raw: bytes) -> None:
        """Remember another signature with the same nonce, before it is sent."""
        note.signed[1:] = [*note.signed[1:], raw][1 - SIGNATURES_KEPT_ITEMS_MAX :]
        self._write(note)

    def release(self, note: Note) -> None:
        """The call ends: if the note has not ended, the next call for the same finds it."""
        super().release(note)
        if note.name in self._locks:
            self._kept.pop(note.name, None)
            unlock_and_close(self._locks.pop(note.name))

    def end(self, note: Note) -> None:
        """Its outcome is known."""
        super().end(note)
        self.release(note)
        if self._folder is not None:
            with suppress(OSError):  # others are under way
                _lock_file(self._folder / note.name).unlink()
                self._folder.rmdir()

    def _is_left(self, note: Note) -> bool:
        """Whether no call holds it; then it is locked from now on."""
        if self._folder is None or note.name in self._kept:
            return super()._is_left(note)
        try:
            if not self._lock(self._folder / note.name):
                return False
        except FileNotFoundError:
            return False
        if not self.is_written(note):  # it has ended since
            self.end(note)
            return False
        self.catch_up(note)
        return True

    def _store(self, note: Note, path: Path) -> None:
        """The note is locked before it gets its file."""
        is_new = note.name not in self._locks and self._lock(path)
        try:
            super()._store(note, path)
        except OSError:
            if is_new:  # so that it stays in memory
                unlock_and_close(self._locks.pop(note.name))
            raise
        if note.name not in self._held:
            self.release(note)

    def _lock(self, path: Path) -> bool:
        """Lock the note at `path`; false if somebody else has. Errors: OSError."""
        descriptor = os.open(_lock_file(path), os.O_RDONLY | os.O_CREAT, 0o600)
        with suppress(OSError):  # without locks in its file system, nobody has
            if not try_lock(descriptor):
                os.close(descriptor)
                return False
        self._locks[path.name] = descriptor
        return True


def _lock_file(note: Path) -> Path:
    return note.with_suffix(".lock")


def _read(path: Path) -> Note | None:
    """The note in a file; None if it is none of this format."""
    try:
        if path.stat().st_size > NOTE_BYTES_MAX:
            return None
        note = msgspec.json.decode(path.read_bytes(), type=Note)
    except (OSError, *UNDECODABLE) as error:
        log.warning("note_unreadable", path=str(path), fault=str(error))
        return None
    return note if note.format == _FORMAT and note.signed and note.name == path.name else None


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
