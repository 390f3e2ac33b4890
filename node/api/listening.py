"""Accepts the waiting connections of a TCP port in batches.

    listeners = await open_listeners("127.0.0.1", 0)
    for sock, host, port in await listeners[0].arrivals(): ...

A listener of trio's takes one connection in each round of the loop. While strangers dial a thousand
times a second, a real client would wait behind them.
"""

import errno
import socket
from typing import Final, NamedTuple

import trio

BACKLOG_CONNECTIONS_MAX: Final = 4_096  # waiting in the kernel; more have to dial again after 1 s
ARRIVALS_MAX: Final = 64  # connections taken at a time
SEND_BUFFER_BYTES: Final = 262_144  # in the kernel per connection: a slow reader shows early
EXHAUSTED: Final = frozenset({errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS})


class Arrival(NamedTuple):
    """A connection, and the address that it comes from."""

    sock: socket.socket
    host: str
    port: int


class Listener:
    """One listening socket."""

    def __init__(self, sock: socket.socket) -> None:
        sock.setblocking(False)
        sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, SEND_BUFFER_BYTES)
        self._socket = sock

    @property
    def port(self) -> int:
        number: int = self._socket.getsockname()[1]
        return number

    async def arrivals(self) -> list[Arrival]:
        """The connections that wait; at least one, unless it has left already.

        Errors: OSError with a number in `EXHAUSTED` if the process can have no more.
        """
        await trio.lowlevel.wait_readable(self._socket.fileno())
        found: list[Arrival] = []
        while len(found) < ARRIVALS_MAX:
            try:
                sock, address = self._socket.accept()
            except BlockingIOError:
                break
            except OSError as error:
                if error.errno in EXHAUSTED:
                    if found:
                        break  # it will say so again
                    raise
            else:
                found.append(Arrival(sock, *address[:2]))
        return found

    def close(self) -> None:
        self._socket.close()


async def open_listeners(host: str, port: int) -> list[Listener]:
    """Listen on a port at all addresses that `host` names. Errors: OSError."""
    opened = await trio.open_tcp_listeners(port, host=host, backlog=BACKLOG_CONNECTIONS_MAX)
    return [Listener(socket.socket(fileno=item.socket.detach())) for item in opened]
