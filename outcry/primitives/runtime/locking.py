"""One process at a time: an advisory lock on a file beside the one that is guarded.

The database file itself must not be opened a second time: closing that descriptor would
silently drop SQLite's own POSIX locks.
"""

import errno
import os
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Protocol

from outcry.primitives.faults import LocalFault

_HOLDER_BYTES_MAX = 20  # of the lock file are read: a process id
_LOCKED_BYTE = 1_024  # on Windows, where nobody else can read a byte that is locked


def _if_present(name: str) -> ModuleType | None:
    try:
        return import_module(name)
    except ImportError:
        return None


_UNIX, _WINDOWS = _if_present("fcntl"), _if_present("msvcrt")


def try_lock(descriptor: int) -> bool:
    """Lock an open file; false if somebody else has. Errors: OSError if it cannot have locks."""
    try:
        if _UNIX:
            _UNIX.flock(descriptor, _UNIX.LOCK_EX | _UNIX.LOCK_NB)
        elif _WINDOWS:
            os.lseek(descriptor, _LOCKED_BYTE, os.SEEK_SET)
            _WINDOWS.locking(descriptor, _WINDOWS.LK_NBLCK, 1)
        else:
            raise OSError(errno.ENOLCK, "this system has no file locks")
    except (BlockingIOError, PermissionError):
        return False
    return True


def unlock_and_close(descriptor: int) -> None:
    """Release a file's lock at once, also if a forked process still has the file open."""
    with suppress(OSError):
        if _UNIX:
            _UNIX.flock(descriptor, _UNIX.LOCK_UN)
        elif _WINDOWS:
            os.lseek(descriptor, _LOCKED_BYTE, os.SEEK_SET)
            _WINDOWS.locking(descriptor, _WINDOWS.LK_UNLCK, 1)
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
        is_ours = try_lock(self._descriptor)
        os.lseek(self._descriptor, 0, os.SEEK_SET)
        if not is_ours:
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
