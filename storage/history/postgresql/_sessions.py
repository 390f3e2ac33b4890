"""Connections to the server: opened on demand, with timeouts, and dropped after any failure."""

import select
import socket
import ssl
import struct
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from threading import Lock, Semaphore
from typing import Any, Final

from pg8000.exceptions import DatabaseError, InterfaceError
from pg8000.native import Connection
from scramp import ScramException

from outcry.primitives.faults import Fault
from outcry.storage._database import READER_WAIT_MS_MAX
from outcry.storage.faults import (
    HistoryUnusable,
    IndexContradiction,
    QueriesBusy,
    QueryInvalid,
    QueryTooSlow,
)
from outcry.storage.history.database import NO_HEIGHT, Values
from outcry.storage.history.postgresql._dialect import TEXT_OID, unescaped, with_rows, with_values
from outcry.storage.history.postgresql.url import DatabaseUrl

CONNECT_S_MAX: Final = 2  # for each answer of the server while a connection is opened
RECONNECT_PAUSE_S: Final = 1  # after a failure to connect, callers get the same fault at once
_ANSWER_MARGIN_S: Final = 1  # a server that is silent so long after a statement's timeout is away
_CANCELLED: Final = "57014"
_VALUE_CLASS: Final = "22"
_CONSTRAINT_CLASS: Final = "23"
# The driver raises the last three if the other side does not speak PostgreSQL's protocol.
_FAILURES: Final = (InterfaceError, ScramException, OSError, KeyError, ValueError, struct.error)
# Every statement has an index, which the planner has to use even while its statistics are old.
_SETTINGS: Final = """SET statement_timeout = {0}; SET idle_in_transaction_session_timeout = {0};
    SET enable_seqscan = off; SET enable_bitmapscan = off; SET jit = off; SET bytea_output = hex;
    SET default_transaction_isolation = 'read committed'"""


class Session:
    """One connection. Errors of all methods: `HistoryUnusable`, `QueryTooSlow`.

    `height` is one that the history has had during this session. A server that loses transactions
    also ends its sessions, so it remains valid.
    """

    def __init__(self, url: DatabaseUrl, statement_ms_max: int) -> None:
        self._url = url
        self._statement_ms_max = statement_ms_max
        self.height = NO_HEIGHT
        self.is_read_only = True
        self.has_tables = False
        with self._named_faults():
            self._connection = _connect(url)
            self._connection.register_in_adapter(TEXT_OID, unescaped)
            self._socket: socket.socket = self._connection._usock  # the driver has no accessor
            if self._socket.family != socket.AF_UNIX:
                self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.limit(statement_ms_max)

    def limit(self, statement_ms_max: int) -> None:
        """Set the timeout of the following statements."""
        self.execute(_SETTINGS.format(statement_ms_max))
        self._socket.settimeout(statement_ms_max / 1_000 + _ANSWER_MARGIN_S)

    def execute(self, sql: str, values: Values = ()) -> list[Any]:
        """See `Transaction`."""
        statement = with_values(sql, values)
        with self._named_faults():
            if statement.values:
                return _rows(self._connection.execute_unnamed(*statement))
            return _rows(self._connection.execute_simple(statement.sql))

    def execute_rows(self, sql: str, rows: Sequence[Sequence[Any]]) -> list[Any]:
        """See `Transaction`."""
        if not rows:
            return []
        statement = with_rows(sql, rows)
        with self._named_faults():
            return _rows(self._connection.execute_unnamed(*statement))

    def has_ended(self) -> bool:
        """Whether the server has closed this idle session."""
        poller = select.poll()
        poller.register(self._socket, select.POLLIN)
        return bool(poller.poll(0))

    def interrupt(self) -> None:
        """Make the statement of another thread fail at once."""
        with suppress(OSError):
            socket.socket.shutdown(self._socket, socket.SHUT_RDWR)  # leaves TLS to that thread

    def close(self) -> None:
        """Close the connection without waiting, which undoes an open transaction."""
        with suppress(*_FAILURES):
            self._socket.setblocking(False)
            self._connection.close()

    @contextmanager
    def _named_faults(self) -> Iterator[None]:
        try:
            yield
        except DatabaseError as error:
            raise self._refusal(error.args[0].get("C", ""), error.args[0].get("M", "")) from None
        except _FAILURES as error:
            raise HistoryUnusable(str(self._url), str(error.__cause__ or error)) from None

    def _refusal(self, state: str, message: str) -> Fault:
        if state == _CANCELLED and self.is_read_only:
            return QueryTooSlow(self._statement_ms_max)
        if state.startswith(_VALUE_CLASS) and self.height > NO_HEIGHT:  # only queries set it
            return QueryInvalid("a value is out of range; choose a number below 2^63")
        if state.startswith(_CONSTRAINT_CLASS):
            return IndexContradiction(message)
        return HistoryUnusable(str(self._url), message)


class SessionPool:
    """Up to `size` sessions for concurrent threads."""

    def __init__(self, url: DatabaseUrl, size: int, statement_ms_max: int) -> None:
        self._url = url
        self._statement_ms_max = statement_ms_max
        self._free = Semaphore(size)
        self._lock = Lock()
        self._idle: list[Session] = []
        self._busy: set[Session] = set()
        self._is_closed = False
        self._failure, self._retry_at = "", 0.0

    @contextmanager
    def session(self) -> Iterator[Session]:
        """Lend a session. Errors: `HistoryUnusable`, `QueriesBusy`."""
        if not self._free.acquire(timeout=READER_WAIT_MS_MAX / 1_000):
            raise QueriesBusy(READER_WAIT_MS_MAX)
        try:
            session, is_reusable = self._take_idle() or self._open(), False
            try:
                with self._lock:
                    if self._is_closed:
                        raise HistoryUnusable(str(self._url), "the node has closed it")
                    self._busy.add(session)
                yield session
                is_reusable = True
            finally:
                with self._lock:
                    self._busy.discard(session)
                    if is_reusable and not self._is_closed:
                        self._idle.append(session)
                    else:
                        session.close()
        finally:
            self._free.release()

    def _take_idle(self) -> Session | None:
        with self._lock:
            while self._idle and self._idle[-1].has_ended():
                self._idle.pop().close()
            return self._idle.pop() if self._idle else None

    def _open(self) -> Session:
        if time.monotonic() < self._retry_at:
            raise HistoryUnusable(str(self._url), self._failure)
        try:
            return Session(self._url, self._statement_ms_max)
        except HistoryUnusable as fault:
            self._failure, self._retry_at = fault.why, time.monotonic() + RECONNECT_PAUSE_S
            raise

    def close(self) -> None:
        """End all sessions without waiting for the server."""
        with self._lock:
            self._is_closed = True
            for session in self._busy:
                session.interrupt()
            while self._idle:
                self._idle.pop().close()


def _rows(result: Any) -> list[Any]:
    return list(map(tuple, result.rows or ()))


def _connect(url: DatabaseUrl) -> Any:
    password = url.password
    if url.password_file:
        password = Path(url.password_file).read_text("utf-8", "replace").rstrip("\r\n")
    return Connection(
        url.user,
        host=url.host,
        port=url.port,
        unix_sock=f"{url.host}/.s.PGSQL.{url.port}" if url.host.startswith("/") else None,
        database=url.database,
        password=password,
        ssl_context=_tls(url),
        timeout=CONNECT_S_MAX,
        application_name="outcry",
        startup_params={"client_encoding": "UTF8"},
    )


def _tls(url: DatabaseUrl) -> ssl.SSLContext | bool:
    if url.sslmode != "verify-full":
        return url.sslmode == "require"
    try:
        return ssl.create_default_context(cafile=url.sslrootcert or None)
    except OSError as error:
        raise HistoryUnusable(str(url), f"{url.sslrootcert}: {error.strerror}") from None
