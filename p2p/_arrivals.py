"""The queue of events from validators that the upper layer has not taken yet."""

import math
from collections.abc import Callable
from typing import Generic, NoReturn, TypeVar

import trio

from outcry.p2p.peers import Peer

Value = TypeVar("Value")
Item = TypeVar("Item")


class Arrivals(trio.abc.ReceiveChannel[Item], Generic[Value, Item]):
    """A bounded queue that names a peer by the place it has when its item is taken.

    So nothing is taken under a place that meanwhile belongs to another peer; what waits of a
    peer that is no validator any more is discarded and counted.
    """

    def __init__(self, items_max: int, under: Callable[[int, Value], Item]) -> None:
        self._in, self._out = trio.open_memory_channel[tuple[Peer, Value]](math.inf)
        self._items_max = items_max
        self._waiting = 0
        self._room = trio.Event()
        self._under = under
        self._handler: Callable[[Item], None] | None = None
        self.discarded = 0

    @property
    def is_full(self) -> bool:
        """Whether as many items wait as may."""
        return self._waiting >= self._items_max

    async def wait_for_room(self) -> None:
        """Return when the queue is not full."""
        while self.is_full:
            if self._room.is_set():
                self._room = trio.Event()
            await self._room.wait()

    def put(self, peer: Peer, value: Value) -> None:
        """Hand over what `peer` caused, or append it, even to a full queue: the caller asked."""
        if self._handler is None:
            self._in.send_nowait((peer, value))
            self._waiting += 1
        elif (item := self._named(peer, value)) is not None:
            self._handler(item)

    async def handle(self, handler: Callable[[Item], None]) -> NoReturn:
        """Call `handler` with the items that wait, then have `put` call it, until cancelled.

        What it raises is raised here, not in the task that puts, and later items wait again.
        """
        if self._handler is not None:
            raise trio.BusyResourceError("another task handles these items")
        report, failures = trio.open_memory_channel[Exception](1)

        def guarded(item: Item) -> None:
            try:
                handler(item)
            except Exception as error:  # noqa: BLE001  # guard: libp2p would blame the connection
                self._handler = None
                report.send_nowait(error)

        while self._waiting:
            if (item := self._taken(*self._out.receive_nowait())) is not None:
                handler(item)
        self._handler = guarded
        try:
            raise await failures.receive()
        finally:
            self._handler = None

    async def receive(self) -> Item:
        """The next item, waiting for it."""
        while True:
            found = self._taken(*await self._out.receive())
            if found is not None:
                return found

    def receive_nowait(self) -> Item:
        """The next item; `trio.WouldBlock` when none waits."""
        while True:
            found = self._taken(*self._out.receive_nowait())
            if found is not None:
                return found

    def _taken(self, peer: Peer, value: Value) -> Item | None:
        self._waiting -= 1
        self._room.set()
        return self._named(peer, value)

    def _named(self, peer: Peer, value: Value) -> Item | None:
        if peer.validator is None:
            self.discarded += 1
            return None
        return self._under(peer.validator, value)

    async def aclose(self) -> None:
        """Take no more; who puts gets `trio.BrokenResourceError`."""
        self._room.set()
        await self._out.aclose()

    def waiting(self) -> int:
        """How many items wait."""
        return self._waiting
