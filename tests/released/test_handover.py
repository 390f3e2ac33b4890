"""A running network of the last release changes over to this one.

Orders flow only around the change, because any load makes validators take all the processor.
"""

import subprocess
import sys
from collections import Counter
from contextlib import suppress
from itertools import count, cycle, islice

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
from tests.devnet.nodes import assert_one_history, replace, status, wait_for
from tests.devnet.scenarios import WAIT_S, until
from tests.rehearsal.test_seccomp import python_under
from tests.released.stored_network import RELEASES
from tests.sizes import sized

pytestmark = pytest.mark.cluster

EPOCH_S = 20
ORDERS_PER_SECOND = sized(4, 100)
PACKS_PER_SECOND = 2
ACCOUNTS = 2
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
    """Sends sealed orders to the validators in turn, whether they answer or not."""

    def __init__(self, cluster, http):
        self.accepted = set()
        self._cluster, self._http = cluster, http
        self._genesis = load_genesis(cluster.layout.genesis)
        self._accounts = load_accounts(self._genesis, ACCOUNTS)
        self._is_ending = False

    async def fund(self):
        await fund(self._http, self._cluster.state, self._genesis, self._accounts, print)

    async def run(self, task_status):
        apis = [node.api for node in self._cluster.state.nodes]
        network = self._genesis.network_id()
        async with Viewer.connect(apis) as viewer, trio.open_nursery() as nursery:
            last_valid = (await viewer.status()).height + LIFETIME_HEIGHTS
            self._group = await viewer.seal_group()
            nursery.start_soon(self._renew_group, viewer)
            task_status.started()
            numbers, targets = count(), cycle(apis)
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
    with trio.fail_after(WAIT_S):
        while words not in cluster.log(name).read_text():
            await trio.sleep(0.02)


def is_current(status):
    return status["protocol"]["version"] == PROTOCOL_VERSION


async def install(cluster, command, release):
    """Install this release everywhere. One validator goes back, and the last old epoch begins."""
    commands = cluster.wiring.commands
    for name in commands:
        commands[name] = command
        await replace(cluster, name)
    found = await wait_for(cluster, LATE, lambda found: found["protocol"]["following_epoch"])
    told = found["protocol"]
    assert (told["version"], told["stops_before_epoch"]) == (9, 0)
    commands[LATE] = release.prefix
    await trio.to_thread.run_sync(cluster.stop_node, LATE)
    cluster.start_node(LATE, wait=False)
    await wait_for(cluster, "v0", lambda found: found["epoch"] + 1 >= told["following_epoch"])


async def kill_at_the_handover(cluster):
    await logged(cluster, KILLED, "handed_over")
    await trio.to_thread.run_sync(cluster.kill, KILLED)
    cluster.start_node(KILLED, wait=False)
    await wait_for(cluster, "v0", is_current)


async def install_late(cluster, command):
    await logged(cluster, LATE, "E438")
    cluster.wiring.commands[LATE] = command
    await replace(cluster, LATE)
    await wait_for(cluster, LATE, is_current)


async def test_no_order_is_lost_or_doubled_although_one_validator_is_late_and_one_killed(
    cluster, release
):
    api = cluster.node("v0").api
    old_unit = python_under(release.tree / "docs/operations/deploy/outcry.service")[:-1]
    async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
        load = Load(cluster, http)
        await load.fund()
        await install(cluster, old_unit, release)
        first = (await status(cluster, "v0"))["height"]
        async with trio.open_nursery() as nursery:
            await nursery.start(load.run)
            await kill_at_the_handover(cluster)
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
    await install_late(cluster, old_unit)
    await assert_one_history(cluster)
    async with Viewer.connect(api) as viewer:
        assert [one.stake >= STAKE for one in (await viewer.validators()).validators] == [True] * 4
    for node in cluster.state.nodes:
        assert (await status(cluster, node.name))["accused"] == []
