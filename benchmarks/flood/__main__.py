"""Five validators under a flood from one owner and from 1,000, and the cost of the meter."""

import tempfile
from pathlib import Path

from benchmarks.flood.network import Flood, measure
from benchmarks.flood.plain import overhead_rows
from benchmarks.rows import report
from benchmarks.support.logs import quiet_logs
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan

HONEST = LoadPlan(rate=20, seconds=60, accounts=100, sealed=True)
FLOOD_RATE = 300
OWNERS = {"one owner floods": 1, "1,000 owners flood": 1_000}
EPOCH_MS = 600_000


def main() -> None:
    quiet_logs()
    rows = overhead_rows()
    for name, owners in OWNERS.items():
        with tempfile.TemporaryDirectory() as folder, Cluster(Path(folder, "state")) as cluster:
            cluster.up(Plan(validators=5, traders=0, epoch_ms=EPOCH_MS))
            rows += measure(cluster, Flood(owners, FLOOD_RATE, HONEST)).rows(name)
    report(rows, title="The work meter under a flood")


if __name__ == "__main__":
    main()
