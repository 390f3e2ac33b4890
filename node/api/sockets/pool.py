"""A node's stream workers: it starts them when they are needed, and moves sockets to them.

If a worker ends or hangs, its streams are lost. Their clients connect again, which starts another
one. A worker without streams ends after a while.

Workers exist so that the main process sends each update once to each of them, however many
subscribers they have. Streams, subscriptions and rates are counted for the whole node, and the
limits on bytes apply to each process.
"""

import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Final

import structlog
import trio

from outcry.node.api.faults import FeedLost
from outcry.node.api.sockets.host import Host
from outcry.node.api.sockets.interface import (
    HEARTBEAT_S,
    VERSION,
    HostInterface,
    StreamsInterface,
    WorkerInterface,
)
from outcry.node.descriptors import open_files_max
from outcry.node.ipc.channel import Channel
from outcry.primitives.runtime.calls import FAILURES, WorkerFailed, open_child, reason_of

log = structlog.get_logger(__name__)

SPREAD_STREAMS_MIN: Final = 500  # in each running worker; then another one starts, if it may
OWN_FILES_MAX: Final = 32  # of a worker's file descriptors are not for streams
MOVE_S_MAX: Final = 5.0  # that a stream waits for a worker; then it stays where it is
MOVE_POLL_S: Final = 0.02
MISSED_BEATS_MAX: Final = 10  # in a row; then a worker is killed
START_BEATS_MAX: Final = 60  # the same before its first answer
IDLE_BEATS_MAX: Final = 60  # without streams; then a worker ends
RESTART_PAUSE_S: Final = 1.0  # before a worker is replaced
STOP_S_MAX: Final = 1.0  # for a worker to close its streams; then it is killed

_MODULE: Final = "outcry.node.api.sockets.worker"


class Worker:
    """The node's side of a stream worker, with the numbers of its `streams`."""

    def __init__(self, calls: socket.socket, descriptors: socket.socket) -> None:
        descriptors.setblocking(False)
        self.descriptors = descriptors
        self.scope = trio.CancelScope()
        self.channel = Channel(calls, on_stuck=self.scope.cancel)
        self.host = self.channel.proxy(HostInterface)
        self.process = self.channel.proxy(WorkerInterface)
        self.streams: set[int] = set()
        self.unread_bytes = 0
        self.beats_left = START_BEATS_MAX


@asynccontextmanager
async def _started(*ends: socket.socket) -> AsyncIterator[None]:
    """Run a worker's process, which takes over these sockets. Errors: groups of `FAILURES`."""
    numbers = [end.fileno() for end in ends]

    async def work() -> None:
        raise WorkerFailed((await child.call(VERSION, *numbers)).decode(errors="replace"))

    async with open_child(_MODULE, pass_fds=numbers) as child, trio.open_nursery() as nursery:
        for end in ends:
            end.close()
        nursery.start_soon(work)
        yield
        nursery.cancel_scope.cancel()


class StreamWorkers:
    """Up to `count` workers, which take streams from the `local` host."""

    def __init__(self, count: int, local: Host) -> None:
        self.count = count
        self._local = local
        self._streams = local.context.streams
        self._unused = trio.lowlevel.ParkingLot()
        self._moving = trio.StrictFIFOLock()
        self.running: list[Worker] = []
        self.failures = 0

    async def run(self) -> None:
        """Start workers on demand, until cancelled."""
        async with trio.open_nursery() as nursery:
            for _ in range(self.count):
                nursery.start_soon(self._keep_one)

    async def move(self, number: int, request: str) -> Worker | None:
        """Move a stream to a worker, which brings its `request` again; None if it has to stay."""
        with trio.move_on_after(MOVE_S_MAX):
            async with self._moving:
                while sock := self._local.movable(number):
                    if worker := self._send_descriptor(sock):
                        worker.streams.add(number)
                        worker.process.adopt(self._local.release(number, request))
                        return worker
                    await trio.sleep(MOVE_POLL_S)
        return None

    def _send_descriptor(self, sock: socket.socket) -> Worker | None:
        """Send a socket to the worker with the fewest streams; start another if all have many."""
        most = open_files_max() - OWN_FILES_MAX
        workers = sorted(self.running, key=lambda worker: len(worker.streams))
        is_starting = len(workers) + len(self._unused) < self.count
        is_needed = not workers or len(workers[0].streams) >= min(SPREAD_STREAMS_MIN, most)
        if is_needed and not is_starting:
            self._unused.unpark()
        for worker in workers:
            if len(worker.streams) < most:
                with suppress(OSError):  # it is behind, or has just ended
                    socket.send_fds(worker.descriptors, [b"\0"], [sock.fileno()])
                    return worker
        return None

    async def _keep_one(self) -> None:
        while True:
            await self._unused.park()
            try:
                await self._run_one()
            except* FAILURES as group:
                self.failures += 1
                log.warning(
                    "worker_failed",
                    reason=reason_of(group),
                    meaning="its WebSocket streams were closed, and their clients connect again",
                )
            await trio.sleep(RESTART_PAUSE_S)

    async def _run_one(self) -> None:
        """Run a worker until it is idle. Errors: `FAILURES`, also in groups."""
        calls, its_calls = socket.socketpair()
        descriptors, its_descriptors = socket.socketpair()
        with calls, its_calls, descriptors, its_descriptors:
            worker = Worker(calls, descriptors)
            worker.channel.serve(StreamsInterface)(self._streams)
            async with _started(its_calls, its_descriptors):
                try:
                    await self._supervise(worker)
                finally:
                    with trio.move_on_after(STOP_S_MAX) as stopping:
                        stopping.shield = True
                        await worker.channel.finish()

    async def _supervise(self, worker: Worker) -> None:
        """Count heartbeats, not seconds: time in which this process stands still does not count."""
        try:
            with worker.scope:
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(worker.channel.run)
                    nursery.start_soon(self._send_heartbeats, worker)
                    idle_beats = 0
                    while worker.beats_left and idle_beats <= IDLE_BEATS_MAX:
                        await trio.sleep(HEARTBEAT_S)
                        worker.beats_left -= 1
                        idle_beats = 0 if worker.streams else idle_beats + 1
                    nursery.cancel_scope.cancel()
            if worker.scope.cancel_called or not worker.beats_left:
                raise WorkerFailed("it did not answer")
        finally:
            if worker in self.running:
                self.running.remove(worker)
            for number in list(worker.streams):
                self._streams.closed(number, FeedLost.code)

    async def _send_heartbeats(self, worker: Worker) -> None:
        await worker.process.heartbeat()
        self.running.append(worker)
        while True:
            worker.beats_left = MISSED_BEATS_MAX
            await trio.sleep(HEARTBEAT_S)
            worker.unread_bytes = await worker.process.heartbeat()
