"""Serving the API on a TCP port: anycorn's HTTP protocol, under our own bounds.

    url = await nursery.start(serve_api, node, "127.0.0.1", 0)    # "http://127.0.0.1:54321"

Connections are accepted here rather than by anycorn, because each runs under its own guard (one
that fails never touches another), each client has its share of them (`node.api.shares`), and their
writes end (`node.api.connection`). Cancel the task to stop: streams are closed with code 1001
first.
"""

import os
from collections.abc import AsyncIterator, Iterator
from contextlib import ExitStack, asynccontextmanager, suppress
from dataclasses import dataclass
from http import HTTPStatus
from socket import socket
from typing import Any, Final, cast

import anyio
import msgspec
import structlog
import trio
from anycorn.app_wrappers import ASGIWrapper
from anycorn.config import Config
from anycorn.logging import Logger
from anycorn.tcp_server import TCPServer
from anycorn.typing import ConnectionState
from anycorn.worker_context import WorkerContext
from starlette.types import ASGIApp

from outcry.answers.node import Refused
from outcry.node.api.allowance import client_key
from outcry.node.api.application import build_application
from outcry.node.api.connection import AHEAD_BYTES_MAX, CONNECTION_KEY, Connection
from outcry.node.api.listening import EXHAUSTED, Arrival, Listener, open_listeners
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.origins import SHARING
from outcry.node.api.outbox import UNREAD_BYTES_MAX
from outcry.node.api.posts import Posts, Shortcut
from outcry.node.api.proxies import Proxies
from outcry.node.api.refusals import headers_of, refusal_of
from outcry.node.api.route import JSON
from outcry.node.api.shares import Held, Shares, SharesStatistics
from outcry.node.api.sockets.upgrade import SERVER_KEY
from outcry.node.api.starting import no_node_yet
from outcry.node.api.turns import Turns
from outcry.node.config import ApiSection
from outcry.node.descriptors import open_files_max
from outcry.node.directory import EMPTY, Directory
from outcry.node.faults import PortTaken, RequestFault
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.node.telemetry.repetition import Repeated, flush_repeated

log = structlog.get_logger(__name__)

CONNECTIONS_MAX: Final = 1_536  # of all clients; more: answered with E412 or E494, and closed
OPEN_FILES_SHARE: Final = 2  # connections take this part of the process' files: here, half of them
TURNED_AWAY_CONNECTIONS_MAX: Final = 32  # at once that are told why; others are closed at once
TURNED_AWAY_TIMEOUT_S: Final = 0.5  # then they are closed, whether it was read or not
TURNED_AWAY_READS_MAX: Final = 2  # of what they sent; likewise
EXHAUSTED_PAUSE_S: Final = 0.1  # without a free file descriptor newcomers wait in the kernel
HEADERS_BYTES_MAX: Final = 16_384  # larger: 431
REQUESTS_PER_CONNECTION_MAX: Final = 100_000  # then it is closed after the answer
APP_EVENTS_MAX: Final = 2  # chunks waiting for the application; more wait unread
LAST_WORDS_S: Final = 0.5  # for those who came before the node did, if they have not asked yet
STOP_GRACE_S: Final = 1.0  # requests that run when the server stops get this long


@dataclass(frozen=True)
class ServerStatistics:
    """Connections of clients.

    connections    open connections
    accepted       connections since start
    turned_away    connections refused since start, because there were too many
    timed_out      connections closed since start, because the client did not read
    exhausted      times since start that the process had no file descriptor left for a connection
    guarded        connections that ended because of a defect of the node, since start
    shares         how clients share the connections
    """

    connections: int
    accepted: int
    turned_away: int
    timed_out: int
    exhausted: int
    guarded: int
    shares: SharesStatistics


_COUNTED: Final = ("accepted", "turned_away", "timed_out", "exhausted", "guarded")
_SHOWN: Final = Shown(frozenset({*_COUNTED, "refused"}))


class _ServerLog(Logger):
    """What anycorn has to say, in our log: only what is wrong; requests are not logged."""

    def __init__(self, config: Config) -> None:
        super().__init__(config)
        self.log_server = Repeated("http_server", logger=log)

    async def warning(self, message: str, *args: Any, **_options: Any) -> None:
        self.log_server.log(message, told=message % args if args else message)

    async def error(self, message: str, *args: Any, **_options: Any) -> None:
        self.log_server.log(message, told=message % args if args else message)

    async def exception(self, message: str, *args: Any, **_options: Any) -> None:
        self.log_server.exception(message, told=message % args if args else message)

    async def info(self, message: str, *args: Any, **options: Any) -> None:
        """Not logged: it is what clients do wrong, and they hear of it."""


def _configuration() -> Config:
    config = Config()
    config.accesslog = None
    config.errorlog = None
    config.logger_class = _ServerLog
    config.include_server_header = False
    config.h11_max_incomplete_size = HEADERS_BYTES_MAX
    config.keep_alive_max_requests = REQUESTS_PER_CONNECTION_MAX
    config.max_app_queue_size = APP_EVENTS_MAX
    config.websocket_max_message_size = AHEAD_BYTES_MAX  # held until the socket is taken
    return config


class _Idle:
    """In the place of anycorn's task that ends connections without requests: a deadline, instead of
    a task for each request."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    async def restart(self, _tasks: Any, _end: Any) -> None:
        """The last request is answered, or there was none yet."""
        self._connection.expect_request()

    async def stop(self) -> None:
        """A request has begun."""
        self._connection.request_begins()


class Server:
    """Accepts connections for one application."""

    def __init__(
        self,
        application: ASGIApp,
        proxies: Proxies,
        unread: Shares,
        last_words_s: float = 0.0,
        posts: Posts | None = None,
    ) -> None:
        """`unread` is the room for what waits to be read by clients; who has come before the server
        stops may still ask for `last_words_s`. `posts` answers some requests in its place."""
        self._app = ASGIWrapper(cast(Any, application))
        self._proxies = proxies
        self._unread = unread
        self._turns = Turns()
        self._last_words_s = last_words_s
        self._posts = posts
        self._config = _configuration()
        self._context = WorkerContext(None)
        connections_max = min(CONNECTIONS_MAX, open_files_max() // OPEN_FILES_SHARE)
        self._shares = Shares("connections", connections_max)
        self._live: set[Connection] = set()
        self._connections: trio.Nursery | None = None
        self._opened = trio.Event()
        self._stopping = trio.Event()
        self._left = trio.Event()
        self._leaving = 0
        self._counts = dict.fromkeys(_COUNTED, 0)
        self.log_exhausted = Repeated("connections_wait", logger=log)
        self.log_failed = Repeated("connection_failed", logger=log)
        self._logs = (
            self.log_exhausted,
            self.log_failed,
            cast(_ServerLog, self._config.log).log_server,
        )

    async def serve(self, listeners: list[Listener]) -> None:
        """Serve until cancelled; then requests get a little time."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._hold_connections)
            nursery.start_soon(flush_repeated, self._logs)
            try:
                await self._opened.wait()
                async with trio.open_nursery() as accepting:
                    for listener in listeners:
                        accepting.start_soon(self._accept, listener)
            finally:
                self._stopping.set()

    async def _hold_connections(self) -> None:
        """The nursery of all connections: it outlives a cancellation by STOP_GRACE_S."""
        async with trio.open_nursery() as connections:
            connections.cancel_scope.shield = True
            connections.start_soon(self._turns.run)
            self._connections = connections
            self._opened.set()
            await self._stopping.wait()
            await self._wait_for_clients(self._last_words_s)
            await self._context.terminated.set()
            for connection in self._live:
                connection.finish()
            await self._wait_for_clients(STOP_GRACE_S)
            for connection in list(self._live):
                connection.abort()
            connections.cancel_scope.cancel()

    async def _wait_for_clients(self, seconds: float) -> None:
        with trio.move_on_after(seconds):
            while self._live:
                await self._left.wait()

    async def _accept(self, listener: Listener) -> None:
        """Take connections as they come. Without a free file descriptor they wait."""
        while True:
            try:
                for arrival in await listener.arrivals():
                    self._admit(arrival)
            except OSError as error:
                if error.errno not in EXHAUSTED:
                    raise
                self._counts["exhausted"] += 1
                self.log_exhausted.log(error.errno, reason=os.strerror(error.errno))
                await trio.sleep(EXHAUSTED_PAUSE_S)

    def _admit(self, arrival: Arrival) -> None:
        """Serve a connection if its client has room, or turn it away; too many of those at a time
        are closed at once."""
        assert self._connections is not None
        self._counts["accepted"] += 1
        client = self._client_of(arrival)
        held = self._shares.hold(client)
        if held.more():
            self._connections.start_soon(self._serve_one, arrival.sock, client, held)
            return
        self._counts["turned_away"] += 1
        if self._leaving < TURNED_AWAY_CONNECTIONS_MAX:
            self._leaving += 1
            self._connections.start_soon(self._turn_away, arrival.sock, client)
        else:
            arrival.sock.close()

    def metrics(self) -> Iterator[Metric]:
        yield from from_statistics("outcry_api_server", self.statistics(), _SHOWN)

    def statistics(self) -> ServerStatistics:
        return ServerStatistics(len(self._live), **self._counts, shares=self._shares.statistics())

    def _connection(self, sock: socket, client: str) -> Connection:
        stream = trio.SocketStream(trio.socket.from_stdlib_socket(sock))
        return Connection(stream, client, self._unread, self._turns)

    async def _serve_one(self, sock: socket, client: str, held: Held) -> None:
        """Serve one connection; whatever happens in it stays in it."""
        connection = self._connection(sock, client)
        try:
            with held:
                await self._serve_admitted(connection)
        except* UnicodeDecodeError:
            pass  # a header of a WebSocket's request is not ASCII: its connection ends unanswered
        except* Exception as group:  # guard: one connection must not end the others
            self._counts["guarded"] += 1
            self.log_failed.exception(type(group.exceptions[0]).__name__)
        finally:
            connection.abort()
            self._counts["timed_out"] += connection.timed_out

    async def _serve_admitted(self, connection: Connection) -> None:
        state = ConnectionState({CONNECTION_KEY: connection})
        server = TCPServer(self._app, self._config, self._context, state, connection)  # type: ignore[arg-type]
        state[SERVER_KEY] = server
        server.idle_task = cast(Any, _Idle(connection))
        if self._posts is not None:
            connection.first = Shortcut(self._posts, server, connection).take
        if self._context.terminated.is_set():
            connection.finish()
        self._live.add(connection)
        try:
            with connection.scope:
                await server.run()
        finally:
            vars(server).clear()  # it and its protocol hold each other, and what the client sent
            connection.first = None
            self._live.discard(connection)
            self._left.set()
            self._left = trio.Event()

    async def _turn_away(self, sock: socket, client: str) -> None:
        """Say in one write why this connection is not served, and let the client read it.

        Some of what it has sent is read: if a connection is closed over unread bytes, it is reset,
        and the answer lost.
        """
        connection = self._connection(sock, client)
        try:
            with (
                trio.move_on_after(TURNED_AWAY_TIMEOUT_S),
                suppress(anyio.BrokenResourceError, anyio.ClosedResourceError, anyio.EndOfStream),
            ):
                await connection.send(_refusal(self._shares.refusal(client)))
                await connection.send_eof()
                for _ in range(TURNED_AWAY_READS_MAX):
                    await connection.receive()
        finally:
            self._leaving -= 1
            connection.abort()

    def _client_of(self, arrival: Arrival) -> str:
        """Whose share a connection is part of. Those of a trusted proxy are of many clients: each
        counts alone."""
        host = arrival.host
        return f"{host}:{arrival.port}" if self._proxies.trusts(host) else client_key(host)


def _refusal(fault: RequestFault) -> bytes:
    """An answer to a connection of which no request is read: it may be that of a page."""
    body = msgspec.json.encode(Refused(refusal_of(fault)))
    fields = {
        **headers_of(fault),
        **{name.decode(): value.decode() for name, value in SHARING},
        "content-type": JSON,
        "content-length": str(len(body)),
        "connection": "close",
    }
    status = HTTPStatus(fault.status)
    lines = [f"HTTP/1.1 {status} {status.phrase}", *(f"{k}: {v}" for k, v in fields.items())]
    return "\r\n".join(lines).encode() + b"\r\n\r\n" + body


class Port:
    """The API's TCP port, whichever application answers there at present."""

    def __init__(self, listeners: list[Listener], url: str, directory: Directory) -> None:
        self._directory = directory
        self._listeners = listeners
        self._turn = trio.Lock()
        self.url = url

    @asynccontextmanager
    async def starting(self, api: ApiSection) -> AsyncIterator[trio.CancelScope]:
        """Answer that there is no node yet, until the scope is cancelled or the block ends."""
        unread = Shares("unread bytes", UNREAD_BYTES_MAX)
        server = Server(no_node_yet, Proxies(api.proxies), unread, LAST_WORDS_S)
        scope = trio.CancelScope()

        async def serve() -> None:
            with scope:
                await self._serve(server)

        async with trio.open_nursery() as nursery:
            nursery.start_soon(serve)
            yield scope
            scope.cancel()

    async def serve(
        self, node: NodeInterface, *, task_status: Any = trio.TASK_STATUS_IGNORED
    ) -> None:
        """Serve the API of `node` until cancelled; reports the URL."""
        application = build_application(node, self._directory)
        server = Server(
            application, application.proxies, application.unread, posts=application.posts
        )
        application.sources.append(server.metrics)
        async with trio.open_nursery() as nursery:
            await nursery.start(application.run)
            nursery.start_soon(self._serve, server)
            log.info("api_listening", url=self.url)
            task_status.started(self.url)

    async def serve_other(self, application: ASGIApp, proxies: Proxies) -> None:
        """Serve an application that is not a node's until cancelled."""
        await self._serve(Server(application, proxies, Shares("unread bytes", UNREAD_BYTES_MAX)))

    async def _serve(self, server: Server) -> None:
        """One server at a time; connections wait in the kernel for the next one."""
        async with self._turn:
            await server.serve(self._listeners)


@asynccontextmanager
async def open_port(host: str, port: int, directory: Directory = EMPTY) -> AsyncIterator[Port]:
    """Listen on a port until the end of the block. Errors: `PortTaken`."""
    try:
        listeners = await open_listeners(host, port)
    except OSError as error:
        raise PortTaken(host, port, error.strerror or str(error)) from None
    with ExitStack() as stack:
        for listener in listeners:
            stack.callback(listener.close)
        yield Port(listeners, _url(host, listeners[0].port), directory)


async def serve_api(
    node: NodeInterface,
    host: str,
    port: int,
    directory: Directory = EMPTY,
    *,
    task_status: Any = trio.TASK_STATUS_IGNORED,
) -> None:
    """Serve the API of `node` until cancelled; reports the URL, also for port 0.

    Errors: `PortTaken`.
    """
    async with open_port(host, port, directory) as opened:
        await opened.serve(node, task_status=task_status)


def _url(host: str, port: int) -> str:
    return f"http://[{host}]:{port}" if ":" in host else f"http://{host}:{port}"
