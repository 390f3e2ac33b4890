"""Keeping a node's disk bounded: old history goes, and so do blocks that nobody keeps.

    pruning = Pruning(index, config.storage.keep, restartable_at=lambda: snapshots.newest_height)
    nursery.start_soon(pruning.run)

What the disk is spared is a matter for this node alone: nobody's votes or orders depend on it.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final

import structlog
import trio

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.storage import DAY_MS, Freed, Index
from outcry.storage.faults import QueriesBusy, QueryTooSlow

PAUSE_S: Final = 600  # between two looks at what is over
WORK_SHARE: Final = 0.5  # of the time in which this may keep others from writing
LOOSE_SHARE: Final = 0.5  # of what pins leave over: so much stays for peers that may ask for it
_GB: Final = 10**9

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class PruningStatistics:
    """Old history that was removed.

    rows      orders, trades, transactions and other rows that were removed, since start
    blocks    blocks that were removed, since start
    bytes     bytes of the blocks that were removed, since start
    """

    rows: int
    blocks: int
    bytes: int


class Pruning:
    """Removes what is older than `keep` says: "all", or a number of GB, days or heights."""

    def __init__(self, index: Index, keep: str, restartable_at: Callable[[], int]) -> None:
        """`restartable_at` gives the height of the newest snapshot from which this node can start
        again, 0 without one: what is newer is needed, and so are the ids of the
        `SEQUENCED_HEIGHTS_MAX` heights before."""
        self._index = index
        self._keep = keep
        self._restartable_at = restartable_at
        self._freed = Freed()
        self._requested = trio.Event()
        self._requested.set()  # a process that was killed may have left something behind

    def request(self) -> None:
        """There are blocks that nobody needs any more: `run` removes them now."""
        self._requested.set()

    async def run(self) -> None:
        """Look again and again, until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._collect)
            await self._look()

    async def _collect(self) -> None:
        while True:
            await self._requested.wait()
            self._requested = trio.Event()
            await self._do(self._index.pins.collect())

    async def _look(self) -> None:
        while True:
            try:
                await self.tidy()
            except (QueriesBusy, QueryTooSlow) as fault:
                log.warning("pruning_put_off", code=fault.code, reason=fault.sentence)
            await trio.sleep(PAUSE_S)

    async def tidy(self) -> Freed:
        """Remove what is over by now; what that was."""
        restartable_at = self._restartable_at()
        below = await trio.to_thread.run_sync(self._below)
        below = min(below, restartable_at - SEQUENCED_HEIGHTS_MAX)
        freed = await self._do(self._index.prune(below, restartable_at=restartable_at))
        pins = await trio.to_thread.run_sync(self._index.pins.statistics)
        if pins.loose_bytes > LOOSE_SHARE * (pins.bytes_max - pins.pinned_bytes):
            freed += await self._do(self._index.pins.collect())
        if freed != Freed():
            log.info("pruned", below=below, rows=freed.rows, blocks=freed.blocks, bytes=freed.bytes)
        return freed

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

    def _below(self) -> int:
        """The first height that `keep` wants, as far as history goes. Runs in a thread."""
        found = self._index.statistics()
        if self._keep == "all" or found.oldest is None or found.height is None:
            return 0
        number, unit = int(self._keep.split()[0]), self._keep.split()[1]
        heights = range(found.oldest, found.height + 1)
        if unit == "heights":
            return heights.stop - number
        if unit == "days":
            first_ms = self._time_ms(heights[-1]) - number * DAY_MS
            return heights.start + bisect_left(heights, first_ms, key=self._time_ms)
        # Of what is too much, history has the largest part: next time it is nearly right.
        used = found.bytes - found.free_bytes - found.pins.pinned_bytes - found.pins.loose_bytes
        return heights.start + len(heights) * max(0, used - number * _GB) // max(1, used)

    def _time_ms(self, height: int) -> int:
        row = self._index.block(height)
        return 0 if row is None else row.time_ms

    def statistics(self) -> PruningStatistics:
        return PruningStatistics(self._freed.rows, self._freed.blocks, self._freed.bytes)
