"""One process at a time: an advisory lock on a file beside the one that is guarded.

The database file itself must not be opened a second time: closing that descriptor would
silently drop SQLite's own POSIX locks.

On Unix the lock is `flock`, as in all releases. filelock gets only descriptors, because its
`FileLock` refuses symbolic links and turns to weaker locks where a file system has no `flock`.
"""

import os
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Protocol

from filelock import lock_descriptor, unlock_descriptor

from outcry.primitives.faults import LocalFault

_HOLDER_BYTES_MAX = 20  # of the lock file are read: a process id


def try_lock(descriptor: int) -> bool:
    """Lock an open file; false if somebody else has. Errors: OSError if it cannot have locks."""
    return lock_descriptor(descriptor, blocking=False)


def unlock_and_close(descriptor: int) -> None:
    """Release a file's lock at once, also if a forked process still has the file open."""
    with suppress(OSError):
        unlock_descriptor(descriptor)
    os.close(descriptor)


class Lock(Protocol):
    """The interface of an exclusive lock on a file, held until it is released."""

    def release(self) -> None:
        """Let others have it."""


class FileLock:
    """A lock on `<path>.lock`, held until `release` or the end of the process, however it ends."""

    def __init__(self, path: Path, in_use: Callable[[Path, str], LocalFault]) -> None:
        """Acquire the lock for `path`.

        Errors: the exception returned by `in_use(path, process_id)`, if another process holds the
        lock.
        """
        lock = path.with_name(path.name + ".lock")
        self._descriptor = os.open(lock, os.O_RDWR | os.O_CREAT, 0o644)
        if not try_lock(self._descriptor):
            holder = ""
            with suppress(PermissionError):  # Windows lets nobody else read a locked file
                holder = os.read(self._descriptor, _HOLDER_BYTES_MAX).decode(errors="replace")
            os.close(self._descriptor)
            raise in_use(path, holder.strip() or "unknown")
        os.ftruncate(self._descriptor, 0)
        os.write(self._descriptor, f"{os.getpid()}\n".encode())

    def release(self) -> None:
        """Let others have it. The file stays: removing it would let two processes in."""
        if self._descriptor >= 0:
            os.close(self._descriptor)
            self._descriptor = -1
