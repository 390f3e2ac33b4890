"""Starts the processes `chains` and `solver` beside a running network."""

import sys
from collections.abc import Sequence
from importlib.util import find_spec

import trio

from outcry.client import Wallet
from outcry.client.synchronous import Viewer
from outcry.devnet.chains import faucet
from outcry.devnet.cluster import NODE_READY_MS, Cluster, Progress
from outcry.devnet.creation import DOLLAR_TOKEN, STAKE, STAKE_TOKEN
from outcry.devnet.environment import variables
from outcry.devnet.faults import NotReadyInTime, OtherChainsFailed, ProcessDied
from outcry.devnet.processes import wait_until
from outcry.devnet.traders import FUNDS_TOKENS, fund, open_traders, running_nodes, wallet_of
from outcry.features.crosschain.types.actions import SetSolverBond
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.installing import install_advice
from outcry.settlement.faults import TransactionReverted

_SOLVER = "cross-chain solver"
_SETTINGS = b"swap_usd_max = 5000\nprices = { ETH = 3000, SOL = 150 }\n"
_GIFTS = FUNDS_TOKENS // faucet.DOLLARS  # so that its stock is even


def check_installed() -> None:
    """Check that Solana's runtime is installed. Errors: `OtherChainsFailed`."""
    if not find_spec("solders"):
        raise OtherChainsFailed(f"Solana's runtime is not installed; {install_advice('solana')}")


def start_all(cluster: Cluster, progress: Progress) -> None:
    """Start both, and at first give money to the funded accounts.

    Errors: those of `start_chains`.
    """
    start_chains(cluster)
    try:
        if not cluster.layout.solver.exists():
            progress("funding the accounts on the other chains")
            faucet.give(cluster, [Wallet.from_hex(one.evm_secret) for one in cluster.state.traders])
        start_solver(cluster, progress)
    except (ProcessDied, NotReadyInTime, TransactionReverted) as fault:  # the rest is still of use
        progress(f"going on without the solver's quotes: {fault}")


def start_chains(cluster: Cluster) -> None:
    """Start the chains, on their former ports if those are free, and write their settings.

    Errors: `OtherChainsFailed`, and those of `Cluster.start_service`.
    """
    state, layout = cluster.state, cluster.layout
    check_installed()
    cluster.check_stopped("chains")
    with Viewer.connect(running_nodes(cluster)) as viewer:
        log = cluster.log(state.nodes[0].name)  # the first block brings the protocol's features
        wait_until(
            lambda: viewer.status().height > 0, cluster.is_running, "a block", log, NODE_READY_MS
        )
        if not viewer.crosschain.solvers().bond_min:
            raise OtherChainsFailed(
                "this network is too old for other chains; start a new one with another --dir"
            )
    cluster.reserve_chain_ports()
    layout.chains.unlink(missing_ok=True)
    arguments = layout.service("chains"), layout.chains, *state.chain_ports
    command = [sys.executable, "-m", "outcry.devnet.chains", *map(str, arguments)]
    cluster.start_service("chains", command, {}, layout.chains.exists)


def start_solver(cluster: Cluster, progress: Progress, nodes: Sequence[str] = ()) -> None:
    """Start `outcry solver run` on these nodes, by default on all, and wait for its quotes.

    Errors: `OtherChainsFailed`, and those of `Cluster.start_service`.
    """
    cluster.check_stopped("solver")
    if cluster.service_process("chains") is None:
        raise OtherChainsFailed("the other chains do not run; run outcry devnet start chains first")
    wallet, settings = solver_wallet(cluster), cluster.layout.solver
    if not settings.exists():
        _stock(cluster, progress)
    command = [sys.executable, "-m", "outcry.cli.main", "solver", "run", str(settings)]
    with Viewer.connect(running_nodes(cluster)) as viewer:

        def quoted_until_ms() -> int:
            sheets = [one.sheet for one in viewer.crosschain.sheets() if one.sheet.quotes]
            return sum(one.expires_ms for one in sheets if one.solver == wallet.account)

        before_ms, environment = quoted_until_ms(), variables(cluster, "solver", wallet, nodes)
        cluster.start_service("solver", command, environment, lambda: quoted_until_ms() > before_ms)


def solver_wallet(cluster: Cluster) -> Wallet:
    """The wallet of the network's solver."""
    return wallet_of(_SOLVER, bytes.fromhex(cluster.state.network))


def _stock(cluster: Cluster, progress: Progress) -> None:
    """Give the solver its stock and its bond, and write its settings."""

    async def bond() -> None:
        needs = {_SOLVER: (STAKE_TOKEN, DOLLAR_TOKEN)}
        async with open_traders(cluster, needs, progress) as (solver,):
            number, ether = solver.known_tokens.find("ETH")
            units = _GIFTS * faucet.COINS * 10**ether.decimals
            fund(cluster.state.evm, solver.genesis, number, [(solver.address, units)])
            await solver.confirm(await solver.batch([SetSolverBond(STAKE)]))

    faucet.give_on_chains(cluster, [solver_wallet(cluster)], _GIFTS)
    trio.run(bond)
    cluster.layout.solver.parent.mkdir(exist_ok=True)
    replace_file(cluster.layout.solver, _SETTINGS)
