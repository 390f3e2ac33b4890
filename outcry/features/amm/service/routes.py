"""Routes about liquidity pools, and about the positions and the history of an account."""

from fractions import Fraction
from typing import Final

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.amm.rules import Amm
from outcry.features.amm.service import views
from outcry.features.amm.service.statistics import locked_units, read_activity
from outcry.features.amm.service.tables import ENTRIES_OF_ACCOUNT
from outcry.features.amm.types import queries, responses
from outcry.features.amm.types.queries import DepthsQuery, LiquidityHistoryQuery, LiquidityPoolQuery
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import market_id
from outcry.node.api.texts import unhexed

SHOWN_REWARDS_MAX: Final = 1_000  # of one sponsor; further ones are listed only with their pools


async def list_liquidity_pools(call: Call[Nothing, Nothing]) -> responses.LiquidityPools:
    """All pools, also those that were never used.

    Roots of prices and amounts of liquidity exceed 64 bits, and are always strings.
    """
    exchange = call.node.exchange
    amm, books = exchange.context.the(Amm), filter(views.has_pool, exchange.engine.books)
    async with call.services.allowance.computing_depth(call.client):
        pools = [views.pool_view(amm.pool(book.market)) for book in books]
    return responses.LiquidityPools(exchange.height, pools)


async def read_liquidity_pool(
    call: Call[LiquidityPoolQuery, Nothing],
) -> responses.LiquidityPoolDetail:
    """One pool. Errors: `UnknownMarket`, `NoLiquidityPool`."""
    exchange = call.node.exchange
    market = market_id(exchange, call.parameters.symbol)
    async with call.services.allowance.computing_depth(call.client):
        return views.pool_detail(exchange.context.the(Amm).pool(market), exchange.height)


async def list_pool_statistics(call: Call[Nothing, Nothing]) -> responses.PoolStatisticsList:
    """The statistics of the pools that have positions."""
    pools, time_ms = call.node.exchange.context.the(Amm).pools, call.node.time_ms()
    activity = await read_activity(call, pools)
    async with call.services.allowance.computing_depth(call.client):
        rows = [
            activity.statistics(pool, locked_units(pool, time_ms), Fraction(1), pool.tokens)
            for _, pool in sorted(pools.items())
            if pool.positions
        ]
    return responses.PoolStatisticsList(activity.prices.height, activity.reference, rows)


async def list_depths(call: Call[DepthsQuery, Nothing]) -> responses.MarketDepths:
    """The depths of several markets after one block. Errors: `UnknownMarket`, `NoLiquidityPool`.

    `markets` are ids, such as 0,4,5. No route takes an amount or a side, because the node could
    trade ahead of you. A market is left out while it waits for an auction.
    """
    exchange, markets = call.node.exchange, set(map(int, call.parameters.markets.split(",")))
    markets.difference_update(exchange.context.restricted)  # most could not take such a route
    pools = exchange.context.the(Amm).pools
    async with call.services.allowance.computing_depth(call.client):
        depths = [
            views.depth_view(book, pools.get(book.market))
            for book in map(exchange.engine.book, sorted(markets))
            if views.has_pool(book) and not book.is_calling
        ]
    return responses.MarketDepths(exchange.height, depths)


async def read_liquidity(call: Call[AccountQuery, Nothing]) -> responses.AccountLiquidity:
    """What an account has in pools. An unknown account has nothing; that is no error."""
    exchange, time_ms = call.node.exchange, call.node.time_ms()
    amm = exchange.context.the(Amm)
    account = exchange.accounts.get(unhexed(call.parameters.address))
    if account is None:
        return responses.AccountLiquidity(exchange.height, time_ms, [], [], [])
    pools = (amm.pools[market] for market in sorted(amm.pools))
    rewards = [one for pool in pools for one in pool.rewards if one.account is account]
    return responses.AccountLiquidity(
        height=exchange.height,
        time_ms=time_ms,
        positions=[views.position_view(one) for one in amm.custody.positions(account)],
        rewards=[views.reward_view(one) for one in rewards[:SHOWN_REWARDS_MAX]],
        cover=list(views.cover_views(amm, account)),
    )


async def list_liquidity_entries(
    call: Call[LiquidityHistoryQuery, Nothing],
) -> responses.LiquidityHistory:
    """A page of an account's transfers to and from pools.

    The channel `account` has `liquidity_added`, `reward_funded`, `converted`, `flash_loan_taken`,
    `flash_loan_repaid`, `liquidity_removed` and `pool_transfer` as events of the type `other`.

    The `reason` of a removal is `removed`, `filled` (a range order), `displaced` (by larger
    positions), `closed` (its market or account) or `withdrawn` (through the vault). That of a
    transfer or an entry is `principal`, `fees`, `rewards`, `cover`, `move` (of the pool's price),
    `reward_funding`, `cover_funding` or `forfeit`. The history also has a filled ticket's `shares`
    and `ticket_fee`.
    """
    query, node = call.parameters, call.node
    rows = await call.services.read(
        node.index.page, ENTRIES_OF_ACCOUNT, (unhexed(query.address),), query.limit, query.before
    )
    entries = [
        responses.LiquidityEntryView(
            number=row.position,
            time_ms=row.time_ms,
            height=row.height,
            market=node.exchange.markets[row.market].symbol,
            position=row.number,
            kind=row.kind,
            token=row.token,
            units=row.units,
            ended=row.ended,
        )
        for row in rows
    ]
    return responses.LiquidityHistory(entries)


ROUTES = [
    Route.of(queries.POOLS, list_liquidity_pools),
    Route.of(queries.POOL, read_liquidity_pool),
    Route.of(queries.STATISTICS, list_pool_statistics),
    Route.of(queries.DEPTHS, list_depths),
    Route.of(queries.POSITIONS, read_liquidity),
    Route.of(queries.HISTORY, list_liquidity_entries, history=["fills"]),
]
