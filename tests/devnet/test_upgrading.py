"""Validators of a running network are replaced by a newer release, one by one, under load."""

import os
import subprocess
import sys
from contextlib import suppress

import httpx
import pytest
import trio

from outcry.client import Trader, Viewer, Wallet
from outcry.devnet.cluster import Cluster
from outcry.devnet.funding import fund, load_accounts
from outcry.devnet.load import LoadPlan
from outcry.devnet.membership import ask_release
from outcry.devnet.packs import post_pack
from outcry.devnet.plan import Plan
from outcry.devnet.steering import steer
from outcry.devnet.wiring import Wiring
from outcry.exchange import envelope_id
from outcry.exchange.envelope import sign_envelope
from outcry.exchange.protocol import NEWEST
from outcry.node.exits import Exit
from outcry.node.faults import NetworkBusy, NotReady
from outcry.node.genesis.document import load_genesis
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from tests.client.terms.trusting import accept_any
from tests.devnet.newer_release import FOLLOWING, Greet, in_package, newer_release
from tests.devnet.scenarios import start_load
from tests.waiting import recorded_block

pytestmark = pytest.mark.cluster

EPOCH_S = 10
WAIT_S = 90
ACCOUNTS = 6
OBSERVER, LATE = "v4", "v5"  # five of six are four fifths, unless their scores fall below 0.2


async def status(cluster, name):
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        return (await http.get(f"{cluster.node(name).api}/v1/status")).raise_for_status().json()


async def wait_for(cluster, name, condition):
    """The status of a node once it is as wanted."""
    with trio.fail_after(WAIT_S):
        while True:
            try:
                found = await status(cluster, name)
                if condition(found):
                    return found
            except httpx.HTTPError:
                pass
            await trio.sleep(0.2)


async def warning_of(cluster, name):
    """What a node tells of the protocol once it knows that it will stop; None if it stops unwarned.

    That comes after any number of restarts, so the deadline is with whoever waits for its stop.
    """
    while name not in cluster.stopped():
        with suppress(httpx.HTTPError):
            if (told := (await status(cluster, name))["protocol"])["stops_before_epoch"]:
                return told
        await trio.sleep(0.2)
    return None


@pytest.fixture
def newer():
    """By node, what stands in front of its command line: it is of the newer release."""
    return {}


@pytest.fixture
def cluster(tmp_path, newer):
    """Six validators of this release, in a network that has no perpetual markets yet."""
    with Cluster(tmp_path / "the state") as made:
        made.prepare(Plan(validators=6, traders=2, epoch_ms=EPOCH_S * 1_000, version=2))
        made.rewire(Wiring(commands=newer))
        made.start_nodes()
        yield made


async def replace(cluster, name):
    """Stop a node, and start it by its present command line."""
    await trio.to_thread.run_sync(cluster.stop_node, name)
    await trio.to_thread.run_sync(cluster.start_node, name)
    await wait_for(cluster, name, lambda found: found["ready"])


async def wait_upgraded(cluster, version):
    """Wait until the network runs `version`, and unjail validators meanwhile.

    On a busy machine a restart can take three of these short epochs, which gets a validator jailed.
    The upgrade needs four fifths of the power, and may not reach that until the validator is back.
    """
    released = set()
    async with Viewer.connect(cluster.node("v0").api) as viewer:
        with trio.fail_after(WAIT_S) as waiting:
            while (await viewer.status()).protocol.version != version:
                for one in (await viewer.validators()).others:
                    if one.status == "jailed" and one.name not in released:
                        await ask_release(cluster, one.name)
                        released.add(one.name)
                        waiting.deadline += WAIT_S  # its return takes several epochs
                await trio.sleep(0.2)


async def assert_one_history(cluster):
    height = (await status(cluster, "v0"))["height"]
    seen = set()
    for node in cluster.state.nodes:
        await wait_for(cluster, node.name, lambda found: found["height"] >= height)
        block = recorded_block(node.api, height)
        seen.add((block["cid"], block["root"]))
    assert len(seen) == 1


def start_old_release(cluster, name):
    """Run the release that a late validator has, until it ends by itself."""
    config = str(cluster.layout.node(name) / "config.toml")
    secret = {PASSPHRASE_VARIABLE: cluster.layout.passphrase.read_text()}
    return subprocess.run(
        [sys.executable, "-m", "outcry.node", config],
        env={**os.environ, **secret},
        capture_output=True,
        text=True,
        timeout=WAIT_S,
        check=False,
    )


async def greet(cluster, name, greeter):
    """Ask a node for what only the newer release knows: the code of its refusal, or the envelope's
    id. A restarted node may be behind or busy; then this asks again, as the node advises."""
    network = bytes.fromhex(cluster.state.network)
    signer = greeter.wallet.trading, network, greeter.wallet.account, greeter.nonce
    wire = sign_envelope(*signer, (await status(cluster, name))["height"] + 1_000, [Greet("hello")])
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        with trio.fail_after(WAIT_S):
            while True:
                (answer,) = await post_pack(http, cluster.node(name).api, [wire])
                if "error" not in answer:
                    return "0x" + envelope_id(wire, network).hex()
                if answer["error"]["code"] not in (NotReady.code, NetworkBusy.code):
                    return answer["error"]["code"]
                await trio.sleep(0.2)


async def outcome(cluster, name, envelope):
    """What has become of an envelope, once it is executed."""
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        with trio.fail_after(WAIT_S):
            while True:
                answer = await http.get(f"{cluster.node(name).api}/v1/envelopes/{envelope}")
                if answer.json().get("height"):
                    return answer.json()
                await trio.sleep(0.2)


async def funded(cluster, genesis, count):
    """Accounts of the load, all of which can act."""
    accounts = load_accounts(genesis, count)
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        await fund(http, cluster.state, genesis, accounts, print)
    return accounts


def connected(cluster, number):
    """A funded trader of the network."""
    wallet = Wallet.from_hex(cluster.state.traders[number].evm_secret)
    return Trader.connect(
        cluster.node("v1").api, wallet, evm=cluster.state.evm, approve_terms=accept_any
    )


async def trade_perpetuals(cluster):
    """The upgrade to version 3 brings markets and prices without any setting; two traders open
    positions there."""
    steer(cluster.layout, {"BTC": "61000"})
    async with connected(cluster, 0) as alice, connected(cluster, 1) as bob:
        for trader in (alice, bob):
            await trader.wait_credited(await trader.deposit("USD", "1000"))
            await trader.confirm(await trader.authorize())
        with trio.fail_after(WAIT_S):
            while {market.state for market in await alice.perpetuals()} != {"good"}:
                await trio.sleep(0.2)
        assert (await alice.perpetuals.market("BTC-PERP")).mark == 610_000
        for trader, order in ((alice, alice.buy), (bob, bob.sell)):
            await trader.perpetuals()
            await trader.confirm(await trader.perpetuals.add_margin("USD", "500"))
            await trader.confirm(await order("BTC-PERP", size="0.01", price="61000"))


@pytest.mark.long
@pytest.mark.essential
async def test_a_network_goes_over_to_a_newer_release_without_a_stop(cluster, newer, tmp_path):
    command, genesis = in_package(newer_release(tmp_path)), load_genesis(cluster.layout.genesis)
    assert genesis.version == 2
    *_, greeter = await funded(cluster, genesis, ACCOUNTS + 1)
    plan = LoadPlan(rate=20, seconds=45, accounts=ACCOUNTS, spare=LATE)
    reports, warnings = [], []

    async def listen():
        warnings.append(await warning_of(cluster, LATE))
        assert warnings != [None], "it has stopped without a warning"

    await trade_perpetuals(cluster)
    for version in range(3, NEWEST + 1):  # each takes an epoch or more
        await wait_for(cluster, LATE, lambda one, due=version: one["protocol"]["version"] >= due)
    newer[OBSERVER] = command
    await replace(cluster, OBSERVER)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(listen)
        await nursery.start(start_load, cluster, genesis, plan, reports)
        for name in ("v0", "v1", "v2", "v3"):
            newer[name] = command
            await replace(cluster, name)
            if name == "v0":
                refusals = [await greet(cluster, node, greeter) for node in ("v0", LATE)]
                assert refusals == ["E101", "E101"]
        await wait_upgraded(cluster, FOLLOWING)
        with trio.fail_after(WAIT_S):
            while LATE not in cluster.stopped():
                await trio.sleep(0.2)
        greeting = await outcome(cluster, "v1", await greet(cluster, "v0", greeter))
        assert (greeting["code"], greeting["rejections"]) == ("", [])
    assert [(one["version"], one["following"]) for one in warnings] == [(NEWEST, FOLLOWING)]
    assert "error E438" in cluster.log(LATE).read_text()
    assert reports[0].lost == 0
    assert 0 < reports[0].accepted <= reports[0].executed
    again = await trio.to_thread.run_sync(start_old_release, cluster, LATE)
    assert again.returncode == Exit.OUTDATED
    assert "error E438" in again.stderr
    newer[LATE] = command
    await trio.to_thread.run_sync(cluster.start_node, LATE)
    await wait_for(cluster, LATE, lambda found: found["protocol"]["version"] == FOLLOWING)
    await assert_one_history(cluster)
    async with connected(cluster, 0) as alice:
        await alice.perpetuals()
        assert (await alice.perpetuals.position("BTC-PERP")).size == 10
