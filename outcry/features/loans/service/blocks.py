"""Waiting for the next block, for tasks that may skip some because they only look at the state."""

from collections.abc import Callable
from typing import Final

import trio

from outcry.node.execution.feed import BlockUpdate, Feed

SENT_S_MAX: Final = 10.0  # an own envelope that takes longer is given up; it may still be executed


class Blocks:
    """A notifier that wakes the tasks that wait for the next block, as long as `run` runs."""

    def __init__(self, feed: Feed) -> None:
        self._feed = feed
        self.upcoming = trio.Event()
        """Is set by the next block. A task that takes it before it reads the state misses none."""

    async def run(self) -> None:
        """Until cancelled."""
        while True:
            with self._feed.subscribe() as updates:
                async for update in updates:
                    if isinstance(update, BlockUpdate):
                        self.upcoming.set()
                        self.upcoming = trio.Event()

    async def next(self) -> None:
        """Return when one more has been executed."""
        await self.upcoming.wait()

    async def until_executed(self, is_over: Callable[[], bool]) -> None:
        """Wait for an envelope of the node's own, but not for ever."""
        with trio.move_on_after(SENT_S_MAX):
            while not is_over():
                await self.next()
