"""Holds pushed batches until their blocks are executed; `node.sync.requests` checks them."""

from collections.abc import Callable, Iterable
from typing import Final

import trio

from outcry.node.sync.push.parents import LAG_MS

BUFFER_BYTES_MAX: Final = 16 << 20  # with more, the next bundle is not asked for yet


class PushedBatches:
    """Unchecked batches of consecutive heights, each with its sender."""

    def __init__(self) -> None:
        self._batches: dict[int, tuple[str, bytes]] = {}
        self._executed = 0
        self._changed = trio.lowlevel.ParkingLot()
        self.is_fed = False
        """Whether a parent sends the next blocks and batches, so that nobody else is asked."""
        self.on_wrong: Callable[[str], None] = lambda _sender: None

    @property
    def height(self) -> int:
        """The height up to which all batches are executed or here."""
        return self._executed + len(self._batches)

    def set_fed(self, *, is_fed: bool) -> None:
        """Begin or stop waiting for a parent."""
        self.is_fed = is_fed
        self._changed.unpark_all()

    def add(self, sender: str, first: int, batches: Iterable[bytes]) -> None:
        """Keep the batches from height `first` on, as far as they continue those that are here."""
        for height, data in enumerate(batches, first):
            if height == self.height + 1:
                self._batches[height] = sender, data
        self._changed.unpark_all()

    def get(self, height: int) -> bytes | None:
        """Return the batch that was pushed for a height."""
        return self._batches[height][1] if height in self._batches else None

    def truncate(self, height: int) -> None:
        """Forget all batches above a height."""
        while self._batches and self.height > height:
            self._batches.popitem()
        self._changed.unpark_all()

    def reject(self, height: int) -> None:
        """If a batch was pushed for this height, forget it and all later ones: it was wrong."""
        if height in self._batches:
            self.on_wrong(self._batches[height][0])
            self.truncate(height - 1)

    def executed(self, height: int) -> None:
        """Forget the batches up to a height."""
        for done in range(self._executed + 1, min(height, self.height) + 1):
            del self._batches[done]
        self._executed = height
        self._changed.unpark_all()

    async def wait_for(self, height: int) -> None:
        """Give the parent time for a batch: it may not have executed that block yet."""
        with trio.move_on_after(LAG_MS / 1_000):
            while self.is_fed and self.height < height:
                await self._changed.park()

    async def wait_for_room(self) -> None:
        """Wait until execution has made room for another bundle."""
        while sum(len(data) for _, data in self._batches.values()) > BUFFER_BYTES_MAX:
            await self._changed.park()
