"""The SDK does the same for programs on trio, on asyncio, and on neither."""

import asyncio
import inspect
import signal
import subprocess
import sys
import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial
from typing import Any

import pytest
import trio

from outcry import client
from outcry.client import NodeUnreachable, UnknownSymbol, Wallet, aio, synchronous
from outcry.client.styles.portal import PORTALS
from outcry.client.styles.wrappers import Awaited, Blocking
from tests.client.nobody import NOBODY
from tests.client.single_node import ROOT

Serve = Callable[[], Awaitable[Any]]
STEP_TIMEOUT_S = 60
SNAPSHOT = {"type": "snapshot", "channel": "trades", "sequence": 4, "height": 1, "data": {"a": 1}}
UPDATE = SNAPSHOT | {"type": "update", "sequence": 5, "data": {}}


def portals() -> list[str]:
    """The SDK's threads that still run."""
    return [thread.name for thread in threading.enumerate() if "portal" in thread.name]


@pytest.mark.parametrize("name", ["Viewer", "Trader", "Chain"])
@pytest.mark.parametrize("style", [synchronous, aio])
def test_a_style_has_every_public_method_with_its_arguments(style: Any, name: str) -> None:
    real, face = getattr(client, name), getattr(style, name)
    public = {name for name in dir(real) if not name.startswith("_")}
    assert len(public) > 10
    assert public <= set(dir(face))
    for method in public:
        if inspect.isfunction(inspect.getattr_static(real, method)):
            given = inspect.signature(getattr(real, method))
            assert inspect.signature(getattr(face, method)) == given


def test_the_types_of_the_synchronous_classes_are_fresh(sdk_script: Any) -> None:
    assert sdk_script.TYPES.read_text() == sdk_script.stub(), "run: make setup"


async def test_plain_code_trades_and_follows_a_stream(serve_node: Serve) -> None:
    node = await serve_node()
    node.streams = [[SNAPSHOT, UPDATE, "wait"]]

    def program() -> tuple[Any, ...]:
        with synchronous.Trader.connect(node.url, Wallet.create(), sealed=False) as trader:
            order = trader.buy("BTC-USD", "0.01", "30000")
            executed = trader.wait_executed(order.id)
            with trader.stream("trades", market="BTC-USD") as updates:
                found = [next(updates).sequence, next(updates).sequence]
                return executed.state, found, updates.statistics().connections, portals()

    state, found, connections, running = await trio.to_thread.run_sync(program)
    assert (state, found, connections) == ("executed", [4, 5], 1)
    assert len(running) == 1
    assert len(node.posts) == 1
    assert portals() == []


async def test_a_program_on_asyncio_trades_and_follows_a_stream(serve_node: Serve) -> None:
    node = await serve_node()
    node.streams = [[SNAPSHOT, UPDATE, "wait"]]

    async def program() -> tuple[Any, ...]:
        async with aio.Trader.connect(node.url, Wallet.create(), sealed=False) as trader:
            orders = [trader.buy("BTC-USD", "0.01", price) for price in (30_000, 30_001, 30_002)]
            nonces = {order.id for order in await asyncio.gather(*orders)}
            async with trader.stream("trades", market="BTC-USD") as updates:
                found = [(await anext(updates)).sequence, (await anext(updates)).sequence]
                waiting = asyncio.create_task(trader.wait_executed(bytes(32)))
                await trader.status()
                waiting.cancel()
                with pytest.raises(asyncio.CancelledError):
                    await waiting
            return len(nonces), found, (await trader.status()).height

    assert await trio.to_thread.run_sync(asyncio.run, program()) == (3, [4, 5], 10)
    assert portals() == []


async def test_faults_are_the_same_in_every_style(serve_node: Serve) -> None:
    node = await serve_node()

    def plain() -> None:
        with pytest.raises(NodeUnreachable), synchronous.Viewer.connect(NOBODY):
            pass
        with synchronous.Viewer.connect(node.url) as viewer:
            with pytest.raises(UnknownSymbol):
                viewer.grid("NO-SUCH")
            with pytest.raises(client.RefusedByNode) as caught:
                viewer.envelope(bytes(32))
            assert caught.value.code == "E404"

    async def on_asyncio() -> None:
        with pytest.raises(NodeUnreachable):
            async with aio.Viewer.connect(NOBODY):
                pass
        async with aio.Viewer.connect(node.url) as viewer:
            with pytest.raises(client.RefusedByNode):
                await viewer.envelope(bytes(32))

    await trio.to_thread.run_sync(plain)
    await trio.to_thread.run_sync(asyncio.run, on_asyncio())
    assert portals() == []


class Noted:
    """Async context managers that note how they were left."""

    def __init__(self) -> None:
        self.left: list[BaseException | None] = []

    @asynccontextmanager
    async def hold(self, *, swallows: bool = False) -> AsyncIterator[str]:
        async with trio.open_nursery():  # which only its own task may leave
            try:
                yield "entered"
            except ValueError as error:
                self.left.append(error)
                if not swallows:
                    raise
            else:
                self.left.append(None)


def test_a_context_manager_hears_what_its_body_raised() -> None:
    noted, fault = Noted(), ValueError("the program's own")
    with PORTALS as portal:
        style = Blocking(portal)
        with style.hold(noted.hold()) as value:
            assert value == "entered"
        with style.hold(noted.hold(swallows=True)):
            raise fault
        with pytest.raises(ExceptionGroup) as caught, style.hold(noted.hold()):
            raise fault
    assert noted.left == [None, fault, fault]
    assert caught.value.exceptions == (fault,)


def test_a_context_manager_of_asyncio_hears_it_too() -> None:
    noted, fault = Noted(), ValueError("the program's own")

    async def program() -> None:
        with PORTALS as portal:
            async with Awaited(portal).hold(noted.hold(swallows=True)):
                raise fault

    asyncio.run(program())
    assert noted.left == [fault]


PLAIN = """
import sys
from outcry.client.synchronous import Viewer
try:
    with Viewer.connect(sys.argv[1]) as viewer:
        with viewer.stream("trades", market="BTC-USD") as updates:
            for update in updates:
                print(update.sequence, flush=True)
except KeyboardInterrupt:
    print("stopped")
"""
ON_ASYNCIO = """
import asyncio, sys
from outcry.client.aio import Viewer
async def main():
    async with Viewer.connect(sys.argv[1]) as viewer:
        async with viewer.stream("trades", market="BTC-USD") as updates:
            async for update in updates:
                print(update.sequence, flush=True)
try:
    asyncio.run(main())
except KeyboardInterrupt:
    print("stopped")
"""


@pytest.mark.parametrize("source", [PLAIN, ON_ASYNCIO], ids=["plain", "asyncio"])
@pytest.mark.process
async def test_ctrl_c_ends_a_waiting_program_at_once(serve_node: Serve, source: str) -> None:
    node = await serve_node()
    node.streams = [[SNAPSHOT, "wait"]]
    start = partial(subprocess.Popen, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    program = start([sys.executable, "-c", source, node.url], cwd=ROOT)
    assert await trio.to_thread.run_sync(program.stdout.readline) == "4\n"
    program.send_signal(signal.SIGINT)
    told = await trio.to_thread.run_sync(partial(program.communicate, timeout=STEP_TIMEOUT_S))
    assert told == ("stopped\n", "")
    assert program.returncode == 0


AT_EVERY_CALL = """
import itertools, sys, trio
from outcry.client.styles.portal import PORTALS
from outcry.client.styles.wrappers import Blocking
def interrupt(_frame, event, _function):
    if event in ("call", "c_return") and next(calls) == moment:
        raise KeyboardInterrupt
for moment in itertools.count():
    calls = itertools.count()
    with PORTALS as portal:
        try:
            sys.setprofile(interrupt)
            Blocking(portal).wait(lambda: trio.sleep(0.005))
            sys.setprofile(None)
            break
        except KeyboardInterrupt:
            pass
"""
# `interrupt_main` wakes nobody, like a signal that comes just before the thread falls asleep.
WITHOUT_WAKING = """
import _thread, contextlib, trio
from outcry.client.styles.portal import PORTALS
from outcry.client.styles.wrappers import Blocking
async def work():
    await trio.sleep(0.05)
    _thread.interrupt_main()
    await trio.sleep_forever()
with PORTALS as portal, contextlib.suppress(KeyboardInterrupt):
    Blocking(portal).wait(work)
"""


@pytest.mark.parametrize("source", [AT_EVERY_CALL, WITHOUT_WAKING], ids=["calls", "asleep"])
@pytest.mark.process
def test_ctrl_c_ends_a_blocking_call_at_any_moment(source: str) -> None:
    subprocess.run([sys.executable, "-c", source], cwd=ROOT, timeout=STEP_TIMEOUT_S, check=True)
