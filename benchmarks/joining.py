"""The time that a new node needs to join a network: `python -m benchmarks.joining`.

Three validators on this machine hold ten thousand open orders, then a hundred thousand, then a
million. Each time a gateway starts that has only the genesis. The result is the time until it
answers traders and knows all orders, which it gets from its peers. A second row has the time for
the snapshot with which it began: all validators write theirs at once, and trading continues.
"""

import json
import shutil
import sys
import tempfile
import time
from pathlib import Path

import httpx
import trio

from benchmarks.rows import OUT_PATH, Row, show, write
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.plan import Plan
from outcry.node.genesis.document import load_genesis

RECORDS = (10_000, 100_000, 1_000_000)
JOIN_S_MAX = 30.0  # with the most records
TAKE_S_MAX = 10.0  # for a snapshot
VALIDATORS = 3
ACCOUNTS = 1_000  # each may have a thousand open orders
RATE = 8_000
BATCH = 64
EPOCH_MS = 30_000  # a snapshot each
RESTING_SHARE = 0.95  # of the submitted orders; with fewer, the benchmark fails
SNAPSHOT_S_MAX = 600.0  # to wait for one that holds all orders
PLOT_PATH = OUT_PATH.with_name("joining.png")
_JOINER = "g0"
_OPEN_ORDERS = "outcry_exchange_open_orders "


def measure(sizes: tuple[int, ...] = RECORDS) -> list[Row]:
    """Two rows for each number of open orders; the cluster is stopped at the end."""
    rows, held = [], 0
    with tempfile.TemporaryDirectory() as name, Cluster(Path(name) / "cluster") as cluster:
        cluster.up(Plan(validators=VALIDATORS, gateways=1, epoch_ms=EPOCH_MS))
        for size in sizes:
            cluster.stop_node(_JOINER)
            _place(cluster, size - held)
            held = size
            took_ms = _wait_for_snapshot(cluster)
            shutil.rmtree(cluster.layout.node(_JOINER) / "data")
            begun = time.monotonic()
            cluster.start_node(_JOINER)
            while _open_orders(cluster, _JOINER) < _open_orders(cluster):
                time.sleep(0.1)
            seconds = round(time.monotonic() - begun, 2)
            rows.append(_row(f"joining a network with {size:,} orders", seconds, JOIN_S_MAX))
            taken = f"writing a snapshot of {size:,} orders"
            rows.append(_row(taken, round(took_ms / 1_000, 2), TAKE_S_MAX))
    return rows


def _place(cluster: Cluster, count: int) -> None:
    """Add `count` open orders to the book."""
    before = _open_orders(cluster)
    seconds = max(1, round(count / RATE))
    plan = LoadPlan(count // seconds, seconds, ACCOUNTS, _JOINER, batch=BATCH, resting=True)
    genesis = load_genesis(cluster.layout.genesis)
    report = trio.run(run_load, cluster.state, genesis, plan, lambda _line: None)
    found = _open_orders(cluster)
    print(f"{found:,} open orders; {report.executed_per_second:,.0f} a second were added")
    if found - before < RESTING_SHARE * count:
        raise RuntimeError(f"only {found - before:,} of {count:,} orders are open")


def _open_orders(cluster: Cluster, name: str = "v0") -> int:
    text = httpx.get(f"{cluster.node(name).api}/metrics", trust_env=False).text
    (line,) = [item for item in text.splitlines() if item.startswith(_OPEN_ORDERS)]
    return int(float(line.split()[1]))


def _wait_for_snapshot(cluster: Cluster) -> float:
    """Wait until a validator has written a snapshot with all orders; the milliseconds it took."""
    log, height, offset = cluster.log("v0"), cluster.height("v0") or 0, 0
    until = time.monotonic() + SNAPSHOT_S_MAX
    while time.monotonic() < until:
        with log.open("rb") as file:
            file.seek(offset)
            for line in file:
                if not line.endswith(b"\n"):
                    break  # the rest is still to come
                offset += len(line)
                if b'"snapshot_taken"' in line:
                    taken = json.loads(line)
                    if taken["height"] >= height:  # not one that was begun before
                        time.sleep(2)  # the others sign it, too
                        return float(taken["ms"])
        time.sleep(0.5)
    raise TimeoutError(f"no snapshot within {SNAPSHOT_S_MAX} s; see {log}")


def _row(name: str, seconds: float, limit: float) -> Row:
    return Row(name, seconds, "limit", limit, round(seconds / limit, 3), "s", [seconds])


def draw(rows: list[Row], path: Path) -> None:
    """Seconds to join over the number of records, both on logarithmic scales."""
    from matplotlib import pyplot

    seconds = [row.ours for row in rows[::2]]
    figure, axes = pyplot.subplots(figsize=(7, 4))
    axes.plot(RECORDS[: len(seconds)], seconds, marker="o")
    axes.axhline(JOIN_S_MAX, linestyle="--", color="grey")
    axes.set(xscale="log", xlabel="open orders", ylabel="seconds until it answers", ylim=(0, None))
    axes.set_title("Joining a network from its peers")
    figure.tight_layout()
    path.parent.mkdir(parents=True, exist_ok=True)
    figure.savefig(path, dpi=150)


if __name__ == "__main__":
    found = measure(tuple(map(int, sys.argv[1:])) or RECORDS)
    show(found, title="Joining a network", notes=[f"{PLOT_PATH} shows the time to join"])
    draw(found, PLOT_PATH)
    write(found)
