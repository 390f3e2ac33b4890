"""What swaps must remember across a restart: one JSON file for each record, and locks.

    records.put("swaps/3f2a", swap)             # durable when it returns
    swap = records.get("swaps/3f2a", Swap)

Several programs may share a folder. Only its owner can read it, because it links addresses.
"""

import os
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path
from typing import TypeVar

import msgspec
import trio

from outcry.client.faults import AlreadyRunning, RecordUnusable
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.formats import WRITTEN_LATER, is_later
from outcry.primitives.runtime.durable import replace_file, sync_directory
from outcry.primitives.runtime.locking import try_lock, unlock_and_close

FORMAT = "outcry/routing-record/1"
LOCK_POLL_S = 0.05

T = TypeVar("T")


class _File(msgspec.Struct):
    format: str
    record: msgspec.Raw


class RecordStore:
    """The records of one wallet on one chain. Errors of all methods: `RecordUnusable`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def get(self, key: str, kind: type[T]) -> T | None:
        """The record under a key, if there is one."""
        with self._file(key) as path:
            try:
                stored = msgspec.json.decode(path.read_bytes(), type=_File)
                if is_later(stored.format, FORMAT):
                    raise RecordUnusable(f"{path} {WRITTEN_LATER}")
                return msgspec.json.decode(stored.record, type=kind)
            except FileNotFoundError:
                return None
            except UNDECODABLE as error:
                raise RecordUnusable(f"{path} is damaged: {error}") from None

    def put(self, key: str, record: object) -> None:
        """Store a record, in place of an earlier one."""
        data = msgspec.json.encode({"format": FORMAT, "record": record})
        with self._file(key) as path:
            _make_folder(path.parent)
            replace_file(path, data, mode=0o600)

    def remove(self, key: str) -> None:
        """Forget a record, if there is one."""
        with self._file(key) as path:
            path.unlink(missing_ok=True)

    def names(self, group: str) -> list[str]:
        """The names of the records whose keys are `group/name`."""
        return sorted(path.stem for path in (self.folder / group).glob("*.json"))

    @asynccontextmanager
    async def lock(self, key: str, wait_s: float = 0) -> AsyncIterator[None]:
        """Exclude other tasks and programs. Errors: `AlreadyRunning` after `wait_s`."""
        with self._file(key, ".lock") as path:
            _make_folder(path.parent)
            descriptor = os.open(path, os.O_RDWR | os.O_CREAT, 0o600)
        try:
            deadline = trio.current_time() + wait_s
            while not try_lock(descriptor):
                if trio.current_time() >= deadline:
                    raise AlreadyRunning(f"another program works on {key}")
                await trio.sleep(LOCK_POLL_S)
            yield
        finally:
            unlock_and_close(descriptor)

    @contextmanager
    def _file(self, key: str, suffix: str = ".json") -> Iterator[Path]:
        path = self.folder / (key + suffix)
        try:
            yield path
        except OSError as error:
            raise RecordUnusable(f"{path}: {error.strerror}") from None


def _make_folder(folder: Path) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent)
        folder.mkdir(mode=0o700, exist_ok=True)
        sync_directory(folder.parent)
