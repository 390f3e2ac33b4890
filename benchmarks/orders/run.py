"""Measures one scenario on a copy of its template.

result = measure(SCENARIOS["mirror-100"])
"""

import gc
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass, replace
from pathlib import Path
from statistics import fmean
from typing import Any

import httpx
import msgspec
import trio

from benchmarks.orders import networks, usage
from benchmarks.orders.load import Load
from benchmarks.orders.makers import Makers, joined_waits_s
from benchmarks.orders.mirror import Mirror
from benchmarks.orders.scenarios import Scenario
from benchmarks.orders.stock import Prepared, stock_for
from benchmarks.support.releases import THIS
from outcry.devnet import funding
from outcry.devnet.attesters import add_attesters, attester_names
from outcry.devnet.cluster import Cluster
from outcry.devnet.layout import Layout
from outcry.devnet.plan import DAY_S
from outcry.devnet.report import percentile
from outcry.node.genesis.document import load_genesis
from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME
from outcry.primitives.runtime.footprint import family

WARM_UP_S = 2
WARM_UP_ENVELOPES = 100  # a second: nodes get to know each account's secret
IDLE_AFTER_S = 15  # the network has come to rest by then
RAMP_S = 2  # in which the queues fill; throughput is counted afterwards
START_S_MAX = 600.0
BEHIND_HEIGHTS_MAX = 30  # by which an attester may trail the voters after the load
POLL_S = 0.25

Watch = Callable[[int | None], AbstractContextManager[object]]
"""Is given the first validator's process id, and lasts as long as the load."""


class Result(msgspec.Struct, frozen=True, kw_only=True):
    """What one run has measured. Processor time is the mean of the real validators, or of the
    attesters if there are any.

    offered, executed   orders a second
    failed              orders that were not executed, by reason
    batch               orders in an envelope, on average
    joining_ms          of `mean_ms`, the computed wait of orders for a prepared envelope
    blocks              in a second
    epochs              that ended during the load
    processes           percent of a core, by process of a validator; `core_percent` is their sum
    block_ms            all processor time of a validator, for each block
    envelope_us         the same time, for each envelope
    memory_mb           of all processes of the largest validator, at the end
    disk_mb_day         by which the index of an idle validator grows
    machine_percent     of all cores, for the load, simulated peers, and EVM chain and relays
    """

    scenario: str
    release: str
    is_aged: bool
    seconds: float
    offered: int
    executed: float
    failed: dict[str, int]
    batch: float
    joining_ms: float
    mean_ms: float
    p50_ms: float
    p95_ms: float
    p99_ms: float
    blocks: float
    epochs: int
    core_percent: float
    processes: dict[str, float]
    block_ms: float | None
    envelope_us: float | None
    memory_mb: float
    disk_mb_day: float | None
    machine_percent: dict[str, float]


@dataclass(frozen=True)
class _Reading:
    """The counters at one instant; `validators` and `others` are processor seconds."""

    at_s: float
    height: int
    epoch: int
    validators: dict[str, float]
    others: dict[str, float]
    memory_mb: float
    stored_bytes: int


def measure(
    scenario: Scenario, watch: Watch = nullcontext, folder: Path = networks.FOLDER
) -> Result:
    """Start the nodes, warm them up, load them and stop them.

    Networks and envelopes are kept in `folder`.
    """
    template = networks.template_for(scenario, folder)
    waits_s = joined_waits_s(scenario) if scenario.joins else [0.0] * scenario.batch
    scenario, stock = replace(scenario, batch=len(waits_s)), []
    if scenario.rate and not scenario.by_sdk:
        count = scenario.rate * scenario.seconds // scenario.batch
        stock = stock_for(template, scenario, WARM_UP_ENVELOPES * WARM_UP_S + count)
    with networks.copy_of(template, scenario) as cluster:
        gc.disable()  # a collection would hold up the load and the peers
        try:
            return trio.run(_Run(scenario, template, cluster, waits_s).measure, stock, watch)
        finally:
            gc.enable()


class _Run:
    """One load on a cluster whose nodes have not started yet."""

    def __init__(
        self, scenario: Scenario, template: Layout, cluster: Cluster, waits_s: list[float]
    ) -> None:
        self._waits_s = waits_s
        self._scenario = scenario
        self._template = template
        self._cluster = cluster
        self._genesis = load_genesis(cluster.layout.genesis)
        self._real = cluster.state.nodes[: scenario.real_validators]
        self._measured = [*map(cluster.node, attester_names(scenario.attesters))] or self._real
        self._http = httpx.AsyncClient(timeout=START_S_MAX, trust_env=False, verify=False)
        self._load_time = usage.TaskTime(Load.__module__)

    async def measure(self, stock: list[Prepared], watch: Watch) -> Result:
        scenario = self._scenario
        trio.lowlevel.add_instrument(self._load_time)
        async with self._http, trio.open_nursery() as nursery:
            with trio.fail_after(START_S_MAX):
                mirror = await self._start_mirror(nursery, stock) if scenario.is_mirror else None
                await self._start_nodes()
                while scenario.is_hourly and await self._is_beginning_epoch():
                    await trio.sleep(POLL_S)
                load = await self._warm_up(nursery, mirror, stock)
            with watch(self._measured[0].pid):
                first = await self._read()
                async with trio.open_nursery() as offering:
                    offering.start_soon(load.offer, scenario.rate, scenario.seconds)
                    await trio.sleep(scenario.seconds)
                    last = await self._read()
            await self._check_attesters(last.height)
            nursery.cancel_scope.cancel()
        return self._result(load, first, last)

    async def _start_mirror(self, nursery: trio.Nursery, stock: list[Prepared]) -> Mirror:
        keys, start = networks.keys_of(self._template), networks.start_of(self._template)
        mirror = Mirror(self._genesis, self._cluster.state.nodes, keys, start)
        for item in stock:
            mirror.shares.remember(item.shares)
        await nursery.start(mirror.run)
        return mirror

    async def _start_nodes(self) -> None:
        if self._scenario.is_mirror:
            await trio.to_thread.run_sync(self._cluster.start_node, self._real[0].name)
        else:
            await trio.to_thread.run_sync(self._cluster.start_nodes)
        await add_attesters(self._cluster, self._scenario.attesters, lambda _: None)
        accounts = self._scenario.senders(self._genesis)
        await funding.authorize_credited(self._http, self._real[0].api, self._genesis, accounts)

    async def _check_attesters(self, height: int) -> None:
        """Fail if an attester is behind, because its figures would lack a part of the work."""
        for name in attester_names(self._scenario.attesters):
            reached = await trio.to_thread.run_sync(self._cluster.height, name) or 0
            if reached < height - BEHIND_HEIGHTS_MAX:
                raise RuntimeError(f"{name} has executed only {reached} of {height} blocks")

    async def _is_beginning_epoch(self) -> bool:
        """Whether the epoch's rollup blocks or its snapshots are still under way."""
        status = await self._get("status")
        cut = (await self._get("rollups?limit=1"))["rollups"]
        unfinished = self._cluster.layout.root.glob(f"nodes/*/data/{SNAPSHOTS_NAME}/**/*.state")
        return not cut or status["rollup"] < cut[0]["number"] or any(unfinished)

    async def _get(self, route: str) -> Any:
        return (await self._http.get(f"{self._real[0].api}/v1/{route}")).raise_for_status().json()

    async def _warm_up(
        self, nursery: trio.Nursery, mirror: Mirror | None, stock: list[Prepared]
    ) -> Load | Makers:
        scenario, urls = self._scenario, [node.api for node in self._real]
        load: Load | Makers = Load(scenario, urls, mirror, iter(stock), self._waits_s)
        if not scenario.rate:
            await trio.sleep(IDLE_AFTER_S)
            return load
        if scenario.by_sdk:
            load = Makers(scenario, self._cluster.layout)
        await nursery.start(load.run)
        await load.offer(WARM_UP_ENVELOPES * scenario.batch, WARM_UP_S)
        load.executions.clear()
        load.failed.clear()
        return load

    async def _read(self) -> _Reading:
        status = await self._get("status")
        validators = [process for node in self._measured for process in family(node.pid)]
        beside = usage.seconds_by_program(set(family(None)[1:]).difference(validators))
        own_s = time.process_time()
        load_s = self._load_time.seconds if self._scenario.is_mirror else own_s
        others = {"load": load_s + beside.pop(Makers.__module__, 0), "peers": own_s - load_s}
        if self._scenario.attesters:
            voters = [name for name in beside if name.startswith("outcry.node")]
            others["voters"] = sum(map(beside.pop, voters))
        index = self._cluster.layout.node(self._real[0].name) / "data" / "index.db"
        return _Reading(
            height=status["height"],
            epoch=status["epoch"],
            validators=usage.seconds_by_program(validators),
            others=others | {"chain and relays": sum(beside.values())},
            memory_mb=max(usage.memory_mb(node.pid) for node in self._measured),
            stored_bytes=0 if self._scenario.rate else usage.stored_bytes(index),
            at_s=time.monotonic(),
        )

    def _result(self, load: Load | Makers, first: _Reading, last: _Reading) -> Result:
        scenario, seconds, blocks = (
            self._scenario,
            last.at_s - first.at_s,
            last.height - first.height,
        )
        waits = [1_000 * (item.at_s - due_s) for item in load.executions for due_s in item.due_s]
        ramp_s = min(RAMP_S, scenario.seconds / 2)
        steady = [
            item for item in load.executions if ramp_s <= item.at_s - first.at_s < scenario.seconds
        ]
        envelopes = sum(item.at_s <= last.at_s for item in load.executions)
        processes = _percent(first.validators, last.validators, seconds * len(self._measured))
        used_s = sum(processes.values()) * seconds / 100
        grown_mb = (last.stored_bytes - first.stored_bytes) / 1e6
        return Result(
            scenario=scenario.name,
            release=THIS.name,
            is_aged=scenario.aged is not None,
            seconds=seconds,
            offered=scenario.rate,
            executed=sum(len(item.due_s) for item in steady) / (scenario.seconds - ramp_s),
            failed=dict(load.failed),
            batch=len(waits) / max(1, len(load.executions)),
            joining_ms=1_000 * fmean(self._waits_s),
            mean_ms=fmean(waits or [0]),
            p50_ms=percentile(waits, 0.5),
            p95_ms=percentile(waits, 0.95),
            p99_ms=percentile(waits, 0.99),
            blocks=blocks / seconds,
            epochs=last.epoch - first.epoch,
            core_percent=sum(processes.values()),
            processes=processes,
            block_ms=1e3 * used_s / blocks if blocks else None,
            envelope_us=1e6 * used_s / envelopes if envelopes else None,
            memory_mb=last.memory_mb,
            disk_mb_day=None if scenario.rate else grown_mb * DAY_S / seconds,
            machine_percent=_percent(first.others, last.others, seconds * usage.CORES),
        )


def _percent(before: dict[str, float], after: dict[str, float], whole: float) -> dict[str, float]:
    return {name: 100 * (value - before.get(name, 0)) / whole for name, value in after.items()}
