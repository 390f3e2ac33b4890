"""Steps of scenarios, most of them in perpetual markets. Each waits for a condition, and goes on if
a price is stale for a moment."""

import json
import subprocess
import sys
from contextlib import asynccontextmanager

import trio

from outcry.client import OrderRejected
from outcry.devnet.live.perpetuals import lots_held
from outcry.devnet.load import run_load
from outcry.devnet.steering import steer
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side

WAIT_S = 120
POLL_S = 0.2
USD = 10**6
BTC, ETH = "BTC-PERP", "ETH-PERP"
PRICE_UNCERTAIN = "E215"


async def until(ask, condition=bool):
    """What `ask` returns once it is as wanted."""
    found = None
    with trio.move_on_after(WAIT_S):
        while not condition(found := await ask()):
            await trio.sleep(POLL_S)
        return found
    raise AssertionError(f"after {WAIT_S} s there is still {found}")


async def together(*steps):
    """Await all at once."""

    async def one(step):
        await step

    async with trio.open_nursery() as nursery:
        for step in steps:
            nursery.start_soon(one, step)


async def start_load(cluster, genesis, plan, reports, task_status):
    """For `nursery.start`, which returns when orders flow: funding their accounts takes any time.
    The load's report is added to `reports`."""

    def told(message):
        if message.startswith("sending"):
            task_status.started()

    reports.append(await run_load(cluster.state, genesis, plan, told))


async def good(viewer, market, mark=None):
    """A market once its price is good, and at this mark."""
    return await until(
        lambda: viewer.perpetuals.market(market),
        lambda view: view.state == "good" and mark in (None, view.mark),
    )


async def move(cluster, viewer, market, price):
    """Let all validators report a price, and wait until it is the mark."""
    steer(cluster.layout, {market: price})
    return await good(viewer, market, viewer.grid(market).price(price))


async def done(trader, send):
    """Have what `send` sends executed; if the price is uncertain, send it again."""
    with trio.fail_after(WAIT_S):
        while True:
            try:
                return await trader.confirm(await send())
            except OrderRejected as fault:
                if fault.code != PRICE_UNCERTAIN:
                    raise
            await trio.sleep(POLL_S)


async def enter(trader, dollars, market=BTC):
    """Margin, and the highest leverage."""
    await together(
        done(trader, lambda: trader.perpetuals.add_margin("USD", dollars)),
        done(trader, lambda: trader.perpetuals.set_leverage(market, 100)),
    )


async def trade(taker, lots, maker, market=BTC):
    """`taker` buys `lots` at the mark, below 0 sells them; `maker` was there first."""
    view = await good(taker, market)
    goal = lots_held(await taker.perpetuals.margin(), market) + lots

    def send(trader, size, lifetime):
        side = Side.BUY if size > 0 else Side.SELL
        order = Place(view.id, side, view.mark, abs(size), lifetime, SelfTrade.CANCEL_RESTING, "")
        return done(trader, lambda: trader.batch([order]))

    with trio.fail_after(WAIT_S):
        while lots_held(await taker.perpetuals.margin(), market) != goal:
            if not await maker.orders(market):
                await send(maker, -lots, Lifetime.GTC)
            await send(taker, lots, Lifetime.IOC)


class Command:
    """`outcry devnet ...` while it runs; `said` is all that it has printed."""

    def __init__(self, process):
        self.process, self.said = process, ""

    async def says(self, words):
        """Wait until it has printed these words."""
        with trio.fail_after(WAIT_S):
            while words not in self.said:
                more = await self.process.stdout.receive_some()
                assert more, f"it has ended without {words!r}:\n{self.said}"
                self.said += more.decode()

    async def ends(self, code=0):
        """All that it has printed, once it has ended with this code."""
        with trio.fail_after(2 * WAIT_S):
            async for more in self.process.stdout:
                self.said += more.decode()
            assert await self.process.wait() == code, self.said
        print(self.said)
        return self.said


@asynccontextmanager
async def devnet(cluster, *arguments):
    """A `Command` for the cluster, which ends with the block."""
    words = [sys.executable, "-m", "outcry.cli.main", "devnet", *map(str, arguments)]
    process = await trio.lowlevel.open_process(
        [*words, "--dir", str(cluster.layout.root)],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
    )
    try:
        yield Command(process)
    finally:
        with trio.CancelScope(shield=True):
            process.kill()
            await process.wait()
            await process.stdout.aclose()


async def says(cluster, *arguments, code=0):
    """What a command prints."""
    async with devnet(cluster, *arguments) as command:
        return await command.ends(code)


def whole_report(file, nodes):
    """The report of a crash after which all money is there, and all these nodes have one root."""
    report = json.loads(file.read_text())
    assert [check["holds"] for check in report["checks"]] == [True] * 3
    _, vault, roots = (check["seen"] for check in report["checks"])
    assert "under way" not in vault
    assert roots.partition(":")[0].split() == sorted(nodes)
    return report
