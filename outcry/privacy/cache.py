"""The user's cache directory, for data that can be fetched or derived again."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

from filelock import lock_descriptor


def cache_folder() -> Path:
    """`outcry` in XDG_CACHE_HOME, else in ~/.cache. It may not exist yet, or not be writable."""
    named = Path(os.environ.get("XDG_CACHE_HOME", ""))
    return (named if named.is_absolute() else Path(os.path.expanduser("~/.cache"))) / "outcry"


@contextmanager
def turn_at(path: Path) -> Iterator[None]:
    """Wait while another process is making this file, if its folder can be written at all."""
    with ExitStack() as held:
        with suppress(OSError):
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            lock = held.enter_context(path.with_suffix(".lock").open("ab"))
            lock_descriptor(lock.fileno())
        yield
