"""The records beside a wallet's file, with which a repeated command pays at most once.

    store = wallet.store("swaps")             # the folder <wallet>.swaps
    store.put("swaps/3f2a", swap)             # durable when it returns, or it raises
    swap = store.get("swaps/3f2a", Swap)      # None only if there is no such record

Each record is a JSON file, and several programs may share a folder. Only the owner can read the
files, because they link addresses.
"""

import os
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager, suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from shutil import rmtree
from tempfile import mkdtemp
from threading import Lock
from typing import Final, Literal, Self
from weakref import finalize

from outcry.client.faults import AlreadyRunning, RecordUnusable
from outcry.client.logs import get_logger
from outcry.primitives.runtime.locking import try_lock, unlock_and_close
from outcry.primitives.runtime.records import FaultFactory, RecordFolder, create_with_folder

log = get_logger(__name__)

COUNTER_LOCKED_S_MAX: Final = 10.0  # while another program changes a counter; then `in_use`
LOCK_POLL_S: Final = 0.05
_COUNTER_POLL_S: Final = 0.002
_COUNTER_BYTES: Final = 8
_IN_MEMORY: Final = Lock()  # for the counters of wallets without a file, which threads may share

StoreName = Literal["under-way", "swaps", "crosschain", "states", "sent", "connector", "networks"]


@dataclass(frozen=True, eq=False)
class RecordStore(RecordFolder):
    """A wallet's `RecordFolder`, with locks among the programs that share it.

    in_use            the error if another program holds a lock, or has changed a record
    allow_unrecorded  instead of raising `unusable`, log a warning, skip what cannot be read, and
                      keep in memory what cannot be written
    """

    unusable: FaultFactory = RecordUnusable
    in_use: FaultFactory = AlreadyRunning
    allow_unrecorded: bool = False
    _locked: set[str] = field(default_factory=set, repr=False)

    @classmethod
    def of_files(cls, folder: Path, unusable: FaultFactory = RecordUnusable) -> Self:
        """A store whose keys are whole file names, for records whose paths the caller chooses."""
        return cls(folder, has_header=False, suffix="", unusable=unusable, in_use=unusable)

    def raising(self, unusable: FaultFactory, in_use: FaultFactory | None = None) -> Self:
        """The same records, with the error codes of a feature."""
        return replace(self, unusable=unusable, in_use=in_use or unusable)

    def put_if(self, key: str, record: object, is_expected: Callable[[], bool]) -> bool:
        """Compare and swap: store a record if `is_expected` holds, and return whether it did.

        No other `put_if` can change the record in between. Errors: `in_use`.
        """
        with self.locked(f"{key}.write"):
            if not is_expected():
                return False
            self.put(key, record)
            return True

    def is_unwritten(self, key: str) -> bool:
        """Whether a record is only in memory because its file could not be written."""
        return self.folder is not None and key + self.suffix in self._memory

    def copy_to(self, other: "RecordStore") -> None:
        """Copy all records to another store, in place of those with the same keys."""
        if self.folder == other.folder is not None:
            return
        names = set(self._memory)
        if self.folder:
            files = self.folder.rglob(f"*{self.suffix}")
            names.update(file.relative_to(self.folder).as_posix() for file in files)
        for name in names:
            if (data := self.read(name)) is not None:
                other.write(name, data)

    def remove_locks(self, key: str) -> None:
        """Delete the lock files of a removed record whose key is never used again."""
        if self.folder:
            with suppress(OSError):
                for lock in self.folder.glob(f"{key}.*lock"):
                    lock.unlink()

    def remove_group(self, group: str) -> None:
        """Delete a subfolder whose records are never read again, as far as that is possible."""
        rmtree(self.path(group), ignore_errors=True)

    async def advance(self, name: str, following: Callable[[int], int]) -> int:
        """Replace the counter in a file, at first 0, while no other program can. Return its value.

        Unlike `put`, this does not wait for the disk. Errors: `in_use`.
        """
        if self.folder is None:
            with _IN_MEMORY:
                number = following(int.from_bytes(self._memory.get(name, b"")))
                self._memory[name] = number.to_bytes(_COUNTER_BYTES)
            return number
        try:
            descriptor = create_with_folder(self.path(name), _open)
            try:
                await self._wait(
                    name, lambda: try_lock(descriptor), COUNTER_LOCKED_S_MAX, _COUNTER_POLL_S
                )
                os.lseek(descriptor, 0, os.SEEK_SET)
                number = following(int.from_bytes(os.read(descriptor, _COUNTER_BYTES)))
                os.lseek(descriptor, 0, os.SEEK_SET)
                os.write(descriptor, number.to_bytes(_COUNTER_BYTES))
                return number
            finally:
                unlock_and_close(descriptor)
        except OSError as error:
            raise self.unusable(f"cannot write {self.path(name)}: {error.strerror}") from None

    # Locks

    def acquire(self, key: str, held: ExitStack, *, if_supported: bool = False) -> bool:
        """Take a lock until `held` is closed or the process ends. Return false if it is taken.

        With `if_supported`, a file system without locks is no error. The lock is a file of its
        own, because Windows cannot replace a file that is open.
        """
        if key in self._locked:
            return False
        with ExitStack() as taken:
            if self.folder:
                with self._accessing(name := f"{key}.lock", "write"):
                    descriptor = create_with_folder(self.path(name), _open)
                    taken.callback(unlock_and_close, descriptor)
                    try:
                        if not try_lock(descriptor):
                            return False
                    except OSError:
                        if not if_supported:
                            raise
            self._locked.add(key)
            taken.callback(self._locked.discard, key)
            held.push(taken.pop_all())
        return True

    @contextmanager
    def locked(self, key: str) -> Iterator[None]:
        """Exclude other tasks and programs, without waiting. Errors: `in_use`."""
        with ExitStack() as held:
            if not self.acquire(key, held):
                raise self.in_use(f"another program works on {key}")
            yield

    @asynccontextmanager
    async def lock(self, key: str, wait_s: float = 0) -> AsyncIterator[None]:
        """Exclude other tasks and programs. Errors: `in_use` after `wait_s`."""
        with ExitStack() as held:
            await self._wait(key, lambda: self.acquire(key, held), wait_s, LOCK_POLL_S)
            yield

    async def _wait(self, key: str, take: Callable[[], bool], wait_s: float, poll_s: float) -> None:
        import trio  # not at the top: commands that only open a wallet start faster without it

        deadline = trio.current_time() + wait_s
        while not take():
            if trio.current_time() >= deadline:
                raise self.in_use(f"another program works on {key}")
            await trio.sleep(poll_s)

    def _fail(self, sentence: str) -> None:
        if not self.allow_unrecorded:
            super()._fail(sentence)
        log.warning("record_ignored", fault=sentence)


def store_path(wallet: Path | str, name: StoreName | Literal["move"]) -> Path:
    """The folder of a store beside a wallet's file. A move has a single file there instead."""
    return Path(f"{wallet}.{name}")


def wallet_store(wallet: Path | str | None, name: StoreName) -> RecordStore:
    """Open one store of the wallet in a file. Nothing is created before the first write.

    Without a file the records last as long as the returned object: in memory, or in a temporary
    folder for proven states, whose provers and databases need real files.
    """
    if wallet is None and name == "states":
        store = RecordStore(Path(mkdtemp(prefix="outcry-wallet-")), has_header=False)
        finalize(store, rmtree, store.path(), ignore_errors=True)
        return store
    folder = None if wallet is None else store_path(wallet, name)
    return RecordStore(folder, has_header=name == "swaps")


def _open(path: Path) -> int:
    return os.open(path, os.O_RDWR | os.O_CREAT | getattr(os, "O_BINARY", 0), 0o600)
