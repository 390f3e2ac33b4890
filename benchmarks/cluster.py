"""Five validators on this machine: under open orders, under too many, and after one has died.

The reference for the throughput is `benchmarks.ceiling`: five processes that only verify signatures
and vote. The difference is the cost of agreement, sequencing, matching, storage, HTTP and
encryption. Loads are shares of the ceiling, so they fit any machine: they rise until the network
does not keep up, and the best one counts. All times and rates are those of a node that did not
receive the orders from traders.
"""

import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

import trio

from benchmarks.ceiling import MEMBERS, Ceiling, measure_ceiling
from benchmarks.rows import Row
from benchmarks.support.messages import count_sent, message_rows
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, LoadReport, run_load
from outcry.devnet.plan import Plan
from outcry.node.genesis.document import load_genesis

VALIDATORS = MEMBERS
ACCOUNTS = 100
SECONDS = 20
WARM_UP = LoadPlan(20, 5, ACCOUNTS)
COUNTED_RATES = (100, 1_000)  # messages are counted at these
RISE = 1.4  # from one load to the next
RISES_MAX = 8
KEPT_UP_SHARE = 0.95  # of what was asked for; less, and the network did not keep up
EXCESS = 3  # times the highest throughput is too much
EXCESS_WAIT_MS_MAX = 2_500.0
SETTLE_SECONDS = 3  # the first ones of a load are not counted in its throughput
FAULT_SHARE = 0.5  # of the highest throughput is submitted while a validator dies
FAULT_SECONDS = 30
KILL_AFTER_SECONDS = 5
RECOVERY_SECONDS = 10  # what happens so long after a validator died is not counted
_VICTIM = "v1"
_CEILING = "ceiling: signatures and votes only"


class Kind(NamedTuple):
    """Orders of one kind, and the share of the ceiling at which their load begins to rise."""

    name: str
    first_share: float
    batch: int = 1


OPEN = Kind("open", 0.15)
BATCHED = Kind("open, 32 under one signature", 0.8, batch=32)


def measure(seconds: int = SECONDS) -> list[Row]:
    """Start a cluster, load it, kill one validator, stop it; beside it the ceiling."""
    ceiling = measure_ceiling()
    with (
        tempfile.TemporaryDirectory() as directory,
        Cluster(Path(directory) / "cluster") as cluster,
    ):
        cluster.up(Plan(validators=VALIDATORS))
        send_load(cluster, WARM_UP)
        rows = []
        highest = {}
        for kind in (OPEN, BATCHED):
            loads = _saturate(cluster, kind, ceiling, seconds)
            highest[kind] = max(steady_rate(report, SETTLE_SECONDS, seconds) for report in loads)
            rows += _throughput_rows(kind, loads, ceiling, seconds)
        rows += _excess_rows(cluster, highest[OPEN], seconds)
        for rate in COUNTED_RATES:
            rows += _message_rows(cluster, LoadPlan(rate, seconds, ACCOUNTS, sealed=True))
        return [*rows, _fault_row(cluster, round(FAULT_SHARE * highest[OPEN]))]


def steady_rate(report: LoadReport, first: int, last: int) -> float:
    """Executions a second, between two seconds of a load."""
    return round(sum(report.executed_in_second[first:last]) / (last - first), 1)


def _row(
    name: str, ours: float, peer: str, value: float, unit: str, samples: list[float] | None = None
) -> Row:
    ratio = round(ours / value, 3) if value else None
    return Row(f"cluster: {name}", ours, peer, value, ratio, unit, samples or [ours])


def _saturate(cluster: Cluster, kind: Kind, ceiling: Ceiling, seconds: int) -> list[LoadReport]:
    """Loads of rising rates, up to the first that the network does not keep up with."""
    reports = []
    for rise in range(RISES_MAX):
        rate = round(kind.first_share * ceiling.per_second * RISE**rise)
        plan = LoadPlan(rate, seconds, ACCOUNTS, batch=kind.batch)
        reports.append(send_load(cluster, plan))
        if steady_rate(reports[-1], SETTLE_SECONDS, seconds) < KEPT_UP_SHARE * rate:
            break
    return reports


def _throughput_rows(
    kind: Kind, loads: list[LoadReport], ceiling: Ceiling, seconds: int
) -> list[Row]:
    rates = [steady_rate(report, SETTLE_SECONDS, seconds) for report in loads]
    costs = [report.cpu_ms_per_order for report in loads]
    best = rates.index(max(rates))
    most, cost = round(ceiling.per_second, 1), round(ceiling.cpu_ms, 3)
    return [
        _row(f"highest throughput, {kind.name}", rates[best], _CEILING, most, "orders/s", rates),
        _row(f"processor time of all five, {kind.name}", costs[best], _CEILING, cost, "ms", costs),
    ]


def _excess_rows(cluster: Cluster, highest: float, seconds: int) -> list[Row]:
    """What the network does with far more open orders than it can execute."""
    report = send_load(cluster, LoadPlan(round(EXCESS * highest), seconds, ACCOUNTS))
    name, rate = f"{EXCESS} times too many", steady_rate(report, SETTLE_SECONDS, seconds)
    return [
        _row(f"{name}, executed", rate, "highest throughput", highest, "orders/s"),
        _row(f"{name}, p99 of the accepted", report.waited_ms.p99, "aim", EXCESS_WAIT_MS_MAX, "ms"),
        _row(f"{name}, accepted and not executed", report.lost, "limit", 0, "orders"),
    ]


def _message_rows(cluster: Cluster, plan: LoadPlan) -> list[Row]:
    before, began = count_sent(cluster.state), time.monotonic()
    report = send_load(cluster, plan)
    sent = count_sent(cluster.state) - before
    load = f"{plan.rate} orders/s ({report.executed_per_second:.0f} executed)"
    return message_rows(load, sent, VALIDATORS * (time.monotonic() - began))


def _fault_row(cluster: Cluster, rate: int) -> Row:
    """Throughput with all validators and after one has died, over the same seconds of a load."""
    plan = LoadPlan(rate, FAULT_SECONDS, ACCOUNTS, spare=_VICTIM)
    reports = send_load(cluster, plan), trio.run(_load_and_kill, cluster, plan)
    first = KILL_AFTER_SECONDS + RECOVERY_SECONDS
    whole, broken = (steady_rate(report, first, FAULT_SECONDS) for report in reports)
    name = f"{rate} orders/s submitted, one of five dead"
    return _row(name, broken, "all five alive", whole, "orders/s")


async def _load_and_kill(cluster: Cluster, plan: LoadPlan) -> LoadReport:
    """One load, in the midst of which a validator is killed."""
    killing = trio.Event()

    async def kill() -> None:
        await killing.wait()
        await trio.sleep(KILL_AFTER_SECONDS)
        await trio.to_thread.run_sync(cluster.kill, _VICTIM)

    def progress(message: str) -> None:
        if message.startswith("sending"):
            killing.set()

    genesis = load_genesis(cluster.layout.genesis)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(kill)
        return await run_load(cluster.state, genesis, plan, progress)


def send_load(cluster: Cluster, plan: LoadPlan) -> LoadReport:
    """Run one load, and say how it went."""
    genesis = load_genesis(cluster.layout.genesis)
    report = trio.run(run_load, cluster.state, genesis, plan, lambda _: None)
    told = f"  {plan.rate} orders/s submitted, {report.executed_per_second:.0f} executed"
    print(f"{told}, median {report.latency_ms.p50:.0f} ms", file=sys.stderr, flush=True)
    return report
