"""This release hands a running network over to a newer one, and stops if that is not installed."""

import os
import subprocess
import sys
from contextlib import suppress

import httpx
import pytest
import trio

from outcry.devnet.cluster import Cluster
from outcry.devnet.funding import fund, load_accounts
from outcry.devnet.packs import post_pack
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import Wiring
from outcry.exchange import envelope_id
from outcry.exchange.envelope import sign_envelope
from outcry.node.exits import Exit
from outcry.node.faults import NetworkBusy, NotReady
from outcry.node.genesis.document import load_genesis
from outcry.node.passphrase import PASSPHRASE_VARIABLE
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.newer_release import FOLLOWING, Greet, newer_release
from tests.devnet.nodes import status, wait_for
from tests.devnet.scenarios import WAIT_S

pytestmark = pytest.mark.cluster

EPOCH_S = 10
VALIDATOR, LATE = "v0", "g0"


async def warning_of(cluster, name):
    """What a node tells of the protocol once it knows that it will stop; None if it stops unwarned.

    The caller sets the deadline.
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
    """A validator and a gateway of this release."""
    with Cluster(tmp_path / "the state") as made:
        made.prepare(Plan(validators=1, gateways=1, traders=0, epoch_ms=EPOCH_S * 1_000))
        made.rewire(Wiring(commands=newer))
        made.start_nodes()
        yield made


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


@pytest.mark.long
async def test_a_network_goes_over_to_a_newer_release(cluster, newer, tmp_path):
    command, genesis = newer_release(tmp_path), load_genesis(cluster.layout.genesis)
    [greeter] = await funded(cluster, genesis, 1)
    for name in VALIDATOR, LATE:
        assert await greet(cluster, name, greeter) == "E101"

    newer[VALIDATOR] = command
    await trio.to_thread.run_sync(cluster.stop_node, VALIDATOR)
    cluster.start_node(VALIDATOR, wait=False)
    with trio.fail_after(WAIT_S):
        warning = await warning_of(cluster, LATE)
        assert warning is not None, "it has stopped without a warning"
        assert (warning["version"], warning["following"]) == (PROTOCOL_VERSION, FOLLOWING)
        while LATE not in cluster.stopped():
            await trio.sleep(0.2)
    await wait_for(cluster, VALIDATOR, lambda found: found["protocol"]["version"] == FOLLOWING)
    greeting = await outcome(cluster, VALIDATOR, await greet(cluster, VALIDATOR, greeter))
    assert (greeting["code"], greeting["rejections"]) == ("", [])

    assert "error E438" in cluster.log(LATE).read_text()
    again = await trio.to_thread.run_sync(start_old_release, cluster, LATE)
    assert again.returncode == Exit.OUTDATED
    assert "error E438" in again.stderr
