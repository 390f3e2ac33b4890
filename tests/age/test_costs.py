"""A join, a recovery and each route do as much work at one age as at several times that age."""

import pytest

from outcry.consensus import Replica
from outcry.exchange import Exchange
from outcry.exchange.types.actions import Side
from outcry.node.agreement.flush import KEPT_SLOTS_ITEMS
from outcry.node.sync.snapshots.joining import Joining
from tests.age import counting
from tests.age.network import open_network
from tests.age.routes import PROVEN_PATHS, route_counts
from tests.features.proven.api.served import open_served
from tests.features.proven.nodes import deployed, proven_copy
from tests.features.proven.rules.world import ALICE, BOB, MARKET
from tests.sizes import sized
from tests.waiting import WAIT_S

pytestmark = pytest.mark.long

# The first age is not compared, because imports and caches add to its counts.
AGES = 2, 3, sized(12, 30)
USUAL_GROWTH_MAX = 1.25  # numbers get longer, and the days of a fee tier fill up
GROWTH_MAX = {"SQL steps": 1.6}  # a search seeks once in each run, and runs grow logarithmically
SLACK = {"SQL steps": 50, "lines": 50, "bytes written": 1 << 16}  # SQLite writes whole pages
# A bounded window of history is full only after hours or days, so the test shrinks each one.
CONSTANTS = {
    "features.crosschain.rules.locks.SHARE_KEPT_MS": 3_600_000,
    "features.feeds.rules.feature.KEPT_MS": 3_600_000,
    "features.marketplace.rules.purchases.PURCHASES_ITEMS_MAX": 2,
    "node.agreement.flush.JOURNAL_PRUNE_WRITES": 1,
    "node.agreement.flush.KEPT_SLOTS_ITEMS": {
        **dict.fromkeys(KEPT_SLOTS_ITEMS, 3),
        "block": 12,
        "report": 32,
        "vote": 32,
    },
    "node.agreement.recovery.RECENT_BLOCKS_MAX": 8,
    "node.agreement.recovery.SEQUENCED_HEIGHTS_MAX": 40,
    "node.api.recent.KEPT_S_MIN": 0,
    "node.api.recent.PAUSE_TIMES_MIN": 0,
    "node.api.routes.activity.ENDED_ORDERS_MAX": 8,
    "node.api.routes.activity.FILLS_ITEMS_MAX": 8,
    "node.api.routes.signed_states.STATES_ITEMS_MAX": 1,
    "node.history.service.BUSY_ROWS": 10**9,  # another process would have the usual constants
    "node.orders.mempool.mempool.EXECUTED_HEIGHTS_MAX": 30,
    "node.risk.assessment.DAYS_MAX": 2,
    "node.risk.past.PAGE_ROWS": 4,
    "node.sync.snapshots.history.KEY_CHANGES_ITEMS_MAX": 2,
    "node.sync.snapshots.history.ROLLUPS_ITEMS_MAX": 2,
    "node.sync.snapshots.local.SCHEDULE": (),  # it goes by the machine's clock
    "node.validators.participation.REPORTS_KEPT_ITEMS_MAX": 2,
    "storage.history._runs.LEVELS": 12,
    "storage.history._runs.MERGED_RUNS": 2,
    "storage.history._runs.RUN_ROWS": 2,
    "storage.history._order_queries.QUERY_ROWS_MAX": 16,
    "storage.history.recent.RECENT_ROWS_MAX": 4,
}
# Counting slows queries down, and a busy machine must not fail them.
DEADLINES = {
    "features.marketplace.service.store.QUERY_MS_MAX": 1_000 * WAIT_S,
    "node.history.service.QUERY_WAIT_S_MAX": WAIT_S,
    "node.orders.mempool.status.LOOKUP_WAIT_S_MAX": WAIT_S,
    "node.sync.snapshots.maker.NICENESS": 0,
    "storage.history.database.QUERY_MS_MAX": 1_000 * WAIT_S,
    "storage.view.QUERY_MS_MAX": 1_000 * WAIT_S,
}
EXIT_KEY = "/v1/proven/exit-key"


@pytest.fixture(scope="module", autouse=True)
def _counters():
    with pytest.MonkeyPatch.context() as patch:
        for name, value in (CONSTANTS | DEADLINES).items():
            patch.setattr(f"outcry.{name}", value)
        counting.install(patch)
        counting.count_calls(patch, Exchange, "apply", "blocks executed")
        counting.count_calls(patch, Replica, "replay", "blocks replayed")
        for method in "_ask", "_blocks":
            counting.count_calls(patch, Joining, method, "requests")
        yield


def measure(network, days):
    network.age_to(days)
    return {
        "routes": network.route_counts(),
        "recovery": network.recovery_counts(),
        "join": network.join_counts(),
    }


@pytest.fixture(scope="module")
def ages(tmp_path_factory):
    """The counts of the young network and of the old one."""
    with open_network(tmp_path_factory.mktemp("age")) as network:
        return [measure(network, days) for days in AGES][1:]


def grown(young, old):
    """Return the counts that have grown too much, at both ages."""
    return {
        name: (young.get(name, 0), count)
        for name, count in old.items()
        if count > GROWTH_MAX.get(name, USUAL_GROWTH_MAX) * young.get(name, 0) + SLACK.get(name, 0)
    }


def grown_routes(young, old):
    assert all(counts["lines"] for counts in young.values())
    return {path: counts for path in old if (counts := grown(young[path], old[path]))}


@pytest.mark.parametrize(("task", "count"), [("join", "requests"), ("recovery", "blocks executed")])
def test_a_node_starts_with_as_much_work_at_a_greater_age(ages, task, count):
    young, old = ages
    assert all(young[task][name] for name in (count, "hashes", "lines", "SQL steps"))
    assert grown(young[task], old[task]) == {}


def test_no_route_takes_more_work_at_a_greater_age(ages):
    young, old = ages
    assert grown_routes(young["routes"], old["routes"]) == {}


async def test_no_proven_route_takes_more_work_after_more_blocks(tmp_path):
    counts, paths = [], PROVEN_PATHS - {EXIT_KEY}
    async with open_served(tmp_path) as api:
        values = {"address": api.traders[ALICE].hex, "symbol": MARKET.symbol}
        await api.place(ALICE, Side.SELL, 10, 1)
        await api.place(ALICE, Side.SELL, 20, 1)  # stays in the book
        for age in range(1, AGES[-1] + 1):
            await api.place(BOB, Side.BUY, 10, 1)
            await api.place(ALICE, Side.SELL, 10, 1)
            await api.reach(age + 1, "committed", "proved")
            if age in AGES:
                counts.append(await route_counts(api.world.node, paths, lambda _: values))
    assert grown_routes(*counts[1:]) == {}


@pytest.mark.process
def test_the_exit_key_takes_no_more_work_after_ten_times_the_blocks(tmp_path, monkeypatch):
    """A node serves this key only after it has verified the contracts on a chain."""
    monkeypatch.setattr("outcry.features.proven.service.duties.service.CHECKING_S_MAX", WAIT_S)
    counts, template = [], deployed(tmp_path / "template")

    async def ask():
        counts.append(await route_counts(local._validator.node, [EXIT_KEY], lambda _: {}))

    settings = "[proven]\nprovers = 0"
    with proven_copy(template, tmp_path / "node", realtime=False, settings=settings) as local:
        for height in 0, local.height, 10 * local.height:
            while local.height < height:
                local.advance(0)
            local._call(ask)
    assert grown_routes(*counts[1:]) == {}
