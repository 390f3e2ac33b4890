"""Validators join, change their keys and leave while a real network is traded on."""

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
    node_keys,
    rotate_keys,
    stop_validating,
    wait_membership,
)
from outcry.node.genesis.document import load_genesis
from tests.devnet.nodes import assert_one_history, wait_for
from tests.devnet.scenarios import quiet
from tests.devnet.test_settlement import come_and_go
from tests.waiting import wait_until

pytestmark = pytest.mark.cluster
FOUNDERS = {"v0", "v1"}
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


async def test_no_order_is_lost_and_money_comes_out_while_the_set_changes(outcry_clusters):
    cluster = outcry_clusters(validators=len(FOUNDERS), traders=1, epoch_ms=EPOCH_S * 1_000)
    genesis = load_genesis(cluster.layout.genesis)
    plan = LoadPlan(rate=2, seconds=6 * EPOCH_S, accounts=2, spare="v1", sealed=True)
    reports = []

    async def load():
        reports.append(await run_load(cluster.state, genesis, plan, quiet))

    async with trio.open_nursery() as nursery:
        nursery.start_soon(load)
        newcomer = await trio.to_thread.run_sync(add_node, cluster)
        await become_validator(cluster, newcomer, quiet)
        await become_validator(cluster, newcomer, quiet)  # as after an interruption
        await wait_set(cluster, FOUNDERS | {newcomer.name})
        keys = node_keys(cluster, newcomer.name)
        await rotate_keys(cluster, newcomer.name)
        await stop_validating(cluster, "v1")  # v0 alone cannot sign for the vault
        await wait_set(cluster, {"v0", newcomer.name})
    (report,) = reports
    assert report.lost == 0, "a receipt is a promise, whoever validates"
    assert 0 < report.accepted <= report.executed <= report.sent

    wait_until(lambda: node_keys(cluster, newcomer.name).consensus != keys.consensus)
    assert node_keys(cluster, newcomer.name).evm == keys.evm
    await assert_one_history(cluster)
    for name, signs in {"v0": True, "v1": False, newcomer.name: True}.items():
        status = await wait_for(cluster, name, lambda found, signs=signs: found["signing"] == signs)
        assert status["accused"] == []

    await wait_membership(cluster, "v1", member=False)  # it has signed its last rollup block
    await trio.to_thread.run_sync(cluster.kill, "v1")
    await come_and_go(cluster, newcomer.name)
    with pytest.raises(NotRunning, match="outcry devnet start v1") as refused:
        await ask_release(cluster, "v1")
    assert refused.value.code == "E931"
