"""WebSocket /v1/stream: subscriptions and submissions over one connection.

    -> {"op": "subscribe", "channel": "trades", "market": "BTC-USD", "id": 1}
    <- {"type": "snapshot", "channel": "trades", "market": "BTC-USD", "id": 1, ...}

A request that is refused gets an error message, and the stream goes on, up to a bound. A stream
that reads more slowly than updates come is cut off: it can begin again from snapshots. Nothing
here ever waits for a client but the task that writes to it. Binary messages carry envelopes: see
`node.api.pipeline`.
"""

from collections import Counter
from collections.abc import Mapping
from contextlib import nullcontext
from dataclasses import dataclass
from typing import Any, Final

import msgspec
import structlog
import trio
from starlette.websockets import WebSocket, WebSocketDisconnect

from outcry.node.api import faults
from outcry.node.api.allowance import refused
from outcry.node.api.connection import AT_ONCE_BYTES_MAX, connection_of
from outcry.node.api.hub import Hub, Subscription
from outcry.node.api.integers import Integers, form_in, written
from outcry.node.api.middleware import Middleware, client_of
from outcry.node.api.outbox import LargeUpdates, Outbox
from outcry.node.api.pipeline.batching import Batcher
from outcry.node.api.pipeline.shortcut import divert_binary, text_frame
from outcry.node.api.pipeline.submissions import BinarySubmit, Submissions, push_outcomes
from outcry.node.api.refusals import refusal_of
from outcry.node.api.route import JSON, MSGPACK, Services, read_body
from outcry.node.api.routes.envelopes import submit_many
from outcry.node.api.shares import Shares
from outcry.node.api.texts import unhexed
from outcry.node.api.topics import (
    ErrorMessage,
    Ping,
    PongMessage,
    ReceiptsMessage,
    Request,
    RequestId,
    Submit,
    Subscribe,
    Topic,
    Unsubscribe,
    UnsubscribedMessage,
    id_of,
    topic_of,
)
from outcry.node.execution.feed import BlockUpdate
from outcry.node.faults import BadRequest, NotReady, TooManyRequests
from outcry.primitives.faults import RemoteFault

log = structlog.get_logger(__name__)

STREAMS_MAX: Final = 256  # of all clients; more: refused with E412 or E487 before they begin
SUBSCRIPTIONS_MAX: Final = 64  # more on one stream: refused with E481
MESSAGES_PER_SECOND_MAX: Final = 200  # more text messages on one stream: refused with E429
FAULTS_MAX: Final = 50  # refused messages; then the stream ends with 4029
IDLE_TIMEOUT_S: Final = 300.0  # without subscriptions and messages: ends with 4009
OPERATION_DEADLINE_S: Final = 10.0  # an answer that takes longer: E491
CLOSE_REASON_BYTES_MAX: Final = 123  # RFC 6455 section 5.5: the rest of the sentence is cut off

CLOSE_CODES: Final[Mapping[str, int]] = {
    NotReady.code: 1001,
    faults.TooSlow.code: 4008,
    faults.StreamIdle.code: 4009,
    faults.TooManyFaults.code: 4029,
    "E484": 1013,
    "E490": 1011,
}

_PAGE: Final = "docs/programming/api.md"
_encode = msgspec.json.Encoder().encode


@dataclass(frozen=True)
class StreamStatistics:
    """WebSocket streams.

    streams          open streams
    topics           different subscriptions at this moment
    subscriptions    subscriptions of all streams at this moment
    changes          updates that were sent to subscribers, since start
    feeds_lost       times since start that the node missed updates and closed all streams
    received         messages of clients since start
    ended            streams that ended since start, by code; "client" if the client closed it
    """

    streams: int
    topics: int
    subscriptions: int
    changes: int
    feeds_lost: int
    received: int
    ended: Mapping[str, int]


class Streams:
    """All streams of a node."""

    def __init__(self, services: Services, hub: Hub, middleware: Middleware) -> None:
        self._services = services
        self._hub = hub
        self._middleware = middleware
        self._shares = Shares("streams", STREAMS_MAX)
        self._large = LargeUpdates()
        self._open: set[_Stream] = set()
        self._received = 0
        self._ended: Counter[str] = Counter()
        self.batcher = Batcher(services.node, middleware)

    async def serve(self, websocket: WebSocket) -> None:
        """One stream, from the handshake to its end."""
        client = client_of(websocket.scope)
        allowed, standing = self._services.allowance.spend_request(client)
        try:
            if not allowed:
                raise refused(standing, "requests")
            integers = form_in(websocket.scope["query_string"])
        except RemoteFault as refusal:
            await websocket.send_denial_response(self._middleware.refuse(refusal))
            return
        with self._shares.hold(client) as held:
            if held.more():
                await self._serve_admitted(websocket, client, integers)
                return
            has_some = self._shares.of(client)
            fault = faults.ShareUsed("streams") if has_some else faults.TooManyStreams(STREAMS_MAX)
        await websocket.send_denial_response(self._middleware.refuse(fault))

    async def _serve_admitted(self, websocket: WebSocket, client: str, integers: Integers) -> None:
        outbox = Outbox(self._services.unread.hold(client), self._large)
        shared = self._services, self._hub, self._middleware, self.batcher
        stream = _Stream(websocket, outbox, integers, *shared)
        self._open.add(stream)
        try:
            with divert_binary(websocket.scope, stream.take_binary):
                await stream.run()
        except WebSocketDisconnect:
            pass
        finally:
            self._open.discard(stream)
            self._received += stream.received
            self._ended[outbox.ending.code if outbox.ending else "client"] += 1

    def push_outcomes(self, block: BlockUpdate) -> None:
        """Tell streams of the envelopes in a block that they follow."""
        push_outcomes(self._services.node, block, (stream.submissions for stream in self._open))

    def stop(self) -> None:
        """End all streams: the node stops."""
        for stream in list(self._open):
            stream.outbox.end(NotReady("this node is stopping; connect to another one"))

    def statistics(self) -> StreamStatistics:
        hub = self._hub.statistics()
        return StreamStatistics(
            streams=len(self._open),
            topics=hub.topics,
            subscriptions=hub.subscriptions,
            changes=hub.changes,
            feeds_lost=hub.feeds_lost,
            received=self._received + sum(stream.received for stream in self._open),
            ended=dict(self._ended),
        )


class _Stream:
    """One connection: a task that reads, one that writes, and an outbox between them."""

    def __init__(
        self,
        websocket: WebSocket,
        outbox: Outbox,
        integers: Integers,
        services: Services,
        hub: Hub,
        middleware: Middleware,
        batcher: Batcher,
    ) -> None:
        self._websocket = websocket
        self.outbox = outbox
        self._client = client_of(websocket.scope)
        self._integers = integers
        self._connection = connection_of(websocket.scope)
        self._services = services
        self._hub = hub
        self._middleware = middleware
        self._subscriptions: dict[Topic, Subscription] = {}
        self._second = 0
        self._in_second = 0
        self._faults = 0
        self.received = 0
        self.submissions = Submissions(services, batcher, self._client, self._say)

    async def run(self) -> None:
        """From the handshake until the client leaves, or the outbox ends."""
        try:
            await self._websocket.accept()
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._write, nursery.cancel_scope)
                await self._read()
                nursery.cancel_scope.cancel()
        finally:
            for subscription in self._subscriptions.values():
                self._hub.leave(subscription)
            self.submissions.close()
            self.outbox.clear()

    # The tasks

    async def _write(self, scope: trio.CancelScope) -> None:
        while (payload := await self.outbox.take()) is not None:
            await self._connection.turn()  # a block has news for all streams at once
            await self._websocket.send_text(payload.decode())
        if (ending := self.outbox.ending) is not None:
            reason = f"{ending.code}: {ending.sentence}".encode()
            await self._websocket.close(
                CLOSE_CODES.get(ending.code, 1011),
                reason[:CLOSE_REASON_BYTES_MAX].decode(errors="ignore"),
            )
        scope.cancel()

    async def _read(self) -> None:
        while True:
            received = self.received
            with trio.move_on_after(IDLE_TIMEOUT_S) as waiting:
                message = await self._websocket.receive()
            if waiting.cancelled_caught:
                if not self._subscriptions and self.received == received:
                    self.outbox.end(faults.StreamIdle(IDLE_TIMEOUT_S))
                continue
            if message["type"] == "websocket.disconnect":
                return
            self.received += 1
            with self._connection.busy():
                await self._take(message["text"])

    async def take_binary(self, data: bytes) -> None:
        """Queue the envelopes of a binary message, or refuse it."""
        if self.outbox.ending is not None:
            return
        self.received += 1
        request = None
        try:
            request = read_body(MSGPACK, BinarySubmit, data, page=_PAGE)
            await self.submissions.take(request)
        except RemoteFault as fault:
            self._refuse(fault, None if request is None else request.id)

    async def _take(self, text: str) -> None:
        """Answer one message of the client."""
        request: Any = None
        try:
            self._count_message()
            data = text.encode(errors="surrogatepass")
            request = read_body(JSON, Request, data, page=_PAGE)
            with trio.move_on_after(OPERATION_DEADLINE_S):
                await self._answer(request)
                return
            raise faults.DeadlinePassed(OPERATION_DEADLINE_S)
        except RemoteFault as fault:
            self._refuse(fault, id_of(text) if request is None else request.id)
        except Exception as error:  # guard: a mistake in one operation must not end the node
            self._middleware.log_mistakes.exception(type(error).__name__, op=type(request).__name__)
            self._refuse(self._middleware.count_mistake(), None if request is None else request.id)

    def _count_message(self) -> None:
        """Count one incoming message against the stream's rate limit.

        Errors: `TooManyRequests`.
        """
        second = int(trio.current_time())
        if second != self._second:
            self._second, self._in_second = second, 0
        self._in_second += 1
        if self._in_second > MESSAGES_PER_SECOND_MAX:
            raise TooManyRequests(
                f"a stream takes at most {MESSAGES_PER_SECOND_MAX} messages a second; send more "
                "slowly"
            )

    def _say(self, message: msgspec.Struct) -> None:
        payload = written(_encode(message), self._integers)
        may_pass = self.outbox.is_idle and len(payload) <= AT_ONCE_BYTES_MAX
        if not (may_pass and self._connection.send_at_once(text_frame(payload))):
            self.outbox.offer(payload)

    def _refuse(self, fault: RemoteFault, request: RequestId) -> None:
        self._say(ErrorMessage(request, refusal_of(fault)))
        self._faults += 1
        if self._faults >= FAULTS_MAX:
            self.outbox.end(faults.TooManyFaults(FAULTS_MAX))

    # The operations

    async def _answer(self, request: Request) -> None:
        if isinstance(request, Subscribe):
            await self._subscribe(request)
        elif isinstance(request, Unsubscribe):
            self._unsubscribe(request)
        elif isinstance(request, Ping):
            self._say(PongMessage(request.id))
        else:
            await self._submit(request)

    async def _subscribe(self, request: Subscribe) -> None:
        """Subscribe to a topic and send its snapshot.

        Errors: `BadRequest`, `UnknownMarket`, `TooManySubscriptions`, or any error from building
        the snapshot.
        """
        topic = self._topic(request)
        if topic in self._subscriptions:
            raise BadRequest(
                "this stream already has that subscription; to get a new snapshot, unsubscribe "
                "first"
            )
        if len(self._subscriptions) >= SUBSCRIPTIONS_MAX:
            raise faults.TooManySubscriptions(SUBSCRIPTIONS_MAX)
        computing = self._services.allowance.computing_depth
        async with computing(self._client) if topic.channel == "book" else nullcontext():
            self._subscriptions[topic] = await self._hub.subscribe(
                topic, self.outbox, request.id, self._integers
            )

    def _unsubscribe(self, request: Unsubscribe) -> None:
        """End a subscription and acknowledge the request.

        Errors: `BadRequest`, `UnknownMarket`, `NotSubscribed`.
        """
        topic = self._topic(request)
        subscription = self._subscriptions.pop(topic, None)
        if subscription is None:
            raise faults.NotSubscribed
        self._hub.leave(subscription)
        self._say(UnsubscribedMessage(**topic.fields(), id=request.id))

    async def _submit(self, request: Submit) -> None:
        """Submit envelopes and reply with their receipts.

        Errors: `BadRequest`, `TooManyRequests`.
        """
        wires = [unhexed(text) for text in request.envelopes]
        found = await submit_many(self._services, self._client, wires)
        self._say(ReceiptsMessage(request.id, found.results))

    def _topic(self, request: Subscribe | Unsubscribe) -> Topic:
        node = self._services.node
        return topic_of(request, node.exchange, node.chat)
