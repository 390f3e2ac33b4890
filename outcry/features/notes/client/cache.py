"""A local cache of one network's shielded pool, which saves fetching and scanning it again.

All of it is public or encrypted, and follows from the log. So a file that is missing, damaged or
cannot be written costs time and nothing else, and programs that share the folder need no lock.
"""

from pathlib import Path

from outcry.client.logs import get_logger
from outcry.primitives.runtime.durable import replace_file
from outcry.privacy.cache import cache_folder

log = get_logger("outcry.client.notes")


class FileCache:
    """A store of files by name, in the user's cache directory."""

    def __init__(self, network: bytes) -> None:
        self._folder = cache_folder() / "pools" / network.hex()

    def get(self, name: str) -> bytes:
        """The content of a cached file; nothing if it cannot be read."""
        try:
            return (self._folder / name).read_bytes()
        except OSError:
            return b""

    def has(self, name: str) -> bool:
        """Whether a file is cached and not empty, without reading it."""
        try:
            return (self._folder / name).stat().st_size > 0
        except OSError:
            return False

    def put(self, name: str, data: bytes) -> None:
        """Keep it, if the disk allows."""
        put_file(self._folder / name, data)


def put_file(path: Path, data: bytes) -> None:
    """Write a file of the cache, if the disk allows."""
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        replace_file(path, data, mode=0o600)
    except OSError as error:
        log.warning("not_cached", folder=str(path.parent), fault=error.strerror)
