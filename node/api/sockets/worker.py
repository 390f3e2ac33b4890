"""A stream worker's process: a host of sockets, started by `node.api.sockets.pool`.

Its only call through `primitives.runtime.calls` lasts as long as it works. That call runs in a
thread, so the process ends with its node even if its event loop hangs.
"""

import logging
import socket
import sys
from typing import Final

import structlog
import trio

from outcry.node.api.faults import FeedLost
from outcry.node.api.outbox import UNREAD_BYTES_MAX
from outcry.node.api.shares import Shares
from outcry.node.api.sockets.host import Host
from outcry.node.api.sockets.interface import (
    HEARTBEAT_S,
    VERSION,
    HostInterface,
    StreamSetup,
    StreamsInterface,
    WorkerInterface,
)
from outcry.node.api.sockets.websocket import HostContext
from outcry.node.api.turns import Turns
from outcry.node.ipc.channel import Channel
from outcry.node.telemetry.memory import give_memory_back
from outcry.primitives.runtime.calls import serve
from outcry.primitives.runtime.collector import collect_rarely

BODIES_BYTES_MAX: Final = 32 << 20  # of long messages of all clients; more: closed with 1013
ROUND_CLIENTS_MAX: Final = 16  # read in one round of the loop: thousands send heartbeats
LIVE_S_MAX: Final = 1.5 * HEARTBEAT_S  # after a heartbeat; then pongs wait for the next one


class _Worker:
    def __init__(self, host: Host, descriptors: socket.socket) -> None:
        self._host = host
        self._descriptors = descriptors

    def adopt(self, setup: StreamSetup) -> None:
        _, numbers, _, _ = socket.recv_fds(self._descriptors, 1, 1)
        if numbers:
            self._host.adopt(socket.socket(fileno=numbers[0]), setup)
        else:  # no descriptor was free, so the kernel has closed the socket
            self._host.context.streams.closed(setup.number, FeedLost.code)

    async def heartbeat(self) -> int:
        self._host.context.liveness.confirm(LIVE_S_MAX)
        return self._host.context.unread.statistics().held


async def run_worker(calls: socket.socket, descriptors: socket.socket) -> None:
    """Serve the sockets that come over `descriptors`, until the node closes `calls`."""
    channel = Channel(calls)
    unread = Shares("unread bytes", UNREAD_BYTES_MAX)
    bodies = Shares("bytes of requests", BODIES_BYTES_MAX)
    host = Host(
        HostContext(channel.proxy(StreamsInterface), unread, bodies, Turns(ROUND_CLIENTS_MAX))
    )
    channel.serve(HostInterface)(host)
    channel.serve(WorkerInterface)(_Worker(host, descriptors))
    async with trio.open_nursery() as nursery:
        await nursery.start(host.run)
        nursery.start_soon(give_memory_back)
        await channel.run()
        nursery.cancel_scope.cancel()


def _work(version: int, *numbers: int) -> bytes:
    """Run the worker; return why it has ended."""
    if version != VERSION:
        return b"another release is installed; restart the node"
    calls, descriptors = (socket.socket(fileno=number) for number in numbers)
    trio.run(run_worker, calls, descriptors)
    calls.close()
    return b"it has stopped"


if __name__ == "__main__":
    collect_rarely()
    structlog.configure(
        [
            structlog.processors.add_log_level,
            structlog.processors.format_exc_info,
            structlog.processors.JSONRenderer(),
        ],
        structlog.make_filtering_bound_logger(logging.WARNING),
        logger_factory=structlog.PrintLoggerFactory(sys.stderr),
    )
    serve(_work)
