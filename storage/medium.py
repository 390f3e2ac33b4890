"""The file system under the databases: the machine's own, or anything that behaves like one.

Journal and index reach their files through a `Medium` only, so that the same code runs on a
disk that fails on purpose. The default is `FILES`, the real one.
"""

import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Protocol

import apsw

from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.durable import sync_directory
from outcry.primitives.runtime.locking import FileLock, Lock
from outcry.storage.faults import StorageUnusable

PREPARED_ITEMS_MAX = 256  # statements of a connection; older ones are prepared again

InUse = Callable[[Path, str], LocalFault]


class File(Protocol):
    """An open file. Errors of every method: OSError, or those of SQLite."""

    def read(self, offset: int, size: int) -> bytes:
        """Return so many bytes, or those up to the end."""

    def write(self, offset: int, data: bytes) -> None: ...

    def size(self) -> int: ...

    def truncate(self, size: int) -> None: ...

    def sync(self) -> None: ...

    def close(self) -> None: ...


class Medium(Protocol):
    """The file system operations that databases and segments need."""

    @property
    def has_shared_memory(self) -> bool:
        """Whether several connections may have one file open; else the writer serves readers."""

    @property
    def page_bytes(self) -> int:
        """The page size of a new journal, index or history."""

    def exists(self, path: Path) -> bool: ...

    def connect(self, path: Path) -> apsw.Connection:
        """A connection to the file, made when there is none. All that it reads is durable.

        Errors: those of SQLite, `StorageUnusable`.
        """

    def open_file(self, path: Path, *, is_writable: bool) -> File:
        """Open a file. A writable one is created if necessary, with its folder. Errors: OSError."""

    def remove(self, path: Path) -> None:
        """Delete a file durably, if it exists. Errors: OSError."""

    def move(self, source: Path, target: Path) -> None:
        """Rename a file or folder durably, and create the target's folder. Errors: OSError."""

    def names(self, folder: Path) -> list[str]:
        """Return the names in a folder, or none if it does not exist. Errors: OSError."""

    def sync_directory(self, path: Path) -> None:
        """Make new and removed names in the directory `path` durable."""

    def lock(self, path: Path, in_use: InUse) -> Lock:
        """Keep other processes out. Errors: what `in_use(path, process id)` makes."""


class Files:
    """The file system of this machine."""

    has_shared_memory = True
    page_bytes = 1_024  # small, because a commit writes a whole page for each row that it changes

    def exists(self, path: Path) -> bool:
        return path.exists()

    def connect(self, path: Path) -> apsw.Connection:
        _flush_log(path)
        return apsw.Connection(str(path), statementcachesize=PREPARED_ITEMS_MAX)

    def open_file(self, path: Path, *, is_writable: bool) -> File:
        flags = os.O_RDWR | os.O_CREAT if is_writable else os.O_RDONLY
        try:
            return _OpenFile(os.open(path, flags, 0o644))
        except FileNotFoundError:
            if not is_writable:
                raise
        path.parent.mkdir(exist_ok=True)
        return _OpenFile(os.open(path, flags, 0o644))

    def remove(self, path: Path) -> None:
        with suppress(FileNotFoundError):
            path.unlink()
            sync_directory(path.parent)

    def move(self, source: Path, target: Path) -> None:
        target.parent.mkdir(exist_ok=True)
        sync_directory(target.parent.parent)
        source.rename(target)
        sync_directory(target.parent)
        sync_directory(source.parent)

    def names(self, folder: Path) -> list[str]:
        return sorted(path.name for path in folder.iterdir()) if folder.exists() else []

    def sync_directory(self, path: Path) -> None:
        sync_directory(path)

    def lock(self, path: Path, in_use: InUse) -> Lock:
        return FileLock(path, in_use)


class _OpenFile:
    def __init__(self, descriptor: int) -> None:
        self._descriptor = descriptor

    def read(self, offset: int, size: int) -> bytes:
        return os.pread(self._descriptor, size, offset)

    def write(self, offset: int, data: bytes) -> None:
        written = 0
        while written < len(data):
            written += os.pwrite(self._descriptor, data[written:], offset + written)

    def size(self) -> int:
        return os.lseek(self._descriptor, 0, os.SEEK_END)

    def truncate(self, size: int) -> None:
        os.ftruncate(self._descriptor, size)

    def sync(self) -> None:
        os.fsync(self._descriptor)

    def close(self) -> None:
        os.close(self._descriptor)


def _flush_log(path: Path) -> None:
    """Flush the write-ahead log of a database, if it has one. Errors: `StorageUnusable`.

    A killed process leaves transactions that can be read, but are not on the disk yet. The next
    one builds on them: it repeats a vote, or forgets the envelopes of a block.
    """
    try:
        with suppress(FileNotFoundError), open(f"{path}-wal", "r+b") as log:
            os.fsync(log.fileno())
    except OSError as error:
        raise StorageUnusable(path, str(error)) from error


FILES: Medium = Files()
