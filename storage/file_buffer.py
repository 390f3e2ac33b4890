"""A `primitives.runtime.buffers.Buffer` in files, for state that would outgrow a node's memory.

    buffer.pin(height, kept)                     # the pages as they are now stay on disk
    table, paths = buffer.page_table(), buffer.paths
    sync_files(paths)                            # in any thread, while the buffer goes on changing
    buffer = FileBuffer.reopen(folder, table, height)

This is shadow paging. A buffer has a few files, and a page has the same offset in each. A changed
page goes to the first file in which no pinned table has it, so a crash or a power cut leaves
nothing to repair. The table has each page's checksum, which also reveals a page of another moment.

A forked child never writes to the files: its changes stay in its memory. It may read all bytes
while its parent waits, and otherwise a buffer to which the parent only appends: a page goes to disk
only when it is full.
"""

import ctypes
import errno
import os
import tempfile
import weakref
import zlib
from collections.abc import Container, Iterable, Sequence
from contextlib import suppress
from functools import cache
from itertools import count
from pathlib import Path
from typing import Final, Self

from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.runtime.durable import sync_directory
from outcry.storage.faults import PagesDamaged, disk_fault

PAGE_BYTES: Final = 4_096
CHANGED_PAGES_MAX: Final = 32  # of one buffer in memory; with more, all full ones go to disk

DESCRIPTORS: Final[set[int]] = set()
"""Of all these files in the process. A forked child has to leave them open."""

_SUFFIX: Final = ".pages"
_CHECKSUM_BYTES: Final = 4
_Page: Final = ctypes.c_char * PAGE_BYTES


class PageTable(Record):
    """A buffer at one moment.

    For each page on disk, `places` has the number of its file and `checksums` its CRC-32.
    `changed` are the pages that were only in memory.
    """

    size: Unsigned
    files: list[str]
    places: bytes
    checksums: bytes
    changed: dict[int, bytes]


class FileBuffer:
    """Bytes on the disk of `folder`, for one thread at a time.

    Unless it was pinned, its files are removed with it.
    Any access can raise `DiskFull`, `StorageUnusable` or `PagesDamaged`.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._owner = os.getpid()
        self._size = 0
        self._changed: dict[int, bytearray] = {}
        self._paths: list[Path] = []
        self._descriptors: list[int] = []
        self._places = bytearray()
        self._checksums = bytearray()
        self._pinned: dict[int, bytes] = {}  # `_places` at each height
        self._removal = weakref.finalize(self, _remove_own, self._paths, self._owner)

    @classmethod
    def reopen(cls, folder: Path, table: PageTable, height: int) -> Self:
        """Return the buffer that gave `table`, pinned at `height`. It reads no page.

        Other tables of that buffer are invalid from the first write on.
        Errors: `PagesDamaged` if a file cannot be opened, or is too short.
        """
        buffer = cls(folder)
        buffer._size = table.size
        buffer._changed = {number: bytearray(page) for number, page in table.changed.items()}
        buffer._places, buffer._checksums = bytearray(table.places), bytearray(table.checksums)
        buffer.pin(height, ())
        for place, path in enumerate(folder / name for name in table.files):
            try:
                buffer._add_file(os.open(path, os.O_RDWR), path)
                if path.stat().st_size < (table.places.rfind(place) + 1) * PAGE_BYTES:
                    raise PagesDamaged(path, "it is too short")
            except OSError as error:
                raise PagesDamaged(path, error.strerror or str(error)) from error
        return buffer

    @property
    def paths(self) -> tuple[Path, ...]:
        """Its files; a short buffer has none."""
        return tuple(self._paths)

    @property
    def is_pinned(self) -> bool:
        """Whether its files outlast it."""
        return bool(self._pinned)

    def pin(self, height: int, kept: Container[int]) -> None:
        """Keep the present `page_table` valid, and of earlier ones those at the `kept` heights."""
        self._removal.detach()
        self._pinned = {at: places for at, places in self._pinned.items() if at in kept}
        self._pinned[height] = bytes(self._places)

    def page_table(self) -> PageTable:
        """Describe the present content, without reading or writing a file."""
        names = [path.name for path in self._paths]
        changed = {number: bytes(page) for number, page in self._changed.items()}
        return PageTable(self._size, names, bytes(self._places), bytes(self._checksums), changed)

    def check_files(self) -> None:
        """Raise `PagesDamaged` if a file is gone, as it is once any process has found damage."""
        for path in self._paths:
            if not path.exists():
                raise PagesDamaged(path, "it had a damaged page, or somebody has removed it")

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
        if number >= len(self._places):
            return page
        place, offset = self._places[number], number * PAGE_BYTES
        done = _libc().pread(self._descriptors[place], _Page.from_buffer(page), PAGE_BYTES, offset)
        if done != PAGE_BYTES or _checksum(page) != self._checksums[_checksum_span(number)]:
            reason = os.strerror(ctypes.get_errno()) if done < 0 else f"page {number} is damaged"
            remove_files(self._paths)  # so that no later start depends on them
            raise PagesDamaged(self._paths[place], reason)
        return page

    def _flush(self) -> None:
        try:
            for number in sorted(self._changed.keys() - {self._size // PAGE_BYTES}):
                self._store(number, self._changed[number])
                del self._changed[number]
        except OSError as error:
            raise disk_fault(self._folder, error) from error

    def _store(self, number: int, page: bytearray) -> None:
        taken = [places[number] for places in self._pinned.values() if number < len(places)]
        place, offset = next(one for one in count() if one not in taken), number * PAGE_BYTES
        if place == len(self._paths):
            descriptor, name = tempfile.mkstemp(_SUFFIX, "", self._folder)
            self._add_file(descriptor, self._folder / Path(name).name)
        done = _libc().pwrite(self._descriptors[place], _Page.from_buffer(page), PAGE_BYTES, offset)
        if done != PAGE_BYTES:
            code = ctypes.get_errno() if done < 0 else errno.EIO
            raise OSError(code, os.strerror(code))
        self._places[number : number + 1] = [place]
        self._checksums[_checksum_span(number)] = _checksum(page)

    def _add_file(self, descriptor: int, path: Path) -> None:
        DESCRIPTORS.add(descriptor)
        weakref.finalize(self, _close, descriptor)
        self._descriptors.append(descriptor)
        self._paths.append(path)


def page_files(folder: Path) -> set[Path]:
    """Return the files that buffers have in a folder, or have left there."""
    return set(folder.glob("*" + _SUFFIX))


def sync_files(paths: Sequence[Path]) -> None:
    """Make the contents and the names of files durable. Errors: OSError."""
    for path in paths:
        with path.open("rb") as file:
            os.fsync(file.fileno())
    for folder in {path.parent for path in paths}:
        sync_directory(folder)


def remove_files(paths: Iterable[Path]) -> None:
    """Remove files as far as the disk allows. Buffers that have them open go on working."""
    for path in paths:
        with suppress(OSError):
            path.unlink()


def _remove_own(paths: Iterable[Path], owner: int) -> None:
    if os.getpid() == owner:
        remove_files(paths)


def _checksum(page: bytearray) -> bytes:
    return zlib.crc32(page).to_bytes(_CHECKSUM_BYTES, "big")


def _checksum_span(number: int) -> slice:
    return slice(number * _CHECKSUM_BYTES, (number + 1) * _CHECKSUM_BYTES)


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
