"""Benchmarks run at their smallest sizes. Each checks its own results.

Those that take seconds at any size run only with `make fuzz`. Of those that need real nodes or
their workers, only the flood runs. Those with a browser, or with a second prover, are left out.
"""

from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
import trio

from benchmarks import (
    blocks,
    disk,
    engine,
    escrows,
    growth,
    ledger,
    liquidity,
    loans,
    notes,
    perpetuals,
    pool,
    routing,
    settlement,
    stages,
)
from benchmarks.aged import rollups
from benchmarks.ceiling import measure_ceiling
from benchmarks.flood import network as flood
from benchmarks.flood.plain import plain_rows
from benchmarks.funds import batches
from benchmarks.orders import sdk
from benchmarks.orders.sdk_traders import Workload
from benchmarks.outcomes import blocks as outcomes
from benchmarks.shop import catalog
from benchmarks.staking import epochs
from benchmarks.states import finality
from outcry.devnet.cluster import Cluster
from outcry.devnet.load import LoadPlan
from outcry.devnet.plan import Plan
from tests.sizes import sized

pytestmark = pytest.mark.long

CONSTANTS = {
    "benchmarks.escrows.OWNERS": 3,
    "benchmarks.flood.network.FLOOD_UNITS": 10**6,
    "benchmarks.growth.ROUNDS": 1,
    "benchmarks.ledger.BLOCKS": 2,
    "benchmarks.states.finality.PROVED_SLOTS_MAX": 2_000,
    "outcry.exchange.money.light_rollups.FULL_INTERVAL_MS_MAX": 150_000,
}


@pytest.fixture(autouse=True)
def _small_constants(monkeypatch):
    for name, value in CONSTANTS.items():
        monkeypatch.setattr(name, value)


def measure_pool():
    with TemporaryDirectory() as folder:
        return trio.run(partial(pool.one_node, Path(folder), blocks=1, entries=3_000))


QUICK = {
    "batches": partial(batches.measure, repetitions=1),
    "catalog": partial(trio.run, partial(catalog.measure, listings=300, repetitions=1)),
    "disk": partial(disk.measure, orders=200, empty_blocks=20),
    "epochs": partial(epochs.measure, validators=40, delegators=600, seats=8, epochs=1),
    "escrows": partial(escrows.measure, listings=5, escrows=10, repetitions=1),
    "growth": partial(growth.measure, sizes=(1_000,)),
    "ledger": partial(ledger.measure, sizes=[0, 5]),
    "liquidity": partial(liquidity.measure, positions=3, rounds=2, repetitions=1),
    "notes": partial(notes.measure, notes=20),
    "outcomes": partial(outcomes.measure, markets=4, holders=16, repetitions=1),
    "perpetual accounts": partial(perpetuals.measure, accounts=20, repetitions=1),
    "perpetual markets": partial(perpetuals.measure_markets, repetitions=1),
    "plain orders": partial(plain_rows, repetitions=1),
    "pool": measure_pool,
    "routing": partial(routing.measure, markets=1, sales=1, has_peers=False),
    "stages": partial(stages.measure, orders=600),
    "balances": partial(settlement._balances, accounts=2_000),
}
SLOW = {
    "engine": partial(engine.measure, messages=300, repetitions=1),
    "loans": partial(loans.measure, positions=300, runs=1),
    "rollups": partial(rollups.measure, holders=1_000, full_blocks=1),
    "blocks": partial(blocks.measure, rounds=1, count=2),
    "ceiling": partial(measure_ceiling, transactions=100, batch_items=50),
    "sdk": lambda: [*sdk.measure(None, {"joined": Workload(2, 2, 1, join=True)}, repetitions=1)],
}


@pytest.mark.parametrize("name", sized(QUICK, QUICK | SLOW))
def test_a_benchmark_runs(name):
    measure = (QUICK | SLOW)[name]
    assert measure()


def test_the_finality_of_the_chain_holds_up_no_proven_trade():
    sizes = finality.Sizes(offers=(1,), epochs=3, accounts=20, block_slots=20, backlog_slots=200)
    rate, backlog, *_ = finality.measure(sizes)
    assert rate.ours == 1
    assert backlog.ours > finality.PROVED_SLOTS_MAX


@pytest.mark.cluster
def test_a_validator_refuses_a_flood_and_loses_no_honest_order(tmp_path):
    honest = LoadPlan(rate=5, seconds=flood.SMALL_PAUSE_S, accounts=2, sealed=True)
    with Cluster(tmp_path / "network") as cluster:
        cluster.up(Plan(validators=1, traders=0))
        outcome = flood.measure(cluster, flood.Flood(1, 20, honest, is_warm=False))
    assert outcome.answers["taken"] > 0
    assert outcome.answers["E117"] > 0
    assert outcome.honest.executed > 0
    assert len(outcome.small_ms) == 1
    assert outcome.honest.lost == 0
    assert not {"E117", "E118"} & outcome.honest.refused.keys()
