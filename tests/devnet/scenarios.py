"""Steps of scenarios on real clusters. Each waits for a condition."""

import json
import subprocess
import sys
from contextlib import asynccontextmanager

import trio

from outcry.client import Trader, Wallet
from outcry.devnet.load import run_load

WAIT_S = 120
POLL_S = 0.2
ETH = "ETH-PERP"


def quiet(_message):
    """Takes the progress that a step would print."""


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


@asynccontextmanager
async def funded(cluster, number, node="v0"):
    """One of a cluster's traders at this node, with 100 XOM, 1,000 USD and a trading key."""
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    async with Trader.connect(cluster.node(node).api, wallet, evm=cluster.state.evm) as trader:
        await trader.deposit("XOM", "100")
        await trader.wait_credited(await trader.deposit("USD", "1000"))
        await trader.confirm(await trader.authorize())
        yield trader


async def start_load(cluster, genesis, plan, reports, task_status):
    """For `nursery.start`, which returns when orders flow: funding their accounts takes any time.
    The load's report is added to `reports`."""

    def told(message):
        if message.startswith("sending"):
            task_status.started()

    reports.append(await run_load(cluster.state, genesis, plan, told))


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
