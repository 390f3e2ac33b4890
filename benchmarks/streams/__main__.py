"""One validator executes the same load while more and more clients follow its book.

An order's latency ends on a stream that has subscribed after all the others.

The load is 50 orders a second.
"""

import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import psutil

from benchmarks.cluster import send_load
from benchmarks.orders.networks import with_settings
from benchmarks.rows import Row, report
from benchmarks.streams.subscribers import Subscriber
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan
from outcry.node.api.sockets import worker
from outcry.node.api.stream import LOCAL_SUBSCRIBERS_MAX
from outcry.node.descriptors import raise_open_files
from outcry.node.genesis.document import load_genesis

SUBSCRIBERS = 5_000  # beside those that stay in the main process
LOAD = LoadPlan(rate=50, seconds=10, accounts=4)
READ_PAUSE_S = 0.5
_NODE = "v0"

Figures = dict[tuple[str, str], float]  # by name and unit


def measure() -> list[Row]:
    """The figures with one worker, those of the full size beside a node without workers."""
    raise_open_files()
    with tempfile.TemporaryDirectory() as folder, Cluster(Path(folder) / "cluster") as cluster:
        cluster.up(Plan(validators=1))
        _restart(cluster, workers=1)
        send_load(cluster, LoadPlan(LOAD.rate, 1, LOAD.accounts))  # funds the accounts
        few, many = _run(cluster, SUBSCRIBERS // 10), _run(cluster, SUBSCRIBERS)
        throttled = _run(cluster, SUBSCRIBERS, interval="100ms")
        _restart(cluster, workers=0)
        alone = _run(cluster, SUBSCRIBERS)
    return [
        *_rows(f"{SUBSCRIBERS // 10:,} subscribers", few, {}),
        *_rows(f"{SUBSCRIBERS:,} subscribers", many, alone),
        *_rows(f"{SUBSCRIBERS:,} at 100 ms", throttled, {}),
    ]


def _rows(title: str, ours: Figures, alone: Figures) -> list[Row]:
    rows = []
    for (name, unit), value in ours.items():
        other = alone.get((name, unit))
        peer, ratio = ("without workers", value / other) if other else ("", None)
        rows.append(Row(f"{title}: {name}", value, peer, other, ratio, unit, [value]))
    return rows


def _restart(cluster: Cluster, workers: int) -> None:
    config = cluster.layout.node(_NODE) / "config.toml"
    settings = [f"api.stream_workers={workers}", 'api.proxies=["127.0.0.1"]']
    cluster.stop_node(_NODE)
    config.write_text(with_settings(config.read_text(), settings))
    cluster.start_node(_NODE)


def _run(cluster: Cluster, count: int, **options: str) -> Figures:
    node = cluster.node(_NODE)
    market = load_genesis(cluster.layout.genesis).exchange.markets[0].symbol
    port, topic = int(node.api.rpartition(":")[2]), {"channel": "book", "market": market, **options}
    with ExitStack() as stack:
        streams, began_s = [], time.monotonic()
        for number in range(count + LOCAL_SUBSCRIBERS_MAX):
            streams.append(Subscriber(port, number, topic))
            stack.enter_context(streams[-1].socket)
        print(f"  {len(streams)} streams in {time.monotonic() - began_s:.0f} s", file=sys.stderr)
        for stream in streams:
            stream.keep_alive()
        time.sleep(4 * READ_PAUSE_S)
        return _under_load(cluster, psutil.Process(node.pid), streams)


def _under_load(cluster: Cluster, main: psutil.Process, streams: list[Subscriber]) -> Figures:
    processes = {"main process": main}
    for child in main.children():
        if worker.__name__ in child.cmdline():
            processes["worker"] = child
    before = {name: sum(process.cpu_times()[:2]) for name, process in processes.items()}
    with ThreadPoolExecutor(1) as threads:
        load = threads.submit(send_load, cluster, LOAD)
        while not load.done() or len({stream.sequence for stream in streams}) > 1:
            time.sleep(READ_PAUSE_S)
            for stream in streams:
                stream.read()
    figures = {
        ("updates of each", "1/s"): streams[0].sequence / LOAD.seconds,
        ("median order", "ms"): load.result().latency_ms.p50,
    }
    for name, process in processes.items():
        used_s = sum(process.cpu_times()[:2]) - before[name]
        figures[name, "cores"] = used_s / LOAD.seconds
        figures[name, "MB"] = process.memory_info().rss / 1e6
    return figures


if __name__ == "__main__":
    report(measure(), title="Subscribers of a book")
