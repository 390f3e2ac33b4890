"""Traders on a development network, with money from its chain's faucet.

    async with open_traders(cluster, ["maker", "taker"], progress) as (maker, taker):
        await maker.buy("XOM-USD", "5", "1.05")

On a network with real money it would come from a wallet.
"""

from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial

import trio

from outcry.client import RefusedByNode, TermSheet, Trader, Viewer, Wallet
from outcry.client.pinning.records import pin_development
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.faults import DevnetFault, NotReadyInTime
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.genesis.document import deployment_of, load_genesis
from outcry.primitives.hashing import digest
from outcry.settlement import Deployer, dev_key

FUNDS_TOKENS = 1_000_000  # of every token that an account of `open_traders` trades
POLL_S = 0.25
CREDITED_S_MAX = 120.0  # deposits that take longer to be credited are given up

Deposits = Sequence[tuple[bytes, int]]
"""Accounts, and how many units each gets."""


def wallet_of(name: str, network: bytes) -> Wallet:
    """The wallet that stands for a name: the same whenever it is asked for on one network."""
    wallet = Wallet.from_hex(digest("outcry/devnet-trader/1", network, name.encode()).hex())
    pin_development(wallet, network)
    return wallet


def _is_honest(_sheet: TermSheet) -> bool:
    """The bots take the word of their own nodes."""
    return True


@asynccontextmanager
async def open_traders(
    cluster: Cluster,
    names: Sequence[str] | Mapping[str, Sequence[int]],
    progress: Progress,
    *,
    sealed: bool = True,
) -> AsyncIterator[list[Trader]]:
    """A connected trader for each name, with money, a key that may act, and no orders from before.

    If `names` is a mapping, it says which tokens each one needs; otherwise all get `spot_tokens`.
    Each talks to all nodes that run, and goes on with another one when its own is away.
    Errors: `NotReadyInTime`, and those of `client`.
    """
    genesis, nodes = load_genesis(cluster.layout.genesis), running_nodes(cluster)
    wanted = names if isinstance(names, Mapping) else dict.fromkeys(names, spot_tokens(genesis))
    wallets = [wallet_of(name, genesis.network_id()) for name in wanted]
    evm = cluster.state.evm
    async with AsyncExitStack() as stack:
        connect = partial(Trader.connect, nodes, evm=evm, sealed=sealed, approve_terms=_is_honest)
        traders = [await stack.enter_async_context(connect(wallet)) for wallet in wallets]
        needs = list(zip(traders, wanted.values(), strict=True))
        poor = {
            trader.wallet.account: tokens
            for trader, tokens in needs
            if not await _has_funds(trader, tokens)
        }
        if poor:
            progress(f"funding {len(poor)} accounts on the chain; this can take a while")
            await trio.to_thread.run_sync(_fund_all, evm, genesis, poor)
        async with trio.open_nursery() as nursery:
            for trader, tokens in needs:
                nursery.start_soon(_make_ready, trader, tokens)
        yield traders


def spot_tokens(genesis: NetworkGenesis) -> list[int]:
    """The tokens that the markets of the genesis trade. Each takes a deposit for each account."""
    markets = genesis.exchange.markets
    return sorted({token for market in markets for token in (market.base, market.quote)})


async def count_trades(viewer: Viewer, market: str) -> int:
    """How many trades a market has had: they are numbered from 1 without a gap."""
    found = await viewer.trades(market, limit=1)
    return found[0].number if found else 0


def running_nodes(cluster: Cluster) -> list[str]:
    """Where the nodes answer that run. Errors: `DevnetFault` when there is none."""
    stopped = cluster.stopped()
    found = [node.api for node in cluster.state.nodes if node.name not in stopped]
    if not found:
        raise DevnetFault("no node of the network runs; start the network with: outcry devnet up")
    return found


def fund(evm: str, genesis: NetworkGenesis, token: int, deposits: Deposits) -> None:
    """Mint units of a token, and deposit them for accounts; they are credited some blocks later."""
    with Deployer(evm, dev_key(0)) as deployer:
        deployer.fund(deployment_of(genesis), token, deposits)


def _fund_all(evm: str, genesis: NetworkGenesis, needs: Mapping[bytes, Sequence[int]]) -> None:
    for number, token in enumerate(genesis.exchange.tokens):
        units = FUNDS_TOKENS * 10**token.decimals
        deposits = [(account, units) for account, tokens in needs.items() if number in tokens]
        if deposits:
            fund(evm, genesis, number, deposits)


async def _has_funds(trader: Trader, tokens: Sequence[int]) -> bool:
    """Whether an account has something left of each of these tokens."""
    try:
        balances = await trader.balances()
        return all(item.free + item.reserved for item in balances if item.token in tokens)
    except RefusedByNode:
        return False  # no account before the first deposit


async def _make_ready(trader: Trader, tokens: Sequence[int]) -> None:
    with trio.move_on_after(CREDITED_S_MAX):
        while not await _has_funds(trader, tokens):
            await trio.sleep(POLL_S)
        await trader.wait_executed((await trader.authorize()).id)
        await trader.wait_executed((await trader.fence()).id)
        return
    raise NotReadyInTime(
        f"the deposit for {trader.wallet.address} was not credited within {CREDITED_S_MAX:g} s"
    )
