"""Market makers whose orders the SDK joins.

`Makers` runs real `Trader`s in a process of their own. If they need too much of the machine,
`joined_waits_s` tells from the SDK's queue what envelopes they would send, to be sealed beforehand.

In that case, an order's latency includes its wait in the queue.
"""

import sys
import time
from collections import Counter
from contextlib import AsyncExitStack
from pathlib import Path
from subprocess import PIPE
from typing import Any, cast

import msgspec
import trio

from benchmarks.orders.load import LOST, SETTLE_S_MAX, WITHHELD, Execution
from benchmarks.orders.scenarios import Scenario
from benchmarks.support.releases import ROOT
from outcry.client import Trader
from outcry.client.envelopes.joining import Call, JoinQueue
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.devnet.layout import Layout
from outcry.devnet.load import make_actions
from outcry.node.genesis.document import load_genesis
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.collector import collect_rarely

RECEIPT_MS = 20  # assumed; it decides only whether calls overlap, unless it exceeds `JOIN_S`
SIMULATED_MS = 2_000


def joined_waits_s(scenario: Scenario) -> list[float]:
    """How long each order waits in a maker's typical envelope, on virtual time.

    A maker's calls come at even intervals, each with a `batch` of orders.
    """
    queue, actions = JoinQueue[Call](), make_actions(0, scenario.accounts, scenario.batch)
    between_ms = 1_000 * scenario.accounts * scenario.batch / scenario.rate
    call_ms, receipt_ms, envelopes = 0.0, 0, []
    for now_ms in range(SIMULATED_MS):
        now_s = now_ms / 1_000
        while call_ms <= now_ms:
            queue.add(Call(b"", actions, LIFETIME_BLOCKS, call_ms / 1_000))
            call_ms += between_ms
        if now_ms == receipt_ms:
            queue.answered()
        if queue.due_s() <= now_s:
            envelopes.append([now_s - call.since_s for call in queue.take(now_s) for _ in actions])
            receipt_ms = now_ms + RECEIPT_MS
    return sorted(envelopes, key=sum)[len(envelopes) // 2]


class Makers:
    """The process of the makers, with the interface of `Load`. All of them use the first node."""

    def __init__(self, scenario: Scenario, layout: Layout) -> None:
        self.executions: list[Execution] = []
        self.failed = Counter[str]()
        self._arguments = [str(layout.root), msgspec.json.encode(scenario).decode()]

    async def run(self, task_status: Any) -> None:
        """Keep the process until cancelled."""
        command = [sys.executable, "-m", __name__, *self._arguments]
        process = await trio.lowlevel.open_process(command, stdin=PIPE, stdout=PIPE, cwd=ROOT)
        self._pipes = cast(trio.abc.Stream, process.stdio)
        try:
            async with self._pipes:
                task_status.started()
                raise RuntimeError(f"the makers' process has ended with {await process.wait()}")
        finally:
            process.kill()
            with trio.CancelScope(shield=True):
                await process.wait()

    async def offer(self, rate: int, seconds: int) -> None:
        """Have `rate` orders a second placed, and wait for their results."""
        await self._pipes.send_all(b"%d %d\n" % (rate, seconds))
        line = bytearray()
        while not line.endswith(b"\n"):
            line += await self._pipes.receive_some()
        executions, failed = msgspec.json.decode(line, type=tuple[list[Execution], dict[str, int]])
        self.executions += executions
        self.failed.update(failed)


async def _trade(
    traders: list[Trader], scenario: Scenario, rate: int, seconds: int
) -> tuple[list[Execution], Counter[str]]:
    """Have the traders call in turn; here the window counts calls."""
    batch, began_s, failed = scenario.batch, time.monotonic(), Counter[str]()
    executions: dict[bytes, Execution] = {}
    under_way: set[int] = set()

    async def call(number: int, due_s: float) -> None:
        trader = traders[number % len(traders)]
        try:
            sent = await trader.batch(make_actions(number, len(traders), batch))
            await trader.confirm(sent)
        except Fault as fault:
            failed[fault.code] += batch
        except trio.Cancelled:
            failed[LOST] += batch
            raise
        else:
            envelope = executions.setdefault(sent.id, Execution(time.monotonic(), []))
            envelope.due_s.extend([due_s] * batch)
        finally:
            under_way.remove(number)

    with trio.move_on_after(seconds + SETTLE_S_MAX):
        async with trio.open_nursery() as nursery:
            for number in range(rate * seconds // batch):
                due_s = began_s + number * batch / rate
                if (left_s := due_s - time.monotonic()) > 0:
                    await trio.sleep(left_s)
                if len(under_way) < scenario.window:
                    under_way.add(number)
                    nursery.start_soon(call, number, due_s)
                else:
                    failed[WITHHELD] += batch
    return list(executions.values()), failed


async def _serve(layout: Layout, scenario: Scenario) -> None:
    """Connect the traders, and answer each line "RATE SECONDS" of the input with the results."""
    url = layout.load().nodes[0].api
    async with AsyncExitStack() as stack:
        traders = [
            await stack.enter_async_context(
                Trader.connect(url, account.wallet, sealed=scenario.is_sealed, join=True)
            )
            for account in scenario.senders(load_genesis(layout.genesis))
        ]
        async for line in trio.wrap_file(sys.stdin):
            results = await _trade(traders, scenario, *map(int, line.split()))
            print(msgspec.json.encode(results).decode(), flush=True)


if __name__ == "__main__":
    collect_rarely()
    trio.run(_serve, Layout(Path(sys.argv[1])), msgspec.json.decode(sys.argv[2], type=Scenario))
