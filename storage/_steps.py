"""Long work on a database that others write to at the same time: many short transactions."""

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final

import apsw

from outcry.storage._database import Writer

STEP_MS_MAX: Final = 20  # of work in one transaction; its flush comes on top
STEP_PAUSE_MS: Final = 2  # between two: a task that waits for the writer gets it


@dataclass(frozen=True, slots=True)
class Freed:
    """Counts of what was removed: rows of the index, blocks, and the bytes of those."""

    rows: int = 0
    blocks: int = 0
    bytes: int = 0

    def __add__(self, other: "Freed") -> "Freed":
        return Freed(self.rows + other.rows, self.blocks + other.blocks, self.bytes + other.bytes)


Work = Callable[[apsw.Connection], Iterator[Freed]]


def in_steps(writer: Writer, work: Work) -> Iterator[Freed]:
    """Do `work` step by step, each durable when it is given; stopping between two is safe.

    `work` yields wherever it may be cut, by a crash or by others that write: there it holds no
    cursor, and it looks again at whatever they may have changed.
    """
    items: Iterator[Freed] | None = None
    is_done = False
    while not is_done:
        if items is not None:
            time.sleep(STEP_PAUSE_MS / 1_000)
        freed = Freed()
        with writer.transaction() as connection:
            items = items or work(connection)
            deadline = time.monotonic() + STEP_MS_MAX / 1_000
            while True:
                item = next(items, None)
                is_done = item is None
                freed += item or Freed()
                if is_done or time.monotonic() >= deadline:
                    break
        yield freed
