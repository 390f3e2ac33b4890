"""`outcry devnet crash`, `price` and `source`, as people use them."""

import json
import signal
from decimal import Decimal

import pytest
from typer.testing import CliRunner

from outcry.cli.devnet.commands import app
from outcry.client import Viewer
from outcry.devnet.faults import MoneyMissing, PriceNotGood
from outcry.devnet.lab.crash.audit import agreed, covered
from outcry.devnet.lab.crash.crowd import crowd_names, holders, within_limits
from outcry.devnet.lab.crash.sizes import CROWD_TRADERS_MAX
from outcry.devnet.traders import running_nodes, wallet_of
from outcry.features.perpetuals.service.oracle.steering import read_steering
from tests.devnet.scenarios import ETH, devnet, says, whole_report

XOM = "XOM-PERP"


@pytest.mark.parametrize("size", [1, 7, CROWD_TRADERS_MAX])
@pytest.mark.parametrize("lots", [333, -2])
def test_the_winners_of_a_crowd_hold_the_other_side_of_its_losers(size, lots):
    crowd = holders(size, lots, 10)
    assert [one.lots * lots > 0 for one in crowd] == [True] * size + [False] * 2
    assert sum(one.lots for one in crowd) == 0
    assert max(one.leverage for one in crowd) == 10


def test_a_vault_that_lacks_one_unit_fails_the_check():
    assert [covered(vault, 100, str).holds for vault in (99, 100, 101)] == [False, True, True]
    assert "under way" in covered(101, 100, str).seen
    assert MoneyMissing("it is not true").code == "E938"


def test_two_roots_fail_the_check_and_a_silent_node_is_named():
    assert not agreed({"v0": "0xaa", "v1": "0xab"}, 7).holds
    assert not agreed({"v0": ""}, 7).holds
    found = agreed({"v0": "0xaa", "v1": "", "v2": "0xaa"}, 7)
    assert (found.holds, found.seen) == (True, "v0 v2: 0xaa, v1: no answer")


@pytest.mark.parametrize(
    ("room", "leverages"),
    [(30, [50, 20, 10, 15, 2]), (19, [50, 10, 10, 10, 2]), (-1, [10, 10, 10, 10, 2])],
)
def test_a_crowd_has_high_leverages_only_below_the_threshold(room, leverages):
    assert [one.leverage for one in within_limits(holders(3, -10, 100), room, 10)] == leverages


def test_a_note_with_a_semicolon_does_not_replace_the_next_step():
    assert "outcry devnet source" in PriceNotGood("it is stale; wait").told()[1]


async def nothing_is_left_of(cluster, size):
    async with Viewer.connect(running_nodes(cluster)) as viewer:
        for name in crowd_names(size):
            address = wallet_of(name, viewer.network).account
            (margin,) = await viewer.perpetuals.account_margins(address)
            assert (margin.positions, margin.backstops) == ([], []), name
            assert await viewer.account_orders(address) == []


@pytest.mark.cluster
async def test_a_first_crash_shows_liquidations_and_that_all_money_is_there(
    outcry_cluster, tmp_path
):
    file = tmp_path / "crash.json"
    said = await says(outcry_cluster, "crash", "--market", "eth", "--seconds", 12, "--json", file)
    assert "crowd loser 5 is " in said
    assert said.endswith("All money is there.\n")
    report = whole_report(file, [node.name for node in outcry_cluster.state.nodes])
    (moved,) = report["markets"]
    assert moved["market"] == ETH
    assert 0.57 < float(moved["after"]) / float(moved["before"]) < 0.63
    assert {one["deleveraged"] for one in report["liquidations"]} == {False, True}
    fates = {one["name"]: one for one in report["accounts"]}
    assert fates["crowd loser 1"]["positions_after"] == {}
    assert fates["crowd loser 6"]["positions_after"] == fates["crowd loser 6"]["positions_before"]
    assert fates["crowd backstop"]["positions_after"]
    assert fates["crowd winner 1"]["given_up"]
    debts = sum(Decimal(one["debt"]) for one in fates.values())
    assert debts == Decimal(report["insurance_paid"]) + Decimal(report["shared"]) > 0
    await nothing_is_left_of(outcry_cluster, 6)


@pytest.mark.cluster
async def test_ctrl_c_ends_the_move_and_the_crowd_leaves_nothing_open(outcry_cluster):
    words = "--rise", "50%", "--seconds", 600, "--market", XOM, "--crowd", 1
    async with devnet(outcry_cluster, "crash", *words) as crash:
        await crash.says("a rise by 50%")
        crash.process.send_signal(signal.SIGINT)
        assert "the prices walk on" in await crash.ends(130)
    course = read_steering(outcry_cluster.layout.steering).courses["XOM"]
    assert (course.shocks, course.released_ms > 0) == ((), True)
    await nothing_is_left_of(outcry_cluster, 1)


@pytest.mark.cluster
def test_a_price_that_is_set_becomes_the_index(outcry_cluster):
    def outcry(*words):
        return CliRunner().invoke(app, [*words, "--dir", str(outcry_cluster.layout.root)])

    (row,) = json.loads(outcry("price", "btc", "59000.5", "--json").stdout)
    assert (row["market"], row["index"]) == ("BTC-PERP", "59000.5")
    assert outcry("price", "BTC", "59").exit_code == 2  # it would end the market
    assert outcry("price", "DOGE", "1").exception.code == "E461"
    assert outcry("source", "g0", "zero").exception.code == "E907"
    assert outcry("price", "BTC-PERP", "walk").exit_code == 0
    assert read_steering(outcry_cluster.layout.steering).courses["BTC"].released_ms


@pytest.mark.cluster
async def test_a_network_without_simulated_prices_gets_a_next_step(outcry_clusters):
    cluster = outcry_clusters(validators=1, gateways=1, traders=2)
    await says(cluster, "price")
    cluster.stop_node("v0")
    assert "error E936" in await says(cluster, "crash", code=1)
