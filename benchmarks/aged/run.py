"""One run on an aged network: a load, a kill and a stop of its first validator."""

import json
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import NamedTuple

import httpx
import psutil
import trio

from outcry.devnet import processes
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.load import LoadPlan, LoadReport, run_load
from outcry.node.genesis.document import load_genesis
from outcry.primitives.runtime.footprint import family

MEASURED = "v0"
START_MS_MAX = 3_600_000  # without local snapshots, a start executes the whole load again
REQUEST_S_MAX = 30.0
SAMPLE_S = 1.0  # between two readings of the memory
FRESH_EPOCH = 3  # the first one that begins after an aged network has started
_PRUNED_ROWS = "outcry_pruning_rows"


class Restart(NamedTuple):
    """The time until a node was back, and the blocks that it executed again."""

    seconds: float
    blocks: int


@dataclass(frozen=True)
class Result:
    """What a run has measured; all but the restarts is of the time under load."""

    load: LoadReport
    written_bytes: dict[str, int]
    pruned_rows: int
    memory_mib: list[float]
    after_kill: Restart
    after_stop: Restart


def run(cluster: Cluster, plan: LoadPlan, progress: Progress) -> Result:
    """Start the nodes of a prepared cluster, and measure. They still run afterwards."""
    for node in cluster.state.nodes:
        cluster.start_node(node.name, wait=False)
    for node in cluster.state.nodes:
        _wait_ready(cluster, node.name, "epoch", FRESH_EPOCH)
    written, pruned = _written_bytes(cluster), _pruned_rows(cluster)
    report, memory = trio.run(_load, cluster, plan, progress)
    if not report.executed:
        raise RuntimeError(f"no order was executed; the refusals were {report.refused}")
    written = {writer: now - written[writer] for writer, now in _written_bytes(cluster).items()}
    pruned = _pruned_rows(cluster) - pruned
    progress(f"restarting {MEASURED} after a kill")
    after_kill = _restart(cluster, lambda name: cluster.kill_at_once([name]))
    progress(f"restarting {MEASURED} after a stop")
    return Result(report, written, pruned, memory, after_kill, _restart(cluster, cluster.stop_node))


async def _load(
    cluster: Cluster, plan: LoadPlan, progress: Progress
) -> tuple[LoadReport, list[float]]:
    memory: list[float] = []

    async def sample() -> None:
        while True:
            memory.append(await trio.to_thread.run_sync(cluster.rss_mb, MEASURED))
            await trio.sleep(SAMPLE_S)

    async with trio.open_nursery() as nursery:
        nursery.start_soon(sample)
        report = await run_load(cluster.state, load_genesis(cluster.layout.genesis), plan, progress)
        nursery.cancel_scope.cancel()
    return report, memory


def _restart(cluster: Cluster, end: Callable[[str], None]) -> Restart:
    """End the validator, and time its start until it takes orders and is past its last height."""
    height = _get(cluster, MEASURED, "/v1/status").json()["height"]
    end(MEASURED)
    began_s = time.monotonic()
    cluster.start_node(MEASURED, wait=False)
    _wait_ready(cluster, MEASURED, "height", height + 1)
    seconds = time.monotonic() - began_s
    lines = [one for one in cluster.log(MEASURED).read_text().splitlines() if '"replayed"' in one]
    return Restart(seconds, json.loads(lines[-1])["blocks"])


def _wait_ready(cluster: Cluster, name: str, field: str, least: int) -> None:
    """Wait until a node takes orders, and a field of its status has reached a number."""

    def is_ready() -> bool:
        with suppress(httpx.HTTPError):
            status = _get(cluster, name, "/v1/status").json()
            return bool(status["ready"] and status[field] >= least)
        return False

    processes.wait_until(
        is_ready, lambda: not cluster.dead(), name, cluster.log(name), START_MS_MAX
    )


def _written_bytes(cluster: Cluster) -> dict[str, int]:
    """What the validator's processes have written; Linux adds ended children to their parent.

    The journal's share is known only if the agreement has a process of its own.
    """
    while True:
        members = family(cluster.node(MEASURED).pid)
        with suppress(psutil.NoSuchProcess):  # a snapshot's child has ended meanwhile
            written = {member: int(member.io_counters().write_bytes) for member in members}
            total = sum(written.values())
            if (keeper := next(filter(_has_journal, members))) is members[0]:
                return {"in all": total}
            journal = written[keeper]
            return {"in all": total, "by the journal": journal, "by the rest": total - journal}


def _has_journal(process: psutil.Process) -> bool:
    return any(file.path.endswith("/journal.db") for file in process.open_files())


def _pruned_rows(cluster: Cluster) -> int:
    lines = _get(cluster, MEASURED, "/metrics").text.splitlines()
    (line,) = [one for one in lines if one.startswith(_PRUNED_ROWS)]
    return int(float(line.split()[1]))


def _get(cluster: Cluster, name: str, path: str) -> httpx.Response:
    # Nodes speak plain HTTP here, and loading certificates would take time from their start.
    url = cluster.node(name).api + path
    return httpx.get(url, timeout=REQUEST_S_MAX, trust_env=False, verify=False).raise_for_status()
