"""The queue of events from validators that the upper layer has not taken yet."""

import math
from collections.abc import Callable
from typing import Generic, TypeVar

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
        """Append what `peer` caused, even to a full queue: the caller has asked before."""
        self._in.send_nowait((peer, value))
        self._waiting += 1

    async def receive(self) -> Item:
        """The next item, waiting for it."""
        while True:
            found = self._named(*await self._out.receive())
            if found is not None:
                return found

    def receive_nowait(self) -> Item:
        """The next item; `trio.WouldBlock` when none waits."""
        while True:
            found = self._named(*self._out.receive_nowait())
            if found is not None:
                return found

    def _named(self, peer: Peer, value: Value) -> Item | None:
        self._waiting -= 1
        self._room.set()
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
