"""A running network of the last release changes over to this one, under load."""

import subprocess
import sys
from collections import Counter
from contextlib import suppress
from itertools import count, cycle, islice, pairwise

import httpx
import pytest
import trio

from benchmarks.orders.networks import with_settings
from benchmarks.support.releases import check_out
from outcry.client import Viewer
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import STAKE
from outcry.devnet.funding import fund, load_accounts
from outcry.devnet.load import LIFETIME_HEIGHTS, make_envelope
from outcry.devnet.packs import post_pack
from outcry.devnet.plan import Plan
from outcry.devnet.wiring import PROCESSES_VARIABLE, Wiring
from outcry.exchange import envelope_id
from outcry.node.genesis.document import load_genesis
from outcry.node.upgrade.predecessor import install_predecessor
from outcry.primitives.faults import Fault
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from tests.devnet.scenarios import until
from tests.devnet.test_upgrading import assert_one_history, replace, status, wait_for
from tests.rehearsal.test_seccomp import python_under
from tests.released.stored_network import RELEASES
from tests.sizes import sized

pytestmark = [pytest.mark.cluster, pytest.mark.essential]

EPOCH_S = 20
ORDERS_PER_SECOND = sized(10, 100)
PACKS_PER_SECOND = 5
ACCOUNTS = 6
KILLED, LATE = "v2", "v3"
CREATE = f"""
import sys
from pathlib import Path
from outcry.devnet.cluster import Cluster
from outcry.devnet.plan import Plan

with Cluster(Path(sys.argv[1])) as cluster:
    cluster.prepare(Plan(validators=4, traders=0, epoch_ms={EPOCH_S * 1_000}))
"""


@pytest.fixture
def release():
    """The last release as it was published, without the predecessor's patch."""
    found = check_out(RELEASES[-1])
    subprocess.run([*found.prefix, sys.executable, "scripts/kernel"], check=True)
    install_predecessor()
    return found


@pytest.fixture
def cluster(tmp_path, release, monkeypatch):
    """Four validators of that release, in a network that it has created.

    Only the one that is killed has two processes, as an operator's does.
    """
    monkeypatch.setenv(PROCESSES_VARIABLE, "1")
    folder = tmp_path / "network"
    subprocess.run([*release.prefix, sys.executable, "-c", CREATE, folder], check=True)
    with Cluster(folder) as made:
        made.prepare(Plan())
        made.rewire(Wiring(commands={node.name: release.prefix for node in made.state.nodes}))
        config = made.layout.node(KILLED) / "config.toml"
        config.write_text(with_settings(config.read_text(), ["node.processes=2"]))
        for node in made.state.nodes:
            made.start_node(node.name, wait=False)
        made.wait_all()
        yield made


class Load:
    """Sends sealed orders to all nodes in turn, whether they answer or not."""

    def __init__(self, cluster, http):
        self.accepted = set()
        self._cluster, self._http = cluster, http
        self._genesis = load_genesis(cluster.layout.genesis)
        self._accounts = load_accounts(self._genesis, ACCOUNTS)
        self._is_ending = False

    async def run(self, task_status):
        state, network = self._cluster.state, self._genesis.network_id()
        await fund(self._http, state, self._genesis, self._accounts, print)
        async with (
            Viewer.connect([node.api for node in state.nodes]) as viewer,
            trio.open_nursery() as nursery,
        ):
            last_valid = (await viewer.status()).height + LIFETIME_HEIGHTS
            self._group = await viewer.seal_group()
            nursery.start_soon(self._renew_group, viewer)
            task_status.started()
            numbers, targets = count(), cycle(node.api for node in state.nodes)
            while not self._is_ending:
                wires = [
                    make_envelope(network, self._accounts, number, 1, last_valid, self._group)
                    for number in islice(numbers, ORDERS_PER_SECOND // PACKS_PER_SECOND)
                ]
                nursery.start_soon(self._send, next(targets), wires)
                await trio.sleep(1 / PACKS_PER_SECOND)

    def end(self):
        self._is_ending = True

    async def count_accepted(self):
        return len(self.accepted)

    async def _renew_group(self, viewer):
        while not self._is_ending:
            with suppress(Fault):  # all nodes may be away
                self._group = await viewer.seal_group()
            await trio.sleep(1)

    async def _send(self, api, wires):
        with suppress(httpx.HTTPError):
            for wire, answer in zip(wires, await post_pack(self._http, api, wires), strict=True):
                if "error" not in answer:
                    self.accepted.add("0x" + envelope_id(wire, self._genesis.network_id()).hex())


async def blocks_from(http, api, first):
    """Return the blocks of a node from a height on, each with its transactions."""
    last = (await http.get(f"{api}/v1/status")).json()["height"]
    answers = [await http.get(f"{api}/v1/blocks/{height}") for height in range(first, last + 1)]
    return [answer.raise_for_status().json() for answer in answers]


async def logged(cluster, name, words):
    with trio.fail_after(6 * EPOCH_S):
        while words not in cluster.log(name).read_text():
            await trio.sleep(0.02)


async def change_over(cluster, release):
    """Install this release everywhere. One node then goes back, and one is killed at the worst."""
    commands = cluster.wiring.commands
    old_unit = python_under(release.tree / "docs/operations/deploy/outcry.service")[:-1]
    for name in commands:
        commands[name] = old_unit
        await replace(cluster, name)
    told = await wait_for(cluster, LATE, lambda found: found["protocol"]["following_epoch"])
    assert (told["protocol"]["version"], told["protocol"]["stops_before_epoch"]) == (9, 0)
    commands[LATE] = release.prefix
    await trio.to_thread.run_sync(cluster.stop_node, LATE)
    cluster.start_node(LATE, wait=False)

    await logged(cluster, KILLED, "handed_over")
    await trio.to_thread.run_sync(cluster.kill, KILLED)
    cluster.start_node(KILLED, wait=False)
    await wait_for(cluster, "v0", lambda found: found["protocol"]["version"] == PROTOCOL_VERSION)

    await logged(cluster, LATE, "E438")
    commands[LATE] = old_unit
    await replace(cluster, LATE)
    await wait_for(cluster, LATE, lambda found: found["protocol"]["version"] == PROTOCOL_VERSION)


async def test_no_order_is_lost_or_doubled_although_one_validator_is_late_and_one_killed(
    cluster, release
):
    api = cluster.node("v0").api
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        load = Load(cluster, http)
        async with trio.open_nursery() as nursery:
            await nursery.start(load.run)
            first = (await status(cluster, "v0"))["height"]
            await change_over(cluster, release)
            before = len(load.accepted)
            await until(load.count_accepted, lambda found: found > before)
            load.end()

        blocks = []

        async def missing():
            blocks.extend(await blocks_from(http, api, first + len(blocks)))
            return load.accepted - {one["id"] for block in blocks for one in block["transactions"]}

        await until(missing, lambda found: not found)
    outcomes = Counter(
        (one["id"], one["code"]) for block in blocks for one in block["transactions"]
    )
    assert {outcomes[name, ""] for name in load.accepted} == {1}
    await assert_one_history(cluster)
    async with Viewer.connect(api) as viewer:
        assert [one.stake >= STAKE for one in (await viewer.validators()).validators] == [True] * 4
    for node in cluster.state.nodes:
        assert (await status(cluster, node.name))["accused"] == []
    times = [block["time_ms"] for block in blocks if block["transactions"]]
    longest_ms = max(later - earlier for earlier, later in pairwise(times))
    print(f"{len(load.accepted)} orders; trading stood still for at most {longest_ms} ms")
