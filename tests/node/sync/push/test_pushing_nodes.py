"""Whole nodes on real libp2p hosts: one voter, and a tree of two levels below it."""

from functools import partial

import pytest
import trio
from msgspec.structs import replace

from outcry.client.synchronous import Trader
from outcry.devnet.processes import reserve_port
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.service import attesting
from outcry.features.staking.service.attesting import Attesting
from outcry.node import own_account
from outcry.node.agreement.agreement import Agreement
from outcry.node.keys import create_keys, following_keys
from outcry.node.opening import open_node
from outcry.node.sync.push import receiver, tree
from outcry.node.sync.requests import Sync
from outcry.node.sync.wire import TOPIC_ENVELOPES
from outcry.node.validators.rotation import Rotation, RotationFiles
from outcry.p2p import Network
from outcry.testing import local_node
from tests.node.sync.new_archive import archive_config
from tests.node.sync.test_long_epochs import events
from tests.node.validators.rotating import LIMIT, SCRYPT_N, SECRET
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


def register(voter, wallet, keys, stake=None):
    """Join with a stake, or else rotate to these keys."""
    with Trader.connect(voter.url, wallet) as trader:
        proven = keys.prove(trader.network, wallet.account, "leaf", "")
        if stake:
            trader.confirm(trader.validators.authorize_staking())
            trader.confirm(trader.validators.join(proven, stake, ballot=["v0"]))
        else:
            trader.confirm(trader.validators.rotate_keys(proven))


async def test_a_leaf_passes_its_check_through_gateways_and_gets_its_next_keys(
    followers, voter, tmp_path, monkeypatch
):
    """Its first message is lost, as if its neighbours had not subscribed yet."""
    publish, lost = Network.publish, []

    async def lose_one(self, topic, payload):
        if topic == TOPIC_ENVELOPES and not lost:
            lost.append(payload)
        else:
            await publish(self, topic, payload)

    monkeypatch.setattr(Network, "publish", lose_one)
    monkeypatch.setattr(own_account, "AUTHORIZING_S_MAX", 1)
    monkeypatch.setattr(attesting, "REPEAT_S_MAX", attesting.REPEAT_S)
    in_thread, keys = trio.to_thread.run_sync, followers[-1][0]
    files = RotationFiles(tmp_path / "keys.json", tmp_path / "journal.db", LIMIT)
    following = following_keys(files.keystore, keys, SECRET, scrypt_n=SCRYPT_N)
    rotation = Rotation(files, keys.signing().public, SECRET)
    wallet = await in_thread(partial(voter.wallet, XOM=2_000))
    await in_thread(register, voter, wallet, keys, "1000")
    due = []

    async def wait_for_keys():
        due.append(await rotation.due())

    async def advance(seconds):
        await in_thread(partial(voter.advance, seconds, step=seconds))
        await until(partial(leaf.index.block, voter.height))

    async with trio.open_nursery() as nursery:
        for one in followers[:-1]:
            await nursery.start(follow, tmp_path, voter, *one)
        attest = partial(follow, tmp_path, voter, role="validator")
        leaf, _ = await nursery.start(attest, *followers[-1], rotation)
        nursery.start_soon(wait_for_keys)
        await advance(1)
        await until(lambda: all(peer.validator is None for peer in leaf.p2p.peers()))
        for _ in range(15):
            if not leaf.exchange.context.the(Checks).answers:
                await advance(leaf.genesis.epoch_ms / 5_000)
        await until(lambda: leaf.service(Attesting).statistics().passed)

        assert lost
        assert not due
        await in_thread(register, voter, wallet, following)
        await advance(1)
        assert await until(lambda: due) == [following]
        nursery.cancel_scope.cancel()
