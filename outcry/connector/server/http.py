"""Serves the REST API, and hands upgraded connections to their sessions."""

import math
import re
from functools import lru_cache
from http import HTTPStatus
from typing import Any, NamedTuple, cast
from urllib.parse import parse_qsl

import h11
import msgspec
import trio

from outcry.client.logs import get_logger
from outcry.connector.api import check_time_unit
from outcry.connector.errors import ApiError, Code
from outcry.connector.server.dispatch import Dispatcher, Request
from outcry.connector.server.sessions import serve_socket
from outcry.connector.server.websocket import WebSocket

log = get_logger(__name__)

CONNECTIONS_MAX = 512  # further ones are closed at once
REQUEST_BYTES_MAX = 65_536  # of head and body together; a larger request is refused
PARAMETERS_ITEMS_MAX = 64  # more are refused
IDLE_S_MAX = 300.0  # from one whole request to the next; then the connection is closed
KNOWN_HEADERS_ITEMS_MAX = 64  # others are parsed again
ROUTE_CHARS_MAX = 80  # of an unknown route; its error leaves out the rest

_REQUEST_LINE = re.compile(rb"(GET|POST|PUT|DELETE) (/[!-~]*) HTTP/1\.1\r\n")
_HEAD_END = b"\r\n\r\n"
_MALFORMED = f"Send a valid request of HTTP/1.1, unchunked and within {REQUEST_BYTES_MAX} bytes."
_LOOPBACK = re.compile(rb"(127\.0\.0\.1|localhost)(:[0-9]{1,5})?", re.IGNORECASE)
_SIGNATURE = re.compile(r"&signature=[^&]*|^signature=[^&]*&?")
_BROKEN = (trio.BrokenResourceError, trio.TooSlowError)
_RESPONSE = (
    b"HTTP/1.1 %d %b\r\nContent-Type: application/json\r\nContent-Length: %d\r\n"
    b"Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n%b\r\n%b"
)


class _Headers(NamedTuple):
    fields: list[tuple[bytes, bytes]]
    api_key: str
    length: int  # of the body
    is_upgrade: bool
    is_last: bool  # whether the client closes the connection afterwards


class Server:
    """Serves the connections of all bots."""

    def __init__(self, dispatcher: Dispatcher) -> None:
        self._dispatcher = dispatcher
        self._connections = 0

    async def serve(self, stream: trio.SocketStream) -> None:
        """Answer the requests of one connection, until it ends."""
        self._connections += 1
        try:
            if self._connections <= CONNECTIONS_MAX:
                with trio.move_on_after(IDLE_S_MAX) as scope:
                    await self._converse(stream, scope)
        except* _BROKEN:
            pass
        except* Exception:  # guard: one connection must not end all others
            log.exception("connection_failed")
        finally:
            self._connections -= 1

    async def _converse(self, stream: trio.SocketStream, scope: trio.CancelScope) -> None:
        unread = bytearray()
        try:
            while request := await _receive(stream, unread):
                method, path, query, headers, body = request
                if headers.is_upgrade:
                    socket = WebSocket(stream, headers.fields, bytes(unread))
                    scope.deadline = math.inf
                    await serve_socket(self._dispatcher, socket, path, _parameters(query))
                    return
                scope.deadline = trio.current_time() + IDLE_S_MAX
                status, result = await self._answer(method, path, (query, body), headers.api_key)
                await stream.send_all(_response(status, result, is_last=headers.is_last))
                if headers.is_last:
                    return
        except ApiError as error:
            scope.deadline = trio.current_time() + IDLE_S_MAX
            await stream.send_all(_response(error.code.status, error.body(), is_last=True))

    async def _answer(
        self, method: str, path: str, parts: tuple[str, str], api_key: str
    ) -> tuple[int, Any]:
        """Return the status and the result for a request with this query and body."""
        dispatcher, route = self._dispatcher, f"{method} {path}"
        try:
            if (handler := dispatcher.api.routes.get(route)) is None:
                words = f"Outcry does not support {route[:ROUTE_CHARS_MAX]}."
                raise ApiError(Code.UNSUPPORTED, words)
            payload = "".join(_SIGNATURE.sub("", part) for part in parts)
            request = Request(_parameters("&".join(parts)), api_key, [payload])
            return HTTPStatus.OK, await dispatcher.call(dispatcher.context(path), handler, request)
        except ApiError as error:
            return error.code.status, error.body()


async def _receive(
    stream: trio.SocketStream, unread: bytearray
) -> tuple[str, str, str, _Headers, str] | None:
    """Take a request's method, path, query, headers and body; None if the client has left."""
    while True:
        head, blank, rest = bytes(unread).partition(_HEAD_END)
        if blank:
            if (line := _REQUEST_LINE.match(head)) is None:
                raise ApiError(Code.ILLEGAL_CHARACTERS, _MALFORMED)
            headers = _read_headers(head[line.end() :])
            if len(rest) >= headers.length:
                unread[:] = rest[headers.length :]
                path, _, query = line[2].decode().partition("?")
                body = rest[: headers.length].decode("latin-1")
                return line[1].decode(), path, query, headers, body
        if len(unread) >= REQUEST_BYTES_MAX:
            raise ApiError(Code.ILLEGAL_CHARACTERS, _MALFORMED)
        if not (data := await stream.receive_some(REQUEST_BYTES_MAX - len(unread))):
            return None
        unread += data


@lru_cache(KNOWN_HEADERS_ITEMS_MAX)
def _read_headers(lines: bytes) -> _Headers:
    """Check the headers of a request. Bots repeat theirs. Errors: `ApiError`."""
    parser = h11.Connection(h11.SERVER, REQUEST_BYTES_MAX)
    parser.receive_data(b"GET / HTTP/1.1\r\n" + lines + _HEAD_END)
    try:
        fields = list(cast(h11.Request, parser.next_event()).headers)
    except h11.RemoteProtocolError:
        raise ApiError(Code.ILLEGAL_CHARACTERS, _MALFORMED) from None
    headers = dict(fields)
    if b"transfer-encoding" in headers or parser.trailing_data[0]:
        raise ApiError(Code.ILLEGAL_CHARACTERS, _MALFORMED)
    _check_origin(headers)
    check_time_unit(headers.get(b"x-mbx-time-unit", b"").decode("latin-1"))
    return _Headers(
        fields,
        api_key=headers.get(b"x-mbx-apikey", b"").decode("latin-1"),
        length=int(headers.get(b"content-length", 0)),
        is_upgrade=headers.get(b"upgrade", b"").lower() == b"websocket",
        is_last=b"close" in headers.get(b"connection", b"").lower(),
    )


def _check_origin(headers: dict[bytes, bytes]) -> None:
    """Refuse what a web page can send, also through a name that it has pointed at this machine.

    Some WebSocket libraries name the server itself as their origin.
    """
    host = headers.get(b"host", b"")
    own = b"http://" + host
    is_from_page = headers.get(b"sec-fetch-site", b"none") != b"none"
    if not _LOOPBACK.fullmatch(host) or headers.get(b"origin", own) != own or is_from_page:
        raise ApiError(Code.UNAUTHORIZED, "The connector serves only programs, at 127.0.0.1.")


def _parameters(text: str) -> dict[str, str]:
    try:
        pairs = parse_qsl(text, keep_blank_values=True, max_num_fields=PARAMETERS_ITEMS_MAX)
    except ValueError:
        words = "Too many parameters sent for this endpoint."
        raise ApiError(Code.DUPLICATE_PARAMETER, words) from None
    if len(parameters := dict(pairs)) < len(pairs):
        raise ApiError(Code.DUPLICATE_PARAMETER)
    return parameters


def _response(status: int, result: Any, *, is_last: bool) -> bytes:
    body, phrase = msgspec.json.encode(result), HTTPStatus(status).phrase.encode()
    closing = b"Connection: close\r\n" if is_last else b""
    return _RESPONSE % (status, phrase, len(body), closing, body)
