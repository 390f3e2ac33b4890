"""Sends envelopes as binary messages of a stream, on which the node also pushes their outcomes.

It is only a cheaper way to a receipt. If there is no stream, or it brings no receipt, the caller
sends the same bytes by HTTP, with all its rules for retries and failover.
"""

from dataclasses import dataclass, field
from itertools import count
from typing import Any

import msgspec
import trio

from outcry.client.background import beside
from outcry.client.faults import Unanswered
from outcry.client.logs import get_logger
from outcry.client.transport.http import ATTEMPT_TIMEOUT_S, PATIENCE_S, Nodes
from outcry.client.transport.websocket import Socket, SocketEnded, open_socket
from outcry.client.views import EnvelopeView

log = get_logger(__name__)

FOLLOWED_ITEMS_MAX = 1_024  # the outcomes of older envelopes are polled for
OUTCOME_S_MAX = 3.0  # an outcome that is not pushed so long after the envelope is polled for
RECONNECT_S = 1.0  # the pause after a stream has ended, or could not be opened
UNSUPPORTED_S = 300.0  # the pause after a node took no binary messages

_IN_DOUBT = ("E490", "E491", "E496")  # the node may have taken the envelope all the same


class _Result(msgspec.Struct):
    receipt: dict[str, Any] | None = None
    error: dict[str, Any] = {}


class _Message(_Result):
    """The fields of the messages `receipts`, `outcomes` and `error`."""

    id: int | None = None
    results: list[_Result] = []
    envelopes: list[EnvelopeView] = []


_decode = msgspec.json.Decoder(_Message).decode


@dataclass(slots=True)
class _Request:
    """An envelope on the stream. Each event is also set if its value will never come."""

    deadline_s: float  # of its outcome
    result: _Result | None = None
    answered: trio.Event = field(default_factory=trio.Event)
    outcome: EnvelopeView | None = None
    ended: trio.Event = field(default_factory=trio.Event)


class Pipeline:
    """A stream for envelopes to the node that is asked first, for as long as `run` runs."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._socket: Socket | None = None
        self._connection = trio.CancelScope()
        self._wanted = trio.Event()
        self._ids = count()
        self._unanswered: dict[int, _Request] = {}
        self._followed: dict[str, _Request] = {}
        self._endpoint = ""
        self._token: str | None = None  # the last one that the stream was given

    async def submit(self, wire: bytes, identity: bytes) -> dict[str, Any] | None:
        """The unchecked receipt for an envelope; None if it was not sent, or was refused.

        Errors: `Unanswered` if the node may have taken it.
        """
        self._wanted.set()
        if self._endpoint != self._nodes.endpoints[0]:
            self._connection.cancel()
        if self._socket is None or self._connection.cancel_called:
            return None
        name = "0x" + identity.hex()
        if earlier := self._followed.pop(name, None):
            earlier.ended.set()
        request = self._followed[name] = _Request(trio.current_time() + OUTCOME_S_MAX)
        if len(self._followed) > FOLLOWED_ITEMS_MAX:
            self._followed.pop(next(iter(self._followed))).ended.set()
        await self._ask(self._socket, wire, request)
        if request.result is not None and request.result.receipt is not None:
            return request.result.receipt
        request.ended.set()
        if request.result is None or request.result.error.get("code") in _IN_DOUBT:
            raise Unanswered("the stream brought no receipt")
        return None

    async def _ask(self, socket: Socket, wire: bytes, request: _Request) -> None:
        number, connection = next(self._ids), self._connection
        self._unanswered[number] = request
        patience_s = PATIENCE_S[0] if len(self._nodes.endpoints) > 1 else ATTEMPT_TIMEOUT_S
        try:
            with trio.fail_after(patience_s):
                await self._sign_in(socket)
                await socket.send_bytes(msgspec.msgpack.encode([number, [wire], True]))
                await request.answered.wait()
        except (SocketEnded, trio.TooSlowError):
            self._nodes.demote(self._endpoint)
        finally:
            del self._unanswered[number]
            if request.result is None:  # perhaps only a part of the message was written
                connection.cancel()

    async def _sign_in(self, socket: Socket) -> None:
        """Pass on a token that is newer than the stream. A refusal harms no envelope."""
        token = self._nodes.tokens.get(self._endpoint)
        if token is not None and token != self._token:
            self._token = token
            await socket.send({"op": "sign_in", "token": token, "id": next(self._ids)})

    async def outcome(self, identity: bytes, until_s: float) -> EnvelopeView | None:
        """An envelope's status after its turn; None if the node does not push it in time."""
        request = self._followed.get("0x" + identity.hex())
        if request is None:
            return None
        if until_s < request.deadline_s:
            with trio.move_on_at(until_s):
                await request.ended.wait()
        else:
            await request.ended.wait()
        return request.outcome

    async def _expire(self) -> None:
        """End requests at their deadlines. A timer for each joined call would cost far more."""
        while True:
            now_s = trio.current_time()
            next_s = now_s + OUTCOME_S_MAX
            for request in self._followed.values():
                if request.deadline_s <= now_s:
                    request.ended.set()
                elif not request.ended.is_set():
                    next_s = min(next_s, request.deadline_s)
            await trio.sleep_until(next_s)

    async def run(self) -> None:
        """Open a stream, and a new one when an envelope finds none, until cancelled."""
        while True:
            self._endpoint, pause_s = self._nodes.endpoints[0], RECONNECT_S
            try:
                with trio.CancelScope() as self._connection:
                    async with open_socket(self._nodes) as socket, beside(self._expire):
                        await self._read(socket)
                        pause_s = UNSUPPORTED_S
            except Exception as error:  # noqa: BLE001  # guard: orders go on by HTTP
                log.info("pipeline_lost", reason=repr(error))
            self._wanted = trio.Event()
            await trio.sleep(pause_s)
            await self._wanted.wait()

    async def _read(self, socket: Socket) -> None:
        """Hand out answers. Returns if the node cannot read requests, as in releases before 0.3."""
        self._socket, self._token = socket, None
        try:
            while not (message := _decode(await socket.receive())).error or message.id is not None:
                self._dispatch(message)
            for request in self._unanswered.values():
                request.result = request.result or message
        finally:
            self._socket = None
            for request in self._followed.values():
                request.answered.set()
                request.ended.set()

    def _dispatch(self, message: _Message) -> None:
        if message.id in self._unanswered:
            request = self._unanswered[message.id]
            request.result = message.results[0] if message.results else message
            request.answered.set()
        for outcome in message.envelopes:
            if followed := self._followed.get(outcome.id):
                followed.outcome = outcome
                followed.ended.set()
