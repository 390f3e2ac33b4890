"""Writing snapshots beside the node's work.

    maker.take(height, make, keep)  # between two blocks, from the loop's thread
    await maker.run(on_made)        # `on_made(snapshot)` hears of each; it is durable by then

A child process (`node.forking`) writes the state to a file and ends.
"""

import os
import signal
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.node.forking import fork_child
from outcry.primitives.runtime.priority import lower_priority
from outcry.storage import Snapshot
from outcry.storage.faults import QueriesBusy, QueryTooSlow

TAKE_S_MAX: Final = 300  # a child that writes nothing for so long is ended
NICENESS: Final = 10  # of the child: the node comes first
_LOOK_MS = 20  # between two looks at the child

log = structlog.get_logger(__name__)

Make = Callable[[], Iterable[bytes]]
"""Gives the bytes of the state; runs in the child."""
Keep = Callable[[Path], Snapshot]
"""Turns the file with these bytes into a durable snapshot; runs in a thread."""


@dataclass(frozen=True)
class _Taken:
    """A state that a child is writing."""

    child: int
    path: Path
    height: int
    keep: Keep
    began_s: float


class SnapshotMaker:
    """Takes one snapshot at a time; while it is at one, others are left out."""

    def __init__(self, directory: Path, kind: str = "snapshot") -> None:
        """Remove what is left of unfinished snapshots. Events in the log begin with `kind`."""
        self.niceness = NICENESS
        self._directory = directory
        self._succeeded, self._failed = f"{kind}_taken", f"{kind}_not_taken"
        self._taken: _Taken | None = None
        self._begun = trio.lowlevel.ParkingLot()
        for path in directory.glob("*.state"):
            path.unlink()

    @property
    def is_busy(self) -> bool:
        """Whether a snapshot is under way."""
        return self._taken is not None

    def take(self, height: int, make: Make, keep: Keep) -> None:
        """Begin to write the state after `height`, unless a snapshot is under way."""
        if self.is_busy:
            return
        path, began_s = self._directory / f"{height}.{os.getpid()}.state", trio.current_time()
        try:
            child = write_in_child(path, make, self.niceness)
            self._taken = _Taken(child, path, height, keep, began_s)
        except OSError as error:
            log.warning(self._failed, height=height, reason=error.strerror)
        self._begun.unpark()

    async def run(self, on_made: Callable[[Snapshot], None] = lambda _snapshot: None) -> None:
        """Finish what children write, until cancelled."""
        while True:
            if not self.is_busy:
                await self._begun.park()
            if (snapshot := await self.finish()) is not None:
                on_made(snapshot)

    async def finish(self) -> Snapshot | None:
        """Wait for the snapshot that is under way. Returns None if there is none, or it fails."""
        if (taken := self._taken) is None:
            return None
        try:
            if status := await _end_of(taken.child):
                log.warning(self._failed, height=taken.height, status=status)
                return None
            snapshot = await trio.to_thread.run_sync(taken.keep, taken.path)
        except (OSError, QueriesBusy, QueryTooSlow) as error:
            log.warning(self._failed, height=taken.height, reason=str(error))
            return None
        finally:
            taken.path.unlink(missing_ok=True)
            self._taken = None
        took_ms = round((trio.current_time() - taken.began_s) * 1_000)
        log.info(self._succeeded, height=taken.height, bytes=snapshot.manifest.size, ms=took_ms)
        return snapshot


def write_in_child(path: Path, make: Make, niceness: int = 0) -> int:
    """Begin a process that writes to `path` what `make` gives, with everything as it is now.

    Returns its id; it ends with status 0 when all is written. Errors: OSError.
    """

    def write() -> int:
        signal.alarm(TAKE_S_MAX)
        lower_priority(niceness)
        with path.open("wb") as file:
            for piece in make():
                file.write(piece)
                signal.alarm(TAKE_S_MAX)
        return 0

    return fork_child(write)


async def _end_of(child: int) -> int:
    """The exit status of a child. It is killed when this is cancelled."""
    try:
        while (status := _status(child, os.WNOHANG)) is None:
            await trio.sleep(_LOOK_MS / 1_000)
    except trio.Cancelled:
        os.kill(child, signal.SIGKILL)
        _status(child, 0)
        raise
    return status


def _status(child: int, options: int) -> int | None:
    """With what a child has ended, None while it works."""
    ended, status = os.waitpid(child, options)
    return os.waitstatus_to_exitcode(status) if ended else None
