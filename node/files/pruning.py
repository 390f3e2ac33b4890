"""Keeping a node's disk bounded: old history goes, and so do blocks that nobody keeps.

    pruning = Pruning(index, config.storage.keep, snapshots.restartable_at)
    nursery.start_soon(pruning.run)

What the disk is spared is a matter for this node alone: nobody's votes or orders depend on it.
"""

from collections.abc import Awaitable, Callable, Iterator
from dataclasses import dataclass
from typing import Final

import structlog
import trio

from outcry.node.files.retention import can_make_room, prune_history
from outcry.node.files.space import DiskSpace
from outcry.storage import Freed, Index, IndexStatistics, StorageFault
from outcry.storage.faults import QueriesBusy, QueryTooSlow

PAUSE_S: Final = 600  # between two rounds of pruning while the disk has room, and two warnings
DISK_CHECK_S: Final = 5  # between two measurements of the disk
WORK_SHARE: Final = 0.5  # of the time in which this may keep others from writing
LOOSE_SHARE: Final = 0.5  # of what pins leave over: so much stays for peers that may ask for it
_FAULTS: Final = (StorageFault, QueriesBusy, QueryTooSlow)  # put pruning off, and stop no node

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class PruningStatistics:
    """Old history that was removed, and the space that pruning leaves free.

    rows             orders, trades, transactions and other rows that were removed, since start
    blocks           blocks that were removed, since start
    bytes            bytes of the blocks that were removed, since start
    reserve_bytes    disk space that history leaves free; 0 in an archive
    missing_bytes    bytes of the reserve that are in use, if pruning cannot free enough; else 0
    """

    rows: int
    blocks: int
    bytes: int
    reserve_bytes: int
    missing_bytes: int


class Pruning:
    """Removes the history that exceeds `keep` or the disk, while a node runs."""

    def __init__(self, index: Index, keep: str, restartable_at: Callable[[], int]) -> None:
        """`restartable_at` gives the height of the oldest signed snapshot, or 0 without one."""
        self._index = index
        self._keep = keep
        self._restartable_at = restartable_at
        self._freed = Freed()
        self._reserve_bytes = 0
        self._missing_bytes = 0
        self._is_held_back = False
        self._next_warning_s = float("-inf")
        self._space_needed = trio.Event()
        self._requested = trio.Event()
        self._requested.set()  # a process that was killed may have left something behind

    def request(self) -> None:
        """There are blocks that nobody needs any more: `run` removes them now."""
        self._requested.set()

    async def run(self) -> None:
        """Look again and again, until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._collect)
            if self._keep != "all":
                nursery.start_soon(self._watch_disk)
            await self._look()

    async def _collect(self) -> None:
        while True:
            await self._requested.wait()
            self._requested = trio.Event()
            await self._do(self._index.pins.collect())

    async def _look(self) -> None:
        while True:
            self._space_needed = trio.Event()
            self._is_held_back = not await _attempt(self.tidy)
            with trio.move_on_after(PAUSE_S):
                await self._space_needed.wait()

    async def _watch_disk(self) -> None:
        while True:
            await _attempt(self.check_disk)
            await trio.sleep(DISK_CHECK_S)

    async def check_disk(self) -> None:
        """Have `run` prune at once if space is short, and warn if that cannot free enough."""
        disk = await trio.to_thread.run_sync(DiskSpace.measure, self._index.path.parent)
        obstacle = await self._make_room(disk) if disk.needs_pruning else None
        is_short = disk.is_low or obstacle is not None
        self._reserve_bytes = disk.reserve_bytes
        self._missing_bytes = max(0, disk.reserve_bytes - disk.free_bytes) if is_short else 0
        if self._missing_bytes and trio.current_time() >= self._next_warning_s:
            self._next_warning_s = trio.current_time() + PAUSE_S
            log.warning(
                "disk_space_low",
                free_bytes=disk.free_bytes,
                reserve_bytes=disk.reserve_bytes,
                reason=obstacle or "the disk fills faster than pruning frees it",
                next="delete other files on this disk, or enlarge it; see outcry storage stat",
            )

    async def _make_room(self, disk: DiskSpace) -> str | None:
        """Start a round of pruning if it can help. Return what keeps it from freeing space."""
        arguments = self._index, self._keep, self._restartable_at()
        try:
            if not await trio.to_thread.run_sync(can_make_room, *arguments):
                return "a restart needs all the remaining blocks"
        except _FAULTS as fault:
            if disk.while_held_back().needs_pruning:
                self._space_needed.set()
            return f"pruning is held back by {fault.code}: {fault.sentence}"
        self._space_needed.set()
        return "pruning is held back; see pruning_put_off" if self._is_held_back else None

    async def tidy(self) -> Freed:
        """Remove surplus blocks from outside, and then old history. Return what that has freed."""
        disk, found = await trio.to_thread.run_sync(self._measure)
        freed, pins = Freed(), found.pins
        room = 0 if disk.needs_pruning else pins.bytes_max - pins.pinned_bytes
        if pins.loose_bytes > LOOSE_SHARE * room:
            freed += await self._do(self._index.pins.collect())
        freed += await self._do(prune_history(self._index, self._keep, self._restartable_at()))
        if freed != Freed():
            oldest = await trio.to_thread.run_sync(self._index.oldest)
            below = 0 if oldest is None else oldest.height
            log.info("pruned", below=below, rows=freed.rows, blocks=freed.blocks, bytes=freed.bytes)
        return freed

    def _measure(self) -> tuple[DiskSpace, IndexStatistics]:
        return DiskSpace.measure(self._index.path.parent), self._index.statistics()

    async def _do(self, steps: Iterator[Freed]) -> Freed:
        """Step by step in a thread, so that a node that is stopped does not wait."""
        total = Freed()
        while True:
            begun = trio.current_time()
            freed = await trio.to_thread.run_sync(next, steps, None)
            if freed is None:
                return total
            total += freed
            self._freed += freed
            spent = trio.current_time() - begun
            await trio.sleep(spent * (1 - WORK_SHARE) / WORK_SHARE)

    def statistics(self) -> PruningStatistics:
        freed = self._freed
        return PruningStatistics(
            freed.rows, freed.blocks, freed.bytes, self._reserve_bytes, self._missing_bytes
        )


async def _attempt(work: Callable[[], Awaitable[object]]) -> bool:
    """Do periodic work; return False if a database or the disk makes it wait for the next time."""
    try:
        await work()
    except _FAULTS as fault:
        log.warning("pruning_put_off", code=fault.code, reason=fault.sentence)
    except OSError as error:
        log.warning("pruning_put_off", reason=str(error))
    else:
        return True
    return False
