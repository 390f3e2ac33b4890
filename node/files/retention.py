"""Applies the setting `keep` to an index, for a running node and for `outcry storage prune`.

A limit of days or heights applies to all kinds of data alike. To fit a size or the disk, the first
of these that is left is removed, the oldest part first:

1. blocks, and then orders and outcomes ("short" rows), that are older than `RECENT_DAYS`;
2. blocks that exceed the share for peers;
3. orders and outcomes, and then fills, funding and transfers ("long" rows), whose blocks are gone;
4. the remaining blocks, except those that a restart needs.

A history that fails or lags holds all of this back, until part of the disk's reserve is used. Then
the oldest blocks are discarded without it, because a full disk would stop the node.

Open orders, each market's last trade, candles, hourly funding, trading keys, rooms, rollup blocks,
withdrawals, cross-chain locks, the states of proven blocks and the certificates of validator sets
always stay. Pins and accounts' files stay until they are removed.
"""

from bisect import bisect_left
from collections.abc import Iterator
from typing import Final, Literal

from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.node.files.space import DiskSpace, chain_bytes
from outcry.storage import DAY_MS, Freed, Index, IndexStatistics
from outcry.storage.faults import HISTORY_FAILURES
from outcry.storage.history.space import HistorySpace

RECENT_DAYS: Final = 7  # of orders and outcomes stay, if they fit
PEERS_SHARE: Final = 0.1  # of the space for history stays for the blocks with which peers catch up
# Heights differ in size, so they are removed in slices, and the space is measured after each.
SLICE_SHARE: Final = 0.005  # of the stored heights, but at most
SLICE_HEIGHTS_MAX: Final = 10_000  # of blocks: their files are deleted at the end of a slice
ROW_SLICE_HEIGHTS_MAX: Final = 100_000  # of rows: each slice also reads the old open orders
_GB: Final = 10**9

Kind = Literal["blocks", "short", "long"]
_ROW_KINDS: Final[tuple[Literal["short", "long"], ...]] = ("short", "long")


def removable_heights(found: IndexStatistics, restartable_at: int) -> range:
    """Return the stored heights that a start from the snapshot at `restartable_at` does not need.

    It needs all later blocks, and the ids of the `SEQUENCED_HEIGHTS_MAX` heights before.
    """
    return range(found.oldest or 0, min(found.height or 0, restartable_at - SEQUENCED_HEIGHTS_MAX))


def prune_history(index: Index, keep: str, restartable_at: int) -> Iterator[Freed]:
    """Remove old blocks and rows until they fit both `keep` and the disk, in short transactions.

    Yields what each transaction has freed. With "all", nothing is removed.
    Errors: those of the index and its history, even if blocks were discarded instead; OSError if
        the disk cannot be measured.
    """
    if keep == "all" or index.newest() is None:
        return
    try:
        yield from _Round(index, keep, restartable_at).run()
    except HISTORY_FAILURES:
        yield from _discard_blocks(index, restartable_at)
        raise


def _discard_blocks(index: Index, restartable_at: int) -> Iterator[Freed]:
    """Remove as few of the oldest blocks as the disk requires, without using the history."""
    found, disk = index.statistics(), DiskSpace.measure(index.path.parent).while_held_back()
    if not disk.needs_pruning:
        return
    bytes_max = max(0, found.segment_bytes - disk.wanted_bytes)
    while found.segment_bytes > bytes_max and (left := removable_heights(found, restartable_at)):
        heights = min(max(1, int(SLICE_SHARE * len(left))), SLICE_HEIGHTS_MAX)
        yield from index.discard_blocks(left.start + heights)
        found = index.statistics()


def can_make_room(index: Index, keep: str, restartable_at: int) -> bool:
    """Whether pruning can free space on a full disk. Errors: those of `prune_history`."""
    return index.newest() is not None and _Round(index, keep, restartable_at).can_make_room()


class _Round:
    """One round of pruning.

    It measures the disk only once, and then counts what it removes, because a file system may
    report freed space late.
    """

    def __init__(self, index: Index, keep: str, restartable_at: int) -> None:
        found, disk = index.statistics(), DiskSpace.measure(index.path.parent)
        number, _, self._unit = keep.partition(" ")
        self._limit = int(number) if self._unit else 0
        self._index = index
        self._newest = found.height or 0
        self._end = removable_heights(found, restartable_at).stop
        self._is_disk_short = disk.needs_pruning
        is_local = index.history.url is None
        self._rows = HistorySpace(index.history) if is_local else None
        self._row_bytes_min = disk.history_bytes_min(found)
        taken = found.segment_bytes + (found.history_bytes if is_local else 0)
        self._disk_bytes_max = taken - disk.wanted_bytes

    def run(self) -> Iterator[Freed]:
        if self._unit == "heights":
            yield from self._remove_all(self._newest + 1 - self._limit)
        elif self._unit == "days":
            yield from self._remove_all(self._first_within(self._limit))
        while (found := self._next_slice()) is not None:
            yield from self._remove(*found)
        if self._rows is not None and self._is_disk_short:
            yield from self._rows.release()

    def can_make_room(self) -> bool:
        """Whether something can be removed, or the history's free pages are enough."""
        sizes = self._sizes(self._index.statistics())
        return sum(sizes) <= self._disk_bytes_max or self._next_slice() is not None

    def _sizes(self, found: IndexStatistics) -> tuple[int, int]:
        """Return the bytes of the blocks, and those of the rows."""
        return found.segment_bytes, 0 if self._rows is None else self._rows.used_bytes()

    def _next_slice(self) -> tuple[Kind, int] | None:
        """Return the kind to remove next for lack of space, and the height below which."""
        if not self._is_disk_short and self._unit != "GB":
            return None
        found = self._index.statistics()
        block_bytes, row_bytes = self._sizes(found)
        if self._unit == "GB" and chain_bytes(found) + row_bytes > self._limit * _GB:
            room, may_remove_rows = self._limit * _GB, True
        elif self._is_disk_short and block_bytes + row_bytes > self._disk_bytes_max:
            room, may_remove_rows = self._disk_bytes_max, row_bytes > self._row_bytes_min
        else:
            return None
        oldest, recent = found.oldest or 0, self._first_within(RECENT_DAYS)
        firsts: dict[Kind, int] = {"blocks": oldest}
        if self._rows is not None and may_remove_rows:
            for row_kind in _ROW_KINDS:
                firsts[row_kind] = self._rows.first_height(row_kind)
        stages: tuple[tuple[Kind, int], ...] = (
            ("blocks", recent),
            ("short", recent),
            ("blocks", self._end if block_bytes > PEERS_SHARE * room else 0),
            ("short", oldest),
            ("long", oldest),
            ("blocks", self._end),
        )
        for kind, stop in stages:
            if kind in firsts and firsts[kind] < min(stop, self._end):
                heights = max(1, int(SLICE_SHARE * (self._newest - firsts[kind])))
                most = SLICE_HEIGHTS_MAX if kind == "blocks" else ROW_SLICE_HEIGHTS_MAX
                return kind, min(firsts[kind] + min(heights, most), stop, self._end)
        return None

    def _remove_all(self, below: int) -> Iterator[Freed]:
        below = min(below, self._end)
        for first in range(self._stored().start, below, SLICE_HEIGHTS_MAX):
            yield from self._remove("blocks", min(first + SLICE_HEIGHTS_MAX, below))
        if below > 1:  # also below the horizons, where an interrupted round leaves rows
            for kind in _ROW_KINDS:
                yield from self._remove(kind, below)

    def _remove(self, kind: Kind, below: int) -> Iterator[Freed]:
        if kind == "blocks":
            yield from self._index.prune_blocks(below)
        elif self._rows is not None:
            yield from self._index.history.prune(kind, below)
            yield from self._rows.compact()
            yield from self._rows.release()

    def _first_within(self, days: int) -> int:
        """Return the first height that is at most so many days older than the newest one."""

        def time_ms(height: int) -> int:
            row = self._index.block(height)
            return 0 if row is None else row.time_ms

        stored, first_ms = self._stored(), time_ms(self._newest) - days * DAY_MS
        if self._rows is not None and time_ms(stored.start) >= first_ms:
            return self._rows.height_at(first_ms)
        return stored.start + bisect_left(stored, first_ms, key=time_ms)

    def _stored(self) -> range:
        oldest = self._index.oldest()
        return range(0 if oldest is None else oldest.height, self._newest + 1)
