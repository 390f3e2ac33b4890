"""Keeping a copy of everything that this node serves in an IPFS daemon that its operator runs.

    mirror = mirror_of(config.storage.ipfs, index, snapshots, network)
    if mirror is not None:
        nursery.start_soon(mirror.run)

This node's own store is the truth, and never waits: the daemon is updated afterwards, in the order
in which things happened, and an outage is made up for. `storage.changes` remembers how far it is.

Each block gets a direct pin whose name begins with `outcry-`. With `ipfs = "embedded"` the copy
ends, and the pins stay; if the address is set again, everything is sent again. IPFS software
fetches no block of more than 2 MiB from a daemon, and batches of large orders can be larger.
"""

from contextlib import suppress
from dataclasses import dataclass
from typing import Final

import structlog
import trio

from outcry.node.config import EMBEDDED
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import Change, Index, SnapshotFolder
from outcry.storage.faults import (
    BlockDamaged,
    DaemonRefused,
    DaemonUnusable,
    QueriesBusy,
    QueryTooSlow,
)
from outcry.storage.ipfs.daemon import PINS_ITEMS_MAX, IpfsDaemon

BATCH_BYTES: Final = 4_194_304  # read at once, and the rest of one block
IDLE_MS: Final = 1_000  # between two looks for changes
WORK_SHARE: Final = 0.5  # of the time, while there are many
REST_MS: Final = 1_000  # after a failure; doubled each time
REST_MS_MAX: Final = 60_000  # the rest does not grow beyond

log = structlog.get_logger(__name__)

Found = dict[bytes, bytes | None]
"""Blocks by their CID; None for what is not here any more."""


@dataclass(frozen=True)
class MirrorStatistics:
    """The copy of the node's blocks in an IPFS daemon.

    reachable    1 while the daemon does what the node asks
    behind       blocks that the daemon has not been told to store or release yet
    copied       blocks that were given to the daemon, since start
    bytes        bytes that were given to the daemon, since start
    released     blocks that the daemon need not store any more, since start
    put_off      times since start that the daemon refused a block, which it gets again later
    failures     times since start that the daemon could not be used
    """

    reachable: bool
    behind: int
    copied: int
    bytes: int
    released: int
    put_off: int
    failures: int


def mirror_of(
    ipfs: str, index: Index, snapshots: SnapshotFolder, network: bytes
) -> "Mirror | None":
    """The copy that [storage] `ipfs` asks for; None for a node that keeps its blocks alone."""
    if ipfs != EMBEDDED:
        return Mirror(ipfs, index, snapshots, network)
    if index.changes.keeper is not None:
        index.changes.forget()
        log.warning("ipfs_daemon_left", meaning="the blocks that it was given stay pinned there")
    return None


class Mirror:
    """Mirrors the node's blocks to one IPFS daemon."""

    def __init__(self, url: str, index: Index, snapshots: SnapshotFolder, network: bytes) -> None:
        """Use `mirror_of`."""
        self._url = url
        self._index = index
        self._snapshots = snapshots
        self._pin_name = f"outcry-{network.hex()[:16]}"
        self._rest_ms = REST_MS
        self._reachable = False
        self._behind = self._copied = self._bytes = 0
        self._released = self._put_off = self._failures = 0

    async def run(self) -> None:
        """Follow until cancelled."""
        async with IpfsDaemon(self._url, self._pin_name) as daemon:
            while True:
                try:
                    await self._follow(daemon)
                except (DaemonUnusable, DaemonRefused, QueriesBusy, QueryTooSlow) as fault:
                    self._reachable = False
                    self._failures += 1
                    with suppress(QueriesBusy, QueryTooSlow):
                        self._behind = await trio.to_thread.run_sync(self._index.changes.waiting)
                    log.warning(
                        "ipfs_daemon_behind",
                        code=fault.code,
                        reason=fault.sentence,
                        behind=self._behind,
                        again_ms=self._rest_ms,
                    )
                await trio.sleep(self._rest_ms / 1_000)
                self._rest_ms = min(2 * self._rest_ms, REST_MS_MAX)

    async def _follow(self, daemon: IpfsDaemon) -> None:
        """Tell the daemon of all changes, until it or the index fails.

        Another daemon than before, whatever its address, is given everything.
        """
        identity = await daemon.identify()
        steps = self._index.changes.follow(identity.id)
        while await trio.to_thread.run_sync(next, steps, None) is not None:
            pass
        self._reachable = True
        self._behind = await trio.to_thread.run_sync(self._index.changes.waiting)
        log.info("ipfs_daemon_found", agent=identity.agent_version, behind=self._behind)
        is_even = False
        while True:
            begun_s = trio.current_time()
            changes, found = await trio.to_thread.run_sync(self._look)
            if changes:
                refused = await self._synchronise(daemon, found)
                self._behind = await trio.to_thread.run_sync(self._strike, changes, refused)
                self._rest_ms = REST_MS
                spent_s = trio.current_time() - begun_s
                await trio.sleep(spent_s * (1 - WORK_SHARE) / WORK_SHARE)
                continue
            if not is_even:
                is_even = True
                log.info("ipfs_daemon_even", blocks=self._copied)
            await trio.sleep(IDLE_MS / 1_000)

    def _look(self) -> tuple[list[Change], Found]:
        """The next changes, and what is here now of their blocks. Runs in a thread."""
        self._index.changes.compare(
            {item.root: (item.root, *item.manifest.links) for item in self._snapshots}
        )
        changes: list[Change] = []
        found: Found = {}
        size = 0
        for change in self._index.changes.first(PINS_ITEMS_MAX):
            if size >= BATCH_BYTES:
                break
            changes.append(change)
            try:
                data = self._snapshots.get(change.cid) or self._index.blocks.get(change.cid)
            except BlockDamaged as fault:  # it comes again once it is mended
                log.error("block_damaged", code=fault.code, reason=fault.sentence)
                continue
            found[change.cid] = data
            size += len(data or b"")
        return changes, found

    async def _synchronise(self, daemon: IpfsDaemon, found: Found) -> set[bytes]:
        """Let the daemon have what is here, and let go of what is not; which ones it refuses.

        Errors: `DaemonUnusable`; `DaemonRefused` when it refuses everything.
        """
        with suppress(DaemonRefused):
            await self._give(daemon, found)
            return set()
        refused: dict[bytes, DaemonRefused] = {}
        for cid, data in found.items():
            try:
                await self._give(daemon, {cid: data})
            except DaemonRefused as fault:
                refused[cid] = fault
        if len(refused) == len(found):
            raise next(iter(refused.values()))
        for cid, why in refused.items():
            log.warning("block_put_off", cid=to_text(cid), code=why.code, reason=why.sentence)
        self._put_off += len(refused)
        return set(refused)

    async def _give(self, daemon: IpfsDaemon, found: Found) -> None:
        kept = [(cid, data) for cid, data in found.items() if data is not None]
        gone = [cid for cid, data in found.items() if data is None]
        if kept:
            await daemon.keep(kept)
        if gone:
            await daemon.release(gone)
        self._copied += len(kept)
        self._bytes += sum(len(data) for _, data in kept)
        self._released += len(gone)

    def _strike(self, changes: list[Change], refused: set[bytes]) -> int:
        """Take off the list what was done; how long it still is. Runs in a thread."""
        self._index.changes.done(
            [change for change in changes if change.cid not in refused],
            put_off=[change for change in changes if change.cid in refused],
        )
        return self._index.changes.waiting()

    def statistics(self) -> MirrorStatistics:
        return MirrorStatistics(
            self._reachable,
            self._behind,
            self._copied,
            self._bytes,
            self._released,
            self._put_off,
            self._failures,
        )
