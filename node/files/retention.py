"""Applies the setting `keep` to an index, for a running node and for `outcry storage prune`."""

from bisect import bisect_left
from collections.abc import Iterator
from typing import Final

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.node.files.space import DiskSpace, history_bytes
from outcry.storage import DAY_MS, Freed, Index, IndexStatistics

# Heights differ in size, so they are removed in slices, and the space is measured after each.
SLICE_SHARE: Final = 0.005  # of the stored heights, but
SLICE_HEIGHTS_MAX: Final = 10_000  # at most this many: most space is freed at the end of a slice
_GB: Final = 10**9


def removable_heights(found: IndexStatistics, restartable_at: int) -> range:
    """Return the stored heights that a start from the snapshot at `restartable_at` does not need.

    It needs all later blocks, and the ids of the `SEQUENCED_HEIGHTS_MAX` heights before.
    """
    return range(found.oldest or 0, min(found.height or 0, restartable_at - SEQUENCED_HEIGHTS_MAX))


def prune_history(index: Index, keep: str, restartable_at: int) -> Iterator[Freed]:
    """Remove the oldest history until it fits both `keep` and the disk, in short transactions.

    Yields what each transaction has freed. With "all", nothing is removed.
    Errors: those of the index; OSError if the disk cannot be measured.
    """
    found = index.statistics()
    if keep == "all" or found.oldest is None or found.height is None:
        return
    stored, end = (
        range(found.oldest, found.height + 1),
        removable_heights(found, restartable_at).stop,
    )
    first_wanted = _first_wanted(index, keep, stored)
    slice_heights = min(max(1, int(SLICE_SHARE * len(stored))), SLICE_HEIGHTS_MAX)
    below = stored.start
    while below < end:
        if below < first_wanted:
            below = min(below + SLICE_HEIGHTS_MAX, first_wanted, end)
        elif _is_too_large(index, keep):
            below = min(below + slice_heights, end)
        else:
            return
        yield from index.prune(below, restartable_at=restartable_at)


def _first_wanted(index: Index, keep: str, stored: range) -> int:
    """Return the oldest height within a limit of days or heights."""

    def time_ms(height: int) -> int:
        row = index.block(height)
        return 0 if row is None else row.time_ms

    number, _, unit = keep.partition(" ")
    if unit == "heights":
        return stored.stop - int(number)
    if unit == "days":
        first_ms = time_ms(stored[-1]) - int(number) * DAY_MS
        return stored.start + bisect_left(stored, first_ms, key=time_ms)
    return stored.start


def _is_too_large(index: Index, keep: str) -> bool:
    found = index.statistics()
    number, _, unit = keep.partition(" ")
    if unit == "GB" and history_bytes(found) > int(number) * _GB:
        return True
    return DiskSpace.measure(index.path.parent).needs_pruning(found)
