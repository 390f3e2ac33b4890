"""One WebSocket to a node: messages in and out, and one exception for every way to end.

The task that wants a message reads it from the connection, so no message passes through a queue.
"""

from base64 import b64encode
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, suppress
from functools import partial
from typing import Any

import h11
import httpx
import msgspec
import trio
from wsproto import ConnectionType, WSConnection, events
from wsproto.frame_protocol import CloseReason
from wsproto.utilities import ProtocolError

from outcry.client.background import beside
from outcry.client.transport.http import ANSWER_BYTES_MAX, Nodes
from outcry.client.transport.trust import authorities, reason_of

MESSAGE_BYTES_MAX = ANSWER_BYTES_MAX  # a longer message ends the connection
CONNECT_TIMEOUT_S = 5.0  # for each of the handshakes of TCP, TLS and WebSocket
CLOSE_TIMEOUT_S = 1.0  # to write the close frame
HEARTBEAT_S = 2.5  # so often a node is asked whether it lives, and has as long to say so
HEARTBEAT_ALONE_S = 15.0  # the heartbeat if no other node can be asked

_PATH = "/v1/stream"
_PORTS = {"http": 80, "https": 443}
_ENDED = "the connection has ended"
_BROKEN = (OSError, trio.BrokenResourceError, trio.ClosedResourceError, ProtocolError)
_NOT_OPENED = (*_BROKEN, trio.TooSlowError, h11.ProtocolError, UnicodeError)


class SocketEnded(Exception):
    """The connection could not be made, or is over; the text says why."""


class Socket:
    """A WebSocket on which any task may send, and one receives.

    Errors of all methods: `SocketEnded`.
    """

    def __init__(self, tcp: trio.SocketStream) -> None:
        self._tcp = tcp
        self._stream: trio.abc.Stream = tcp
        self._protocol = WSConnection(ConnectionType.CLIENT)
        self._events: Iterator[events.Event] = iter(())
        self._message = bytearray()
        self._writing = trio.Lock()
        self._is_reading = False
        self._heard = trio.Event()
        self._reason = ""  # why it has ended

    async def send(self, value: Any) -> None:
        """Send `value` as JSON in one text frame."""
        await self._write(events.TextMessage(msgspec.json.encode(value).decode()))

    async def send_bytes(self, data: bytes) -> None:
        """Send one binary frame."""
        await self._write(events.BytesMessage(data))

    async def receive(self) -> bytes:
        """The next text message."""
        await trio.lowlevel.checkpoint_if_cancelled()
        while True:
            event = await self._next_event()
            if not isinstance(event, events.TextMessage):
                await self._on_other(event)
                continue
            self._heard.set()  # the pong may be behind many messages
            self._message += event.data.encode()
            if len(self._message) > MESSAGE_BYTES_MAX:
                raise self._end(f"a message has more than {MESSAGE_BYTES_MAX} bytes")
            if event.message_finished:
                whole, self._message = self._message, bytearray()
                return bytes(whole)

    async def _on_other(self, event: events.Event) -> None:
        match event:
            case events.Pong():
                self._heard.set()
            case events.Ping():
                await self._write(event.response())
            case events.CloseConnection():
                await self._close()
                raise SocketEnded(f"closed with {event.code} {event.reason or ''}")
            case _:
                raise self._end("a message is not text")

    async def _next_event(self) -> events.Event:
        self._is_reading = True
        try:
            while (event := next(self._events, None)) is None:
                if not (data := await self._stream.receive_some()):
                    raise self._end(_ENDED)
                self._protocol.receive_data(bytes(data))
                self._events = self._protocol.events()
        except _BROKEN as error:
            raise self._end(reason_of(error)) from None
        finally:
            self._is_reading = False
        return event

    async def _write(self, event: events.Event) -> None:
        await trio.lowlevel.checkpoint_if_cancelled()
        try:
            self._writing.acquire_nowait()  # saves a turn of the loop
        except trio.WouldBlock:
            await self._writing.acquire()
        try:
            await self._stream.send_all(self._protocol.send(event))
        except _BROKEN as error:
            raise self._end(reason_of(error)) from None
        except trio.Cancelled:  # no frame can follow a part of one
            self._end("a message could not be written in time")
            raise
        finally:
            self._writing.release()

    async def _shake_hands(self, url: httpx.URL, headers: dict[str, str], timeout_s: float) -> None:
        """Begin TLS and WebSocket. Errors: also `_NOT_OPENED` and `AuthoritiesUnreadable`."""
        if url.scheme == "https":
            trusted = httpx.create_ssl_context(authorities([str(url)]), trust_env=False)
            self._stream = trio.SSLStream(
                self._tcp, trusted, server_hostname=url.raw_host.decode(), https_compatible=True
            )
            with trio.fail_after(timeout_s):
                await self._stream.do_handshake()
        with trio.fail_after(timeout_s):
            await self._write(_request(url, headers))
            answer = await self._next_event()
        if isinstance(answer, events.RejectConnection):
            raise self._end(f"the stream was refused with status {answer.status_code}")

    async def _keep_alive(self, heartbeat_s: float) -> None:
        """End the connection if neither a pong nor a message comes while somebody reads."""
        with suppress(SocketEnded):
            while True:
                await trio.sleep(heartbeat_s)
                self._heard = trio.Event()
                with trio.move_on_after(heartbeat_s):
                    await self._write(events.Ping())
                    await self._heard.wait()
                if self._is_reading and not self._heard.is_set():
                    raise self._end("the node does not answer a heartbeat")

    async def _close(self) -> None:
        if not self._writing.locked():  # a write that is stuck has to end now
            with trio.move_on_after(CLOSE_TIMEOUT_S) as closing, suppress(SocketEnded):
                closing.shield = True
                await self._write(events.CloseConnection(CloseReason.NORMAL_CLOSURE))
        self._end(_ENDED)

    def _end(self, reason: str) -> SocketEnded:
        """Close the connection, which wakes all who wait for it; they get the first reason."""
        self._reason = self._reason or reason
        self._tcp.socket.close()
        return SocketEnded(self._reason)


@asynccontextmanager
async def open_socket(nodes: Nodes) -> AsyncIterator[Socket]:
    """A WebSocket to /v1/stream of the node that is asked first.

    It has ended when the node sends neither a pong nor a message soon after a heartbeat.
    Errors: `SocketEnded`. An exception of the body comes out as itself, not in a group.
    """
    heartbeat_s = HEARTBEAT_S if len(nodes.endpoints) > 1 else HEARTBEAT_ALONE_S
    endpoint, timeout_s = nodes.endpoints[0], min(CONNECT_TIMEOUT_S, heartbeat_s)
    try:
        url = httpx.URL(endpoint + _PATH)
        socket = await _connect(url, nodes.authorization(endpoint, _PATH), timeout_s)
    except httpx.InvalidURL:  # what it says may hold a part of a key
        raise SocketEnded("not an address") from None
    except _NOT_OPENED as error:
        raise SocketEnded(reason_of(error)) from None
    try:
        async with beside(partial(socket._keep_alive, heartbeat_s)):
            yield socket
    except OSError as error:
        raise SocketEnded(reason_of(error)) from None
    except BaseExceptionGroup as group:  # such as a cancellation at the instant of the end
        _, others = group.split(SocketEnded)
        raise _only(others or group) from None
    finally:
        await socket._close()


def _only(group: BaseExceptionGroup[BaseException]) -> BaseException:
    """The exception in a group, if there is only one."""
    inner: BaseException = group
    while isinstance(inner, BaseExceptionGroup) and len(inner.exceptions) == 1:
        inner = inner.exceptions[0]
    return inner


async def _connect(url: httpx.URL, headers: dict[str, str], timeout_s: float) -> Socket:
    with trio.fail_after(timeout_s):
        tcp = await trio.open_tcp_stream(url.raw_host.decode(), url.port or _PORTS[url.scheme])
    with ExitStack() as unless_opened:
        unless_opened.enter_context(tcp.socket)
        socket = Socket(tcp)
        await socket._shake_hands(url, headers, timeout_s)
        unless_opened.pop_all()
    return socket


def _request(url: httpx.URL, headers: dict[str, str]) -> events.Request:
    """The request for an upgrade. As in httpx, a password in the address replaces a token."""
    fields = httpx.Headers({"User-Agent": "outcry", **headers})
    if url.username or url.password:
        credentials = b64encode(f"{url.username}:{url.password}".encode())
        fields["Authorization"] = f"Basic {credentials.decode()}"
    return events.Request(url.netloc.decode(), url.raw_path.decode(), extra_headers=fields.raw)
