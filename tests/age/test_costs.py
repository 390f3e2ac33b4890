"""A join, a recovery and each route do as much work at one age as at ten times that age."""

import pytest

from outcry.consensus import Replica
from outcry.exchange import Exchange
from outcry.node.agreement.flush import KEPT_SLOTS_ITEMS
from outcry.node.sync.snapshots.joining import Joining
from tests.age import counting
from tests.age.network import open_network
from tests.age.routes import GET_ROUTES, NOT_FOUND, WAITING, route_counts

pytestmark = [pytest.mark.long, pytest.mark.essential]

AGE_DAYS = 3
USUAL_GROWTH_MAX = 1.25  # numbers get longer, and the days of a fee tier fill up
GROWTH_MAX = {"SQL steps": 1.6}  # a search seeks once in each run, and runs grow logarithmically
SLACK = {"SQL steps": 50, "lines": 50, "bytes written": 1 << 16}  # SQLite writes whole pages
# A bounded window of history is full only after hours or days, so the test shrinks each one.
CONSTANTS = {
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
    "node.history.service.BUSY_ROWS": 10**9,  # another process would have the usual constants
    "node.orders.mempool.EXECUTED_HEIGHTS_MAX": 30,
    "node.risk.past.PAGE_ROWS": 4,
    "node.sync.snapshots.history.KEY_CHANGES_ITEMS_MAX": 2,
    "node.sync.snapshots.history.ROLLUPS_ITEMS_MAX": 2,
    "node.sync.snapshots.local.SCHEDULE": (),  # it goes by the machine's clock
    "node.validators.participation.REPORTS_KEPT_ITEMS_MAX": 2,
    "storage.history._runs.LEVELS": 12,
    "storage.history._runs.MERGED_RUNS": 2,
    "storage.history._runs.RUN_ROWS": 2,
    "storage.history.queries.QUERY_ROWS_MAX": 16,
    "storage.history.recent.RECENT_ROWS_MAX": 4,
}


def measure(network, days):
    network.age_to(days)
    counts, refused = route_counts(network)
    return counts | {"recovery": network.recovery_counts(), "join": network.join_counts()}, refused


@pytest.fixture(scope="module")
def ages(tmp_path_factory):
    """The counts of the young network and of the old one, and the routes that refused."""
    with pytest.MonkeyPatch.context() as patch:
        for name, value in CONSTANTS.items():
            patch.setattr(f"outcry.{name}", value)
        counting.install(patch)
        counting.count_calls(patch, Exchange, "apply", "blocks executed")
        counting.count_calls(patch, Replica, "replay", "blocks replayed")
        for method in "_ask", "_blocks":
            counting.count_calls(patch, Joining, method, "requests")
        with open_network(tmp_path_factory.mktemp("age")) as network:
            measure(network, 2)  # imports and caches would add to the young network's counts
            young, refused = measure(network, AGE_DAYS)
            old, refused_later = measure(network, 10 * AGE_DAYS)
    return young, old, refused | refused_later


def grown(young, old):
    """Return the counts that have grown too much, at both ages."""
    return {
        name: (young.get(name, 0), count)
        for name, count in old.items()
        if count > GROWTH_MAX.get(name, USUAL_GROWTH_MAX) * young.get(name, 0) + SLACK.get(name, 0)
    }


@pytest.mark.parametrize(("task", "count"), [("join", "requests"), ("recovery", "blocks executed")])
def test_a_node_starts_with_as_much_work_at_ten_times_the_age(ages, task, count):
    young, old, _ = ages
    assert all(young[task][name] for name in (count, "hashes", "lines", "SQL steps"))
    assert grown(young[task], old[task]) == {}


def test_no_route_takes_more_work_at_ten_times_the_age(ages):
    young, old, _ = ages
    growth = {path: grown(young[path], old[path]) for path in GET_ROUTES.keys() - WAITING}
    assert {path: counts for path, counts in growth.items() if counts} == {}


def test_every_route_has_a_case(ages):
    """If a new route refuses its request, give it values in `parameters_of`."""
    _, _, refused = ages
    assert refused.keys() == NOT_FOUND, refused
