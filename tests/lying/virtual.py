"""Runs programs against a lying node in this thread, without sockets and without real waiting.

    with VirtualTime(liar):
        trio.run(program)       # or a command's `main`

Each `trio.run` gets a clock that jumps whenever all tasks wait, and the node's clock follows it.
The machine's clock shows the node's time. HTTP requests are answered at once, and reach nothing but
the liar, its node and that node's chain. Streams still use the liar's socket.
"""

import time
from collections.abc import Awaitable, Callable, Collection
from contextlib import ExitStack
from itertools import count
from types import SimpleNamespace
from typing import Any, Final, Self
from unittest.mock import patch

import httpx
import trio
from trio.testing import (
    MockClock,
    active_thread_count,
    wait_all_tasks_blocked,
    wait_all_threads_completed,
)

from outcry.client.envelopes import expiry
from tests.lying.messages import DROPPED, GENESIS, Reply, Request, answer
from tests.lying.proxy import LyingNode

PATIENCE_S_MAX: Final = 7_200  # of virtual time; then the user ends the program
REQUESTS_MAX: Final = 600  # of one run; likewise
OVERSLEEP: Final = 0.3  # a sleep lasts at least this part of the time so far, which saves polls
SOCKET_WAIT_S: Final = 0.1  # of real time, for a message on a stream, before the clock jumps
NODE_STEP_S_MAX: Final = 5  # a longer step would make the oracle's prices stale


class Abandoned(BaseException):
    """The user has ended a program that did not come to an end."""


class VirtualTime:
    """Replaces clocks and HTTP transports in this process, for the duration of a `with` block.

    Requests also reach the `endpoints`. Others act in `meanwhile`, before the node's time passes.
    """

    def __init__(
        self,
        liar: LyingNode,
        endpoints: Collection[str] = (),
        meanwhile: Callable[[], None] = lambda: None,
    ) -> None:
        self._endpoints, self._meanwhile = endpoints, meanwhile
        self._liar, self._node = liar, liar.node
        self._real_run = trio.run
        self._ticks = count()
        self._requests = 0
        self._genesis = answer(liar.truth(GENESIS))
        self._known: dict[str, tuple[int, Reply]] = {}

    def __enter__(self) -> Self:
        real = httpx.AsyncHTTPTransport.handle_async_request

        async def handle(transport: Any, request: httpx.Request) -> httpx.Response:
            is_virtual = isinstance(trio.lowlevel.current_clock(), MockClock)
            return await (self._handle(request) if is_virtual else real(transport, request))

        self._stack = stack = ExitStack()
        self._chain = stack.enter_context(httpx.HTTPTransport(verify=False))
        stack.enter_context(patch.object(httpx.AsyncHTTPTransport, "handle_async_request", handle))
        stack.enter_context(patch.object(trio, "run", self.run))
        # So expiries are bounded as on a real network.
        stack.enter_context(patch.object(expiry, "DEVELOPMENT_CHAINS", ()))
        stack.enter_context(patch.object(expiry, "time", SimpleNamespace(time_ns=self._time_ns)))
        if not self._node.evm:  # a chain has a clock of its own
            stack.enter_context(patch.object(time, "time_ns", self._time_ns))
            stack.enter_context(patch.object(time, "time", lambda: self._time_ns() / 1e9))
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def run(self, work: Callable[..., Awaitable[Any]], *arguments: Any) -> Any:
        """`trio.run` in virtual time. Errors: `Abandoned`, and those of the work."""

        async def main() -> Any:
            with trio.CancelScope() as patience:
                trio.lowlevel.spawn_system_task(self._pass_time, clock, patience)
                return await work(*arguments)
            raise Abandoned

        clock, self._requests = MockClock(), 0
        try:
            return self._real_run(main, clock=clock)
        except BaseExceptionGroup as group:
            if group.subgroup(Abandoned):
                raise Abandoned from None
            raise

    def _time_ns(self) -> int:
        return self._node.time_ms * 1_000_000 + next(self._ticks) % 1_000_000

    async def _pass_time(self, clock: MockClock, patience: trio.CancelScope) -> None:
        patience.deadline, followed_s = PATIENCE_S_MAX, 0.0
        while True:
            await wait_all_threads_completed()
            await wait_all_tasks_blocked()
            # Trio itself reads one socket.
            if trio.lowlevel.current_statistics().io_statistics.tasks_waiting_read > 1:
                await wait_all_tasks_blocked(SOCKET_WAIT_S)
            if active_thread_count():
                continue
            due_s = trio.lowlevel.current_statistics().seconds_to_next_deadline
            clock.jump(min(max(due_s, clock.current_time() * OVERSLEEP), PATIENCE_S_MAX))
            if (behind_s := clock.current_time() - followed_s) >= max(1, followed_s / 2):
                step_s = min(behind_s, NODE_STEP_S_MAX)
                self._meanwhile()
                self._node.wait_for_vault()
                self._node.advance(step_s, step=step_s)
                followed_s += behind_s

    def _forward(self, request: Request) -> Reply:
        """Ask the node, unless it has answered the same since its last block."""
        if request.path == GENESIS:
            return self._genesis
        if request.method != "GET" or self._node.evm:
            self._known.clear()
            return self._liar.forward(request)
        height, reply = self._known.get(request.target, (-1, DROPPED))
        if height != self._node.height or reply.status != httpx.codes.OK:
            height, reply = self._node.height, self._liar.forward(request)
            self._known[request.target] = height, reply
        return reply

    async def _handle(self, given: httpx.Request) -> httpx.Response:
        await trio.lowlevel.checkpoint()
        self._requests += 1
        if self._requests > REQUESTS_MAX:
            raise Abandoned
        body, origin = await given.aread(), f"http://{given.url.netloc.decode()}"
        if any(url.startswith(origin) for url in (self._node.evm, *self._endpoints)):
            sent = httpx.Request(given.method, given.url, headers=given.headers, content=body)
            response = self._chain.handle_request(sent)
            return httpx.Response(response.status_code, content=response.read())
        if origin not in (self._liar.url, self._node.url):
            raise httpx.ConnectError("no such host in this test")
        target = given.url.raw_path.decode()
        request = Request(given.method, target, body, given.headers, self._forward)
        reply = self._liar.answer(request) if origin == self._liar.url else request.forward()
        patience_s = given.extensions["timeout"]["read"] or PATIENCE_S_MAX
        if reply.delay_s:
            await trio.sleep(min(reply.delay_s, patience_s))
        if reply.delay_s > patience_s:
            raise httpx.ReadTimeout("timed out")
        if reply.status == DROPPED.status:
            raise httpx.ReadError("the connection was closed")
        stream = httpx.ByteStream(reply.body)
        return httpx.Response(reply.status, headers=reply.headers, stream=stream)
