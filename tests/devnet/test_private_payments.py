"""`outcry devnet payments`: real validators and real proofs, and one validator that cheats."""

import json
import shutil
from collections import Counter

import pytest
import trio

from outcry.answers.account_events import ForfeitedView
from outcry.client import Viewer
from outcry.devnet.creation import TOKENS
from outcry.devnet.lab.crash.audit import agreed, roots_at
from outcry.devnet.lab.payments.cheat import EXECUTED
from outcry.devnet.lab.payments.scenario import Scenario, punished, run_scenario
from outcry.devnet.traders import wallet_of
from tests.devnet.scenarios import says, until
from tests.devnet.test_joining import events, quiet

EPOCH_MS = 10_000
PAYMENTS = 20  # `outcry devnet payments` makes 200, which takes minutes
BOND = ForfeitedView("0x", 0, 0, TOKENS[0].void_bond_units, "proof")


def failed(checks):
    return [check for check in checks if not check.holds]


def test_the_scenario_fails_if_a_wrong_proof_passes_or_costs_less_than_a_bond():
    assert failed(punished(2, Counter(E131=2), [BOND, BOND])) == []
    assert len(failed(punished(2, Counter({"E131": 1, EXECUTED: 1}), [BOND, BOND]))) == 1
    assert len(failed(punished(2, Counter(E131=2), [BOND]))) == 1
    assert len(failed(punished(1, Counter(E131=1), [ForfeitedView("0x", 0, 0, 1, "proof")]))) == 1


@pytest.mark.cluster
async def test_a_new_network_takes_private_payments_and_a_cheat_pays(outcry_cluster, tmp_path):
    file = tmp_path / "payments.json"
    said = await says(outcry_cluster, "payments", "--count", 2, "--wrong", 2, "--json", file)
    assert said.endswith("v4 has paid for its 2 wrong proofs.\n")
    assert sum(json.loads(file.read_text())["carried"].values()) == 2


@pytest.mark.cluster
async def test_only_a_validator_can_be_the_cheat(outcry_cluster):
    assert "E907" in await says(outcry_cluster, "payments", "--cheat", "g0", code=1)


async def entry_of_a_payment(cluster, name):
    """One of the scenario's people pays itself, and asks no other node than this one."""
    async with Viewer.connect(cluster.node(name).api) as viewer:
        await until(viewer.status, lambda status: status.ready)
        purse = viewer.notes.wallet(wallet_of("private payer 0", viewer.network))
        return (await purse.pay("USD", "0.01", purse.address)).movement.entry


@pytest.mark.cluster
async def test_nothing_stops_the_payments_and_nodes_that_come_back_have_them_all(outcry_clusters):
    cluster = outcry_clusters(validators=5, gateways=1, traders=0, epoch_ms=EPOCH_MS)
    report = await run_scenario(cluster, Scenario(payments=PAYMENTS, wrong=5), quiet)
    print(report)
    assert (report.payments, failed(report.checks), cluster.dead()) == (PAYMENTS, [], [])
    assert len(report.carried) > 1
    assert report.cheat not in report.carried
    async with Viewer.connect(cluster.node("v0").api) as viewer:  # until a snapshot has them all
        paid = await viewer.status()
        await until(viewer.status, lambda status: status.epoch > paid.epoch + 2)

    def crash_one_and_empty_another():
        cluster.kill("v1")
        cluster.stop_node("g0")
        shutil.rmtree(cluster.layout.node("g0") / "data")
        cluster.start_node("v1", wait=False)
        cluster.start_node("g0", wait=False)
        cluster.wait_all()

    await trio.to_thread.run_sync(crash_one_and_empty_another)
    assert [event for event in events(cluster, "g0") if event["event"] == "joined"]
    entries = [await entry_of_a_payment(cluster, name) for name in ("v1", "g0")]
    assert entries == [2 * PAYMENTS, 2 * PAYMENTS + 1]  # each payer has shielded, and paid once
    height = cluster.height("g0")
    roots = await roots_at(cluster, height)
    assert all(roots.values())
    assert agreed(roots, height).holds
