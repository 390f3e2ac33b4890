"""One client's WebSocket in a host: its messages, heartbeats, deadlines and subscriptions."""

import math
import socket
from dataclasses import dataclass, field
from typing import Final

import trio
from wsproto.frame_protocol import Opcode

from outcry.node.api.faults import StreamIdle
from outcry.node.api.outbox import LargeUpdates, Outbox
from outcry.node.api.shares import Shares
from outcry.node.api.sockets.interface import StreamSetup, StreamsInterface
from outcry.node.api.sockets.reader import Reader
from outcry.node.api.sockets.subscription import Subscription, Updates
from outcry.node.api.sockets.writer import CONTROL_FRAMES, Writer
from outcry.node.api.turns import Turns

RECEIVE_BYTES_MAX: Final = 16_384  # taken from the socket at a time
TURN_FRAMES_MAX: Final = 32  # of one stream; then other clients have their turn
CLOSING_BYTES_MAX: Final = 65_536  # dropped after our close frame; more ends the connection
PING_INTERVAL_S: Final = 20.0  # so a live client always says something
SILENT_TIMEOUT_S: Final = 60.0  # without a byte from the client: the connection is dropped
IDLE_TIMEOUT_S: Final = 300.0  # without subscriptions and messages: ends with 4009
QUIET_S_MIN: Final = 1.0  # a plain `ping` after so long a pause is answered by the host

_PING: Final = '{"op":"ping"}'  # the heartbeat of the trading page
_PONG: Final = b'{"type":"pong","id":null}'


class NodeLiveness:
    """Whether the node's main process runs. If it hangs, clients must get no pongs, and leave."""

    def __init__(self) -> None:
        self._until_s = math.inf
        self._waiting = trio.lowlevel.ParkingLot()

    def confirm(self, seconds: float) -> None:
        """Count the node as running for so long."""
        self._until_s = trio.current_time() + seconds
        self._waiting.unpark_all()

    async def wait(self) -> None:
        """Return as soon as the node counts as running."""
        if trio.current_time() > self._until_s:
            await self._waiting.park()


@dataclass(frozen=True)
class HostContext:
    """What all sockets of a host share."""

    streams: StreamsInterface
    unread: Shares
    bodies: Shares
    turns: Turns = field(default_factory=Turns)
    large: LargeUpdates = field(default_factory=LargeUpdates)
    liveness: NodeLiveness = field(default_factory=NodeLiveness)


class WebSocket:
    """An open stream. `due` has the changes that were published since its last `flush`."""

    def __init__(
        self, sock: socket.socket, setup: StreamSetup, context: HostContext, tasks: trio.Nursery
    ) -> None:
        self.socket, self.setup = sock, setup
        self._body = context.bodies.hold(setup.client)
        self.reader = Reader(self._body)
        self.outbox = Outbox(context.unread.hold(setup.client), context.large)
        self.writer = Writer(sock, self.outbox, context.unread.hold(setup.client), tasks)
        self._context = context
        self._message_s = trio.current_time()
        self._ping_s = self._message_s + PING_INTERVAL_S
        self.subscriptions: dict[bytes, Subscription] = {}
        self.due: list[Updates] = []

    def flush(self) -> None:
        """Number the changes that are due, and write all that is queued."""
        for updates in self.due:
            self.subscriptions[updates.head].take(updates)
        self.due.clear()
        self.writer.flush()

    def send(self, payload: bytes) -> None:
        """Send a text message, after the changes that were published before it."""
        self.flush()
        self.writer.offer(payload)
        self.writer.flush()

    def close(self) -> None:
        """Close this process' descriptor of the socket, and free what the stream holds."""
        self.writer.abort()
        self._body.release()
        trio.lowlevel.notify_closing(self.socket.fileno())
        self.socket.close()

    async def read(self) -> None:
        """Hand the client's messages to the node, until the client leaves."""
        if self.setup.request is not None:
            await self._take_text(self.setup.request)
        data, dropped = self.setup.unparsed or await self._receive(), 0
        while data and dropped <= CLOSING_BYTES_MAX:
            if not self.writer.is_open:
                dropped += len(data)
            else:
                await self._take(data)
            data = await self._receive()

    async def _receive(self) -> bytes:
        """The next bytes, when it is the client's turn; none if it has left, or stays silent."""
        silent_s = trio.current_time() + SILENT_TIMEOUT_S
        while trio.current_time() < silent_s:
            with trio.move_on_at(min(silent_s, self._run_timers())) as waiting:
                await trio.lowlevel.wait_readable(self.socket.fileno())
            if waiting.cancelled_caught:
                continue
            await self._context.turns.wait(self.setup.client)
            try:
                return self.socket.recv(RECEIVE_BYTES_MAX)
            except BlockingIOError:
                continue
            except OSError:
                break
        return b""

    def _run_timers(self) -> float:
        """Send a ping or close an idle stream, if that is due; return when to look again."""
        now_s = trio.current_time()
        if now_s >= self._ping_s:
            self._ping_s = now_s + PING_INTERVAL_S
            self.writer.send_raw(CONTROL_FRAMES.ping())
        if now_s < (idle_s := self._message_s + IDLE_TIMEOUT_S):
            return min(self._ping_s, idle_s)
        if not self.subscriptions:
            self.writer.end(StreamIdle(IDLE_TIMEOUT_S))
        return self._ping_s

    async def _take(self, data: bytes) -> None:
        """Handle frames in order; binary messages in a row share a call."""
        binary: list[bytes] = []
        for count, (kind, content) in enumerate(self.reader.parse(data), 1):
            if kind is Opcode.BINARY:
                binary.append(bytes(content))
            ends_turn = count % TURN_FRAMES_MAX == 0
            if ends_turn or kind is not Opcode.BINARY or len(content) > RECEIVE_BYTES_MAX:
                await self._take_binary(binary)
                binary = []
            if kind is Opcode.TEXT:
                await self._take_text(content)
            elif kind is Opcode.PING:
                await self._context.liveness.wait()
                self.writer.send_raw(CONTROL_FRAMES.pong(content))
            elif kind is Opcode.CLOSE:
                self.writer.close(*content)
            if not self.writer.is_open:
                return
            if ends_turn:
                await self._context.turns.wait(self.setup.client)
        await self._take_binary(binary)

    async def _take_binary(self, messages: list[bytes]) -> None:
        if messages:
            self._message_s = trio.current_time()
            await self._context.streams.take_binary(self.setup.number, messages)

    async def _take_text(self, text: str) -> None:
        before_s, self._message_s = self._message_s, trio.current_time()
        if text == _PING and self._message_s - before_s >= QUIET_S_MIN:
            await self._context.liveness.wait()
            self.send(_PONG)
        else:
            await self._context.streams.take_text(self.setup.number, text)
