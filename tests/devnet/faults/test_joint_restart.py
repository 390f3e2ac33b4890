"""All validators are restored from copies of different moments, and restart together."""

import json
import shutil
from contextlib import suppress
from functools import partial

import httpx
import pytest
import trio

from outcry.client import Trader, Wallet
from outcry.devnet import processes
from tests.cli.conftest import outcry  # noqa: F401
from tests.devnet.faults.test_backups import copy
from tests.devnet.nodes import get, metric, status, wait_height
from tests.devnet.scenarios import until
from tests.waiting import recorded_block

pytestmark = [pytest.mark.cluster, pytest.mark.long]

VALIDATORS = ("v0", "v1", "v2", "v3")
GATEWAY = "g0"
blocking = trio.to_thread.run_sync


async def test_restored_validators_go_on_and_pay_and_nobody_is_slashed(
    outcry_clusters,
    outcry,  # noqa: F811
    monkeypatch,
):
    sizes = {"validators": len(VALIDATORS), "gateways": 1, "traders": 1, "epoch_ms": 10_000}
    cluster = await blocking(partial(outcry_clusters, **sizes))
    monkeypatch.setenv("OUTCRY_PASSPHRASE", cluster.layout.passphrase.read_text())

    async def restart(name, command, *words):
        config = str(cluster.layout.node(name) / "config.toml")
        return await blocking(outcry, "restart", command, "--config", config, *map(str, words))

    lost = await lose_history(cluster)
    assert "E358" in (await restart("v3", "plan")).err, "the vault is ahead of all copies"
    await fetch_and_stop(cluster)
    plans = [json.loads((await restart(name, "plan", "--json")).out) for name in VALIDATORS]
    best = max(plans, key=lambda told: told["height"])
    assert best["vault_height"] <= best["height"] < lost["height"]
    agreed = "--height", best["height"], "--block", best["block"], "--epoch", best["epoch"]
    files = [f"{name}.restart" for name in VALIDATORS]
    for name, file in zip(VALIDATORS, files, strict=True):
        done = await restart(name, "sign", *agreed, "--output", file, "--yes")
        assert done.code == 0, done.err
    assert "E355" in (await restart("v1", "begin", *files[2:])).err
    for name in VALIDATORS[1:]:  # the first one learns of it from the chain
        assert (await restart(name, "begin", *files)).code == 0
    ahead = await restart(GATEWAY, "plan", "--height", best["height"], "--json")
    assert "E357" in ahead.err, "it was restarted, and had no certificate of its newest block"
    assert json.loads(ahead.out)["lost_blocks"] > 0
    shutil.rmtree(cluster.layout.node(GATEWAY) / "data")
    await blocking(cluster.start_nodes)

    await until(lambda: status(cluster, GATEWAY), lambda told: told["epoch"] > best["epoch"])
    await wait_height(cluster, GATEWAY, best["height"])  # it executes later than it follows
    async with trader_of(cluster, GATEWAY) as trader:
        await trader.wait_executed((await trader.authorize()).id)
        await trader.wait_executed((await trader.withdraw("USD", "6")).id)
        assert len(await trader.receive(2, deadline_s=60)) == 2
    await until(lambda: status(cluster, "v0"), lambda told: told["rollup"] >= lost["number"])
    found = await get(cluster, "v0", f"/v1/rollups/{lost['number']}")
    assert found["rollup"]["root"] != lost["root"], "the vault has a second one under this number"
    await assert_whole(cluster)

    await blocking(cluster.stop_node, "v1")
    assert "nothing was changed" in (await restart("v1", "begin", *files)).out
    assert "E35" in (await restart("v1", "sign", *agreed, "--output", "again", "--yes")).err
    assert not await trio.Path("again").exists()


def trader_of(cluster, name):
    wallet = Wallet.from_hex(cluster.state.traders[0].evm_secret)
    return Trader.connect(cluster.node(name).api, wallet, evm=cluster.state.evm)


async def lose_history(cluster):
    """Stop all nodes: validators as they were before the vault's last rollup block, the gateway
    after it. Returns a later rollup block, which was signed and never sent."""
    evm = processes.find(cluster.state.evm_pid, "outcry.settlement.evm")
    async with trader_of(cluster, "v0") as trader:
        await trader.wait_credited(await trader.deposit("USD", "7"))
        await trader.wait_executed((await trader.authorize()).id)
        for name in VALIDATORS:
            await wait_height(cluster, name, (await status(cluster, name))["height"] + 1)
            cluster.pause(name)
            copy(cluster, name)
            cluster.resume(name)
        await wait_height(cluster, "v0", (await status(cluster, "v3"))["height"] + 4)
        await trader.wait_executed((await trader.withdraw("USD", "1")).id)
        await trader.receive()
        evm.suspend()
        try:
            await wait_height(cluster, GATEWAY, (await status(cluster, "v0"))["height"] + 1)
            await blocking(cluster.stop_node, GATEWAY)
            await trader.wait_executed((await trader.withdraw("USD", "2")).id)
            height = (await status(cluster, "v0"))["height"]
            await trader.wait_executed((await trader.withdraw("USD", "3")).id)
            newest = await until(
                lambda: get(cluster, "v0", "/v1/rollups?limit=1"),
                lambda told: is_signed_above(told["rollups"][0], height),
            )
            for name in VALIDATORS:
                await blocking(cluster.kill, name)
        finally:
            evm.resume()
    for name in VALIDATORS:
        data = cluster.layout.node(name) / "data"
        shutil.rmtree(data)
        data.with_name("copied").rename(data)
    return newest["rollups"][0]


def is_signed_above(rollup, height):
    return rollup["height"] > height and rollup["signature"] != "0x"


async def fetch_and_stop(cluster):
    """Run all nodes until the validators have the gateway's blocks, which is as far as they come.

    One that found nothing missing in its journal stops at the sight of its lost signatures.
    """

    async def certified(name):
        kinds = "consensus_epoch", "consensus_high_qc_round", "consensus_height", "ledger_height"
        epoch, round_, final, executed = [
            await metric(cluster, name, f"outcry_{k} ") for k in kinds
        ]
        return (epoch, round_) if 0 < final == executed else None

    async def is_fetched():
        for name in cluster.stopped():
            cluster.start_node(name, wait=False)
        with suppress(httpx.HTTPError):  # a node is starting
            found = {await certified(name) for name in (*VALIDATORS, GATEWAY)}
            return len(found) == 1 and None not in found
        return False

    await until(is_fetched)
    await blocking(cluster.stop_nodes)


async def assert_whole(cluster):
    """All nodes have one root, and all validators their stakes."""
    names, height = (*VALIDATORS, GATEWAY), (await status(cluster, "v1"))["height"]
    blocks = [recorded_block(cluster.node(name).api, height) for name in names]
    assert len({block["root"] for block in blocks}) == 1
    assert (await get(cluster, "v1", "/v1/evidence"))["proofs"] == []
    in_force = (await get(cluster, "v1", "/v1/validators"))["in_force"]
    assert [item["status"] for item in in_force] == ["voting"] * len(VALIDATORS)
    assert len({item["stake"] for item in in_force}) == 1
    first = await get(cluster, "v1", "/v1/validators/v1/score?epoch=1")
    assert first["epoch"] == 1
