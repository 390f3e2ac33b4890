"""A `primitives.runtime.buffers.Buffer` in a file, for state that would outgrow a node's memory.

The file has no name, and ends with its process. A node fills it at each start, from a snapshot and
the blocks after that. So a crash, a power cut or a failed block leaves nothing to repair.

A forked child never writes to the file: its changes stay in its memory. It may read all bytes while
its parent waits, and otherwise those that the parent does not overwrite.
"""

import ctypes
import errno
import os
import tempfile
import weakref
from functools import cache
from pathlib import Path
from typing import Any, Final

from outcry.storage.faults import disk_fault

PAGE_BYTES: Final = 4_096
CHANGED_PAGES_MAX: Final = 32  # of one buffer in memory; with more, all go to the file

DESCRIPTORS: Final[set[int]] = set()
"""Of all these files in the process. A forked child has to leave them open."""

_Page: Final = ctypes.c_char * PAGE_BYTES


class FileBuffer:
    """Bytes on the disk of `folder`, for one thread at a time.

    Any access can raise `DiskFull` or `StorageUnusable`.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._owner = os.getpid()
        self._file: int | None = None
        self._size = 0
        self._changed: dict[int, bytearray] = {}

    def __len__(self) -> int:
        return self._size

    def __getitem__(self, span: slice) -> bytearray:
        start, stop, _ = span.indices(self._size)
        found = bytearray()
        while start < stop:
            number, at = divmod(start, PAGE_BYTES)
            found += (self._changed.get(number) or self._load(number))[at : at + stop - start]
            start += PAGE_BYTES - at
        return found

    def __setitem__(self, span: slice, data: bytes) -> None:
        start, stop, _ = span.indices(self._size)
        assert stop == min(start + len(data), self._size), "no byte moves"
        done = 0
        while done < len(data):
            number, at = divmod(start + done, PAGE_BYTES)
            part = data[done : done + PAGE_BYTES - at]
            if number not in self._changed:
                self._changed[number] = (
                    self._load(number) if len(part) < PAGE_BYTES else bytearray()
                )
            self._changed[number][at : at + len(part)] = part
            done += len(part)
        self._size = max(self._size, start + done)
        if len(self._changed) > CHANGED_PAGES_MAX and os.getpid() == self._owner:
            self._flush()

    def extend(self, data: bytes) -> None:
        """Append bytes."""
        self[self._size :] = data

    def _load(self, number: int) -> bytearray:
        page = bytearray(PAGE_BYTES)
        if number * PAGE_BYTES < self._size:
            self._transfer(_libc().pread, number, page)
        return page

    def _flush(self) -> None:
        if self._file is None:
            try:
                with tempfile.TemporaryFile(dir=self._folder) as file:
                    self._file = os.dup(file.fileno())
            except OSError as error:
                raise disk_fault(self._folder, error) from error
            DESCRIPTORS.add(self._file)
            weakref.finalize(self, _close, self._file)
        for number, page in self._changed.items():
            self._transfer(_libc().pwrite, number, page)
        self._changed = {}

    def _transfer(self, call: Any, number: int, page: bytearray) -> None:
        done = call(self._file, _Page.from_buffer(page), PAGE_BYTES, number * PAGE_BYTES)
        if done != PAGE_BYTES:
            code = ctypes.get_errno() if done < 0 else errno.EIO
            raise disk_fault(self._folder, OSError(code, os.strerror(code)))


@cache
def _libc() -> ctypes.PyDLL:
    """The C library. Its calls keep the GIL, which a busy thread would return only after 5 ms."""
    library = ctypes.PyDLL(None, use_errno=True)
    for call in (library.pread, library.pwrite):
        call.argtypes = ctypes.c_int, ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int64
        call.restype = ctypes.c_ssize_t
    return library


def _close(descriptor: int) -> None:
    DESCRIPTORS.discard(descriptor)
    os.close(descriptor)
