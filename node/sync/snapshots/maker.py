"""Writing snapshots beside the node's work.

    maker.take(state, start)        # between two blocks, from the loop's thread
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

from outcry.consensus import EpochStart
from outcry.node.execution.state import State, state_pieces
from outcry.node.forking import fork_child
from outcry.node.sync.snapshots.contents import head, parts
from outcry.node.sync.snapshots.history import history_up_to
from outcry.storage import Index, Snapshot, SnapshotFolder
from outcry.storage.faults import QueriesBusy, QueryTooSlow

TAKE_S_MAX: Final = (
    300  # a child that writes nothing for so long is ended, and there is no snapshot
)
NICENESS: Final = 10  # of the child: the node comes first
_LOOK_MS = 20  # between two looks at the child

log = structlog.get_logger(__name__)

OnMade = Callable[[Snapshot], None]


@dataclass(frozen=True)
class _Taken:
    """A state that a child is writing."""

    child: int
    path: Path
    start: EpochStart
    began_s: float


class SnapshotMaker:
    """Takes one snapshot at a time; while it is at one, others are left out."""

    def __init__(self, folder: SnapshotFolder, index: Index, network: bytes) -> None:
        """What is left of earlier states that were not finished goes."""
        self._folder = folder
        self._index = index
        self._network = network
        send, receive = trio.open_memory_channel[_Taken](0)
        self._taken, self._waiting = send, receive
        for path in folder.directory.glob("*.state"):
            path.unlink()

    @property
    def is_busy(self) -> bool:
        """Whether it is at a snapshot, or does not run."""
        return not self._waiting.statistics().tasks_waiting_receive

    def take(self, state: State, start: EpochStart) -> None:
        """Begin to write `state`, on which the epoch of `start` begins, unless one is under way."""
        path = self._folder.directory / f"{start.height}.{os.getpid()}.state"
        if self.is_busy:
            return
        began_s = trio.current_time()
        try:
            child = write_in_child(path, lambda: state_pieces(state))
        except OSError as error:
            log.warning("snapshot_not_taken", height=start.height, reason=error.strerror)
            return
        self._taken.send_nowait(_Taken(child, path, start, began_s))

    async def run(self, on_made: OnMade) -> None:
        """Finish what children write, until cancelled."""
        async for taken in self._waiting:
            try:
                status = await _end_of(taken.child)
                if status:
                    log.warning("snapshot_not_taken", height=taken.start.height, status=status)
                    continue
                snapshot = await trio.to_thread.run_sync(self._finish, taken)
                took_ms = round((trio.current_time() - taken.began_s) * 1_000)
                size = snapshot.manifest.size
                log.info("snapshot_taken", height=taken.start.height, bytes=size, ms=took_ms)
                on_made(snapshot)
            except (OSError, QueriesBusy, QueryTooSlow) as error:
                log.warning("snapshot_not_taken", height=taken.start.height, reason=str(error))
            finally:
                taken.path.unlink(missing_ok=True)

    def _finish(self, taken: _Taken) -> Snapshot:
        return self._folder.write(
            taken.start.height,
            head(self._network, taken.start),
            parts(history_up_to(self._index, taken.start.height), taken.path),
        )


def write_in_child(path: Path, make: Callable[[], Iterable[bytes]]) -> int:
    """Begin a process that writes to `path` what `make` gives, with everything as it is now.

    Returns its id; it ends with status 0 when all is written. Errors: OSError.
    """

    def write() -> int:
        signal.alarm(TAKE_S_MAX)
        os.nice(NICENESS)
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
