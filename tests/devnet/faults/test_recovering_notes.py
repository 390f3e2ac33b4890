"""A recovery phrase is all that an owner needs, even where no node has the old blocks."""

import shutil

import pytest
import trio

from outcry.client import Trader, Viewer, Wallet, phrase_of, wallet_of
from outcry.features.notes.client import cache
from tests.devnet.scenarios import until
from tests.devnet.test_joining import events

EPOCH_MS = 10_000


@pytest.mark.cluster
async def test_a_phrase_finds_and_spends_its_notes_through_a_node_that_has_just_joined(
    outcry_clusters, monkeypatch, tmp_path
):
    cluster = outcry_clusters(validators=1, gateways=1, traders=2, epoch_ms=EPOCH_MS)
    alice, bob = Wallet.from_hex(cluster.state.traders[0].evm_secret), Wallet.create()
    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "the lost machine")
    async with Trader.connect(cluster.node("v0").api, alice, evm=cluster.state.evm) as trader:
        await trader.wait_credited(await trader.deposit("USD", "100"))
        await trader.confirm(await trader.authorize())
        await trader.confirm(await trader.shield("USD", "50"))
        payer, payee = trader.notes.wallet(alice), trader.notes.wallet(bob)
        await payer.pay("USD", "20", payee.address, memo="rent")
        await payee.pay("USD", "5", payer.address, memo="too much")
        before = await payee.history(), await payee.balances()
        paid = await trader.status()
        await until(trader.status, lambda status: status.epoch > paid.epoch + 2)

    def join_anew():
        cluster.stop_node("g0")
        shutil.rmtree(cluster.layout.node("g0") / "data")
        cluster.start_node("g0")
        cluster.kill("g0")
        cluster.start_node("g0")

    await trio.to_thread.run_sync(join_anew)
    [joined] = [event for event in events(cluster, "g0") if event["event"] == "joined"]
    assert joined["height"] > paid.height

    monkeypatch.setattr(cache, "cache_folder", lambda: tmp_path / "the new machine")
    async with Viewer.connect(cluster.node("g0").api) as viewer:
        await until(viewer.status, lambda status: status.ready)
        recovered = viewer.notes.wallet(wallet_of(phrase_of(bob)))
        assert (await recovered.history(), await recovered.balances()) == before
        sent = await recovered.withdraw("USD", "all", bob.account)
        free = sum(balance.free for balance in (await viewer.account(bob.account)).balances)
        assert free == sent.movement.units == before[1][0].units - sent.fees
