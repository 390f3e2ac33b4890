"""A queue whose items are written in groups, while their producer goes on.

    nursery.start_soon(queue.run)
    await queue.drain(LEFT_MAX)        # the producer bounds the queue
    queue.put(item)

All that is put during one write goes into the next one (group commit).
"""

from collections.abc import Awaitable, Callable, Sequence
from typing import Generic, TypeVar

import trio

T = TypeVar("T")


class WriteQueue(Generic[T]):
    """Items in their order; each counts as waiting until its `write` has returned."""

    def __init__(self, write: Callable[[Sequence[T]], Awaitable[None]]) -> None:
        self._write = write
        self._items: list[T] = []
        self._changed = trio.lowlevel.ParkingLot()

    @property
    def waiting(self) -> tuple[T, ...]:
        """The items whose write has not returned."""
        return tuple(self._items)

    def put(self, item: T) -> None:
        """Add an item to the next write."""
        self._items.append(item)
        self._changed.unpark_all()

    async def drain(self, left: int = 0) -> None:
        """Wait until at most `left` items are not written."""
        while len(self._items) > left:
            await self._changed.park()

    async def run(self) -> None:
        """Write until cancelled. Errors: those of `write`."""
        while True:
            while not self._items:
                await self._changed.park()
            group = self.waiting
            await self._write(group)
            del self._items[: len(group)]
            self._changed.unpark_all()
