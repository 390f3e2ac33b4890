"""The outgoing stream of frames to one validator."""

from collections.abc import Awaitable, Callable
from typing import Final

import structlog
import trio
from libp2p.abc import INetStream

from outcry.p2p.faults import OutboxFull
from outcry.p2p.frames import Message, encode_frame
from outcry.p2p.limits import Limits
from outcry.p2p.outbox import Outbox
from outcry.p2p.peers import Peer
from outcry.p2p.transport import streams
from outcry.p2p.transport.dialler import RECONNECT_DELAY_MS_MIN, STABLE_MS, BackOff
from outcry.primitives.faults import RemoteFault

HEARTBEAT_MS: Final = 2_000  # an idle stream carries an empty frame this often

log = structlog.get_logger(__name__)


class Link:
    """A link to a validator: an outbox, the task that opens its stream, and two ways to send.

    `flush` sends at once what fits into one packet, which is nearly everything. The task sends the
    rest, waiting for its turn and for credit, and heartbeats.

    A link that stops or overflows resets its stream, and leaves the connection whole.
    """

    def __init__(
        self,
        peer: Peer,
        limits: Limits,
        open_stream: Callable[[Peer], Awaitable[INetStream]],
        announce: Callable[[Peer], None],
    ) -> None:
        self.peer = peer
        self.outbox = Outbox(limits.outbox_messages_max, limits.outbox_bytes_max)
        self.ended = trio.Event()
        self._open_stream = open_stream
        self._announce = announce
        self._back_off = BackOff()
        self._stopping = trio.Event()
        self._writing: trio.CancelScope | None = None
        self._free: INetStream | None = None  # what `flush` may write to
        self._called = trio.Event()  # the link's own task has to write
        self._sent_s = 0.0
        self._idle: trio.CancelScope | None = None
        self._retry: trio.CancelScope | None = None
        self._retry_from_s = 0.0

    def send(self, kind: int, payload: bytes) -> bool:
        """Queue one message; False when the stream is down or has just been dropped."""
        if not self.peer.linked:
            self.peer.drop("not_linked")
            return False
        if self.outbox.put(kind, payload):
            return True
        waiting = self.outbox.statistics()
        self.peer.refuse(OutboxFull(waiting.messages, waiting.bytes))
        given_up = self._down()
        if self._writing is not None:
            self._writing.cancel()
        self.peer.drop("outbox_full", 1 + given_up)
        return False

    def stop(self) -> None:
        """End the stream and the task for good; what waits is dropped as "not_validator"."""
        self.peer.drop("not_validator", self._down())
        self._stopping.set()
        self._called.set()
        for waiting in (self._idle, self._retry):
            if waiting is not None:
                waiting.cancel()

    def hurry(self) -> None:
        """Forget past failures: try again RECONNECT_DELAY_MS_MIN after the last one."""
        self._back_off.reset()
        if self._retry is not None:
            self._retry.deadline = min(self._retry.deadline, self._retry_from_s)

    def _down(self) -> int:
        """Take nothing more; returns how many messages were given up."""
        self.peer.linked = False
        return self.outbox.clear()

    async def keep_open(self) -> None:
        """Open the stream whenever a connection stands and write what waits, until stopped."""
        while not self._stopping.is_set():
            with trio.CancelScope() as self._idle:
                await self.peer.joined.wait()
            self._idle = None
            if self._stopping.is_set():
                return
            opened_at = trio.current_time()
            try:
                await self._run_once()
            except RemoteFault as fault:
                self.peer.refuse(fault)
            except streams.STREAM_ERRORS as error:
                self.peer.failed(error)
                log.debug("link_lost", peer=self.peer.text, error=repr(error))
            if trio.current_time() - opened_at >= STABLE_MS / 1_000:
                self._back_off.reset()
            if not self._stopping.is_set():
                await self._wait_to_retry()

    async def _wait_to_retry(self) -> None:
        self._retry_from_s = trio.current_time() + RECONNECT_DELAY_MS_MIN / 1_000
        with trio.move_on_after(self._back_off.next_s()) as self._retry:
            await self.peer.lost.wait()
        self._retry = None

    async def _run_once(self) -> None:
        stream = await self._open_stream(self.peer)
        failure: Exception | None = None
        try:
            if self._stopping.is_set():
                return
            self.outbox.clear()
            self._called = trio.Event()
            self._sent_s = trio.current_time()
            self.peer.linked = True
            self._announce(self.peer)
            log.debug("link_up", peer=self.peer.text, validator=self.peer.validator)
            async with trio.open_nursery() as nursery:
                self._writing = nursery.cancel_scope
                over = trio.Event()
                nursery.start_soon(self._watch_end, stream, over)
                nursery.start_soon(self._reset_when_stopped, stream)
                failure = await self._write(stream, over)
                nursery.cancel_scope.cancel()
        finally:
            self._writing = self._free = None
            self.peer.drop("link_lost", self._down())
            await streams.reset(stream)
        if failure is not None:
            raise failure

    async def _watch_end(self, stream: INetStream, over: trio.Event) -> None:
        """Tell the writer when the other end goes: it never sends on this stream."""
        reader = streams.CreditReader(stream)
        try:
            while await reader.receive_some():
                pass
        except (RemoteFault, *streams.STREAM_ERRORS) as error:
            self.peer.failed(error)
        over.set()
        self._called.set()

    async def _reset_when_stopped(self, stream: INetStream) -> None:
        """Free a writer that waits for credit which may never come."""
        await self._stopping.wait()
        await streams.reset(stream)

    def flush(self) -> None:
        """Send what waits in this turn, or have the link's own task do it."""
        if self._free is None or not self.outbox:
            return
        if not streams.can_write(self._free, self.outbox.frame_bytes):
            self._called.set()
            return
        messages = self.outbox.take()
        frame = encode_frame(messages)
        streams.write_now(self._free, frame)
        self._count(frame, messages)

    async def _write(self, stream: INetStream, over: trio.Event) -> Exception | None:
        """Write what `flush` leaves until the stream is over (None) or that fails; returns why."""
        outbox, peer = self.outbox, self.peer
        while True:
            await self._wait_for_work(stream)
            if over.is_set() or self._stopping.is_set():
                return None
            messages = outbox.take()
            frame = encode_frame(messages)
            try:
                await streams.send_all(stream, frame)
            except (RemoteFault, *streams.STREAM_ERRORS) as error:
                stopped = self._stopping.is_set()
                peer.drop("not_validator" if stopped else "link_lost", len(messages))
                return None if stopped else error
            self._count(frame, messages)

    async def _wait_for_work(self, stream: INetStream) -> None:
        """Leave the stream to `flush` until that cannot send, or nothing was sent for long."""
        if self.outbox:
            return
        self._free = stream
        while not self._called.is_set():
            due_s = self._sent_s + HEARTBEAT_MS / 1_000
            if trio.current_time() >= due_s:
                break
            with trio.CancelScope(deadline=due_s):
                await self._called.wait()
        self._free = None
        self._called = trio.Event()

    def _count(self, frame: bytes, messages: list[Message]) -> None:
        self._sent_s = trio.current_time()
        self.peer.frames_out += 1
        self.peer.sent(len(frame), len(messages))
