"""Turns the state of pools and positions into the API's responses."""

from bisect import bisect_right
from collections.abc import Iterator
from itertools import islice
from typing import Final

from msgspec.structs import asdict

from outcry.answers.markets import Level
from outcry.exchange.matching.book import Book, BookSide
from outcry.exchange.matching.fillability import FOK_MAKERS_MAX
from outcry.exchange.money.accounts import Account
from outcry.features.amm.rules import Amm
from outcry.features.amm.rules.claims import Position, Reward
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types import responses
from outcry.node.api.texts import hexed
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.curve import STEPS_MAX, Curve

SHOWN_BOUNDS_MAX: Final = 1_000  # on each side of a pool's price; further ones are left out


def has_pool(book: Book) -> bool:
    """Whether a market is an open, continuous spot market."""
    return not (book.is_closed or book.auction_ms) and book.order_entry is None


def pool_view(pool: Pool) -> responses.LiquidityPoolView:
    """A pool without its bounds."""
    book, curve = pool.book, pool.curve
    return responses.LiquidityPoolView(
        market=book.symbol,
        fee_ppm=curve.fee_ppm,
        spacing=curve.spacing,
        root=str(curve.point.root),
        tick=curve.point.tick,
        liquidity=str(curve.point.liquidity),
        positions=len(pool.positions),
        bid=_best(book.bids),
        ask=_best(book.asks),
        halted=book.is_calling,
        rewards=[reward_view(reward) for reward in pool.rewards],
        cover=sum(pool.cover.values()),
    )


def pool_detail(pool: Pool, height: int) -> responses.LiquidityPoolDetail:
    """A pool with all that a provider plans with."""
    return responses.LiquidityPoolDetail(
        **asdict(pool_view(pool)),
        height=height,
        bounds=_bounds(pool.curve, SHOWN_BOUNDS_MAX),
        mean_tick=pool.mean_tick,
        base_size_units=pool.context.size_units(pool.book.base),
        quote_size_units=pool.context.size_units(pool.book.quote),
    )


def depth_view(book: Book, pool: Pool | None) -> responses.MarketDepthView:
    """What one fill-or-kill order can reach in a market."""
    return responses.MarketDepthView(
        id=book.market,
        bid=_best(book.bids),
        ask=_best(book.asks),
        bids=_resting(book.bids),
        asks=_resting(book.asks),
        band=book.band,
        curve=_curve(pool.curve) if pool is not None and pool.positions else None,
    )


def _curve(curve: Curve) -> responses.CurveView:
    point, bounds = curve.point, _bounds(curve, STEPS_MAX + 1)
    return responses.CurveView(
        curve.fee_ppm, str(point.root), point.tick, str(point.liquidity), bounds
    )


def _bounds(curve: Curve, each_side: int) -> list[tuple[int, str]]:
    place = bisect_right(curve.ticks, curve.point.tick)
    ticks = curve.ticks[max(0, place - each_side) : place + each_side]
    return [(tick, str(curve.bounds[tick].net)) for tick in ticks]


def _best(side: BookSide) -> int | None:
    key = side.best_key
    return None if key is None else abs(key)


def _resting(side: BookSide) -> list[Level]:
    levels: dict[int, int] = {}
    for order in islice(side.orders(), FOK_MAKERS_MAX):
        shown = order.remaining - (0 if order.hidden is None else order.hidden.lots)
        levels[order.level.price] = levels.get(order.level.price, 0) + shown
    return list(levels.items())


def reward_view(reward: Reward) -> responses.PoolRewardView:
    """A reward that is flowing."""
    return responses.PoolRewardView(
        market=reward.pool.book.symbol,
        sponsor=hexed(reward.account.address),
        token=reward.token,
        units=reward.units,
        unspent=reward.unspent(),
        since_ms=reward.since_ms,
        until_ms=reward.until_ms,
    )


def position_view(position: Position) -> responses.LiquidityPositionView:
    """A position with its earnings up to the newest block. A fund's has no single deposit."""
    pool, (base, quote) = position.pool, position.principal()
    deposit = (base, quote) if position.is_fund else position.deposit
    counters = zip(pool.tokens, position.earned(), position.collected, strict=True)
    base_fees, quote_fees, *rewards = (
        responses.EarningView(token, due, min(collected, AMOUNT_MAX))
        for token, due, collected in counters
    )
    return responses.LiquidityPositionView(
        position=position.number,
        market=pool.book.symbol,
        lower=position.lower,
        upper=position.upper,
        liquidity=str(position.liquidity),
        root=str(pool.curve.point.root),
        in_range=position.lower <= pool.curve.point.tick < position.upper,
        range_order=position.sells is not None,
        since_ms=position.since_ms,
        base=base,
        quote=quote,
        deposited_base=deposit[0],
        deposited_quote=deposit[1],
        fees=(base_fees, quote_fees),
        rewards=[one for one in rewards if one.due or one.collected],
        cover=position.cover,
        increased_ms=pool.context.the(Amm).positions.increased_ms.get(position.number),
    )


def cover_views(amm: Amm, sponsor: Account) -> Iterator[responses.PoolCoverView]:
    """A sponsor's cover, by market."""
    for market in sorted(amm.pools) if amm.custody.has_cover(sponsor) else ():
        pool = amm.pools[market]
        promised = sum(one.cover for one in pool.positions.values() if one.sponsor is sponsor)
        if (free := pool.cover.get(sponsor, 0)) or promised:
            yield responses.PoolCoverView(pool.book.symbol, free, promised)
