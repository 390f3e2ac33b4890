"""Durable JSON records in a folder, one file each, which only their owner can read.

`client.store` adds locks and a wallet's folders. This part is also for code that nodes import.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, TypeVar

import msgspec

from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.faults import Fault
from outcry.primitives.formats import WRITTEN_LATER, is_later
from outcry.primitives.runtime.durable import replace_file, sync_directory

FORMAT: Final = "outcry/routing-record/1"
RECORD_BYTES_MAX: Final = 64 << 20  # a larger file counts as damaged
_FOLDER_ATTEMPTS_MAX: Final = 2

FaultFactory = Callable[[str], Fault]
T = TypeVar("T")


class _Header(msgspec.Struct):
    format: str
    record: msgspec.Raw


@dataclass(frozen=True, eq=False)
class RecordFolder:
    """Records by key, in a `folder` or, without one, in memory.

    has_header        whether a file wraps its record in an object that names the `FORMAT`
    suffix            what follows the key in a file's name
    unusable          the error of all methods if a file is damaged, or cannot be read or written
    """

    folder: Path | None
    has_header: bool = True
    suffix: str = ".json"
    unusable: FaultFactory = field(kw_only=True)
    _memory: dict[str, bytes] = field(default_factory=dict, repr=False)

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

    def reject(self, key: str, problem: str) -> None:
        """Raise `unusable` for a record whose content is wrong."""
        self._fail(f"{Path(self.folder or '', key + self.suffix)} {problem}")

    def has(self, key: str) -> bool:
        """Whether there is a record under a key, even a damaged one."""
        return self.read(key + self.suffix) is not None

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
                create_with_folder(
                    self.path(name), lambda path: replace_file(path, data, mode=0o600)
                )
                self._memory.pop(name, None)
                return
        self._memory[name] = data

    @contextmanager
    def _accessing(self, name: str, verb: str) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            self._fail(f"cannot {verb} {self.path(name)}: {error.strerror or error}")

    def _fail(self, sentence: str) -> None:
        raise self.unusable(sentence) from None


def create_with_folder(path: Path, create: Callable[[Path], T]) -> T:
    """Create a file and its folder, which another program may remove while it is empty."""
    for _ in range(_FOLDER_ATTEMPTS_MAX):
        with suppress(FileNotFoundError):
            return create(path)
        with suppress(FileNotFoundError):
            _make_folder(path.parent)
    return create(path)


def _make_folder(folder: Path) -> None:
    if not folder.is_dir():
        _make_folder(folder.parent)
        folder.mkdir(mode=0o700, exist_ok=True)
        sync_directory(folder.parent)
