"""Measures the space on a node's disk, and decides when history has to make room.

Pruning deletes segments and shrinks the history's file, so either can use what the other has freed.
The free pages of `index.db` serve only that file, and do not count as free space.
"""

import shutil
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, Self

from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME
from outcry.storage import IndexStatistics
from outcry.storage.index import PENDING_BYTES_MAX

RESERVE_SHARE: Final = 0.1  # of the disk stays free for the journal, snapshots and other programs
RESERVE_BYTES_MAX: Final = 10 * 10**9  # of that share: a large disk needs no more
RESERVE_SNAPSHOTS: Final = 5  # fit into any reserve; writing one of each kind takes room for four
LOW_SHARE: Final = 0.4  # of the reserve; with less free space the operator is warned
HEADROOM_SHARE: Final = 0.02  # of the reserve is freed in advance, so that rounds are few
SPARED_SHARE: Final = 0.2  # of the reserve; pruning a smaller history would gain too little
HELD_BACK_SHARE: Final = 0.2  # of the reserve may fill while a failed history holds back pruning
_PENDING_BYTES: Final = 2 * PENDING_BYTES_MAX  # wait in the logs of the index and the history


@dataclass(frozen=True, slots=True)
class DiskSpace:
    """The disk of a data directory at one instant.

    free_bytes        free space on the disk, without the free pages of the index
    reserve_bytes     the space that history leaves free
    snapshot_bytes    the size of all signed and local snapshots
    """

    free_bytes: int
    reserve_bytes: int
    snapshot_bytes: int

    @classmethod
    def measure(cls, data: Path) -> Self:
        """Measure the disk of the directory `data`. Errors: OSError."""
        usage, sizes = shutil.disk_usage(data), [0]
        for path in (data / SNAPSHOTS_NAME).rglob("*.car"):
            with suppress(FileNotFoundError):  # a newer snapshot has just replaced it
                sizes.append(path.stat().st_size)
        share = min(int(RESERVE_SHARE * usage.total), RESERVE_BYTES_MAX)
        return cls(usage.free, max(share, RESERVE_SNAPSHOTS * max(sizes)), sum(sizes))

    @property
    def spare_bytes(self) -> int:
        """The space that the node can still fill; negative if it would use the reserve."""
        return self.free_bytes - self.reserve_bytes - _PENDING_BYTES

    @property
    def is_low(self) -> bool:
        """Whether most of the reserve is used up."""
        return self.free_bytes < LOW_SHARE * self.reserve_bytes

    @property
    def needs_pruning(self) -> bool:
        """Whether the node's files are about to grow into the reserve, or have done so."""
        return self.spare_bytes < 0

    @property
    def wanted_bytes(self) -> int:
        """The space that pruning has to free once it is needed."""
        return int(HEADROOM_SHARE * self.reserve_bytes) - self.spare_bytes

    def while_held_back(self) -> Self:
        """Return this disk with the smaller reserve that applies while the history fails."""
        return replace(self, reserve_bytes=int((1 - HELD_BACK_SHARE) * self.reserve_bytes))

    def history_bytes_min(self, index: IndexStatistics) -> int:
        """Return the size that the history may have even within the reserve.

        It always leaves as much free as it takes.
        """
        share = int(SPARED_SHARE * self.reserve_bytes)
        return min(share, (self.free_bytes + index.history_bytes) // 2)


def chain_bytes(index: IndexStatistics) -> int:
    """Estimate the size of the chain: the segments, and `index.db` without blocks from outside."""
    outside = index.pins.pinned_bytes + index.pins.loose_bytes
    return max(index.segment_bytes, index.bytes - index.history_bytes - index.free_bytes - outside)
