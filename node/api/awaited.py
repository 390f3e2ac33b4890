"""The envelopes for whose blocks requests are waiting. The connections bound their number."""

from collections.abc import Iterator
from contextlib import contextmanager

import trio

from outcry.node.execution.feed import BlockUpdate


class AwaitedEnvelopes:
    """Wakes each waiting request once, when the block with its envelope is recorded."""

    def __init__(self) -> None:
        self._waiting: dict[bytes, set[trio.Event]] = {}

    @contextmanager
    def watch(self, name: bytes) -> Iterator[trio.Event]:
        """Provide an event that the envelope's block sets, unless it was recorded before."""
        recorded, events = trio.Event(), self._waiting.setdefault(name, set())
        events.add(recorded)
        try:
            yield recorded
        finally:
            events.remove(recorded)
            if not events:
                del self._waiting[name]

    def wake(self, block: BlockUpdate) -> None:
        """Take a block that has been recorded."""
        for name in self._waiting.keys() & block.transactions:
            for recorded in self._waiting[name]:
                recorded.set()
