"""What `api_workers` brings: one validator alone, with a worker and without, in turns.

It is offered twice the ceiling of five validators in open orders, which it cannot execute.
"""

import tempfile
import time
from pathlib import Path
from statistics import median

from benchmarks.ceiling import measure_ceiling
from benchmarks.cluster import SETTLE_SECONDS, send_load, steady_rate
from benchmarks.orders.networks import with_settings
from benchmarks.rows import Row
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan

ACCOUNTS = 10
SECONDS = 8
TURNS = 2
START_SECONDS = 2  # for the worker, after its node answers
_NODE = "v0"


def measure() -> list[Row]:
    """Orders a second with one worker, beside those without any."""
    plan = LoadPlan(round(2 * measure_ceiling().per_second), SECONDS, ACCOUNTS)
    rates: dict[int, list[float]] = {0: [], 1: []}
    with (
        tempfile.TemporaryDirectory() as directory,
        Cluster(Path(directory) / "cluster") as cluster,
    ):
        cluster.up(Plan(validators=1))
        config = cluster.layout.node(_NODE) / "config.toml"
        settings = with_settings(config.read_text(), [f"api.envelopes_per_second={plan.rate}"])
        for count in [*rates] * TURNS:
            cluster.stop_node(_NODE)
            config.write_text(with_settings(settings, [f"node.api_workers={count}"]))
            cluster.start_node(_NODE)
            time.sleep(START_SECONDS)
            rates[count].append(steady_rate(send_load(cluster, plan), SETTLE_SECONDS, SECONDS))
    alone, helped = median(rates[0]), median(rates[1])
    name = "one validator with one worker, open orders"
    return [Row(name, helped, "without workers", alone, helped / alone, "orders/s", rates[1])]
