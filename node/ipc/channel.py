"""Calls between two processes over a socket pair, typed by protocol classes.

    channel.serve(ExecutionInterface)(listener)        # in one process
    execution = channel.proxy(ExecutionInterface)      # in the other
    await channel.run()                                # in both, until the other end closes

An async method is a *call*: it runs in a task of the other process, is cancelled with its caller,
and returns or raises. A plain method is a *notice*: nobody waits for it, and it is handled before
anything that was sent after it. All messages of one turn of the event loop leave in one write.
"""

import inspect
import itertools
import socket
import struct
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from typing import Any, TypeVar, cast

import trio

from outcry.node.faults import ProcessStuck
from outcry.node.ipc.encoding import decode, encode

UNSENT_BYTES_MAX = 4 << 20  # more: calls wait, and droppable notices are dropped
OVERDUE_NOTICES_MAX = 100_000  # other notices beyond that; more: the node stops with E883
READ_BYTES_MAX = 1 << 18  # then other tasks have their turn

_LENGTH = struct.Struct("<I")
_NOTICE, _CALL, _CANCEL, _RETURN, _RAISE = range(5)
_DROPPABLE: set[object] = set()
_UNHURRIED: set[object] = set()

T = TypeVar("T")


def droppable(method: T) -> T:
    """Mark a notice that is dropped while the other process is far behind with reading."""
    _DROPPABLE.add(method)
    return method


def unhurried(method: T) -> T:
    """Mark a notice that wakes nobody: it leaves with the next message, such as a ping's reply."""
    _UNHURRIED.add(method)
    return method


@dataclass(slots=True)
class _Reply:
    arrived: trio.Event = field(default_factory=trio.Event)
    kind: int = _RETURN
    value: Any = None


class _Proxy:
    """An object of the other process; it can be the key of a dict."""


def _methods(interface: object) -> Iterator[Callable[..., Any]]:
    found = inspect.getmembers(interface, inspect.isfunction)
    return (method for name, method in found if not name.startswith("_"))


def _stop_node() -> None:
    raise ProcessStuck("one process of this node no longer reads what the other sends")


class Channel:
    """One process' end of a socket pair. Calls under way are bounded by those who make them."""

    def __init__(self, end: socket.socket, on_stuck: Callable[[], None] = _stop_node) -> None:
        end.setblocking(False)
        self._socket = end
        self._on_stuck = on_stuck
        self._handlers: dict[str, Callable[..., Any]] = {}
        self._numbers = itertools.count()
        self._awaited: dict[int, _Reply] = {}
        self._running: dict[int, trio.CancelScope] = {}
        self._unsent = bytearray()
        self._overdue = 0
        self._writer = trio.lowlevel.ParkingLot()
        self._callers = trio.lowlevel.ParkingLot()

    def serve(self, interface: Callable[..., T]) -> Callable[[T], None]:
        """Take the object whose methods the other process may call, those of a protocol class.

        It is given in a second call, so that its type is checked against the protocol.
        """
        return partial(self._serve, interface)

    def _serve(self, interface: object, target: object) -> None:
        for method in _methods(interface):
            self._handlers[method.__qualname__] = getattr(target, method.__name__)

    def proxy(self, interface: Callable[..., T]) -> T:
        """The object that the other process serves under a protocol class."""
        proxy = _Proxy()
        for method in _methods(interface):
            setattr(proxy, method.__name__, self._sender(method))
        return cast(T, proxy)

    def _sender(self, method: Callable[..., Any]) -> Callable[..., Any]:
        if inspect.iscoroutinefunction(method):
            return partial(self._call, method.__qualname__)
        if method in _UNHURRIED:
            return partial(self._enclose, method.__qualname__)
        return partial(self._offer if method in _DROPPABLE else self._notify, method.__qualname__)

    # Sending

    @property
    def _is_congested(self) -> bool:
        return len(self._unsent) > UNSENT_BYTES_MAX

    def _offer(self, name: str, /, *args: object, **keywords: object) -> None:
        if not self._is_congested:
            self._notify(name, *args, **keywords)

    def _enclose(self, name: str, /, *args: object, **keywords: object) -> None:
        self._queue(_NOTICE, 0, (name, args, keywords))

    def _notify(self, name: str, /, *args: object, **keywords: object) -> None:
        """Call a method in the other process without waiting for a reply.

        After `OVERDUE_NOTICES_MAX` in a row on a congested channel it calls `on_stuck` instead,
        which by default raises `ProcessStuck`.
        """
        self._overdue = self._overdue + 1 if self._is_congested else 0
        if self._overdue > OVERDUE_NOTICES_MAX:
            self._on_stuck()
            return
        self._send(_NOTICE, 0, (name, args, keywords))

    async def _call(self, name: str, /, *args: object, **keywords: object) -> Any:
        await trio.lowlevel.checkpoint_if_cancelled()
        while self._is_congested:
            await self._callers.park()
        number = next(self._numbers)
        self._send(_CALL, number, (name, args, keywords))
        reply = self._awaited[number] = _Reply()
        try:
            await reply.arrived.wait()
        finally:
            if self._awaited.pop(number, None) is not None:
                self._send(_CANCEL, number, None)
        if reply.kind == _RAISE:
            raise reply.value
        return reply.value

    def _send(self, kind: int, number: int, body: object) -> None:
        self._queue(kind, number, body)
        self._writer.unpark()

    def _queue(self, kind: int, number: int, body: object) -> None:
        data = encode((kind, number, body))
        self._unsent += _LENGTH.pack(len(data))
        self._unsent += data

    async def _write(self) -> None:
        while True:
            if not self._unsent:
                await self._writer.park()
            try:
                del self._unsent[: self._socket.send(self._unsent)]
            except BlockingIOError:
                await trio.lowlevel.wait_writable(self._socket.fileno())
            except ConnectionError:
                return  # the reader sees the end, too
            if self._callers and not self._is_congested:
                self._callers.unpark_all()

    # Receiving

    async def run(self) -> None:
        """Exchange messages until the other end closes; then cancel its calls, and await their end.

        Own calls get no reply after that: cancel their tasks. Errors: those of notices' handlers.
        """
        async with trio.open_nursery() as writing:
            writing.start_soon(self._write)
            async with trio.open_nursery() as calls:
                await self._read(calls)
                for scope in self._running.values():
                    scope.cancel()
            writing.cancel_scope.cancel()

    async def _read(self, calls: trio.Nursery) -> None:
        received = bytearray()
        while data := await self._receive():
            received += data
            while len(received) >= _LENGTH.size:
                end = _LENGTH.size + _LENGTH.unpack_from(received)[0]
                if len(received) < end:
                    break
                self._handle(calls, *decode(received[_LENGTH.size : end]))
                del received[:end]

    async def _receive(self) -> bytes:
        """The next bytes; none if the other end is closed."""
        await trio.lowlevel.wait_readable(self._socket.fileno())
        try:
            return self._socket.recv(READ_BYTES_MAX)
        except ConnectionError:
            return b""

    def _handle(self, calls: trio.Nursery, kind: int, number: int, body: Any) -> None:
        if kind == _NOTICE:
            self._invoke(*body)
        elif kind == _CALL:
            self._running[number] = trio.CancelScope()
            calls.start_soon(self._answer, number, body)
        elif kind == _CANCEL:
            if scope := self._running.get(number):
                scope.cancel()
        elif reply := self._awaited.pop(number, None):
            reply.kind, reply.value = kind, body
            reply.arrived.set()

    def _invoke(self, name: str, args: tuple[object, ...], keywords: dict[str, object]) -> Any:
        return self._handlers[name](*args, **keywords)

    async def _answer(self, number: int, body: Any) -> None:
        try:
            with self._running[number]:
                self._send(_RETURN, number, await self._invoke(*body))
        except Exception as error:  # noqa: BLE001  # guard: it is raised again in the caller
            self._send(_RAISE, number, error)
        finally:
            del self._running[number]

    async def finish(self) -> None:
        """End the other process' `run`, and wait until it has closed its end; after `run`."""
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_WR)
        while await self._receive():
            pass
