"""Funding to the last unit, and crashes while validators fail, with a minute of a second."""

import pytest
import trio

from outcry.devnet.load import LoadPlan
from outcry.devnet.steering import set_fault
from outcry.devnet.traders import count_trades, open_traders
from tests.devnet.scenarios import (
    BTC,
    USD,
    devnet,
    done,
    enter,
    move,
    says,
    start_load,
    together,
    trade,
    until,
    whole_report,
)

pytestmark = pytest.mark.cluster

HOUR_MS = 3_600_000  # as the length of an epoch: a dead validator is not jailed meanwhile
RATE_PPM_MAX = 7_500
SCALE = 480 * 10**6
TICK_UNITS = 100
ROWS = 1_000
SPOT = "XOM-USD"
ALIVE = ["v0", "v1", "v2", "v3"]


async def received(trader):
    """The funding that an account has received, and what the formula makes of the instalments."""
    margin = await trader.perpetuals.margin()
    trades = [
        one
        for one in await trader.perpetuals.margin_history(BTC, limit=ROWS)
        if one.kind == "trade"
    ]
    summed = sum(
        fill.size * one.rate_ppm * one.mark * TICK_UNITS
        for one in await trader.perpetuals.funding(BTC, limit=ROWS)
        for fill in trades
        if fill.height < one.height <= margin.height  # a block pays before it trades
    )
    (position,) = margin.positions
    assert margin.cash == 1_000 * USD - sum(fill.fee for fill in trades) + position.funding
    return position.funding, -((SCALE - 1 + summed) // SCALE)


async def funding(cluster, alice, bob, carol, bidder):
    await move(cluster, alice, BTC, "60000")
    await together(*(enter(one, 1_000) for one in (alice, bob, carol)), enter(bidder, 20_000))
    await trade(alice, 67, bob)
    await trade(alice, 33, carol)
    await done(bidder, lambda: bidder.buy(BTC, "1", "62700"))  # 4.5% above the mark
    await until(
        lambda: alice.perpetuals.funding(BTC, limit=3),
        lambda found: [one.rate_ppm for one in found] == [RATE_PPM_MAX] * 3,
    )
    await done(bidder, bidder.cancel_all)
    for trader, lots in ((alice, 100), (bob, -67), (carol, -33)):
        got, formula = await received(trader)
        assert got == formula
        assert got * lots < 0
        assert (await trader.perpetuals.position(BTC)).size == lots
    funds = await alice.perpetuals.insurance()
    assert funds.margins + funds.pots == funds.held


async def crash_under_load(cluster, viewer, file):
    plan, loads = LoadPlan(rate=10, seconds=30, accounts=4, spare="v4"), []
    async with trio.open_nursery() as nursery:
        await nursery.start(start_load, cluster, viewer.genesis, plan, loads)
        words = "--fall", "40%", "--seconds", 12, "--market", BTC, "--crowd", 6, "--json", file
        async with devnet(cluster, "crash", *words) as crash:
            await crash.says("a crowd of")
            cluster.kill("v4")
            await crash.ends()
    report = whole_report(file, ALIVE)
    hit = {one["name"] for one in report["liquidations"]}
    assert hit >= {f"crowd loser {number}" for number in range(1, 6)}
    assert "crowd loser 6" not in hit
    assert report["markets"][0]["after"] == "36000"
    assert loads[0].executed > 0
    assert loads[0].lost == 0


async def crash_without_enough_reports(cluster, seller, buyer, file):
    words = "--rise", "8%", "--seconds", 30, "--market", BTC, "--crowd", 2, "--json", file
    async with devnet(cluster, "crash", *words) as crash:
        await crash.says("rise by 8%")
        set_fault(cluster.layout, "v3", "stuck")
        await crash.says("Reports that do not count: v3 (old), v4 (")
        await crash.says("liquidations wait: BTC-PERP is stale. Only 60% of the validators' power")
        stale, before = (
            await buyer.perpetuals.market(BTC),
            await buyer.perpetuals.liquidations(BTC, limit=1),
        )
        trades = await count_trades(buyer, SPOT)
        await done(seller, lambda: seller.sell(SPOT, "1", "1"))
        await done(buyer, lambda: buyer.buy(SPOT, "1", "2"))
        assert await count_trades(buyer, SPOT) > trades
        await crash.says("\n  2")  # its line for a time of 20 s or more
        now = await buyer.perpetuals.market(BTC)
        assert now.state in ("stale", "halted")
        assert now.mark == stale.mark
        assert await buyer.perpetuals.liquidations(BTC, limit=1) == before
        await says(cluster, "source", "v3", "ok")
        await crash.ends()
    report = whole_report(file, ALIVE)
    assert await buyer.perpetuals.liquidations(BTC, limit=1) != before
    assert {one["name"] for one in report["liquidations"]} >= {"crowd loser 1", "crowd loser 2"}
    assert (report["markets"][0]["after"], report["markets"][0]["resting"]) == ("38880", 0)


@pytest.mark.long
async def test_funding_is_exact_and_liquidations_need_two_thirds_to_report(
    outcry_clusters, tmp_path
):
    cluster = outcry_clusters(validators=5, traders=2, funding_ms=1_000, epoch_ms=HOUR_MS)
    async with open_traders(cluster, ["ann", "ben", "cat", "bidder"], print, sealed=False) as four:
        await together(*(one.perpetuals() for one in four))
        await funding(cluster, *four)
        await crash_under_load(cluster, four[0], tmp_path / "first.json")
        await crash_without_enough_reports(cluster, *four[:2], tmp_path / "second.json")
    await trio.to_thread.run_sync(cluster.stop_node, "v2")
    assert "error E937" in await says(cluster, "crash", "--wait", 1, code=1)
