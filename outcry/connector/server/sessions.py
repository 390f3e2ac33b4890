"""Bots' WebSocket sessions: subscriptions to streams, or requests of the WebSocket API."""

import re
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from itertools import count
from typing import Any
from urllib.parse import unquote, urlencode

import msgspec
import trio
from wsproto.frame_protocol import CloseReason

from outcry.client.orders.switch import SIGNS_OF_LIFE
from outcry.connector.api import (
    NAME_CHARS_MAX,
    Json,
    Security,
    Send,
    check_time_unit,
    now_ms,
    unknown,
)
from outcry.connector.errors import ApiError, Code
from outcry.connector.server.dispatch import Dispatcher, Request, as_api_error
from outcry.connector.server.websocket import WebSocket
from outcry.primitives.codec import UNDECODABLE

STREAMS_ITEMS_MAX = 1_024  # of one socket, as at Binance; more are refused
REQUESTS_ITEMS_MAX = 1_024  # under way on one socket; then it is not read further
REQUEST_S_MAX = 300.0  # for a request with many steps; then the socket is closed
PING_S_MAX = 20.0  # between two pings, by which clients tell a quiet socket from a dead one

_API_PATHS = ("/ws-api/v3", "/ws-fapi/v1")
_STREAM_PREFIXES = frozenset({"", "stream", "fstream", "public", "market", "private", "ws"})
_SOCKET_PARAMETERS = frozenset({"streams", "listenKey", "timeUnit", "returnRateLimits"})
_SINCE = re.compile(r"/since/([0-9]{1,15})(/.*)")

Source = Callable[[Send], Awaitable[None]]


class _Call(msgspec.Struct):
    method: str
    id: int | str | None = None
    params: dict[str, Any] | list[str] | None = None


class _Event(msgspec.Struct):
    time_ms: int = msgspec.field(name="E")


_decode = msgspec.json.Decoder(_Call, float_hook=str).decode
_decode_event = msgspec.json.Decoder(_Event).decode


async def serve_socket(
    dispatcher: Dispatcher, socket: WebSocket, path: str, query: dict[str, str]
) -> None:
    """Serve a socket until it is closed.

    If the path begins with /since/TIME, earlier user data is left out. A bot that reads its history
    when it starts would count the events twice that its previous run has missed.

    Errors: `ApiError` in place of the handshake.
    """
    check_time_unit(query.get("timeUnit", ""))
    for name in sorted(query.keys() - _SOCKET_PARAMETERS):
        raise unknown(name)
    since_ms = 0
    if prefixed := _SINCE.fullmatch(path):
        since_ms, path = int(prefixed[1]), prefixed[2]
    if path.rstrip("/") in _API_PATHS:
        await _ApiSession(dispatcher, socket, path).run(since_ms)
    else:
        await _StreamSession(dispatcher, socket, path, query).run(since_ms)


class _Session(ABC):
    """A socket with its subscriptions."""

    _nursery: trio.Nursery
    _since_ms: int

    def __init__(self, dispatcher: Dispatcher, socket: WebSocket, path: str) -> None:
        self._dispatcher = dispatcher
        self._socket = socket
        self._context = dispatcher.context(path)
        self._first_sources: dict[str, Source] = {}
        self._subscriptions: dict[str, trio.CancelScope] = {}
        self._room = trio.Semaphore(REQUESTS_ITEMS_MAX)
        self._has_user_data = False

    @abstractmethod
    async def _result(self, call: _Call) -> Any:
        """Carry out a call. Errors: `ApiError`."""

    @abstractmethod
    def _wrap(self, name: str, event: object) -> object:
        """Return the message for an event of the subscription `name`."""

    def _status(self, _status: int) -> Json:
        """Return the fields with which an answer tells its HTTP status."""
        return {}

    async def run(self, since_ms: int) -> None:
        self._since_ms = since_ms
        async with trio.open_nursery() as self._nursery:
            await self._subscribe(self._first_sources)
            self._nursery.start_soon(self._read)
            self._nursery.start_soon(self._keep_pinging)
            await self._socket.write()
            self._nursery.cancel_scope.cancel()

    async def _read(self) -> None:
        while (message := await self._socket.receive()) is not None:
            await self._room.acquire()
            await self._nursery.start(self._answer, message)  # so calls begin in their order

    async def _answer(self, message: bytes, task_status: Any) -> None:
        task_status.started()
        call = _Call("")
        try:
            call = _read_call(message)
            with trio.fail_after(REQUEST_S_MAX):
                answer = self._status(200) | {"result": await self._result(call)}
        except ApiError as error:
            answer = self._status(error.code.status) | {"error": error.body()}
        await self._socket.send({"id": call.id} | answer)
        self._room.release()

    async def _keep_pinging(self) -> None:
        switch = self._context.switch
        pause_s = min(switch.silence_s / SIGNS_OF_LIFE or PING_S_MAX, PING_S_MAX)
        while True:
            await trio.sleep(pause_s)
            self._socket.ping(switch.note_life if self._has_user_data else lambda: None)

    async def _subscribe(self, sources: dict[str, Source]) -> None:
        """Start the streams that do not run yet. Their events follow the answer to this call."""
        answered = trio.Event()
        for name, source in sources.items():
            if name not in self._subscriptions:
                self._subscriptions[name] = scope = trio.CancelScope()
                await self._nursery.start(self._stream, name, source, scope, answered)
        answered.set()

    def _unsubscribe(self, names: list[str]) -> None:
        for name in self._subscriptions.keys() & names:
            self._subscriptions.pop(name).cancel()

    async def _stream(
        self,
        name: str,
        source: Source,
        scope: trio.CancelScope,
        answered: trio.Event,
        task_status: Any,
    ) -> None:
        async def send(event: object) -> None:
            if not answered.is_set():
                await answered.wait()
            await self._socket.send(self._wrap(name, event))

        task_status.started()
        try:
            with scope:
                await source(send)
        except Exception as error:  # noqa: BLE001  # guard: the bot reconnects
            self._socket.close(CloseReason.INTERNAL_ERROR, str(as_api_error(error, self._context)))

    async def _user_data(self, name: str, send: Send) -> None:
        feed = self._context.feed
        self._has_user_data = True
        with feed.subscribe() as cursor:
            sent = cursor.received
            try:
                while True:
                    batch = await feed.read(sent)
                    for _, event in batch:
                        if not self._since_ms or _decode_event(event).time_ms >= self._since_ms:
                            await send(msgspec.Raw(event))
                    sent = batch[-1][0]
                    self._socket.ping(partial(feed.acknowledge, cursor, sent))
                    await trio.lowlevel.checkpoint()
            finally:
                if name not in self._subscriptions:  # the bot has unsubscribed
                    self._has_user_data = False
                    feed.forget(cursor)


class _StreamSession(_Session):
    """A socket for streams, which its address names or the bot subscribes to."""

    def __init__(
        self, dispatcher: Dispatcher, socket: WebSocket, path: str, query: dict[str, str]
    ) -> None:
        super().__init__(dispatcher, socket, path)
        self._is_combined = path.rstrip("/").endswith("/stream")
        named = "/".join([unquote(path), query.get("streams", ""), query.get("listenKey", "")])
        names = [name for name in named.split("/") if name not in _STREAM_PREFIXES]
        # ccxt numbers its sockets in their addresses.
        self._first_sources = self._sources([name for name in names if not name.isdecimal()])

    async def _result(self, call: _Call) -> Any:
        match call.method, call.params:
            case "SUBSCRIBE", list(names):
                await self._subscribe(self._sources(names))
            case "UNSUBSCRIBE", list(names):
                self._unsubscribe(names)
            case "LIST_SUBSCRIPTIONS", _:
                return list(self._subscriptions)
            case _:
                raise _unsupported(call)
        return None

    def _wrap(self, name: str, event: object) -> object:
        return {"stream": name, "data": event} if self._is_combined else event

    def _sources(self, names: list[str]) -> dict[str, Source]:
        if len(self._subscriptions.keys() | names) > STREAMS_ITEMS_MAX:
            raise ApiError(Code.TOO_MANY_REQUESTS, f"A socket has {STREAMS_ITEMS_MAX} streams.")
        return {name: self._source(name) for name in names}

    def _source(self, name: str) -> Source:
        if not name.isalnum():
            return self._dispatcher.api.find_stream(self._context, name)
        self._context.check_listen_key(name)
        return partial(self._user_data, name)


class _ApiSession(_Session):
    """A socket for the WebSocket API, which can also carry the user data stream."""

    def __init__(self, dispatcher: Dispatcher, socket: WebSocket, path: str) -> None:
        super().__init__(dispatcher, socket, path)
        self._connected_ms = now_ms()
        self._logged_on_ms: int | None = None
        self._subscription_ids = count()

    async def _result(self, call: _Call) -> Any:
        dispatcher, request = self._dispatcher, self._request(call)
        method = call.method.removeprefix("v3/")
        if handler := dispatcher.api.methods.get((self._context.is_futures, method)):
            return await dispatcher.call(self._context, handler, request)
        match method:
            case "session.logon":
                dispatcher.authenticate(request, Security.SIGNATURE)
                self._logged_on_ms = now_ms()
            case "session.logout":
                self._logged_on_ms = None
                self._unsubscribe(list(self._subscriptions))
            case "session.status":
                pass
            case "session.subscriptions":
                return [{"subscriptionId": int(name)} for name in self._subscriptions]
            case "userDataStream.subscribe" | "userDataStream.subscribe.signature":
                if not request.is_logged_on:
                    dispatcher.authenticate(request, Security.SIGNATURE)
                name = next(iter(self._subscriptions), "") or str(next(self._subscription_ids))
                await self._subscribe({name: partial(self._user_data, name)})
                return {"subscriptionId": int(name)}
            case "userDataStream.unsubscribe":
                self._unsubscribe(list(self._subscriptions))
                return {}
            case _:
                raise _unsupported(call)
        return {
            "apiKey": dispatcher.credentials.api_key if self._logged_on_ms else None,
            "authorizedSince": self._logged_on_ms,
            "connectedSince": self._connected_ms,
            "returnRateLimits": False,
            "serverTime": now_ms(),
            "userDataStream": bool(self._subscriptions),
        }

    def _wrap(self, name: str, event: object) -> object:
        return {"subscriptionId": int(name), "event": event}

    def _status(self, status: int) -> Json:
        return {"status": status}

    def _request(self, call: _Call) -> Request:
        if isinstance(call.params, list):
            raise ApiError(Code.BAD_JSON)
        given = {name: _text(value) for name, value in (call.params or {}).items()}
        signed = sorted(pair for pair in given.items() if pair[0] != "signature")
        given.pop("returnRateLimits", None)
        is_logged_on = self._logged_on_ms is not None and "signature" not in given
        return Request(given, given.get("apiKey", ""), _payloads(signed), is_logged_on, call.id)


def _read_call(message: bytes) -> _Call:
    try:
        return _decode(message)
    except UNDECODABLE:
        raise ApiError(Code.BAD_JSON) from None


def _text(value: object) -> str:
    return value if isinstance(value, str) else msgspec.json.encode(value).decode()


def _payloads(pairs: list[tuple[str, str]]) -> Iterator[str]:
    """Yield what a client may have signed: some escape the values, and others do not."""
    yield "&".join(map("=".join, pairs))
    yield urlencode(pairs)


def _unsupported(call: _Call) -> ApiError:
    words = f"Outcry does not support this call of '{call.method[:NAME_CHARS_MAX]}'."
    return ApiError(Code.UNSUPPORTED, words)
