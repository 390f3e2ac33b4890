"""The WebSockets of one process, and the fan-out of updates to them.

`publish` only notes a change at its subscribers. A task then writes to a few of them in each round
of the loop. If changes come faster than that, each subscriber gets several in one write.
"""

import socket
from collections import deque
from typing import Any, Final

import structlog
import trio

from outcry.node.api.faults import Unexpected
from outcry.node.api.sockets.interface import StreamSetup
from outcry.node.api.sockets.subscription import Covered, Subscription, Updates
from outcry.node.api.sockets.websocket import HostContext, WebSocket
from outcry.node.faults import NotReady
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

ROUND_SOCKETS_MAX: Final = 32  # written in one round of the loop; then other tasks run
DUE_ITEMS_MAX: Final = 256  # changes that wait for one socket's turn; more are written at once


class Host:
    """The implementation of `HostInterface`."""

    def __init__(self, context: HostContext) -> None:
        self.context = context
        self._sockets: dict[int, WebSocket] = {}
        self._subscribers: dict[bytes, set[WebSocket]] = {}
        self._due: deque[WebSocket] = deque()
        self._idle = trio.lowlevel.ParkingLot()
        self._tasks: trio.Nursery | None = None
        self.log_failed = Repeated("stream_failed", logger=log)

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Serve sockets until cancelled; then close them with code 1001."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.context.turns.run)
            self._tasks = nursery
            task_status.started()
            try:
                await self._fan_out()
            finally:
                self._tasks = None

    def adopt(self, sock: socket.socket, setup: StreamSetup, answer: bytes = b"") -> None:
        """Serve a socket, which first gets the `answer` to its handshake if that is still due."""
        if self._tasks is None:
            sock.close()
            self.context.streams.closed(setup.number, NotReady.code)
            return
        sock.setblocking(False)
        stream = self._sockets[setup.number] = WebSocket(sock, setup, self.context, self._tasks)
        stream.writer.send_raw(answer)
        self._tasks.start_soon(self._serve, stream)

    def movable(self, number: int) -> socket.socket | None:
        """A stream's socket, if it is open and nothing waits to be written to it."""
        stream = self._sockets[number]
        return stream.socket if stream.writer.is_open and not stream.writer.is_waiting else None

    def release(self, number: int, request: str) -> StreamSetup:
        """Give up a `movable` stream, from within the call that has brought its `request`."""
        stream = self._sockets.pop(number)
        stream.writer.abort()
        return stream.setup._replace(unparsed=stream.reader.unparsed(), request=request)

    def send(self, number: int, payload: bytes) -> None:
        if stream := self._sockets.get(number):
            stream.send(payload)

    def join(self, number: int, head: bytes) -> None:
        if stream := self._sockets.get(number):
            stream.subscriptions[head] = Subscription(head, stream.writer, stream.setup.integers)
            self._subscribers.setdefault(head, set()).add(stream)

    def begin(self, number: int, head: bytes, snapshot: bytes, covered: Covered) -> None:
        if stream := self._sockets.get(number):
            stream.flush()
            stream.subscriptions[head].begin(snapshot, covered)
            stream.flush()

    def leave(self, number: int, head: bytes) -> None:
        if stream := self._sockets.get(number):
            self._leave(stream, head)

    def publish(self, updates: Updates) -> None:
        for stream in self._subscribers.get(updates.head, ()):
            if not stream.due:
                self._due.append(stream)
            elif len(stream.due) >= DUE_ITEMS_MAX:
                stream.flush()
            stream.due.append(updates)
        self._idle.unpark()

    def end(self, number: int, fault: RemoteFault) -> None:
        if stream := self._sockets.get(number):
            stream.writer.end(fault)

    def _leave(self, stream: WebSocket, head: bytes) -> None:
        stream.flush()
        del stream.subscriptions[head]
        self._subscribers[head].remove(stream)
        if not self._subscribers[head]:
            del self._subscribers[head]

    async def _fan_out(self) -> None:
        while True:
            if self._due:
                await trio.lowlevel.checkpoint()
            else:
                await self._idle.park()
            for _ in range(min(len(self._due), ROUND_SOCKETS_MAX)):
                self._due.popleft().flush()

    async def _serve(self, stream: WebSocket) -> None:
        writer, number = stream.writer, stream.setup.number
        try:
            with writer.scope:
                await stream.read()
        except trio.Cancelled:
            writer.end(NotReady("this node is stopping; connect to another one"))
            raise
        except Exception as error:  # guard: one stream must not end the others
            self.log_failed.exception(type(error).__name__)
            writer.end(Unexpected())
        finally:
            stream.close()
            for head in list(stream.subscriptions):
                self._leave(stream, head)
            if self._sockets.pop(number, None):
                ending = stream.outbox.ending
                self.context.streams.closed(number, ending.code if ending else "client")
