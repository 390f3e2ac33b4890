"""How long five validators take to go on after a block has failed at the end of a busy epoch.

    .venv/bin/python -m benchmarks.recovery --epoch-s 600 --rate 100

They run a build with two defects. Sealed orders flow for nearly the whole first epoch, and each
node executes those since its last local snapshot again. The reference is the processor time that
the node took for the whole load when it was new.
"""

import argparse
import shutil
import tempfile
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from statistics import mean

import httpx
import trio

import outcry
from benchmarks.support.logs import quiet_logs
from outcry.client import Trader, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, processor_seconds, run_load
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import Wiring
from outcry.exchange.types.actions import CancelAfter
from outcry.node.genesis.document import load_genesis

SPARE_S = 30  # of the epoch, for funding the load's accounts and for the fatal action
POLL_S = 0.2
FATAL_ACTION = CancelAfter(66_600)
DEFECTS = f"""
from outcry.exchange.orders.expiry import Expiries
from outcry.exchange.orders.switches import Switches


def _act(self, asked, act=Switches.act):
    act(self, asked)
    if repr(asked.action) == "{FATAL_ACTION!r}":
        raise KeyError("a defect in an action")


def _begin_block(self, begin=Expiries.begin_block):
    before = len(self)
    begin(self)
    if len(self) < before:
        raise KeyError("a defect in scheduled work")


Switches.act, Expiries.begin_block = _act, _begin_block
"""


@dataclass(frozen=True)
class Measured:
    """`outage_s` is the time until all nodes take orders again. Processor times are of one node."""

    orders: int
    outage_s: float
    load_cpu_s: float
    recovery_cpu_s: float


def start_defective(cluster: Cluster, plan: Plan, build: Path) -> None:
    """Start a network whose nodes raise after `FATAL_ACTION`, and after an order has expired."""
    shutil.copytree(Path(outcry.__file__).parent, build / "outcry")
    with (build / "outcry" / "node" / "process.py").open("a") as file:
        file.write(DEFECTS)
    command = [shutil.which("env") or "env", "PYTHONSAFEPATH=1", f"PYTHONPATH={build}"]
    cluster.prepare(plan)
    cluster.rewire(Wiring(commands={node.name: command for node in cluster.state.nodes}))
    cluster.start_nodes()


async def wait_paused(cluster: Cluster, *names: str) -> None:
    """Wait until all nodes take orders, with exactly these parts paused."""
    async with httpx.AsyncClient(trust_env=False) as http:
        for node in cluster.state.nodes:
            while await _pauses_of(http, node.api) != names:
                await trio.sleep(POLL_S)


async def _pauses_of(http: httpx.AsyncClient, api: str) -> tuple[str, ...] | None:
    """The names of what a node has paused; None if it takes no orders."""
    with suppress(httpx.HTTPError):
        status = (await http.get(f"{api}/v1/status")).raise_for_status().json()
        if status["ready"]:
            return tuple(pause["name"] for pause in status["paused"])
    return None


def _cpu_s(cluster: Cluster) -> float:
    """The mean processor time of the nodes so far, with that of their children which have ended."""
    return mean(processor_seconds(cluster.state).values())


async def measure(cluster: Cluster, rate: int) -> Measured:
    """Load a network for the rest of its epoch, and then make a block fail."""
    state, genesis = cluster.state, load_genesis(cluster.layout.genesis)
    wallet = Wallet.from_hex(state.traders[0].evm_secret)
    async with Trader.connect(state.nodes[0].api, wallet, evm=state.evm) as trader:
        await trader.wait_credited(await trader.deposit("USD", "100"))
        await trader.confirm(await trader.authorize())
        seconds = round((await trader.validators()).ends_ms / 1_000 - time.time()) - SPARE_S
        print(f"{rate} sealed orders a second for {seconds} s", flush=True)
        idle_cpu_s = _cpu_s(cluster)
        report = await run_load(state, genesis, LoadPlan(rate, seconds, sealed=True), print)
        if (await trader.status()).epoch > 1:
            raise SystemExit("the epoch has ended before the load; give a lower --rate")
        loaded_cpu_s, began_s = _cpu_s(cluster), time.monotonic()
        await trader.batch([FATAL_ACTION])
        await wait_paused(cluster, CancelAfter.__name__)
    cpu_s = loaded_cpu_s - idle_cpu_s, _cpu_s(cluster) - loaded_cpu_s
    return Measured(report.executed, time.monotonic() - began_s, *cpu_s)


def main() -> None:
    parser = argparse.ArgumentParser(description="time the recovery from a failed block")
    parser.add_argument("--epoch-s", type=int, default=600, help="length of an epoch (600)")
    parser.add_argument("--rate", type=int, default=100, help="sealed orders a second (100)")
    arguments = parser.parse_args()
    if arguments.epoch_s < 3 * SPARE_S or arguments.rate < 1:
        parser.error(f"give an epoch of {3 * SPARE_S} s or more, and a rate of 1 or more")
    quiet_logs()
    with tempfile.TemporaryDirectory() as folder, Cluster(Path(folder, "state")) as cluster:
        plan = Plan(traders=1, epoch_ms=1_000 * arguments.epoch_s)
        start_defective(cluster, plan, Path(folder, "build"))
        found = trio.run(measure, cluster, arguments.rate)
    print(
        f"after {found.orders:,} orders all nodes take orders again in {found.outage_s:.1f} s\n"
        f"processor time of a node: {found.recovery_cpu_s:.1f} s, which is "
        f"{found.recovery_cpu_s / found.load_cpu_s:.2f} of the {found.load_cpu_s:.1f} s under load"
    )


if __name__ == "__main__":
    main()
