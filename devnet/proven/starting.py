"""The steps of `outcry devnet up --proven` before and after its nodes start."""

import time

import trio

from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import ProvenUnavailable
from outcry.devnet.proven.opening import ProvenPlan, deploy_proven, open_proven, post_bonds
from outcry.devnet.traders import running_nodes
from outcry.features.states.lib.keys import ensure_key, has_key
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import EvmConnection
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import AGE_S_MAX
from outcry.features.states.types.keys import development_state_keys

PLAN = ProvenPlan(block_s=10)
CHAIN_AHEAD_S_MAX = AGE_S_MAX // 2  # of the machine's clock; further: no market opens, E954


def prepare_market(cluster: Cluster, progress: Progress) -> None:
    """Deploy what is missing, and replace lost bonds. Errors: `ProvenUnavailable`, `ChainFault`."""
    layout, endpoints = cluster.layout, [cluster.state.evm]
    if not layout.proven.exists():
        with EvmConnection(endpoints) as plain:
            _check_clock(plain.head().time_s)
    progress("preparing the contracts and bonds of the proven market")
    location = deploy_proven(layout, PLAN).location
    with StatesChain.connect(endpoints, location.contract) as chain:
        post_bonds(layout, StateContract(chain, location.state))


async def start_market(cluster: Cluster, progress: Progress) -> None:
    """Pass the resolution, while other processes derive missing keys.

    Errors: `StateKeyNotStored`, and those of `open_proven`.
    """
    async with trio.open_nursery() as nursery:
        nursery.start_soon(open_proven, cluster.layout, running_nodes(cluster), PLAN, progress)
        missing = [key for key in development_state_keys(*PLAN.pieces).each if not has_key(key)]
        for number, key in enumerate(missing, 1):
            progress(f"deriving proving key {number} of {len(missing)}, once on this machine")
            await ensure_key(key)


def _check_clock(chain_time_s: int) -> None:
    if (ahead_s := chain_time_s - int(time.time())) > CHAIN_AHEAD_S_MAX:
        raise ProvenUnavailable(
            f"the chain's clock is {ahead_s // 60} minutes ahead, because each transaction takes "
            "a second there; wait as long, or start a network with fewer --traders"
        )
