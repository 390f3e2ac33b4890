"""Bots and recorded orders on a real cluster, by the commands that people use."""

import json
import signal
import subprocess
import sys

from outcry.client import Viewer
from outcry.devnet.flow import read_flow
from outcry.devnet.traders import running_nodes, wallet_of
from outcry.exchange.types.actions import CancelClient, Place, Replace
from tests.devnet.conftest import ON_SMALL_CLUSTER

pytestmark = ON_SMALL_CLUSTER


MARKET = "XOM-USD"
PERPETUALS = ["BTC-PERP", "ETH-PERP", "XOM-PERP"]
WAIT_S = 120
FLOW = """time_ms,trader,action,id,side,size,price,lifetime
0,anna,place,a,sell,5,7.02,
100,anna,replace,a,,7,7.01,
200,anna,place,b,sell,5,7.05,
300,anna,cancel,b,,,,
400,anna,cancel,b,,,,
"""


def outcry(cluster, *arguments):
    """A command for the cluster, which runs."""
    command = [sys.executable, "-m", "outcry.cli.main", "devnet", *map(str, arguments)]
    return subprocess.Popen(
        [*command, "--dir", str(cluster.layout.root)], stdout=subprocess.PIPE, text=True
    )


async def test_bots_trade_until_ctrl_c_and_leave_nothing_open(small_cluster, tmp_path):
    summary = tmp_path / "summary.json"
    bots = outcry(small_cluster, "live", "--minutes", WAIT_S / 60, "--json", summary)
    busy = set()
    for line in bots.stdout:  # a head, then a line for each market every five seconds
        cells = line.split()
        if cells[0].isdecimal() and int(cells[4]) >= 3:
            busy.add(cells[7])
        if busy == {MARKET, *PERPETUALS}:
            break
    bots.send_signal(signal.SIGINT)
    assert "The bots stopped" in bots.communicate(timeout=WAIT_S)[0]
    assert bots.returncode == 0
    last = json.loads(summary.read_text())
    assert last["trades"] >= 3
    assert last["seconds"] < WAIT_S
    assert [(one["market"], one["trades"] >= 3) for one in last["others"]] == [
        (market, True) for market in PERPETUALS
    ]
    async with Viewer.connect(running_nodes(small_cluster)) as viewer:
        for market in (MARKET, *PERPETUALS):
            maker = wallet_of(f"{market} maker", viewer.network).account
            assert await viewer.account_orders(maker) == []
            assert (await viewer.account(maker)).cancel_at_ms == 0
        held = [item.symbol for item in (await viewer.account(maker)).balances if item.free]
        assert held == ["USD"]


async def test_orders_from_a_file_are_in_the_record_of_the_network(small_cluster, tmp_path):
    given, found, told = (tmp_path / name for name in ("given.csv", "found.csv", "told.json"))
    given.write_text(FLOW)
    assert outcry(small_cluster, "replay-flow", given, "--json", told).wait(WAIT_S) == 0
    report = json.loads(told.read_text())
    assert (report["lines"], report["accepted"], report["refused"]) == (5, 4, {"E203": 1})
    assert outcry(small_cluster, "record-flow", found).wait(WAIT_S) == 0
    async with Viewer.connect(running_nodes(small_cluster)) as viewer:
        grid, anna = viewer.grid(MARKET), wallet_of("anna", viewer.network).address
    asked = [line.action for line in read_flow(given, grid)][:3]
    recorded = [line.action for line in read_flow(found, grid) if line.trader == anna]
    assert [type(action) for action in recorded] == [Place, Replace, Place, CancelClient]
    for one, other in zip(recorded, asked, strict=False):
        assert (one.price, one.size) == (other.price, other.size)
