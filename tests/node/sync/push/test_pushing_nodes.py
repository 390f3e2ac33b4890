"""Whole nodes on real libp2p hosts: one voter, and a tree of two levels below it."""

from functools import partial

import pytest
import trio
from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.devnet.processes import reserve_port
from outcry.node.agreement.agreement import Agreement
from outcry.node.keys import create_keys
from outcry.node.opening import open_node
from outcry.node.sync.push import receiver, tree
from outcry.node.sync.requests import Sync
from outcry.testing import local_node
from tests.node.sync.new_archive import archive_config
from tests.node.sync.test_long_epochs import events
from tests.waiting import until

pytestmark = pytest.mark.long

FOLLOWERS = tree.ASSIGNED_CHILDREN + 1


@pytest.fixture
def followers(monkeypatch):
    """Keys and ports of nodes that count as attesters of a large network; the last is a leaf."""
    found = [(create_keys(), reserve_port()) for _ in range(FOLLOWERS)]
    nodes = [
        tree.TreeNode(keys.peer_id(), 1, f"/ip4/127.0.0.1/tcp/{port}/p2p/{keys.peer_id()}")
        for keys, port in found
    ]
    nodes[-1] = nodes[-1]._replace(address="")
    registered = Agreement.registered
    monkeypatch.setattr(Agreement, "registered", lambda self, real: registered(self, real + nodes))
    monkeypatch.setattr(tree, "SMALL_ATTESTERS_MAX", 0)
    monkeypatch.setattr(receiver, "ISOLATED_MS", 10**9)  # the voter's clock stands between steps
    return found


@pytest.fixture
def voter(followers, tmp_path):  # noqa: ARG001
    with local_node(tmp_path / "voter") as node:
        yield node


async def follow(folder, voter, keys, port, rotation=None, *, role="gateway", task_status):
    address = events(voter.log, "listening")[-1]["p2p"]
    config = archive_config(folder / str(port), (), folder / "voter/genesis.json", [address])
    p2p = replace(config.p2p, listen=f"127.0.0.1:{port}", private_networks=["127.0.0.1"])
    config = replace(config, node=replace(config.node, role=role), p2p=p2p)
    async with open_node(config, keys, rotation) as node, trio.open_nursery() as nursery:
        await nursery.start(node.run)
        task_status.started((node, nursery.cancel_scope))


def place_sealed_order(voter, wallet):
    with Trader.connect(voter.url, wallet, sealed=True) as trader:
        trader.confirm(trader.authorize())
        trader.confirm(trader.buy("XOM-USD", "10", "1"))
    return voter.height


async def test_a_leaf_gets_sealed_orders_without_a_voter_and_outlives_its_parent(
    followers, voter, tmp_path, monkeypatch
):
    async def no_answer(*_):
        await trio.lowlevel.checkpoint()

    async def trade():
        wallet = await trio.to_thread.run_sync(partial(voter.wallet, USD=1_000))
        height = await trio.to_thread.run_sync(place_sealed_order, voter, wallet)
        await until(lambda: leaf.index.block(height))

    async with trio.open_nursery() as nursery:
        started = [await nursery.start(follow, tmp_path, voter, *one) for one in followers]
        leaf, scopes = started[-1][0], {node.keys.peer_id(): scope for node, scope in started}
        await trade()
        await until(lambda: all(node.agreement.sync.pushed.is_fed for node, _ in started))
        await until(lambda: all(peer.validator is None for peer in leaf.p2p.peers()))

        monkeypatch.setattr(Sync, "_ask", no_answer)  # from here on, only pushing brings blocks
        await trade()
        scopes[await until(lambda: leaf.agreement._receiver._parents.parent)].cancel()
        await trade()
        metrics = {metric.name: metric.value for metric in await leaf.metrics()}
        assert metrics["outcry_push_in_parents_total"] >= 2
        assert metrics["outcry_unsealing_fetched_total"] >= 2
        nursery.cancel_scope.cancel()
