"""Networks that released versions stored go on in this one."""

import json
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest
import trio

from outcry.client import Trader, Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.devnet.proven.opening import ProvenPlan, deploy_proven, open_proven
from outcry.features.notes.client import cache
from outcry.features.staking.types.queries import STAKES, STAKING
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.faults.test_recovery import take_out
from tests.devnet.scenarios import together, until
from tests.features.proven.network.rig import trade_finally
from tests.released.check import facts, lost, stored_facts
from tests.released.people import belongings
from tests.released.stored_network import FIRST_RELEASE, HERE, RELEASES, StoredNetwork, unpack
from tests.sizes import sized

ROOT = Path(__file__).resolve().parents[2]
START_TIMEOUT_S = 900  # it includes the epochs of an upgrade, and with --proven a deployment
LEGACY_SEATS = 32
MARKET = "XOM-USD"
PRICES = dict.fromkeys(
    ("1b100bd", "311628b"), Decimal("1.047")
)  # within the spread of a stored pool
# These networks need several epochs to reach the newest version, one for each.
OLDER = [release for release in RELEASES if release != RELEASES[-1]]


def outcry(*words: str | Path) -> None:
    """Run a command, which has to succeed."""
    command = [sys.executable, "-m", "outcry.cli.main", *words]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, timeout=START_TIMEOUT_S, check=False
    )
    assert done.returncode == 0, done.stderr


@contextmanager
def running(directory: Path, *options: str) -> Iterator[dict[str, Any]]:
    """The network in `directory` once it has upgraded, as `outcry devnet up` describes it."""
    told = directory / "up.json"
    try:
        outcry("devnet", "up", "--dir", directory, "--detach", "--json", told, *options)
        yield json.loads(told.read_text())
    finally:
        outcry("devnet", "down", "--dir", directory)


def holdings(stored: StoredNetwork, up: dict[str, Any]) -> tuple[Any, Any]:
    """What a network's people had when it was stored, and what they have now."""
    file = HERE / stored.release / "people.json"
    if file.exists():
        then = json.loads(file.read_text())
        return then, belongings(stored.folder / "network", then)
    return stored_facts(file.with_name("facts.json")), facts(up)


def connected(stored: StoredNetwork, name: str, node: dict[str, Any]) -> Any:
    evm = Layout(stored.folder / "network").load().evm
    return Trader.connect(node["api"], stored.wallet(name), evm=evm)


async def check_elections(node: dict[str, Any]) -> None:
    """Check that the counts of ballots keep all validators."""
    async with Viewer.connect(node["api"]) as viewer:
        before = (await viewer.validators()).in_force
        assert (await viewer.status()).protocol.version == PROTOCOL_VERSION
        after = await until(viewer.validators, lambda found: found.following is not None)
        assert seats(after.in_force) == seats(before)
        assert all(one.power_next for one in after.in_force)
        assert (await viewer.query(STAKING)).seats == LEGACY_SEATS
        await until(lambda: has_kept_scores(viewer))


def seats(validators: list[Any]) -> list[tuple[Any, ...]]:
    return [(one.operator, one.place, one.since, one.stake) for one in validators]


async def has_kept_scores(viewer: Viewer) -> bool:
    """Whether ballots weigh with the scores that the voters have earned since the genesis."""
    earned = {one.name: one.score for one in (await viewer.validators()).in_force}
    weighed = {one.name: one.score for one in (await viewer.query(STAKES)).validators}
    return earned.items() <= weighed.items()


async def repay_from_a_stored_note(alice: Trader) -> None:
    """One proof spends a note and changes a loan, both made by the release."""
    shielded = alice.notes.wallet(alice.wallet)

    async def debt_and_dollars() -> tuple[int, int]:
        [loan] = await shielded.positions()
        [dollars] = [one for one in await shielded.balances() if one.symbol == "USD"]
        return loan.debt, dollars.units

    debt, dollars = await debt_and_dollars()
    [repaid] = (await shielded.repay("2")).movements  # one part, even after years of interest
    debt_left, dollars_left = await debt_and_dollars()
    assert debt - debt_left == pytest.approx(repaid.units, rel=0.01)
    assert dollars - dollars_left == repaid.units + repaid.fee


async def trade_and_withdraw(stored: StoredNetwork, node: dict[str, Any]) -> None:
    """Bob sells to Alice's order, which is better than all stored ones."""
    price = PRICES.get(stored.release, Decimal("1.01"))
    async with connected(stored, "alice", node) as alice, connected(stored, "bob", node) as bob:
        for trader in (alice, bob):
            await trader.confirm(await trader.authorize())
        await alice.confirm(await alice.buy(MARKET, "1", price))
        await bob.confirm(await bob.sell(MARKET, "1", price))
        (fill,) = await bob.fills(MARKET, limit=1)
        assert (fill.price, fill.size) == (price * 10_000, 100)
        private = [] if stored.release == FIRST_RELEASE else [repay_from_a_stored_note(alice)]
        await together(take_out(alice), take_out(bob), *private)


async def trade_in_the_proven_market(stored: StoredNetwork, node: dict[str, Any]) -> None:
    async with connected(stored, "alice", node) as alice, connected(stored, "bob", node) as bob:
        await together(alice.proven.deposit("USD", 5), bob.proven.deposit("XOM", 5))
        for trader in (alice, bob):
            await trader.confirm(await trader.authorize())
        await trade_finally(alice, bob)


@pytest.mark.cluster
@pytest.mark.parametrize(
    "release",
    [pytest.param(one, marks=[pytest.mark.long] if one in OLDER else []) for one in RELEASES],
)
def test_a_stored_network_reaches_the_newest_version_and_its_people_trade_and_withdraw(
    release: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # In the shared cache, later runs of the same network would find this one's repayment.
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "cache")
    stored = unpack(release, tmp_path)
    with Cluster(tmp_path / "network") as cluster:
        cluster.prepare(Plan())
        deploy_proven(cluster.layout, ProvenPlan(block_s=5))  # so one prover mostly has all slots
    with running(tmp_path / "network") as up:
        assert lost(*holdings(stored, up)) == []
        assert Layout(tmp_path / "network").routing.exists(), "it has got the outside pools"
        trio.run(check_elections, up["nodes"][0])
        trio.run(trade_and_withdraw, stored, up["nodes"][0])
        # The first has another vault than a devnet, and the last has stored a proven market.
        if release in sized([FIRST_RELEASE, RELEASES[-1]], RELEASES):
            trio.run(open_proven, cluster.layout, [up["nodes"][0]["api"]])
            trio.run(trade_in_the_proven_market, stored, up["nodes"][0])


@pytest.mark.cluster
def test_one_command_upgrades_a_stored_network_and_opens_a_proven_market(tmp_path: Path) -> None:
    stored = unpack("f3b2682", tmp_path)  # the last release without proven markets
    with running(tmp_path / "network", "--proven") as up:
        trio.run(trade_in_the_proven_market, stored, up["nodes"][0])


@pytest.mark.process
@pytest.mark.long
def test_two_copies_of_a_stored_network_get_different_ports(tmp_path: Path) -> None:
    folders = [unpack(FIRST_RELEASE, tmp_path / name).folder / "network" for name in "ab"]
    with Cluster(folders[0]) as one, Cluster(folders[1]) as other:
        one.prepare(Plan())
        other.prepare(Plan())
        nodes = [*one.state.nodes, *other.state.nodes]
        assert len({node.api for node in nodes}) == len({node.p2p for node in nodes}) == len(nodes)
