"""A ceremony in the one file that contributors pass on: a line that names its format, and a record.

    create(path, Ceremony.begin(circuits))
    change(path, lambda ceremony: ceremony.joined(circuits, key))
    read(path).check(circuits)

The file is replaced at once, after all work is done. So a step that is killed has changed nothing.

The line is `outcry/ceremony/1`, or `outcry/states/ceremony/1` for proven states. The record, in
canonical msgpack, has the statements' hashes, all contributions, and the points after the last one.

The pool's file has 6 MB in the first round and 21 MB in the second, and its keys have 15 MB.
Verifying or finishing it takes 9 s of processor time on an AMD EPYC.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from outcry.primitives import codec
from outcry.primitives.formats import WRITTEN_LATER, is_later
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.runtime.durable import replace_file, replacing
from outcry.primitives.runtime.locking import FileLock
from outcry.privacy.ceremony.arithmetic import Meter
from outcry.privacy.ceremony.ceremony import Ceremony, Circuits
from outcry.privacy.ceremony.faults import (
    CeremonyExists,
    CeremonyInUse,
    CeremonyUnusable,
    NotItsKeys,
)
from outcry.privacy.keys import ProvingKeys

FORMAT: Final = "outcry/ceremony/1"
FILE_BYTES_MAX: Final = 128 << 20  # a longer file is refused with E145
STATES_FORMAT: Final = "outcry/states/ceremony/1"
STATES_FILE_BYTES_MAX: Final = 1 << 30  # the same for proven states

_FORMAT_BYTES_MAX: Final = 64  # of the first line are read


def create(path: Path, ceremony: Ceremony, file_format: str = FORMAT) -> None:
    """Write a new ceremony file. Errors: `CeremonyExists`, `CeremonyInUse`, `CeremonyUnusable`."""
    if path.exists():
        raise CeremonyExists(path)
    with _locked(path):
        _write(path, ceremony, file_format)


def read(path: Path) -> Ceremony:
    """What the file says; nothing is checked but its form. Errors: `CeremonyUnusable`."""
    return _read(path)[0]


def _read(path: Path) -> tuple[Ceremony, str]:
    """Return the ceremony in a file, and the format that its first line names."""
    limits = {FORMAT: FILE_BYTES_MAX, STATES_FORMAT: STATES_FILE_BYTES_MAX}
    with _explained(path, "read"), path.open("rb") as file:
        found = file.readline(_FORMAT_BYTES_MAX).decode(errors="replace").strip()
        if any(is_later(found, known) for known in limits):
            raise CeremonyUnusable(f"{path} {WRITTEN_LATER}")
        if found not in limits:
            raise CeremonyUnusable(f"{path} is not the file of a ceremony")
        content = file.read(limits[found] + 1)
    try:
        return codec.decode(Ceremony, content, bytes_max=limits[found]), found
    except (codec.Malformed, codec.Oversized):
        raise CeremonyUnusable(f"{path} is damaged, or was not copied to its end") from None


def change(path: Path, step: Callable[[Ceremony], Ceremony]) -> Ceremony:
    """Replace the ceremony in a file by what a `step` makes of it, and return that.

    Errors: `CeremonyInUse`, `CeremonyUnusable`, those of the step.
    """
    with _explained(path, "read"):
        target = path.resolve(strict=True)  # a link stays one, and its target gets the change
    with _locked(target):
        ceremony, file_format = _read(path)
        ceremony = step(ceremony)
        _write(target, ceremony, file_format)
    return ceremony


def write_keys(path: Path, keys: ProvingKeys) -> None:
    """Write proving keys to a file.

    Errors: `CeremonyExists` if the file holds something else; `CeremonyUnusable`.
    """
    _write_once(path, keys.to_bytes())


def write_folder(folder: Path, contents: Mapping[str, bytes]) -> None:
    """Write the keys of proven states, by their files' names. Errors: those of `write_keys`."""
    with _explained(folder, "written"):
        folder.mkdir(parents=True, exist_ok=True)
    for name, content in contents.items():
        _write_once(folder / name, content)


def compare_folder(folder: Path, contents: Mapping[str, bytes]) -> None:
    """Check that a folder has these files. Errors: `NotItsKeys`, `CeremonyUnusable`."""
    for name, content in contents.items():
        if not _holds(folder / name, content):
            raise NotItsKeys(f"{folder / name} is not the result of this ceremony")


def compare_keys(path: Path, ceremony: Ceremony, circuits: Circuits, meter: Meter) -> VerifyingKeys:
    """Check a ceremony, and that this file holds its result.

    Errors: `NotItsKeys`, `KeysUnusable`, those of `Ceremony.result`.
    """
    found = ProvingKeys.load(path).verifying
    if found != ceremony.result(circuits, meter).verifying:
        raise NotItsKeys(f"{path} is not the result of this ceremony")
    return found


def _write(path: Path, ceremony: Ceremony, file_format: str) -> None:
    with _explained(path, "written"), replacing(path) as file:
        file.write(f"{file_format}\n".encode())
        file.write(codec.encode(ceremony))


def _write_once(path: Path, content: bytes) -> None:
    with _explained(path, "written"):
        if not path.exists():
            replace_file(path, content)
        elif not _holds(path, content):
            raise CeremonyExists(path)


def _holds(path: Path, content: bytes) -> bool:
    with _explained(path, "read"):
        return path.stat().st_size == len(content) and path.read_bytes() == content


@contextmanager
def _locked(path: Path) -> Iterator[None]:
    with _explained(path, "written"):
        lock = FileLock(path, CeremonyInUse)
    try:
        yield
    finally:
        lock.release()


@contextmanager
def _explained(path: Path, done: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise CeremonyUnusable(f"{path} cannot be {done}: {error.strerror}") from None
