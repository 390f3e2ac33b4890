"""A service's progress in the pool's log, saved so that a restart reads only the newest entries.

    record = await progress.load(pool_log)   # once; None: read from the first entry
    progress.advance(page)                   # with each page that the service has read
    await progress.save_if_due(reader.record)

The file has the running hash of the entries that were read. It is used only if the later entries
lead from that hash to the log's own. A file that cannot be used or written only costs time.
"""

from collections.abc import Callable, Sequence
from functools import reduce
from pathlib import Path
from typing import Final, Generic, TypeVar

import structlog
import trio
from nacl.exceptions import CryptoError
from nacl.secret import Aead

from outcry.features.notes.rules.log import Log
from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.hashing import digest
from outcry.primitives.notes.entries import EMPTY_LOG, continued
from outcry.primitives.runtime.durable import remove_unfinished, replace_file

log = structlog.get_logger(__name__)

UNSAVED_ENTRIES_MIN: Final = 1_000  # fewer are not saved, and are read again after a restart
BYTES_PER_ENTRY_MAX: Final = 1_000  # of the last file, for each new entry; more: the next waits
_HASHED_ENTRIES_MAX: Final = 500  # at once; then other tasks get their turn
_FILE_KEY: Final = "outcry/log-progress/1"

R = TypeVar("R", bound=Record)


class _Saved(Record):
    entries: Unsigned
    running: Bytes32
    record: bytes


class LogProgress(Generic[R]):
    """The file in which one reader of the log saves its state, a record of type `shape`.

    The file is encrypted. Without a `secret`, that only detects damage and another network.
    """

    def __init__(self, path: Path, shape: type[R], network: bytes, secret: bytes = b"") -> None:
        self._path, self._shape = path, shape
        self._cipher = Aead(digest(_FILE_KEY, network, secret))
        self._entries, self._running = 0, EMPTY_LOG
        self._saved_entries = self._saved_bytes = 0

    async def load(self, pool_log: Log) -> R | None:
        """Return the saved state if it is that of a prefix of this log, and continue from there."""
        try:
            saved, record = await trio.to_thread.run_sync(self._read)
        except FileNotFoundError:
            return None
        except (OSError, CryptoError, ValueError, codec.Malformed) as error:
            log.warning("log_progress_ignored", file=self._path.name, reason=str(error))
            return None
        if not await _is_prefix(saved, pool_log):
            reason = "it does not match this node's log"
            log.warning("log_progress_ignored", file=self._path.name, reason=reason)
            return None
        self._entries, self._running = saved.entries, saved.running
        self._saved_entries, self._saved_bytes = saved.entries, len(saved.record)
        return record

    def advance(self, wires: Sequence[bytes]) -> None:
        """Count the next entries as read."""
        self._entries += len(wires)
        self._running = reduce(continued, wires, self._running)

    async def save_if_due(self, record: Callable[[], R]) -> None:
        """Save the state if enough entries are new. After a failure it waits for as many again.

        `record` runs in a thread, so the state must not change until this returns.
        """
        interval = max(UNSAVED_ENTRIES_MIN, self._saved_bytes // BYTES_PER_ENTRY_MAX)
        if self._entries - self._saved_entries < interval:
            return
        try:
            await trio.to_thread.run_sync(self._write, record)
        except OSError as error:
            log.warning("log_progress_unsaved", file=self._path.name, reason=str(error))

    def _read(self) -> tuple[_Saved, R]:
        plain = self._cipher.decrypt(self._path.read_bytes())
        saved = codec.decode(_Saved, plain, bytes_max=len(plain))
        return saved, codec.decode(self._shape, saved.record, bytes_max=len(plain))

    def _write(self, record: Callable[[], R]) -> None:
        saved = _Saved(self._entries, self._running, codec.encode(record()))
        self._saved_entries, self._saved_bytes = saved.entries, len(saved.record)
        remove_unfinished(self._path.parent, self._path.name)
        replace_file(self._path, self._cipher.encrypt(codec.encode(saved)), mode=0o600)


async def _is_prefix(saved: _Saved, pool_log: Log) -> bool:
    end, expected, running = len(pool_log.entries), pool_log.running, saved.running
    for first in range(saved.entries, end, _HASHED_ENTRIES_MAX):
        page = pool_log.entries[first : min(end, first + _HASHED_ENTRIES_MAX)]
        running = reduce(continued, page, running)
        await trio.lowlevel.checkpoint()
    return running == expected
