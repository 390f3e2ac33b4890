"""The load beside orders and bots: subscribers, a latency probe, and customers."""

import traceback
from collections import Counter
from collections.abc import Awaitable, Callable, Sequence
from contextlib import aclosing, suppress
from itertools import cycle

import msgspec
import trio

from outcry.answers.markets import TradesData, TradeView
from outcry.client import Trader
from outcry.client.transport.http import Nodes
from outcry.client.transport.websocket import SocketEnded, open_socket
from outcry.devnet.check import Finding
from outcry.exchange.types.actions import Lifetime
from outcry.node.exits import faults_in
from outcry.primitives.faults import RemoteFault
from tests.soak.report import say

MARKET = "XOM-USD"
RECONNECT_PAUSE_S = 5
PROBE_PAUSE_S = 0.5
STEP_S_MAX = 300  # a longer step is cancelled, and counts as failed
RETRY_PAUSE_S = 1  # between two steps once the load has ended
FINISH_S_MAX = 420  # for the steps that have not succeeded by then; longer: the test fails

Step = Callable[[], Awaitable[None]]


class _Message(msgspec.Struct):
    data: TradesData | None = None


async def subscribe(api: str, market: str, told: set[TradeView]) -> None:
    """Collect a market's trades whenever the node is up, until cancelled."""
    while True:
        with suppress(SocketEnded):
            async with aclosing(Nodes([api])) as nodes, open_socket(nodes) as socket:
                await socket.send({"op": "subscribe", "channel": "trades", "market": market})
                while True:
                    if data := msgspec.json.decode(await socket.receive(), type=_Message).data:
                        told.update(data.trades)
        await trio.sleep(RECONNECT_PAUSE_S)


async def probe(trader: Trader, latencies_ms: list[float]) -> None:
    """Time orders from their signing until their execution is confirmed, until cancelled."""
    while True:
        began = trio.current_time()
        with suppress(RemoteFault):  # the node is restarting
            await trader.confirm(await trader.buy(MARKET, "5", "0.99", lifetime=Lifetime.IOC))
            latencies_ms.append(1_000 * (trio.current_time() - began))
        await trio.sleep(PROBE_PAUSE_S)


class Customer:
    """Repeats its steps in turn, with a pause after each."""

    def __init__(self, name: str, steps: Sequence[Step], pause_s: float) -> None:
        self._name, self._steps, self._pause_s = name, steps, pause_s
        self._tried: Counter[Step] = Counter()
        self._done: Counter[Step] = Counter()
        self._unexpected: set[str] = set()
        self._used_all = trio.Event()
        self._is_finishing = False

    async def run(self) -> None:
        for step in cycle(self._steps):
            if not self._is_finishing:
                await self._attempt(step)
                await trio.sleep(self._pause_s)
            elif self._used_all.is_set():
                return
            elif not self._done[step]:
                await self._attempt(step)
                await trio.sleep(RETRY_PAUSE_S)

    def start_over(self) -> None:
        """Forget the successes so far: each step has to work after the kills, too."""
        self._tried.clear()
        self._done.clear()
        self._used_all = trio.Event()

    async def finish(self) -> None:
        """Go on only with the steps that have never succeeded, and wait for them."""
        self._is_finishing = True
        with trio.move_on_after(FINISH_S_MAX):
            await self._used_all.wait()

    def finding(self) -> Finding:
        counts = [f"{one.__name__} {self._done[one]}/{self._tried[one]}" for one in self._steps]
        holds = self._used_all.is_set() and not self._unexpected
        seen = ", ".join([*counts, *sorted(self._unexpected)])
        return Finding(f"each {self._name} step has succeeded", holds, seen)

    async def _attempt(self, step: Step) -> None:
        try:
            with trio.fail_after(STEP_S_MAX):
                await step()
            self._done[step] += 1
        except* (RemoteFault, trio.TooSlowError) as errors:
            say(f"the step {step.__name__} failed: {', '.join(map(repr, faults_in(errors)))}")
        except* Exception as errors:  # noqa: BLE001  # guard: it becomes a finding
            say("".join(traceback.format_exception(errors)))
            self._unexpected.update(map(repr, faults_in(errors)))
        self._tried[step] += 1
        if len(self._done) == len(self._steps):
            self._used_all.set()
