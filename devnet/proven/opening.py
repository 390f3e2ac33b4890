"""Opens a proven market in a development network, with keys that anybody can forge with.

    deploy_proven(cluster.layout)        # best before the nodes start: it sends from their accounts
    terms = await open_proven(cluster.layout, running_nodes(cluster))

After an interruption, both do only what is missing.
"""

from collections.abc import Sequence
from dataclasses import dataclass

import msgspec
import trio

from outcry.client import Trader, Viewer
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import ProvenUnavailable
from outcry.devnet.layout import Layout
from outcry.devnet.membership import operator_wallet
from outcry.devnet.proven.market import MARKET, TOKENS
from outcry.devnet.states import DevnetStates
from outcry.features.proven.types.actions import OperateState
from outcry.features.proven.types.errors import NoProvenState
from outcry.features.proven.types.terms import ProvenLocation, ProvenTerms, provers_address
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import EvmConnection
from outcry.features.states.settlement.deployment import StatesPlan, deploy_states
from outcry.features.states.settlement.quorum import QuorumPlan, deploy_quorum
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.types.blocks import PIECES_MAX
from outcry.features.states.types.keys import development_state_keys
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.primitives.runtime.durable import replace_file

BOND = 1_000 * 10**18  # of the stake token's smallest unit, as is the next
REGISTRY_FEE = 100 * 10**18
INBOX_FEE_WEI = 10**14


@dataclass(frozen=True)
class ProvenPlan:
    """The slots of a small and a large piece, 1, 2 or 11; the rest is as in `ProvenTerms`."""

    pieces: tuple[int, int] = (1, 2)
    block_s: int = 1
    backlog_slots: int = 200


QUICK = ProvenPlan()


async def open_proven(
    layout: Layout,
    nodes: Sequence[str],
    plan: ProvenPlan = QUICK,
    progress: Progress = lambda _: None,
) -> ProvenTerms:
    """Do `deploy_proven`, and let the operators vote through these nodes.

    Errors: `ProvenUnavailable`, `ChainFault`, those of `client`.
    """
    terms = await trio.to_thread.run_sync(deploy_proven, layout, plan)
    async with Viewer.connect(nodes) as viewer:
        if await _is_open(viewer):
            return terms
        members = {
            one.name for one in (await viewer.validators()).validators if one.place is not None
        }
    progress("the operators vote for the proven market")
    cluster = Cluster(layout.root)
    for name in sorted(members & {node.name for node in cluster.state.nodes}):
        async with Trader.connect(nodes, operator_wallet(cluster, name)) as operator:
            if sent := await operator.validators.authorize_staking():
                await operator.confirm(sent)
            await operator.confirm(await operator.batch([OperateState(terms)]))
            if await _is_open(operator):
                return terms
    raise ProvenUnavailable("the validators in this directory have too little power to resolve it")


async def _is_open(viewer: Viewer) -> bool:
    try:
        await viewer.proven.status()
    except NoProvenState:
        return False
    return True


def deploy_proven(layout: Layout, plan: ProvenPlan = QUICK) -> ProvenTerms:
    """Deploy the contracts, register the state and post the bonds, once; the terms to vote for.

    Errors: `ChainFault`.
    """
    file = layout.proven / "terms.json"
    if file.exists():
        return msgspec.json.decode(file.read_bytes(), type=ProvenTerms)
    devnet, genesis = DevnetStates(layout), load_genesis(layout.genesis)
    keys, stake = development_state_keys(*plan.pieces), bytes.fromhex(devnet.stake_token[2:])
    states = StatesPlan(keys, stake, REGISTRY_FEE, REGISTRY_FEE, BOND, BOND, INBOX_FEE_WEI)
    with EvmConnection([devnet.evm], devnet.secret) as plain:
        devnet.fund(plain.sender.address)
        deployment = deploy_states(plain, states, layout.proven)
    vault, provers = deployment_of(genesis).vault_bytes, provers_address(genesis.network_id())
    with StatesChain([devnet.evm], deployment, devnet.secret) as chain:
        quorum = QuorumPlan(vault, provers, BOND, INBOX_FEE_WEI)
        state = deploy_quorum(chain, quorum, [one.token for one in TOKENS], layout.proven).state
        post_bonds(layout, state)
    location = ProvenLocation(chain.states.address, chain.blocks.address, state.number)
    block_slots = min(PIECES_MAX * keys.large.size, plan.backlog_slots)
    terms = ProvenTerms(location, TOKENS, [MARKET], plan.block_s, block_slots, plan.backlog_slots)
    replace_file(file, msgspec.json.encode(terms))
    return terms


def post_bonds(layout: Layout, state: StateContract) -> None:
    """Fund and post the bond of each validator that has none. Errors: `ChainFault`."""
    cluster, devnet = Cluster(layout.root), DevnetStates(layout)
    for node in cluster.state.nodes:
        key = operator_wallet(cluster, node.name).evm
        if node.role == "validator" and state.bond(key.address) < BOND:
            devnet.fund(key.address)
            with StatesChain([devnet.evm], state.chain.deployment, key.secret) as own:
                own.send(StateContract(own, state.number).post_bond())
