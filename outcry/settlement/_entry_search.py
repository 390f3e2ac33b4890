"""Finds the block of one entry of the vault's inbox. Synchronous, for threads.

    search = EntrySearch(logs, ENTRY, index, range(first, last + 1), hint, count_at)
    while (block := search.step()) is None:
        ...                                   # each step reads one or two pages of logs

The search goes back from the newest block, so its cost follows the age of the entry, and not that
of the vault. In turns it also goes forward from a hint, which may be wrong or too old.
"""

from bisect import bisect_right
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import structlog

from outcry.evm.logs import LogScan
from outcry.primitives.runtime.durable import replace_file
from outcry.settlement.faults import ChainContradiction, ChainUnreachable
from outcry.settlement.reading import LOOKS_MAX, SPAN_BLOCKS_NEWEST, Event, LogReader

log = structlog.get_logger(__name__)

DEPTH_FACTOR = 4  # each pass goes back this many times as far as the one before
STORE_PAUSE_S = 60.0  # between two writes of the hint


class EntrySearch:
    """A search for entry `index` in `blocks`; `count_at` reads the vault's count in a block."""

    def __init__(
        self,
        logs: LogReader,
        event: Event,
        index: int,
        blocks: range,
        hint: int | None,
        count_at: Callable[[int], int],
    ) -> None:
        self._logs, self._event, self._index = logs, event, index
        self._blocks, self._count_at = blocks, count_at
        # The entry before it shows that the search has gone too far.
        indexes = [f"0x{one:064x}" for one in range(max(0, index - 1), index + 1)]
        self._topics: list[str | list[str]] = [event.topic, indexes]
        self._steps, self._depth = 0, SPAN_BLOCKS_NEWEST
        self._backward, self._forward = self._new_pass(), self._scan_from(hint)

    @property
    def position(self) -> int:
        """The block down to which the current pass has come."""
        return self._backward.last

    def step(self) -> int | None:
        """Read on; the entry's block once it is found.

        Errors: `ChainContradiction` ends the search; after `ChainUnreachable` it can go on.
        """
        self._steps += 1
        if self._steps == LOOKS_MAX:  # from here on, old states are cheaper than logs
            with suppress(ChainContradiction):  # only an archive has them
                place = bisect_right(self._blocks, self._index, key=self._count_at)
                self._forward = self._scan_from(self._blocks.start + place)
        block = self._step_back()
        return self._step_forward() if block is None else block

    def _step_back(self) -> int | None:
        found = self._read(self._backward)
        if self._index in found:
            return found[self._index]
        if found or self._backward.last < self._blocks.start:
            raise ChainContradiction(f"entry {self._index} is not in the logs")
        if self._backward.is_done:
            self._depth *= DEPTH_FACTOR
            self._backward = self._new_pass()
        return None

    def _step_forward(self) -> int | None:
        if self._forward is not None and not self._forward.is_done:
            try:
                return self._read(self._forward).get(self._index)
            except (ChainContradiction, ChainUnreachable):  # these logs may have been dropped
                self._forward = None
        return None

    def _new_pass(self) -> LogScan:
        """Each pass begins at the newest block, whose logs an endpoint may have indexed late."""
        blocks = self._blocks[-self._depth :]
        return self._logs.scan(self._topics, blocks[0], blocks[-1], newest_first=True)

    def _scan_from(self, block: int | None) -> LogScan | None:
        """It has a range of its own: a refusal of old blocks says nothing about recent ones."""
        if block is None or block not in self._blocks:
            return None
        return self._logs.copy().scan(self._topics, block, self._blocks[-1])

    def _read(self, scan: LogScan) -> dict[int, int]:
        """The blocks of the entries in the next page, by their index."""
        return {self._event.read(item)[0]: item.block for item in self._logs.page(scan)}


class SearchHint:
    """The `block` at which a search is to go on. A `file` keeps it over a restart.

    A missing, damaged or unwritable file is no error: the search then begins without a hint.
    """

    def __init__(self, file: Path | None) -> None:
        self._file = file
        self._due_s = 0.0
        self.block: int | None = None
        if file is not None:
            with suppress(OSError, ValueError):
                self.block = int(file.read_bytes())
        self._stored = self.block

    def note(self, block: int, now_s: float) -> None:
        """Take a new block, and store it unless one was stored recently."""
        self.block = block
        if self._file is None or block == self._stored or now_s < self._due_s:
            return
        self._stored, self._due_s = block, now_s + STORE_PAUSE_S
        try:
            replace_file(self._file, b"%d\n" % block)
        except OSError as error:
            log.warning("hint_not_stored", file=str(self._file), reason=error.strerror)
