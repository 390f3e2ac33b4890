"""Attesters of a development network: validators whose ballots approve only the founders.

await add_attesters(cluster, 12, print)              # a0 to a11
await set_standing(cluster, "a0", stands=True)       # it takes a seat, if there is one
"""

import trio

from outcry.devnet import membership
from outcry.devnet.cluster import Cluster
from outcry.devnet.creation import STAKE
from outcry.devnet.layout import NodeState
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.staking.types.actions import Join
from outcry.features.staking.types.ballots import CHOICES_ITEMS_MAX, SetBallot


def attester_names(count: int) -> list[str]:
    """The names of a network's first attesters."""
    return [f"a{number}" for number in range(count)]


async def add_attesters(cluster: Cluster, count: int, progress: membership.Progress) -> None:
    """Start, fund and register those of the first `count` attesters that a network lacks.

    Errors: `MembershipFailed`, `ProcessDied`, `NotReadyInTime`, those of `client`.
    """
    for name in attester_names(count):
        node = await trio.to_thread.run_sync(membership.add_node, cluster, name)
        await _register(cluster, node, progress)


async def set_standing(cluster: Cluster, name: str, *, stands: bool) -> None:
    """Let a validator approve the founders, and also itself if it `stands` for a seat."""
    async with membership.operator(cluster, name, cluster.node(name).api) as trader:
        ballot = _ballot(trader.genesis, [trader.address] if stands else [])
        await membership.act(trader, lambda: trader.batch([ballot]))


async def _register(cluster: Cluster, node: NodeState, progress: membership.Progress) -> None:
    """Send registration and ballot together, so that no election sees the default ballot."""
    async with membership.operator(cluster, node.name, node.api) as trader:
        if (await trader.validators()).find(node.name) is not None:
            return
        await membership.provide_stake(cluster, trader, STAKE, progress)
        progress(f"registering {node.name} as an attester")
        keys, network = membership.node_keys(cluster, node.name), trader.genesis.network_id()
        join = Join(keys.prove(network, trader.address, node.name, node.p2p), STAKE)
        await membership.act(trader, lambda: trader.batch([join, _ballot(trader.genesis, [])]))


def _ballot(genesis: NetworkGenesis, first: list[bytes]) -> SetBallot:
    assert genesis.exchange.staking is not None
    founders = [one.account for one in genesis.exchange.staking.operators]
    return SetBallot([*first, *founders][:CHOICES_ITEMS_MAX])
