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
from typing import Final, Literal, Self, TypeVar
from weakref import finalize

import msgspec

from outcry.client.faults import AlreadyRunning, RecordUnusable
from outcry.client.logs import get_logger
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.faults import Fault
from outcry.primitives.formats import WRITTEN_LATER, is_later
from outcry.primitives.runtime.durable import replace_file, sync_directory
from outcry.primitives.runtime.locking import try_lock, unlock_and_close

log = get_logger(__name__)

FORMAT: Final = "outcry/routing-record/1"
RECORD_BYTES_MAX: Final = 64 << 20  # a larger file counts as damaged
COUNTER_LOCKED_S_MAX: Final = 10.0  # while another program changes a counter; then `in_use`
LOCK_POLL_S: Final = 0.05
_COUNTER_POLL_S: Final = 0.002
_COUNTER_BYTES: Final = 8

StoreName = Literal["under-way", "swaps", "crosschain", "states", "sent"]
FaultFactory = Callable[[str], Fault]
T = TypeVar("T")


class _Header(msgspec.Struct):
    format: str
    record: msgspec.Raw


@dataclass(frozen=True, eq=False)
class RecordStore:
    """Records by key, in a `folder` or, without one, in memory.

    has_header        whether a file wraps its record in an object that names the `FORMAT`
    suffix            what follows the key in a file's name
    unusable          the error of all methods if a file is damaged, or cannot be read or written
    in_use            the error if another program holds a lock, or has changed a record
    allow_unrecorded  instead of raising `unusable`, log a warning, skip what cannot be read, and
                      keep in memory what cannot be written
    """

    folder: Path | None
    has_header: bool = True
    suffix: str = ".json"
    unusable: FaultFactory = RecordUnusable
    in_use: FaultFactory = AlreadyRunning
    allow_unrecorded: bool = False
    _memory: dict[str, bytes] = field(default_factory=dict, repr=False)
    _locked: set[str] = field(default_factory=set, repr=False)

    @classmethod
    def of_files(cls, folder: Path, unusable: FaultFactory = RecordUnusable) -> Self:
        """A store whose keys are whole file names, for records whose paths the caller chooses."""
        return cls(folder, has_header=False, suffix="", unusable=unusable, in_use=unusable)

    def raising(self, unusable: FaultFactory, in_use: FaultFactory | None = None) -> Self:
        """The same records, with the error codes of a feature."""
        return replace(self, unusable=unusable, in_use=in_use or unusable)

    def path(self, name: str = "") -> Path:
        """The path of a file or folder in this store."""
        if self.folder is None:
            raise self.unusable("the wallet has no file; save it first")
        return self.folder / name

    def prepared_path(self, name: str) -> Path:
        """The path for a file that a library writes, such as a database. Its folder is created."""
        with self._accessing(name, "write"):
            _make_folder(self.path(name).parent)
        return self.path(name)

    # Records

    def get(self, key: str, kind: type[T]) -> T | None:
        """Read the record under a key, or return None if there is none."""
        if (data := self.read(key + self.suffix)) is None:
            return None
        try:
            if not self.has_header:
                return msgspec.json.decode(data, type=kind)
            stored = msgspec.json.decode(data, type=_Header)
            if not is_later(stored.format, FORMAT):
                return msgspec.json.decode(stored.record, type=kind)
            problem = WRITTEN_LATER
        except UNDECODABLE as error:
            problem = f"is damaged: {error}"
        self.reject(key, problem)
        return None

    def put(self, key: str, record: object) -> None:
        """Store a record durably, in place of an earlier one."""
        stored = {"format": FORMAT, "record": record} if self.has_header else record
        self.write(key + self.suffix, msgspec.json.encode(stored))

    def put_if(self, key: str, record: object, is_expected: Callable[[], bool]) -> bool:
        """Compare and swap: store a record if `is_expected` holds, and return whether it did.

        No other `put_if` can change the record in between. Errors: `in_use`.
        """
        with self.locked(f"{key}.write"):
            if not is_expected():
                return False
            self.put(key, record)
            return True

    def reject(self, key: str, problem: str) -> None:
        """Raise `unusable` for a record whose content is wrong, unless `allow_unrecorded`."""
        self._fail(f"{Path(self.folder or '', key + self.suffix)} {problem}")

    def has(self, key: str) -> bool:
        """Whether there is a record under a key, even a damaged one."""
        return self.read(key + self.suffix) is not None

    def is_unwritten(self, key: str) -> bool:
        """Whether a record is only in memory because its file could not be written."""
        return self.folder is not None and key + self.suffix in self._memory

    def names(self, group: str = "") -> list[str]:
        """The sorted names of the records whose keys are `group/name`, or just `name`."""
        parts = (name.rpartition("/") for name in list(self._memory))
        found = {name for parent, _, name in parts if parent == group}
        if self.folder:
            with self._accessing(group, "read"), suppress(FileNotFoundError):
                found.update(path.name for path in self.path(group).iterdir())
        visible = (name for name in found if not name.startswith("."))
        return sorted(one.removesuffix(self.suffix) for one in visible if one.endswith(self.suffix))

    def remove(self, key: str) -> None:
        """Delete a record, if there is one."""
        self._memory.pop(name := key + self.suffix, None)
        if self.folder:
            with self._accessing(name, "delete"):
                self.path(name).unlink(missing_ok=True)

    def remove_locks(self, key: str) -> None:
        """Delete the lock files of a removed record whose key is never used again."""
        if self.folder:
            with suppress(OSError):
                for lock in self.folder.glob(f"{key}.*lock"):
                    lock.unlink()

    def remove_group(self, group: str) -> None:
        """Delete a subfolder whose records are never read again, as far as that is possible."""
        rmtree(self.path(group), ignore_errors=True)

    def remove_if_empty(self) -> None:
        """Delete the folder if nothing is left in it."""
        if self.folder:
            with suppress(OSError):
                self.folder.rmdir()

    # Files that are not JSON

    def read(self, name: str) -> bytes | None:
        """Read a file, or return None if there is none."""
        if self.folder and name not in self._memory:
            with self._accessing(name, "read"), suppress(FileNotFoundError):
                if (path := self.path(name)).stat().st_size <= RECORD_BYTES_MAX:
                    return path.read_bytes()
                self._fail(f"{path} is damaged: it is too large")
        return self._memory.get(name)

    def write(self, name: str, data: bytes) -> None:
        """Replace a file atomically and durably."""
        if self.folder:
            with self._accessing(name, "write"):
                _create(self.path(name), lambda path: replace_file(path, data, mode=0o600))
                self._memory.pop(name, None)
                return
        self._memory[name] = data

    async def advance(self, name: str, following: Callable[[int], int]) -> int:
        """Replace the counter in a file, at first 0, while no other program can. Return its value.

        Unlike `put`, this does not wait for the disk. Errors: `in_use`.
        """
        try:
            descriptor = _create(self.path(name), _open)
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
                    descriptor = _create(self.path(name), _open)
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

    @contextmanager
    def _accessing(self, name: str, verb: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            self._fail(f"cannot {verb} {self.path(name)}: {error.strerror or error}")

    def _fail(self, sentence: str) -> None:
        if not self.allow_unrecorded:
            raise self.unusable(sentence) from None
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


def _create(path: Path, create: Callable[[Path], T]) -> T:
    """Create a file and its folder, which another program may remove while it is empty."""
    with suppress(FileNotFoundError):
        _make_folder(path.parent)
        return create(path)
    _make_folder(path.parent)
    return create(path)


def _make_folder(folder: Path) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent)
        folder.mkdir(mode=0o700, exist_ok=True)
        sync_directory(folder.parent)
