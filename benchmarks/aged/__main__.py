"""Restarts, disk writes and memory of a validator in an aged network, under sealed load.

    python -m benchmarks.aged [--rate 1000] [--seconds 120] [--validators 1]

This tree runs with and without local snapshots, each time on a copy of the same network.

After the load, the first validator is killed and started, then stopped and started.

- A restart lasts until the node takes orders and has executed a further block, with its files in
  the system's cache. After a kill, it depends on the age of the last snapshot.
- Written bytes are those of all processes, including the indexer, snapshots and the pruning of the
  generated history. The journal's share is what the agreement's process writes.
- Memory is read once a second, so the peak can miss a snapshot's child process.

The generated history is one epoch, so the database fits into memory. The load seals its orders on
the same machine: check that the output shows the rate that you asked for.
"""

import argparse
import sys
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import asdict, replace
from pathlib import Path

from benchmarks.aged.run import Result, run
from benchmarks.rows import OUT_PATH, Row, show, write
from benchmarks.support.logs import quiet_logs
from benchmarks.support.releases import THIS
from outcry.devnet.aged.cache import install_aged
from outcry.devnet.aged.size import AgedSize
from outcry.devnet.cluster import Cluster
from outcry.devnet.faults import DevnetFault
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import DAY_S, Plan

NO_SNAPSHOTS = "no-local-snapshots"
WITHOUT_SNAPSHOTS = sys.executable, "-P", str(Path(__file__).with_name("without_snapshots.py"))
NETWORK = Plan(traders=0, epoch_ms=DAY_S * 1_000, rollup_interval_ms=60_000)


def measure(validators: int, size: AgedSize, load: LoadPlan) -> list[Row]:
    """Run this tree with its local snapshots, and then without."""
    plan = replace(NETWORK, validators=validators)
    ours = _run_on_copy(THIS.name, THIS.prefix, plan, size, load)
    theirs = _run_on_copy(NO_SNAPSHOTS, WITHOUT_SNAPSHOTS, plan, size, load)
    return compare(ours, NO_SNAPSHOTS, theirs)


def compare(ours: Result, peer: str, theirs: Result) -> list[Row]:
    """Put the figures of two runs side by side."""
    return [
        Row(name, value, peer, other, value / other if other else None, unit, [value])
        for (name, value, unit), (_, other, _) in zip(_figures(ours), _figures(theirs), strict=True)
    ]


def _figures(result: Result) -> Iterator[tuple[str, float, str]]:
    load = result.load
    for cause, restart in (("a kill", result.after_kill), ("a stop", result.after_stop)):
        yield f"back after {cause}", restart.seconds, "s"
        yield f"replayed after {cause}", restart.blocks, "blocks"
    for writer, written in result.written_bytes.items():
        yield f"written for an envelope {writer}", written / load.executed / 1_000, "KB"
    yield "memory before the load", result.memory_mib[0], "MiB"
    yield "memory after the load", result.memory_mib[-1], "MiB"
    yield "peak memory", max(result.memory_mib), "MiB"
    yield "executed", load.executed_per_second, "orders/s"
    yield "sent but not executed", load.sent - load.executed, "orders"
    yield "pruned during the load", result.pruned_rows, "rows"


def _run_on_copy(
    name: str, prefix: Sequence[str], plan: Plan, size: AgedSize, load: LoadPlan
) -> Result:
    def progress(message: str) -> None:
        print(f"  {name}: {message}", file=sys.stderr)

    OUT_PATH.parent.mkdir(exist_ok=True)  # the usual temporary folder may not be on a disk
    with tempfile.TemporaryDirectory(dir=OUT_PATH.parent) as root, Cluster(Path(root)) as cluster:
        install_aged(cluster.layout, plan, size, progress)
        nodes = [node.name for node in cluster.state.nodes]
        cluster.prepare(plan)
        cluster.rewire(replace(cluster.wiring, commands=dict.fromkeys(nodes, prefix)))
        return run(cluster, load, progress)


def main() -> None:
    """Measure, print and write the rows."""
    parser = argparse.ArgumentParser(
        "python -m benchmarks.aged", formatter_class=argparse.ArgumentDefaultsHelpFormatter
    )
    parser.add_argument("--rate", type=int, default=1_000, help="sealed orders a second")
    parser.add_argument("--seconds", type=int, default=120, help="length of the load")
    parser.add_argument("--senders", type=int, default=200, help="accounts that send the load")
    parser.add_argument("--validators", type=int, default=1, help="all run on this machine")
    sizes = asdict(AgedSize())
    for name, default in sizes.items():
        option = "--" + name.replace("_", "-")
        parser.add_argument(option, type=int, default=default, help="in the aged network")
    given = parser.parse_args()
    if min(given.rate, given.seconds, given.senders, given.validators) < 1:
        parser.error("give 1 or more for --rate, --seconds, --senders and --validators")
    quiet_logs()
    try:
        size = AgedSize(**{name: getattr(given, name) for name in sizes})
        load = LoadPlan(given.rate, given.seconds, min(given.senders, size.accounts), sealed=True)
        rows = measure(given.validators, size, load)
    except DevnetFault as fault:
        sys.exit(str(fault))
    show(rows, title=f"A network of {size.accounts:,} accounts after {load.seconds} s of load")
    write(rows)


if __name__ == "__main__":
    main()
