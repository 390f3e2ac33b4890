"""Atomic file replacement: a file is the old or the new one, even after a power cut."""

import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import BinaryIO


def replace_file(path: Path, data: bytes, *, mode: int = 0o644) -> None:
    """Put `data` at `path` atomically and durably."""
    with replacing(path, mode=mode) as file:
        file.write(data)


@contextmanager
def replacing(path: Path, *, mode: int = 0o644) -> Iterator[BinaryIO]:
    """A new file that takes the place of `path` when the body ends well, else is gone.

    It is flushed before the rename and the directory after it: without the second flush a crash
    can bring the old name back.
    """
    temporary = path.with_name(f".{path.name}.{os.getpid()}.{threading.get_native_id()}.new")
    file = open(temporary, "wb", opener=partial(os.open, mode=mode))  # noqa: SIM115 # closed below
    try:
        with file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        os.replace(temporary, path)
    except BaseException:
        temporary.unlink(missing_ok=True)
        raise
    sync_directory(path.parent)


def remove_unfinished(folder: Path, name: str = "*") -> None:
    """Delete what killed writers have left of the files in `folder` that match `name`.

    Call it only if no other process is replacing them.
    """
    for unfinished in folder.glob(f".{name}.*.new"):
        unfinished.unlink()


def sync_directory(path: Path) -> None:
    """Make renames and new files inside `path` durable, except on Windows: it opens no folder."""
    if not hasattr(os, "O_DIRECTORY"):
        return
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)
