"""`outcry devnet crash`, `price` and `source`, as people use them."""

import json
import signal
from decimal import Decimal

from typer.testing import CliRunner

from outcry.cli.devnet.commands import app
from outcry.client import Viewer
from outcry.devnet.lab.crash.crowd import crowd_names
from outcry.devnet.traders import running_nodes, wallet_of
from outcry.features.perpetuals.service.oracle.steering import read_steering
from tests.devnet.conftest import ON_SMALL_CLUSTER
from tests.devnet.scenarios import ETH, devnet, says, whole_report

pytestmark = ON_SMALL_CLUSTER
XOM = "XOM-PERP"


async def nothing_is_left_of(cluster, size):
    async with Viewer.connect(running_nodes(cluster)) as viewer:
        for name in crowd_names(size):
            address = wallet_of(name, viewer.network).account
            (margin,) = await viewer.perpetuals.account_margins(address)
            assert (margin.positions, margin.backstops) == ([], []), name
            assert await viewer.account_orders(address) == []


async def test_a_first_crash_shows_liquidations_and_that_all_money_is_there(
    small_cluster, tmp_path
):
    file = tmp_path / "crash.json"
    said = await says(small_cluster, "crash", "--market", "eth", "--seconds", 12, "--json", file)
    assert "crowd loser 5 is " in said
    assert said.endswith("All money is there.\n")
    report = whole_report(file, [node.name for node in small_cluster.state.nodes])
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
    await nothing_is_left_of(small_cluster, 6)


async def test_ctrl_c_ends_the_move_and_the_crowd_leaves_nothing_open(small_cluster):
    words = "--rise", "50%", "--seconds", 600, "--market", XOM, "--crowd", 1
    async with devnet(small_cluster, "crash", *words) as crash:
        await crash.says("a rise by 50%")
        crash.process.send_signal(signal.SIGINT)
        assert "the prices walk on" in await crash.ends(130)
    course = read_steering(small_cluster.layout.steering).courses["XOM"]
    assert (course.shocks, course.released_ms > 0) == ((), True)
    await nothing_is_left_of(small_cluster, 1)


def test_a_price_that_is_set_becomes_the_index(small_cluster):
    def outcry(*words):
        return CliRunner().invoke(app, [*words, "--dir", str(small_cluster.layout.root)])

    (row,) = json.loads(outcry("price", "btc", "59000.5", "--json").stdout)
    assert (row["market"], row["index"]) == ("BTC-PERP", "59000.5")
    assert outcry("price", "BTC", "59").exit_code == 2  # it would end the market
    assert outcry("price", "DOGE", "1").exception.code == "E461"
    assert outcry("source", "g0", "zero").exception.code == "E907"
    assert outcry("price", "BTC-PERP", "walk").exit_code == 0
    assert read_steering(small_cluster.layout.steering).courses["BTC"].released_ms


async def test_a_network_without_simulated_prices_gets_a_next_step(small_cluster):
    await says(small_cluster, "price")
    small_cluster.stop_node("v0")
    try:
        assert "error E936" in await says(small_cluster, "crash", code=1)
    finally:
        small_cluster.start_node("v0")
