"""A leased file outlives the node that took it, and a validator that kept it."""

import os

import httpx
import pytest
import trio

from outcry.client import Trader, Viewer, Wallet

pytestmark = pytest.mark.cluster

EPOCH_S = 10
EPOCHS_WAITED = 20  # epochs have few blocks on a busy machine, and then nobody is judged
KEPT = "outcry_keeping_kept "


@pytest.mark.long
async def test_a_leased_file_outlives_its_node_and_a_keeper(outcry_clusters, tmp_path):
    cluster = outcry_clusters(validators=5, gateways=1, traders=1, epoch_ms=EPOCH_S * 1_000)
    validators = {node.name for node in cluster.state.nodes if node.name != "g0"}
    content = os.urandom(700_000)
    (tmp_path / "file").write_bytes(content)

    async def has(name):
        async with httpx.AsyncClient(trust_env=False, timeout=20) as http:
            told = (await http.get(f"{cluster.node(name).api}/metrics")).raise_for_status().text
        return any(line.startswith(KEPT) and float(line.split()[1]) for line in told.splitlines())

    async def keepers(viewer, but=""):
        """Who has to keep the file, once they all do, and `but` is none of them any more."""
        with trio.fail_after(EPOCHS_WAITED * EPOCH_S):
            while True:
                (lease,) = (await viewer.leases.of(account)).leases
                names = set(lease.keepers)
                if len(names) == 3 and but not in names and all([await has(n) for n in names]):
                    return names
                await trio.sleep(0.5)

    async def wait_shown(viewer, name):
        with trio.fail_after(EPOCHS_WAITED * EPOCH_S):
            while True:
                duties = {duty.name: duty for duty in (await viewer.validators.score(name)).duties}
                if duties["store"].hits:
                    return
                await trio.sleep(1)

    wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
    account = wallet.account
    api = cluster.node("g0").api
    async with Trader.connect(api, wallet, evm=cluster.state.evm) as trader:
        await trader.wait_credited(await trader.deposit("XOM", "10"))
        await trader.wait_executed((await trader.authorize()).id)
        kept = await trader.put_file(tmp_path / "file")
        leased = await trader.leases.lease_file(tmp_path / "file", 3_600)
        trader.check_actions(await trader.wait_executed(leased.id))
        before = await keepers(trader)
        assert before < validators

        await trader.remove_file(kept.cid)
        killed = min(before)
        await trio.to_thread.run_sync(cluster.kill, killed)
        after = await keepers(trader, but=killed)
        assert before - {killed} < after
        assert await trader.get_file(kept.cid, tmp_path / "back") == len(content)
        assert (tmp_path / "back").read_bytes() == content
    async with Viewer.connect(cluster.node(min(after)).api) as viewer:
        for name in after:
            await wait_shown(viewer, name)
    await trio.to_thread.run_sync(cluster.down)
