"""A journal that begins where that of a replaced key ends.

    with succession(path) as step:             # nobody else opens the journal meanwhile
        step.prepare(old, network, heir=new, kept=("block",), watch=False, bytes_max=limit)
        step.retire()                          # from here on only the heir's journal is used
        step.install()

A validator whose consensus key is replaced has to know what every validator knows (blocks,
epochs, envelopes that wait), and nothing of what the old key has signed: the new one has signed
nothing yet. `prepare` writes such a journal beside the present one, as `<name>.next`; `retire`
moves the present one to a name with the old key in it, where nothing opens it again; `install`
moves the new one into its place.

Each step is durable when it returns and may be repeated after a crash. While the present journal
is there, what `prepare` wrote counts for nothing; once it was moved away, `predecessor` tells
whose it was, and `install` is all that is left to do.
"""

import os
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

import apsw

from outcry.primitives.runtime.durable import sync_directory
from outcry.storage import journal
from outcry.storage._database import Writer
from outcry.storage.faults import (
    JournalDamaged,
    JournalExported,
    JournalInUse,
    JournalMissing,
    StorageUnusable,
)
from outcry.storage.medium import FILES

PREDECESSOR: Final = "predecessor"  # in the owner's table: the key whose journal this one follows
_NAMED_BYTES: Final = 4  # of the old key, in the name of its journal
_BESIDE: Final = ("-wal", "-shm")  # what SQLite puts beside a file that is open


class Succession:
    """The steps from one key's journal to that of the next; see `succession`."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._following = following_journal(path)

    @property
    def is_retired(self) -> bool:
        """Whether the present journal was moved away, and the next one waits for its place."""
        return self._following.exists() and not self._path.exists()

    def prepare(
        self,
        owner: bytes,
        network: bytes,
        *,
        heir: bytes,
        kept: Collection[str],
        watch: bool,
        bytes_max: int,
    ) -> None:
        """Write the journal of the key `heir`, with the entries of the `kept` kinds.

        `watch` is for a key that may have signed elsewhere. What an earlier attempt left behind
        is replaced.
        Errors: `JournalMissing`, `JournalMismatch`, `JournalExported`, `JournalDamaged`,
            `SchemaMismatch`, `DiskFull`, `StorageUnusable`.
        """
        if not self._path.exists():
            raise JournalMissing(self._path)
        self.discard()
        with (
            _opened(self._path, bytes_max) as present,
            _opened(self._following, bytes_max) as following,
        ):
            journal.establish_journal(present, (owner, network))
            present.check()
            if journal.SEALED in journal.check_owner(present, owner, network):
                raise JournalExported(self._path)
            journal.establish_journal(following, None)
            marks = {"key": heir, "network": network, PREDECESSOR: owner}
            if watch:
                marks[journal.WATCH] = b""
            with present.reading() as source, following.transaction() as target:
                for kind in sorted(kept):
                    _copy(source, target, kind, self._path)
                target.executemany("INSERT INTO owner VALUES(?, ?)", marks.items())
        self._settle(self._path)
        self._settle(self._following)

    def predecessor(self, bytes_max: int) -> bytes | None:
        """The key whose journal the next one follows; None for one that was never finished.

        Errors: `JournalDamaged`, `SchemaMismatch`, `StorageUnusable`.
        """
        with _opened(self._following, bytes_max) as following:
            journal.establish_journal(following, None)
            found = journal.owner_rows(following).get(PREDECESSOR)
        self._settle(self._following)
        return found

    def retire(self, owner: bytes) -> None:
        """Move the present journal to a name of its own, for good.

        Errors: `StorageUnusable` when something has that name, or the system refuses.
        """
        to = retired_journal(self._path, owner)
        if to.exists():
            raise StorageUnusable(to, "it already exists, and would be overwritten")
        _rename(self._path, to)

    def install(self) -> None:
        """Move the next journal into its place. Errors: `StorageUnusable`."""
        if self._path.exists():
            raise StorageUnusable(self._path, "another journal would be overwritten")
        _rename(self._following, self._path)

    def discard(self) -> None:
        """Remove the next journal, which nothing was signed with. Errors: `StorageUnusable`."""
        try:
            for beside in ("", *_BESIDE):
                _beside(self._following, beside).unlink(missing_ok=True)
            sync_directory(self._path.parent)
        except OSError as error:
            raise _unusable(self._following, error) from error

    def _settle(self, path: Path) -> None:
        """Make sure that a closed file is all there is of it: its log must not outlive it, or
        be found beside another one that takes its name."""
        if any(_beside(path, item).exists() for item in _BESIDE):
            raise StorageUnusable(path, "its log was not written back")
        try:
            sync_directory(path.parent)
        except OSError as error:
            raise _unusable(path, error) from error


@contextmanager
def succession(path: Path) -> Iterator[Succession]:
    """Keep every other process from the journal at `path` while it is replaced.

    Errors: `JournalInUse`, `StorageUnusable`.
    """
    try:
        lock = FILES.lock(path, JournalInUse)
    except OSError as error:
        raise _unusable(path, error) from error
    try:
        yield Succession(path)
    finally:
        lock.release()


def following_journal(path: Path) -> Path:
    """Where the journal of the next key waits for its place."""
    return path.with_name(f"{path.name}.next")


def retired_journal(path: Path, owner: bytes) -> Path:
    """Where the journal of `owner` is kept once that key was replaced."""
    return path.with_name(f"{path.stem}.{owner[:_NAMED_BYTES].hex()}{path.suffix}")


@contextmanager
def _opened(path: Path, bytes_max: int) -> Iterator[Writer]:
    writer = Writer(path, JournalDamaged, bytes_max, alone=True)
    try:
        yield writer
    finally:
        writer.close()


def _copy(source: apsw.Connection, target: apsw.Connection, kind: str, path: Path) -> None:
    """Copy all entries of a kind, and up to where it was pruned. Errors: `JournalDamaged`."""
    once = source.execute("SELECT kind, pruned FROM once WHERE kind = ?", (kind,)).fetchall()
    target.executemany("INSERT INTO once VALUES(?, ?)", once)
    rows: Any = source.execute("SELECT key, value, sum FROM entries WHERE kind = ?", (kind,))
    for key, value, expected in rows:
        if journal.entry_sum(kind, key, value) != expected:
            raise JournalDamaged(path, f"entry {kind} {key.hex()} has changed")
        target.execute("INSERT INTO entries VALUES(?, ?, ?, ?)", (kind, key, value, expected))


def _beside(path: Path, ending: str) -> Path:
    return path.with_name(path.name + ending)


def _rename(old: Path, new: Path) -> None:
    try:
        os.rename(old, new)
        sync_directory(new.parent)
    except OSError as error:
        raise _unusable(old, error) from error


def _unusable(path: Path, error: OSError) -> StorageUnusable:
    return StorageUnusable(path, error.strerror or type(error).__name__)
