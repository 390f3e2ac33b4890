"""Plans a new position without changing anything, and compares deposits in different tokens.

A provider names the prices that it accepts. If the pool is less than a lot away, it moves there:
the provider pays the input, and the network gets the output. So the first provider sets the price,
and dust cannot spoil a pool. During a halt no position can open or grow.
"""

from typing import NamedTuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.types.faults import MarketHalted, WouldMatch
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.pool import Pool
from outcry.features.amm.types.actions import AddLiquidity
from outcry.features.amm.types.errors import DepositTooSmall, InvalidRange, PoolPriceMoved
from outcry.features.amm.types.terms import DEPOSIT_SIZES_MIN, RANGE_ORDER_LOTS_MIN
from outcry.primitives.liquidity.arithmetic import (
    BASE,
    QUOTE,
    amounts_of,
    between,
    ceil_div,
    liquidity_for,
    root_at,
    root_of,
)
from outcry.primitives.liquidity.curve import Point, Walk
from outcry.primitives.liquidity.lots import FINE


class Deposit(NamedTuple):
    """A position that could open now. Pairs are units of base and quote.

    move   the walk to a price that the provider accepts, and its `move_cost`
    sells  BASE or QUOTE if it is a range order
    """

    move: Walk
    move_cost: tuple[int, int]
    liquidity: int
    principal: tuple[int, int]
    sells: int | None

    def cost(self, token: int) -> int:
        """All units of BASE or QUOTE that the provider pays."""
        return self.move_cost[token] + self.principal[token]


def plan_deposit(pool: Pool, action: AddLiquidity) -> Deposit:
    """The largest position that an action pays for.

    Errors: `MarketHalted`, `InvalidRange`, `TooManySteps`, `PoolPriceMoved`, `DepositTooSmall`,
        `WouldMatch`.
    """
    book, lower, upper, spacing = pool.book, action.lower, action.upper, pool.curve.spacing
    _check_trading(pool)
    if lower >= upper or lower % spacing or upper % spacing or action.lowest > action.highest:
        raise InvalidRange(f"bounds and prices must ascend, and bounds be multiples of {spacing}")
    move = _plan_move(pool, action)
    cost = (0, ceil_div(move.quote, FINE)) if move.is_rising else (ceil_div(move.base, FINE), 0)
    base, quote, root = action.base - cost[BASE], action.quote - cost[QUOTE], move.end.root
    if min(base, quote) < 0:
        raise _price_moved(pool)
    if action.is_range_order and root_at(lower) < root < root_at(upper):
        raise InvalidRange("the price is inside the range order; put it above or below the price")
    liquidity = liquidity_for(root, lower, upper, base * FINE, quote * FINE)
    base, quote = (ceil_div(part, FINE) for part in amounts_of(root, lower, upper, liquidity, True))
    check_size(pool.context, (book.base, base), (book.quote, quote))
    lots = between(BASE, root_at(lower), root_at(upper), liquidity, False) // FINE // book.lot_units
    if action.is_range_order and lots < RANGE_ORDER_LOTS_MIN:
        raise DepositTooSmall(
            f"a range order needs {RANGE_ORDER_LOTS_MIN} lots of market {book.market}"
        )
    _check_uncrossed(pool, move.end, lower, upper, liquidity)
    sells = (BASE if base else QUOTE) if action.is_range_order else None
    return Deposit(move, cost, liquidity, (base, quote), sells)


def check_addition(pool: Pool, lower: int, upper: int, liquidity: int) -> None:
    """Check that a pool can take more liquidity at its present price.

    Errors: `MarketHalted`, `TooManySteps`, `WouldMatch`.
    """
    _check_trading(pool)
    pool.meter.check()
    _check_uncrossed(pool, pool.curve.point, lower, upper, liquidity)


def _check_trading(pool: Pool) -> None:
    if pool.book.is_calling:
        raise MarketHalted(f"{pool.book.symbol} waits for an auction; add liquidity after it")


def _check_uncrossed(pool: Pool, point: Point, lower: int, upper: int, liquidity: int) -> None:
    if pool.would_match(point, lower, upper, liquidity):
        raise WouldMatch(
            f"the pool would match a resting order of {pool.book.symbol}; add liquidity at a "
            "price between the best bid and ask"
        )


def _plan_move(pool: Pool, action: AddLiquidity) -> Walk:
    """The walk to the nearest acceptable price. It is less than a lot, or an order could do it."""
    pool.meter.check()
    book, start, lot = pool.book, pool.curve.point, pool.book.lot_units * FINE
    lowest = root_of(action.lowest * book.tick_units, book.lot_units)
    highest = root_of(action.highest * book.tick_units, book.lot_units)
    target = max(lowest, min(highest, start.root))
    is_rising = target > start.root
    walk = pool.curve.walk(start, is_rising, -lot if is_rising else lot, target)
    pool.meter.used += walk.end.steps
    if walk.end.root != target or walk.base >= lot:
        raise _price_moved(pool)
    return walk


def _price_moved(pool: Pool) -> PoolPriceMoved:
    book = pool.book
    price = (pool.curve.point.root**2 * book.lot_units >> 192) // book.tick_units
    return PoolPriceMoved(f"the pool is at {price} ticks of market {book.market}")


def size_of(context: ExchangeContext, *amounts: tuple[int, int]) -> int:
    """The size of a deposit of (token, units), in multiples of each token's `size_units`."""
    return sum(units // context.size_units(token) for token, units in amounts)


def check_size(context: ExchangeContext, *amounts: tuple[int, int]) -> None:
    """Check that a deposit of (token, units) has the minimum size. Errors: `DepositTooSmall`."""
    if size_of(context, *amounts) < DEPOSIT_SIZES_MIN:
        least = (
            f"{DEPOSIT_SIZES_MIN * context.size_units(token)} units of token {token}"
            for token, _ in amounts
        )
        raise DepositTooSmall(f"the deposit must amount to {' or '.join(least)}")


def least_size(position: Position) -> int:
    """The size of a position at the price where that is smallest.

    The deposit would not do: a provider could buy it back for next to nothing, and keep its rank.
    """
    context, book = position.pool.context, position.pool.book
    root = root_of(context.size_units(book.quote), context.size_units(book.base))
    base, quote = position.principal(root)
    return size_of(context, (book.base, base), (book.quote, quote))
