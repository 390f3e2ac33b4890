"""Resynchronises a node from a snapshot if its peers have pruned the blocks that it lacks.

    await Resync(config, genesis, network, height, sets).prepare()  # while the node runs
    finish_resync(config, network_id)                               # whenever a node is opened

The node joins the network again in a folder of its own, with all the checks of `Joining`. Nothing
of its data is deleted, and the vote journal is not touched, so a validator still knows what it has
signed. In the data directory:

    resync/                the new index and snapshot, while they are fetched
    resync.HEIGHT/         the same when they are complete; from here on the node changes over
    resync.HEIGHT/old/     exists once pins and chat are copied; takes the old index and snapshots
    history-before-HEIGHT/ that folder in the end; the operator may delete it

Each step is durable before the next. A process that ends between two finishes at its next start.
"""

import os
import shutil
from collections.abc import Awaitable, Callable
from contextlib import closing
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.consensus import ValidatorSet
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.config import Config
from outcry.node.history.archives import needs_all_blocks
from outcry.node.sync.snapshots.joining import Joining, ask_for_blocks
from outcry.node.sync.snapshots.progress import shown
from outcry.node.tables import feature_tables
from outcry.primitives.runtime.durable import sync_directory
from outcry.primitives.runtime.locking import FileLock
from outcry.storage import SQLITE_SUFFIXES, Index, SnapshotFolder
from outcry.storage.faults import IndexInUse, IndexMissing, StorageUnusable, disk_fault
from outcry.storage.history.database import HISTORY_SUFFIX
from outcry.storage.segments.files import SEGMENTS_SUFFIX

STALLED_S: Final = 30  # a node that executes no block for so long asks whether peers have the next
STALLS_BELIEVED: Final = 10  # after so many in a row, claims to have the blocks no longer count
SNAPSHOTS_NAME: Final = "snapshots"  # in the data directory
HISTORY_PREFIX: Final = "history-before-"
_STAGING_NAME: Final = "resync"

log = structlog.get_logger(__name__)


class Resync:
    """Watches a running node, and fetches a snapshot when it cannot get its next block.

    `height` gives the height of the newest block that the node has executed, and `sets` the
    latest validator sets that it knows. `may_skip` can forbid a snapshot for now.
    """

    def __init__(
        self,
        config: Config,
        genesis: NetworkGenesis,
        network: PeerNetwork,
        height: Callable[[], int],
        sets: Callable[[], list[ValidatorSet]],
        may_skip: Callable[[], Awaitable[bool]] | None = None,
    ) -> None:
        self._config = config
        self._genesis = genesis
        self._network = network
        self._height = height
        self._sets = sets
        self._may_skip = may_skip
        self._stalls = 0
        self._staging = config.path(config.node.data) / _STAGING_NAME

    async def prepare(self) -> None:
        """Return when a new index is ready for `finish_resync`; on a healthy node, never.

        Errors: the local faults of storage.
        """
        while True:
            height = self._height()
            await trio.sleep(STALLED_S)
            if await self.attempt(height):
                return

    async def attempt(self, height: int) -> bool:
        """Prepare a new index if the node is stuck at `height`; return whether one is ready."""
        try:
            if self._height() != height:
                self._stalls = 0
                if self._staging.exists():
                    await trio.to_thread.run_sync(shutil.rmtree, self._staging)
                return False
            return await self._is_needed(height) and await self._fetch(height)
        except OSError as error:
            raise disk_fault(self._staging, error) from error

    async def _is_needed(self, height: int) -> bool:
        """Whether the blocks above `height` are pruned, and this node may go on without them.

        Peers that claim to have them only delay this: the node would not be stuck if they sent any.
        """
        having, pruned = await ask_for_blocks(self._network, height)
        self._stalls += 1
        if not pruned or (pruned < having and self._stalls <= STALLS_BELIEVED):
            return False
        if await trio.to_thread.run_sync(needs_all_blocks, self._config, height):
            log.error(
                "archive_cannot_catch_up",
                height=height,
                meaning="peers have pruned the next blocks, and an archive skips none",
                next='add a node with keep = "all" to [p2p] bootstrap, or a copy of the chain to '
                "[storage] sources: see docs/operations/archives.md",
            )
            return False
        if self._may_skip is not None and not await self._may_skip():
            log.error(
                "resync_postponed",
                height=height,
                meaning="peers give no blocks, and a snapshot could hide a forged rollup block",
                next="keep this node's data, and run outcry settlement alarms --config node.toml",
            )
            return False
        return True

    async def _fetch(self, height: int) -> bool:
        """Join the network in the staging folder; return whether that is complete and needed."""
        log.warning("resyncing", height=height, why="peers have pruned the next blocks")
        folder = SnapshotFolder(self._staging / SNAPSHOTS_NAME)  # continues an earlier download
        index = await trio.to_thread.run_sync(self._empty_index)
        trusted = min(self._sets(), key=lambda found: found.epoch, default=None)
        with closing(index), shown() as progress:
            joining = Joining(self._network, self._genesis, folder, index, height, trusted)
            state = await joining.attempt(progress)
        if state is None:
            log.warning("no_snapshot", meaning="no peer gave a signed one; this node asks again")
            return False
        if self._height() != height:
            log.info("resync_abandoned", why="the missing blocks have arrived")
            return False
        sync_directory(self._staging)
        _move(self._staging, self._staging.with_suffix(f".{state.exchange.height}"))
        return True

    def _empty_index(self) -> Index:
        path = self._staging / self._config.index_path.name
        for part in self._staging.glob(f"{path.name}*"):
            (shutil.rmtree if part.is_dir() else os.unlink)(part)
        return Index.open(path, self._genesis.network_id(), tables=feature_tables())


def finish_resync(config: Config, network: bytes) -> None:
    """Put a prepared index in the place of the old one, if there is any. The node must be closed.

    Errors: `IndexInUse`, `DiskFull`, `StorageUnusable`, and others of opening an index.
    """
    for ready in config.path(config.node.data).glob(f"{_STAGING_NAME}.[0-9]*"):
        try:
            _copy_local_data(ready, config, network)
            lock = FileLock(config.index_path, IndexInUse)
            try:
                _swap(ready, config.index_path)
            finally:
                lock.release()
        except OSError as error:
            raise disk_fault(ready, error) from error


def require_index(config: Config, network: bytes) -> None:
    """Make a stopped node's index ready for a command that writes to it.

    An interrupted resync may have exchanged only some of its files.
    Errors: `IndexMissing`, and those of `finish_resync`.
    """
    finish_resync(config, network)
    if not config.index_path.exists():
        raise IndexMissing(config.index_path)


def _copy_local_data(ready: Path, config: Config, network: bytes) -> None:
    """Copy what only this node has from its index into the new one, unless that was done."""
    index = config.index_path
    if (ready / "old").exists() or not (ready / index.name).exists():
        return
    log.info("resync_copying", what="pins, files, chat and candles")
    with (
        Index.open(index, network, tables=feature_tables(), history_url=config.history_url) as old,
        Index.open(ready / index.name, network, tables=feature_tables()) as new,
    ):
        new.carry_over(old)
    (ready / "old").mkdir()
    sync_directory(ready)


def _swap(ready: Path, index: Path) -> None:
    """Set the old index and snapshots aside, and move the new ones in, as far as that is left."""
    data, old = index.parent, ready / "old"
    for name in (
        SNAPSHOTS_NAME,
        index.name + SEGMENTS_SUFFIX,
        index.name + HISTORY_SUFFIX,
        index.name,
    ):
        if (ready / name).exists():
            for path in (data / f"{name}{suffix}" for suffix in SQLITE_SUFFIXES):
                if path.exists():
                    _move(path, old / path.name)
            _move(ready / name, data / name)
    height = ready.suffix.removeprefix(".")
    history = data / f"{HISTORY_PREFIX}{height}"
    if old.exists():
        _move(old, history)
    log.warning(
        "resynced",
        height=int(height),
        meaning=f"this node no longer serves older blocks and trades; they are in {history}",
        next="move that folder away or delete it: it does not count towards [storage] keep",
    )
    shutil.rmtree(ready)


def _move(source: Path, target: Path) -> None:
    """Rename durably, and never over something else. Errors: `StorageUnusable`, OSError."""
    if target.exists():
        raise StorageUnusable(source, f"it cannot be moved, because {target} exists")
    os.rename(source, target)
    sync_directory(target.parent)
    sync_directory(source.parent)
