"""Admits the envelopes of all streams in batches, which share their screening and one flush.

No timer collects a batch: it is what has come while earlier ones were admitted. A stream is in one
batch at a time, so its envelopes are admitted in the order in which it sent them.
"""

from collections import deque
from collections.abc import Callable
from itertools import islice
from typing import Final, NamedTuple

import trio

from outcry.exchange.types.receipt import Receipt
from outcry.node.api.faults import DeadlinePassed
from outcry.node.api.middleware import REQUEST_DEADLINE_S, Middleware
from outcry.node.api.node_interface import NodeInterface
from outcry.primitives.faults import RemoteFault

BATCHES_MAX: Final = 3  # at once, so that one is screened while others wait for the disk
BATCH_ITEMS_MAX: Final = 256  # a batch with so many envelopes takes no further message

Answers = list[Receipt | RemoteFault]


class _Message(NamedTuple):
    stream: object
    wires: list[bytes]
    reply: Callable[[Answers], None]
    deadline_s: float


class Batcher:
    """The queue of all streams' envelopes. The streams bound what they put into it."""

    def __init__(self, node: NodeInterface, middleware: Middleware) -> None:
        self._node = node
        self._middleware = middleware
        self._waiting: dict[object, deque[_Message]] = {}  # also of streams that are in a batch
        self._ready: deque[object] = deque()  # streams that have messages, and are in no batch
        self._idle = trio.lowlevel.ParkingLot()

    def add(self, stream: object, wires: list[bytes], reply: Callable[[Answers], None]) -> None:
        """Queue a message. `reply` is called once, with a receipt or a fault for each envelope."""
        if stream not in self._waiting:
            self._waiting[stream] = deque()
            self._ready.append(stream)
            self._idle.unpark()
        deadline_s = trio.current_time() + REQUEST_DEADLINE_S
        self._waiting[stream].append(_Message(stream, wires, reply, deadline_s))

    async def run(self) -> None:
        """Admit batches until cancelled."""
        async with trio.open_nursery() as nursery:
            for _ in range(BATCHES_MAX):
                nursery.start_soon(self._work)

    async def _work(self) -> None:
        while True:
            if self._ready:
                await trio.lowlevel.checkpoint()  # a batch that is refused has waited for nothing
            while not self._ready:
                await self._idle.park()
            batch = self._take()
            answers = iter(await self._admit(batch))
            for message in batch:
                message.reply(list(islice(answers, len(message.wires))))
            for stream in dict.fromkeys(message.stream for message in batch):
                if self._waiting[stream]:
                    self._ready.append(stream)
                else:
                    del self._waiting[stream]

    def _take(self) -> list[_Message]:
        batch, room = list[_Message](), BATCH_ITEMS_MAX
        while self._ready and room > 0:
            messages = self._waiting[self._ready.popleft()]
            while messages and room > 0:
                batch.append(messages.popleft())
                room -= len(batch[-1].wires)
        return batch

    async def _admit(self, batch: list[_Message]) -> Answers:
        wires = [wire for message in batch for wire in message.wires]
        try:
            with trio.move_on_at(max(message.deadline_s for message in batch)):
                return await self._node.submit(wires)
            raise DeadlinePassed(REQUEST_DEADLINE_S)
        except RemoteFault as fault:
            return [fault] * len(wires)
        except Exception as error:  # guard: a mistake in one batch must not end the node
            self._middleware.log_mistakes.exception(type(error).__name__, op="submit")
            return [self._middleware.count_mistake()] * len(wires)
