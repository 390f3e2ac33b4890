"""Local snapshots, which bound how many blocks a node executes again when it starts.

Each node takes them by its own work, and when it stops. Nobody signs or serves them, so they hold
only the state: the index has the recent history and the replica's position. The head of the
manifest is the CID of the newest batch, which binds the network, the block and the state root.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial
from typing import Final

import structlog
import trio

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.state import State, read_state, state_pieces
from outcry.node.faults import SnapshotInvalid
from outcry.node.sync.snapshots.maker import SnapshotMaker
from outcry.storage import Snapshot, SnapshotFolder, SnapshotMalformed
from outcry.storage.file_buffer import FileBuffer

LOCAL_NAME: Final = "local"  # in the folder of signed snapshots

# Work is counted in blocks, transactions and events. A plain order makes two or three of them.
SCHEDULE: Final = (
    (20, 100_000),
    (300, 1_000),
)
"""A snapshot is due once any of these (seconds, work) have both passed since the previous one."""
STOP_MS_MAX: Final = 7_000  # a snapshot that takes longer at a stop is given up

log = structlog.get_logger(__name__)


def local_folder(signed: SnapshotFolder) -> SnapshotFolder:
    """Open the folder of a node's local snapshots."""
    return SnapshotFolder(signed.directory / LOCAL_NAME)


def load_local(snapshot: Snapshot, genesis: NetworkGenesis) -> State:
    """Read the state in a local snapshot.

    Errors: `SnapshotInvalid`; `DiskFull`, `StorageUnusable`.
    """
    try:
        state = read_state(snapshot.open(), genesis, partial(FileBuffer, snapshot.path.parent))
    except SnapshotMalformed as fault:
        raise SnapshotInvalid(fault.sentence) from None
    return replace(state, batch=snapshot.manifest.head)


class LocalSnapshots:
    """Takes the local snapshots of one running node."""

    def __init__(self, folder: SnapshotFolder, work: Callable[[], int]) -> None:
        """`work` gives the work since the state was loaded, including replayed blocks."""
        self._folder = folder
        self._work = work
        self._maker = SnapshotMaker(folder.directory, "local_snapshot")
        self._taken_s = trio.current_time()
        self._taken_work = 0

    def take_if_due(self, state: Callable[[], State]) -> None:
        """Begin a snapshot if the `SCHEDULE` asks for one. Call this between two blocks."""
        passed_s, work = trio.current_time() - self._taken_s, self._work() - self._taken_work
        is_due = any(passed_s >= seconds and work >= least for seconds, least in SCHEDULE)
        if is_due and not self._maker.is_busy:
            self._take(state())

    async def run(self) -> None:
        """Finish the snapshots that are begun, until cancelled."""
        await self._maker.run()

    async def take_at_stop(self, state: State) -> None:
        """Take a last snapshot after `run` has ended, if any block was executed."""
        if not self._work():
            return
        with trio.move_on_after(STOP_MS_MAX / 1_000):
            self._take(state)
            await self._maker.finish()
            return
        log.warning(
            "local_snapshot_not_taken",
            height=state.exchange.height,
            reason=f"it took more than {STOP_MS_MAX} ms, and the node is stopping",
        )

    def _take(self, state: State) -> None:
        height = state.exchange.height
        self._taken_s, self._taken_work = trio.current_time(), self._work()
        self._maker.take(
            height,
            lambda: state_pieces(state),
            lambda path: self._folder.write(height, state.batch, [path]),
        )
