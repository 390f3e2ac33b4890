"""Outcome markets on five validators, each with a server of its own for the sources.

v4 lies, because its server does. The weather's source is down for v3, and the river's for all.
No step races a feed's deadline: servers withhold the quorum until the test is ready for it.
"""

import time
from contextlib import ExitStack

import pytest
from msgspec.structs import replace

from outcry.client import Wallet
from outcry.client.synchronous import Trader
from outcry.devnet.membership import operator_wallet
from outcry.devnet.plan import Plan
from outcry.devnet.steering import hold_first_prices, set_fault
from outcry.exchange.types.scopes import Scope
from outcry.features.feeds.types.actions import AddFeeds
from outcry.features.outcomes.types.actions import OpenIndexOutcome, OpenOutcome
from tests.client.terms.trusting import accept_any
from tests.devnet.conftest import new_cluster
from tests.features.feeds.source_server import (
    FORECAST,
    HOUR,
    RIVER,
    TEMPERATURE,
    WINNER,
    changed,
    hour,
    match,
    score,
    source_server,
    weather,
)
from tests.features.outcomes.local import send
from tests.features.outcomes.world import buy
from tests.waiting import WAIT_S

pytestmark = pytest.mark.cluster

NAMES = [f"v{number}" for number in range(5)]
KINDS = ["weather", "sports", "rivers"]
MATCHDAY = "/getmatchdata/bl1/2026/16"
WARMTH, PLAYED, POSTPONED, LEVEL, INDEX = FEEDS = range(1, 6)
RESULTS = ["yes", "no", "yes", "no", "void", "void", "yes", "no"]
SIZES = [2**number for number in range(len(RESULTS))]
PATIENCE_S = 300


def eventually(find):
    deadline = time.monotonic() + PATIENCE_S
    while not (found := find()):
        assert time.monotonic() < deadline
        time.sleep(0.5)
    return found


@pytest.fixture
def stack():
    with ExitStack() as stack:
        yield stack


@pytest.fixture
def servers(stack):
    return [stack.enter_context(source_server()) for _ in NAMES]


@pytest.fixture
def cluster(stack, servers, tmp_path_factory):
    cluster = stack.enter_context(new_cluster(tmp_path_factory))
    cluster.prepare(Plan(validators=5, traders=2, epoch_ms=HOUR))
    for name, server in zip(NAMES, servers, strict=True):
        with (cluster.layout.node(name) / "config.toml").open("a") as file:
            file.write("\n[feeds]\nintervals_ms.sports = 200\nintervals_ms.weather = 200\n")
            file.writelines(f'sources.{kind} = "{server.url}?key=SECRET"\n' for kind in KINDS)
    hold_first_prices(cluster.layout)
    set_fault(cluster.layout, "v4", "x1000")
    cluster.start_nodes()
    return cluster


@pytest.fixture
def people(stack, cluster):
    """Two traders with dollars, and four operators."""
    wallets = [Wallet.from_hex(trader.evm_secret) for trader in cluster.state.traders]
    wallets += [operator_wallet(cluster, name) for name in NAMES[:4]]
    api, evm = cluster.node("v0").api, cluster.state.evm
    people = [
        stack.enter_context(Trader.connect(api, wallet, evm=evm, approve_terms=accept_any))
        for wallet in wallets
    ]
    for trader in people[:2]:
        trader.wait_credited(trader.deposit("USD", "1000"))
    for trader, sent in [(trader, trader.authorize(~Scope(0))) for trader in people]:
        trader.confirm(sent)
    return people


def open_markets(alice, bob, *operators):
    """Alice buys Yes at 60 in each market, and Bob takes No. Returns the feeds' time."""
    btc, terms = alice.grid("BTC-PERP").market, alice.outcomes.terms()
    ticks = eventually(lambda: alice.perpetuals.market("BTC-PERP").index)
    at_ms = (int(time.time() + WAIT_S) * 1_000 // terms.window_ms + 2) * terms.window_ms
    times = {"closes_ms": at_ms - terms.window_ms, "at_ms": at_ms, "deadline_ms": at_ms + 5_000}
    kinds = TEMPERATURE, WINNER, changed(WINNER, match="8")
    feeds = [replace(one, **times, extension_ms=15_000) for one in kinds]
    motion = AddFeeds([*feeds, replace(RIVER, **times, extension_ms=1_000)])
    for operator, sent in [(operator, operator.batch([motion])) for operator in operators]:
        operator.confirm(sent)
    targets = [(WARMTH, 203), (WARMTH, 204), (PLAYED, 0), (PLAYED, 2), (POSTPONED, 0), (LEVEL, 0)]
    send(
        alice,
        *(OpenOutcome(*target, terms.opening_fee_units) for target in targets),
        *(OpenIndexOutcome(btc, at_ms, it, terms.opening_fee_units) for it in (ticks - 1, ticks)),
        *(buy(size, "yes", 60, outcome=number) for number, size in enumerate(SIZES, 1)),
    )
    send(bob, *(buy(size, "no", 40, outcome=number) for number, size in enumerate(SIZES, 1)))
    return at_ms


def publish(server, at_ms, degrees, goals, **origin):
    """Match 7 is running unless it has `goals`, and match 8 is postponed by a week."""
    server.answers["/weather"] = weather(hour(at_ms, temperature=degrees, **origin))
    server.answers[MATCHDAY] = [
        match(score(2, *goals or (0, 0)), begins_ms=at_ms - 1_000, is_finished=bool(goals)),
        match(number=8, begins_ms=at_ms + 168 * HOUR, is_finished=False),
    ]


def test_each_market_ends_rightly_to_the_unit(cluster, servers, people):
    def reports(feed):
        return {it.name: it.value for it in alice.feeds.reports(feed) if it.has_reported}

    alice, bob = people[:2]
    at_ms = open_markets(*people)
    assert alice.outcomes.get(1).cap == 1_000
    assert alice.outcomes.get(8).cap > 5_000, "the stakes of a devnet leave room to trade"

    for server in servers[:2]:
        publish(server, at_ms, 19.8, (1, 1))
    publish(servers[2], at_ms, 25.0, None, source=FORECAST)
    publish(servers[4], at_ms, -40.0, (0, 9))
    eventually(lambda: reports(WARMTH) == {"v0": 198, "v1": 198, "v4": -400})
    eventually(lambda: reports(PLAYED) == {"v0": 1, "v1": 1, "v4": 2})

    cluster.kill("v1")
    for server in servers[:2]:
        publish(server, at_ms, 20.4, (2, 1))
    eventually(lambda: reports(WARMTH)["v0"] == 204)
    cluster.start_node("v1")
    eventually(lambda: reports(WARMTH)["v1"] == 204)
    publish(servers[2], at_ms, 20.4, (2, 1))
    servers[3].answers[MATCHDAY] = servers[2].answers[MATCHDAY]

    eventually(lambda: not alice.outcomes.list())
    assert [alice.outcomes.get(number + 1).result for number in range(len(RESULTS))] == RESULTS
    assert [alice.feeds.get(it).reason for it in FEEDS] == ["", "", "cancelled", "no quorum", ""]
    proven = bob.feeds.proven(WARMTH).feed
    assert (proven.state, proven.value) == ("final", 204)

    dollar, cents = alice.outcomes.terms().contract_units, {"yes": 40, "no": -60, "void": -10}
    gain = sum(size * cents[it] for size, it in zip(SIZES, RESULTS, strict=True)) * dollar // 100
    changes = gain - len(RESULTS) * dollar, -gain - sum(SIZES) * dollar // 1_000
    for trader, change in zip((alice, bob), changes, strict=True):
        held = [(it.free, it.reserved) for it in trader.balances() if it.free or it.reserved]
        assert held == [(1_000 * dollar + change, 0)]
    log = cluster.log("v3").read_text()
    assert ("status 503" in log, "SECRET" in log, cluster.dead()) == (True, False, [])
