"""Local snapshots, which bound how many blocks a node executes again when it starts.

Each node takes them by its own work, and when it stops. Nobody signs or serves them, so they hold
only the state: the index has the recent history and the replica's position. The head of the
manifest is the CID of the newest batch, which binds the network, the block and the state root.

The shielded pool's log is not copied. It stays in its files (`storage.file_buffer`), which are
beside the signed snapshots, and a local snapshot has their page tables as its attachments.
"""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Final, cast

import msgspec
import structlog
import trio

from outcry.exchange.snapshots import buffers_of
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.state import State, read_state, state_records
from outcry.node.faults import HandoverUnusable, SnapshotInvalid
from outcry.node.sync.snapshots.maker import SnapshotMaker
from outcry.primitives import codec
from outcry.primitives.attachments import attach, detach
from outcry.primitives.sections import Unreadable
from outcry.storage import Snapshot, SnapshotFolder, SnapshotMalformed
from outcry.storage.faults import PagesDamaged
from outcry.storage.file_buffer import FileBuffer, PageTable, sync_files

LOCAL_NAME: Final = "local"  # in the folder of signed snapshots

# Work is counted in blocks, transactions and events. A plain order makes two or three of them.
SCHEDULE: Final = (
    (20, 100_000),
    (300, 1_000),
)
"""A snapshot is due once any of these (seconds, work) have both passed since the previous one."""
CHECK_INTERVAL_S: Final = 5  # between two checks that the files of the log still exist
STOP_MS_MAX: Final = 7_000  # a snapshot that takes longer at a stop is given up

log = structlog.get_logger(__name__)


def local_folder(signed: SnapshotFolder) -> SnapshotFolder:
    """Open the folder of a node's local snapshots."""
    return SnapshotFolder(signed.directory / LOCAL_NAME)


def load_local(snapshot: Snapshot, genesis: NetworkGenesis) -> State:
    """Read the state in a local snapshot.

    Errors: `SnapshotInvalid`; `DiskFull`, `StorageUnusable`.
    """
    folder, height = snapshot.path.parent.parent, snapshot.manifest.height
    try:
        attached, records = detach(snapshot.open(), bytearray)
        buffers = {
            name: [
                FileBuffer.reopen(folder, table, height)
                for table in msgspec.msgpack.decode(tables[:], type=list[PageTable])
            ]
            for name, tables in attached.items()
        }
        state = read_state(records, genesis, partial(FileBuffer, folder), buffers)
    except SnapshotMalformed:
        raise SnapshotInvalid("it is damaged") from None
    except PagesDamaged as fault:
        raise SnapshotInvalid(fault.sentence) from None
    except (Unreadable, *codec.UNDECODABLE) as error:
        raise SnapshotInvalid(f"its page tables are damaged: {error}") from None
    return replace(state, batch=snapshot.manifest.head)


def files_of(state: State) -> list[Path]:
    """Return the files that hold the buffers of a node's state."""
    return [path for buffer in _all_buffers(state) for path in buffer.paths]


def _buffers(state: State) -> dict[str, list[FileBuffer]]:
    """A node makes all of its buffers with `FileBuffer`."""
    return cast(dict[str, list[FileBuffer]], buffers_of(state.exchange))


def _all_buffers(state: State) -> Iterator[FileBuffer]:
    return chain.from_iterable(_buffers(state).values())


def _has_new_files(state: State) -> bool:
    """Whether the next start would have to build files again, because no snapshot has them."""
    return any(buffer.paths and not buffer.is_pinned for buffer in _all_buffers(state))


def _pieces(state: State) -> Iterator[bytes]:
    tables = {
        name: bytearray(msgspec.msgpack.encode([buffer.page_table() for buffer in buffers]))
        for name, buffers in _buffers(state).items()
    }
    return attach(tables, state_records(state, in_place=tables))


class LocalSnapshots:
    """Takes the local snapshots of one running node."""

    def __init__(self, folder: SnapshotFolder, work: Callable[[], int]) -> None:
        """`work` gives the work since the state was loaded, including replayed blocks."""
        self._folder = folder
        self._work = work
        self._maker = SnapshotMaker(folder.directory, "local_snapshot")
        self._taken_s = self._checked_s = trio.current_time()
        self._taken_work = 0
        self._is_first_block = True

    def take_if_due(self, state: Callable[[], State]) -> None:
        """Begin a snapshot if the `SCHEDULE` asks for one, or if this start has built new files.

        Call this between two blocks.
        Errors: `PagesDamaged` if a query or a child process has found damage in the meantime.
        """
        if trio.current_time() - self._checked_s >= CHECK_INTERVAL_S:
            self._checked_s = trio.current_time()
            for buffer in _all_buffers(state()):
                buffer.check_files()
        passed_s, work = trio.current_time() - self._taken_s, self._work() - self._taken_work
        is_due = any(passed_s >= seconds and work >= least for seconds, least in SCHEDULE)
        if self._is_first_block:
            self._is_first_block = False
            is_due = is_due or _has_new_files(state())
        if is_due and not self._maker.is_busy:
            self._take(state())

    async def run(self) -> None:
        """Finish the snapshots that are begun, until cancelled."""
        await self._maker.run()

    async def take_at_stop(self, state: State) -> None:
        """Take a last snapshot after `run` has ended, if it saves the next start any work."""
        if not self._work() and not _has_new_files(state):
            return
        self._maker.niceness = 0  # the node has no other work left, and the time is short
        with trio.move_on_after(STOP_MS_MAX / 1_000):
            self._take(state)
            await self._maker.finish()
            return
        log.warning(
            "local_snapshot_not_taken",
            height=state.exchange.height,
            reason=f"it took more than {STOP_MS_MAX} ms, and the node is stopping",
        )

    async def take_for_successor(self, state: State) -> None:
        """Take the snapshot from which a later release goes on, however long that takes.

        Errors: `HandoverUnusable`.
        """
        await self._maker.finish()  # an earlier one may have been begun
        self._maker.niceness = 0
        self._take(state)
        if await self._maker.finish() is None:
            raise HandoverUnusable

    def _take(self, state: State) -> None:
        height = state.exchange.height
        self._taken_s, self._taken_work = trio.current_time(), self._work()
        kept, files = {item.manifest.height for item in self._folder}, files_of(state)
        for buffer in _all_buffers(state):
            buffer.pin(height, kept)

        def keep(path: Path) -> Snapshot:
            sync_files(files)
            return self._folder.write(height, state.batch, [path])

        self._maker.take(height, lambda: _pieces(state), keep)
