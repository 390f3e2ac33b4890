"""Measures the space on a node's disk, and decides when history has to make room.

Pruning frees pages inside `index.db`, and returns nothing to the disk. So it does not aim at a
number of free bytes on the disk, which it could never reach. It keeps enough free pages in the
file that the file does not grow into the reserve.
"""

import shutil
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Self

from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME
from outcry.storage import IndexStatistics
from outcry.storage.index import PENDING_BYTES_MAX

RESERVE_SHARE: Final = 0.1  # of the disk stays free for the journal, snapshots and other programs
RESERVE_BYTES_MAX: Final = 10 * 10**9  # of that share: a large disk needs no more
RESERVE_SNAPSHOTS: Final = 5  # fit into any reserve; writing one of each kind takes room for four
LOW_SHARE: Final = 0.4  # of the reserve; with less free space the operator is warned
HEADROOM_RESERVE_SHARE: Final = 0.2  # of the reserve is kept ready for new blocks and files, but
HEADROOM_FILE_SHARE: Final = 0.05  # at most this share of the index's file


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
    def usable_bytes(self) -> int:
        """The free space beyond the reserve, less what the index may already have claimed."""
        return max(0, self.free_bytes - self.reserve_bytes - PENDING_BYTES_MAX)

    @property
    def is_low(self) -> bool:
        """Whether most of the reserve is used up."""
        return self.free_bytes < LOW_SHARE * self.reserve_bytes

    def needs_pruning(self, index: IndexStatistics) -> bool:
        """Whether the index is about to grow into the reserve."""
        headroom = min(
            HEADROOM_RESERVE_SHARE * self.reserve_bytes, HEADROOM_FILE_SHARE * index.bytes
        )
        return self.usable_bytes + index.free_bytes < headroom


def history_bytes(index: IndexStatistics) -> int:
    """Estimate the size of the history: all that the index holds, except blocks from outside."""
    return max(0, index.bytes - index.free_bytes - index.pins.pinned_bytes - index.pins.loose_bytes)
