"""One run of the bots, from opening their accounts to their last word."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import msgspec
import trio

from outcry.client import ClientFault, Grid, Trader, Viewer, text
from outcry.client.markets.words import market_symbol
from outcry.devnet.cluster import Cluster, Progress
from outcry.devnet.live.bots import Maker, Price, Taker
from outcry.devnet.live.fund import open_fund
from outcry.devnet.live.outcome_markets import run_outcomes
from outcry.devnet.live.perpetuals import Index, PerpetualMaker, PerpetualTaker, fill_margin
from outcry.devnet.live.pools import PROVIDER, fill_pools
from outcry.devnet.live.price import PriceFeed, random_walk, read_prices, repeated
from outcry.devnet.live.proven import PROVEN, ProvenMaker, ProvenTaker, fill_accounts
from outcry.devnet.live.shop.bots import SHOP_BOTS, run_shop
from outcry.devnet.live.voting import resolve
from outcry.devnet.oracle import perpetuals_of
from outcry.devnet.traders import open_traders, running_nodes, spot_tokens
from outcry.features.perpetuals.types.responses import PerpetualView
from outcry.features.proven.types.errors import NoProvenState
from outcry.node.genesis.document import load_genesis

PROGRESS_INTERVAL_S = 5.0  # between two looks at how it goes
START_TOKENS = 1  # where the random walk begins, in quote tokens for one base token


@dataclass(frozen=True)
class LivePlan:
    """The trading plan: a market, around the `prices` in a file or, without one, a random walk.

    In a perpetual market the price is its index. With `perpetuals`, bots trade in all of those too.
    `seed` decides the walk and the taker's orders. Unless `sealed`, validators can read orders
    before their order is fixed. With `pools`, a provider first fills three liquidity pools,
    and operators open a fund. With `shop`, a sample shop opens while the bots trade.
    With `proven`, two more bots trade in the proven market, if the network has one.
    With `outcomes`, the provider also keeps two outcome markets open.
    """

    market: str = "XOM-USD"
    seed: int = 1
    prices: Path | None = None
    sealed: bool = True
    perpetuals: bool = False
    pools: bool = False
    shop: bool = False
    proven: bool = False
    outcomes: bool = False


class Moment(msgspec.Struct, frozen=True):
    """The progress of a run of the bots, in decimal numbers.

    `price` is what the bots trade around; `trades` are all of the market since the beginning.
    `maker_position` is what the maker bought less what it sold, in `base` tokens, `maker_gain` what
    it won in `quote` tokens, its position counted at `price`. `refused` counts what did not work,
    by code. `others` are the further markets of the run.
    """

    seconds: float
    price: str
    bid: str | None
    ask: str | None
    trades: int
    maker_position: str
    maker_gain: str
    refused: dict[str, int]
    base: str
    quote: str
    market: str
    others: "list[Moment]" = []


def bot_names(market: str) -> tuple[str, str]:
    """Those of the maker and the taker of a market, for `traders.wallet_of`."""
    return f"{market} maker", f"{market} taker"


def is_perpetual(market: str) -> bool:
    """Whether a name, as people write it, is that of a perpetual market."""
    return market_symbol(market).endswith("PERP")


async def trade_live(
    cluster: Cluster,
    plan: LivePlan,
    ended: Callable[[], Awaitable[object]],
    progress: Progress,
    on_progress: Callable[[Moment], None],
) -> Moment:
    """Trade until `ended` returns, reporting progress every few seconds; return the last moment.

    Errors: `LineUnreadable`, `UnknownSymbol`, `NotReadyInTime`; those of `client`
    when nothing has worked for a minute.
    """
    genesis = load_genesis(cluster.layout.genesis)
    grids = [] if is_perpetual(plan.market) else [Grid(genesis, plan.market)]
    feeds = [_feed(plan, grid) for grid in grids]
    views = await _perpetual_markets(cluster, plan)
    needs = {name: spot_tokens(genesis) for grid in grids for name in bot_names(grid.symbol)}
    needs |= {name: [view.quote_token] for view in views for name in bot_names(view.symbol)}
    has_proven = plan.proven and await _is_proven_running(cluster)
    if has_proven:
        needs |= dict.fromkeys(bot_names(PROVEN), spot_tokens(genesis))
    if plan.pools or plan.outcomes:
        needs[PROVIDER] = list(range(len(genesis.exchange.tokens)))
    if plan.shop and genesis.exchange.staking is not None:
        needs |= {name: [genesis.exchange.staking.token] for name in SHOP_BOTS}
    elif plan.shop:
        progress("there is no sample shop: the marketplace needs a network with staking")
    async with open_traders(cluster, needs, progress, sealed=plan.sealed) as traders:
        named = dict(zip(needs, traders, strict=True))
        async with trio.open_nursery() as nursery:
            if plan.pools:
                nursery.start_soon(fill_pools, named[PROVIDER], progress)
            if has_proven:
                bots = [named[name] for name in bot_names(PROVEN)]
                nursery.start_soon(fill_accounts, cluster.state.evm, bots)
            for view in views:
                for name in bot_names(view.symbol):
                    nursery.start_soon(fill_margin, named[name], view)
        began = trio.current_time()
        pairs = [_spot(named, grid, feed, began) for grid, feed in zip(grids, feeds, strict=True)]
        pairs += [_perpetual(named, view) for view in views]
        if has_proven:
            pairs.append(_proven(named, pairs[0]))
        for pair in pairs:
            pair.trades_before = await pair.taker.trades()
        async with trio.open_nursery() as nursery:
            for number, pair in enumerate(pairs):
                nursery.start_soon(pair.maker.run)
                nursery.start_soon(pair.taker.run, plan.seed + number)
            nursery.start_soon(_watch, pairs, began, on_progress)
            if PROVIDER in named:
                nursery.start_soon(_open_by_votes, cluster, plan, named[PROVIDER], progress)
            if shop_bots := [named[name] for name in SHOP_BOTS if name in named]:
                nursery.start_soon(run_shop, shop_bots, progress)
            await ended()
            nursery.cancel_scope.cancel()
        return await _moment(pairs, began)


async def _open_by_votes(
    cluster: Cluster, plan: LivePlan, provider: Trader, progress: Progress
) -> None:
    """Open the fund, and then the outcome markets: both need the operators' keys."""
    if plan.pools:
        await open_fund(cluster, provider, progress)
    if plan.outcomes:
        await run_outcomes(provider, partial(resolve, cluster, provider), progress)


async def _perpetual_markets(cluster: Cluster, plan: LivePlan) -> list[PerpetualView]:
    """Those that the plan trades in. Errors: `UnknownSymbol`."""
    if not plan.perpetuals and not is_perpetual(plan.market):
        return []
    async with Viewer.connect(running_nodes(cluster)) as viewer:
        return await perpetuals_of(viewer, [] if plan.perpetuals else [plan.market])


async def _is_proven_running(cluster: Cluster) -> bool:
    if not cluster.layout.proven.exists():
        return False
    async with Viewer.connect(running_nodes(cluster)) as viewer:
        try:
            return (await viewer.proven.status()).condition == "running"
        except NoProvenState:
            return False


def _feed(plan: LivePlan, grid: Grid) -> PriceFeed:
    if plan.prices is not None:
        return PriceFeed(repeated(read_prices(plan.prices, grid)))
    return PriceFeed(random_walk(plan.seed, max(1, round(START_TOKENS / grid.price_step))))


@dataclass
class _Pair:
    """The bots of one market, in which `base` is traded."""

    market: str
    grid: Grid
    base: str
    price: Price
    maker: Maker
    taker: Taker
    trades_before: int = 0

    async def moment(self, seconds: float) -> Moment:
        """How it goes."""
        grid, maker, best = self.grid, self.maker, await self.taker.best()
        bid, ask = (grid.price_text(price) if price else None for price in best)
        return Moment(
            seconds=seconds,
            price=grid.price_text(self.price()),
            bid=bid,
            ask=ask,
            trades=await self.taker.trades() - self.trades_before,
            maker_position=grid.size_text(maker.excess),
            maker_gain=text(maker.gain, grid.quote),
            refused=dict(sorted((maker.outcomes.refused + self.taker.outcomes.refused).items())),
            base=self.base,
            quote=grid.quote.symbol,
            market=self.market,
        )


def _spot(named: dict[str, Trader], grid: Grid, feed: PriceFeed, began: float) -> _Pair:
    def price() -> int:
        return feed.at(int((trio.current_time() - began) * 1_000))

    first, second = (named[name] for name in bot_names(grid.symbol))
    bots = Maker(first, grid, price), Taker(second, grid, price)
    return _Pair(grid.symbol, grid, grid.base.symbol, price, *bots)


def _proven(named: dict[str, Trader], signed: _Pair) -> _Pair:
    first, second = (named[name] for name in bot_names(PROVEN))
    grid, price = signed.grid, signed.price
    bots = ProvenMaker(first, grid, price), ProvenTaker(second, grid, price)
    return _Pair(PROVEN, grid, signed.base, price, *bots)


def _perpetual(named: dict[str, Trader], view: PerpetualView) -> _Pair:
    first, second = (named[name] for name in bot_names(view.symbol))
    index = Index(view)
    bots = PerpetualMaker(first, index), PerpetualTaker(second, index)
    return _Pair(view.symbol, second.grid(view.symbol), view.asset, index.price, *bots)


async def _moment(pairs: Sequence[_Pair], began: float) -> Moment:
    seconds = round(trio.current_time() - began, 1)
    first, *others = [await pair.moment(seconds) for pair in pairs]
    return msgspec.structs.replace(first, others=others)


async def _watch(
    pairs: Sequence[_Pair], began: float, on_progress: Callable[[Moment], None]
) -> None:
    """Tell how it goes until cancelled."""
    while True:
        await trio.sleep(PROGRESS_INTERVAL_S)
        try:
            on_progress(await _moment(pairs, began))
        except ClientFault:
            continue  # the bots give up when this lasts
