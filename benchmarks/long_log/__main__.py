"""The memory and the start of a node with 100,000 private notes, and with a million.

    python -m benchmarks.long_log [FEW MANY]

A real validator executes the payments and writes a signed snapshot. It starts again after a stop,
after a kill, and after the loss of the log's files. Its memory is the most that all its processes
had resident in that time, without the system's cache of files. A start takes the processor time
that the node's main process has used when it first answers.
"""

import shutil
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import httpx
import psutil

from benchmarks.rows import Row, show, write
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan
from outcry.node.sync.snapshots.local import LOCAL_NAME
from outcry.storage import SnapshotFolder
from outcry.storage.file_buffer import page_files, remove_files

NOTES = (100_000, 1_000_000)
GROWTH_MAX = 1.5
START_GROWTH_MAX = 1.2
STOPPED, KILLED, REBUILT = "after a stop", "after a kill", "from a signed snapshot"
EPOCH_MS = 10_000
STEP_S_MAX = 900.0
_POLL_S = 0.1
_FILLING = Path(__file__).with_name("filling.py")


def start_filling(cluster: Cluster, notes: int, gateways: int = 0) -> None:
    """Start a validator whose pool grows to so many notes. The gateways do not start yet."""
    cluster.prepare(Plan(validators=1, gateways=gateways, traders=0, epoch_ms=EPOCH_MS))
    command = [sys.executable, "-P", str(_FILLING), str(notes)]
    commands = {node.name: command for node in cluster.state.nodes}
    cluster.rewire(replace(cluster.wiring, commands=commands))
    cluster.start_node("v0", wait=False)


def fill_and_restart(cluster: Cluster, notes: int) -> tuple[float, dict[str, float]]:
    """The validator's peak memory in MiB, and the seconds of each kind of start."""
    sizes: list[float] = []

    def wait(is_done: Callable[[], bool]) -> None:
        until = time.monotonic() + STEP_S_MAX
        while not is_done():
            sizes.append(cluster.rss_mb("v0"))
            if cluster.dead() or time.monotonic() > until:
                raise RuntimeError(f"the node is stuck: {cluster.log('v0').read_text()[-2_000:]}")
            time.sleep(_POLL_S)

    def start() -> float:
        cluster.start_node("v0", wait=False)
        wait(lambda: _leaves(cluster) >= notes)
        used = psutil.Process(cluster.node("v0").pid).cpu_times()
        return float(used.user + used.system)

    wait(lambda: _leaves(cluster) >= notes)
    height, folder = cluster.height("v0") or 0, cluster.layout.node("v0") / "data" / "snapshots"
    wait(lambda: any(one.manifest.height >= height for one in SnapshotFolder(folder)))
    cluster.stop_node("v0")
    starts = {STOPPED: start()}
    height = cluster.height("v0") or 0
    wait(lambda: (cluster.height("v0") or 0) > height)
    cluster.kill("v0")
    starts[KILLED] = start()
    cluster.kill("v0")
    remove_files(page_files(folder))
    shutil.rmtree(folder / LOCAL_NAME)
    starts[REBUILT] = start()
    return max(sizes), starts


def _leaves(cluster: Cluster) -> int:
    with suppress(httpx.HTTPError):
        answer = httpx.get(f"{cluster.node('v0').api}/v1/pool", trust_env=False)
        return int(answer.raise_for_status().json()["leaves"])
    return 0


def measure(sizes: tuple[int, ...] = NOTES) -> list[Row]:
    """Memory and time to start for each size, and the growth from the first to the last."""
    rows, figures = [], []
    for notes in sizes:
        with tempfile.TemporaryDirectory() as name, Cluster(Path(name) / "cluster") as cluster:
            start_filling(cluster, notes)
            peak, starts = fill_and_restart(cluster, notes)
        rows.append(Row(f"a node with {notes:,} notes", peak, "", None, None, "MiB", [peak]))
        for how, took in starts.items():
            title = f"its start {how} with {notes:,} notes"
            rows.append(Row(title, took, "", None, None, "s", [took]))
        figures.append(
            {"memory": peak} | {f"a start {how}": starts[how] for how in (STOPPED, KILLED)}
        )
    for what, first in figures[0].items():
        growth, most = (
            figures[-1][what] / first,
            GROWTH_MAX if what == "memory" else START_GROWTH_MAX,
        )
        limit = "limit", most, growth / most
        rows.append(Row(f"growth of {what} with notes", growth, *limit, "times", [growth]))
    return rows


if __name__ == "__main__":
    found = measure(tuple(map(int, sys.argv[1:])) or NOTES)
    show(found, title="A long log of private payments")
    write(found)
