"""Validators join, fail, change their keys and leave while a real network is traded on."""

import pytest
import trio
from msgspec.structs import replace

from outcry.client import Viewer
from outcry.devnet.faults import MembershipFailed, NotRunning
from outcry.devnet.load import LoadPlan, run_load
from outcry.devnet.membership import (
    add_node,
    ask_release,
    become_validator,
    rotate_keys,
    stop_validating,
    wait_membership,
)
from outcry.node.genesis.document import load_genesis
from outcry.node.keys import load_keys
from tests.devnet.test_joining import quiet
from tests.devnet.test_settlement import come_and_go, get
from tests.sizes import sized
from tests.waiting import recorded_block

pytestmark = pytest.mark.cluster

FOUNDERS = {f"v{number}" for number in range(sized(4, 5))}
LEAVING = {"v2", "v3"}  # the other founders are too few to sign for the vault
EPOCH_S = 10
EPOCHS_WAITED = 36  # epochs have few blocks on a busy machine, and then nobody is judged


async def wait_set(cluster, wanted):
    """Wait until exactly these are in the set; the epoch.

    On a busy machine a newcomer can miss its short first epoch, and is rightly jailed for that. It
    then asks for its release once, as its operator would.
    """
    newcomers = wanted - FOUNDERS
    with trio.fail_after(EPOCHS_WAITED * EPOCH_S):
        while True:
            async with Viewer.connect(cluster.node("v0").api) as viewer:
                found = await viewer.validators()
            if {item.name for item in found.in_force} == wanted:
                return found.epoch
            for name in sorted(newcomers):
                if (newcomer := found.find(name)) and newcomer.status == "jailed":
                    newcomers.remove(name)
                    await ask_release(cluster, name)
            await trio.sleep(0.5)


def test_a_gateway_cannot_become_a_validator(outcry_cluster):
    with pytest.raises(MembershipFailed, match="g0 is a gateway"):
        add_node(outcry_cluster, "g0")


async def test_a_refusal_of_the_operators_command_is_passed_on_with_its_advice(outcry_cluster):
    with pytest.raises(MembershipFailed, match=r"rotate-keys .* E\d+: .* of a gateway; name that"):
        await rotate_keys(outcry_cluster, "g0")


async def test_a_registration_is_recognised_without_asking_the_validators_own_node(outcry_cluster):
    """That node may not have executed the registration yet."""
    unreachable = replace(outcry_cluster.node("v0"), api="http://127.0.0.1:1")
    steps = []
    await become_validator(outcry_cluster, unreachable, steps.append)
    assert steps == []


@pytest.mark.long
async def test_no_order_is_lost_and_money_comes_out_while_the_set_changes(outcry_clusters):
    cluster = outcry_clusters(validators=len(FOUNDERS), traders=2, epoch_ms=EPOCH_S * 1_000)
    genesis = load_genesis(cluster.layout.genesis)
    passphrase = cluster.layout.passphrase.read_text()
    plan = LoadPlan(rate=sized(10, 30), seconds=sized(80, 110), accounts=6, spare="v1", sealed=True)
    reports, members = [], set(FOUNDERS)

    async def load():
        reports.append(await run_load(cluster.state, genesis, plan, quiet))

    async with trio.open_nursery() as nursery:
        nursery.start_soon(load)
        for _ in range(2):
            node = await trio.to_thread.run_sync(add_node, cluster)
            await become_validator(cluster, node, quiet)
            members.add(node.name)
        await become_validator(cluster, node, quiet)  # as after an interruption: nothing is left
        await wait_set(cluster, members)
        await trio.to_thread.run_sync(cluster.kill, "v1")
        keys = cluster.layout.node(node.name) / "keys.json"
        before = load_keys(keys, passphrase)
        await rotate_keys(cluster, node.name)
        jailed = await wait_set(cluster, members - {"v1"})
        with pytest.raises(NotRunning, match="outcry devnet start v1") as refused:
            await ask_release(cluster, "v1")
        assert refused.value.code == "E931"
        await trio.to_thread.run_sync(cluster.start_node, "v1")
        await ask_release(cluster, "v1")
        for name in sorted(LEAVING):
            await stop_validating(cluster, name)
        released = await wait_set(cluster, members - LEAVING)
        assert released > jailed
    report = reports[0]
    assert report.lost == 0, "a receipt is a promise, whoever validates"
    assert 0 < report.accepted <= report.executed <= report.sent
    after = load_keys(keys, passphrase)
    assert after.consensus != before.consensus
    assert after.evm == before.evm
    await assert_all_alike(cluster)
    for name in LEAVING:
        await wait_membership(cluster, name, member=False)  # it has signed its last rollup block
        await trio.to_thread.run_sync(cluster.kill, name)
    await come_and_go(cluster, node.name)


async def assert_all_alike(cluster):
    """Every node, members or not, has executed the same; who is in the set signs."""
    height = (await get(cluster, "v0", "/v1/status"))["height"]
    roots = set()
    for node in cluster.state.nodes:
        with trio.fail_after(60):
            while (status := await get(cluster, node.name, "/v1/status"))["height"] < height:
                await trio.sleep(0.2)
        assert status["signing"] == (node.name not in LEAVING), node.name
        assert status["accused"] == []
        block = recorded_block(node.api, height)
        roots.add((block["cid"], block["root"]))
    assert len(roots) == 1
