"""Plans a position: the pool's price, a swap that balances the tokens, and the deposit.

Pairs are units of the base and of the quote token.
"""

from bisect import bisect_left
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from outcry.client.amounts import Grid, text
from outcry.client.faults import ClientFault, LimitNeeded
from outcry.client.markets.nearest_amount import nearest_amount
from outcry.client.prices.price_check import Benchmark, PriceCheck
from outcry.exchange.types.actions import PRICE_TICKS_MAX, SIZE_LOTS_MAX, Action
from outcry.exchange.types.faults import ActionFault
from outcry.exchange.types.genesis import Market
from outcry.features.amm.client.faults import NoPoolPrice, NoRoute
from outcry.features.amm.client.offers import Offers, curve_of
from outcry.features.amm.client.prices import bound_text, check_liquidity, root_text
from outcry.features.amm.client.routing import Quote, with_slippage
from outcry.features.amm.types.actions import (
    AddLiquidity,
    Convert,
    IncreaseLiquidity,
    RemoveLiquidity,
)
from outcry.features.amm.types.cover import check_cover
from outcry.features.amm.types.errors import DepositTooSmall, InvalidRange, PoolPriceMoved
from outcry.features.amm.types.responses import (
    LiquidityPoolDetail,
    LiquidityPositionView,
    MarketDepthView,
)
from outcry.features.amm.types.terms import (
    CONVERSION_PPM_MAX,
    DEPOSIT_SIZES_MIN,
    RANGE_ORDER_LOTS_MIN,
)
from outcry.primitives.liquidity.arithmetic import (
    BASE,
    PPM,
    QUOTE,
    amounts_of,
    ceil_div,
    liquidity_for,
    root_at,
    root_of,
    tick_at,
)
from outcry.primitives.liquidity.curve import Curve, Point
from outcry.primitives.liquidity.lots import FINE

SPREAD_PPM_MAX: Final = 100_000  # of the bid; the middle of a wider spread is no price

Pair = tuple[int, int]


@dataclass(frozen=True)
class PositionPlan:
    """A position as it would open now, with `base` and `quote` units.

    `low` and `high` are its rounded bounds. `price` is the pool's by then, which the provider
    chooses if the plan `sets_price`. First the position that it `replaces` ends, and then a `swap`
    balances the tokens. If it `increases` a position, the deposit is added to that one.
    `needs_limit` and `priced_at` are as in a `Quote`.
    """

    market: str
    low: str
    high: str
    price: str
    sets_price: bool
    base: int
    quote: int
    replaces: int | None
    swap: Quote | None
    deposit: AddLiquidity
    price_check: PriceCheck | None = None
    increases: int | None = None
    needs_limit: LimitNeeded | None = None
    priced_at: int | None = None

    @property
    def actions(self) -> list[Action]:
        """The actions for one envelope. Errors: `LimitNeeded` if the plan `needs_limit`."""
        if self.needs_limit is not None:
            raise self.needs_limit
        removal = [] if self.replaces is None else [RemoveLiquidity(self.replaces)]
        before: list[Action] = [*removal, *([self.swap.bounds] if self.swap else [])]
        if self.increases is None:
            return [*before, self.deposit]
        limits = self.deposit.base, self.deposit.quote, self.deposit.lowest, self.deposit.highest
        return [*before, IncreaseLiquidity(self.deposit.market, self.increases, *limits)]


@dataclass(frozen=True)
class PoolSnapshot:
    """A market as a node has shown it, with its `last` price and the provider's `taker_ppm`."""

    grid: Grid
    market: Market
    pool: LiquidityPoolDetail
    depth: MarketDepthView
    last: int | None
    taker_ppm: int
    reference: Benchmark | None = None


@dataclass(frozen=True)
class PositionRequest:
    """A position between two pool ticks for at most `funds`, and at `price` ticks if given."""

    lower: int
    upper: int
    funds: Pair
    price: int | None
    slippage_ppm: int
    may_swap: bool
    is_range_order: bool
    wants_cover: bool
    replaces: LiquidityPositionView | None = None


def units_of(bounds: Pair, liquidity: int, root: int) -> Pair:
    """What liquidity between two pool ticks holds at a root, rounded down."""
    base, quote = amounts_of(root, *bounds, liquidity, False)
    return base // FINE, quote // FINE


def is_large_enough(pool: LiquidityPoolDetail, base: int, quote: int) -> bool:
    """Whether these units have the least size of a position."""
    return base // pool.base_size_units + quote // pool.quote_size_units >= DEPOSIT_SIZES_MIN


def plan_position(snapshot: PoolSnapshot, request: PositionRequest) -> PositionPlan:
    """Plan a request. If its funds are too small or too large, the error names some that work."""
    grid, largest = snapshot.grid, max(request.funds)

    def scaled(units: int) -> Pair:
        base, quote = (ceil_div(part * units, largest) for part in request.funds)
        return base, quote

    def works(units: int) -> bool:
        try:
            Planner(snapshot, replace(request, funds=scaled(units))).plan()
        except (ActionFault, ClientFault):
            return False
        return True

    try:
        return Planner(snapshot, request).plan()
    except (DepositTooSmall, NoRoute) as fault:
        if (units := nearest_amount(largest, works)) is None:
            raise
        funds = zip(scaled(units), (grid.base, grid.quote), strict=True)
        named = " and ".join(f"{text(part, token)} {token.symbol}" for part, token in funds if part)
        raise type(fault)(f"{fault.told()[0]}; try {named}") from None


class Planner:
    """Plans one request."""

    def __init__(self, snapshot: PoolSnapshot, request: PositionRequest) -> None:
        self._snapshot, self._request = snapshot, request
        self._grid, self._market = snapshot.grid, snapshot.market
        view, old = snapshot.depth.curve, request.replaces
        self._curve = Curve(snapshot.pool.fee_ppm) if view is None else curve_of(view)
        self._was_in_range = self._curve.point.liquidity > 0
        if old is not None and view is not None:
            self._curve.change(old.lower, old.upper, -int(old.liquidity))
        self._target = request.price or self._suggested_price()

    def plan(self) -> PositionPlan:
        """Compute the amounts and actions that open the requested position.

        Errors: `InvalidRange`, `NoRoute`, `PoolPriceMoved`, `DepositTooSmall`, `CoverRefused`.
        """
        request, grid = self._request, self._grid
        bounds = request.lower, request.upper
        swap = self._balancing_swap() if request.may_swap else None
        point, target, funds = self._after(swap)
        cost = self._move_cost(point, target) if target else (0, 0)
        if cost is None:
            raise PoolPriceMoved(
                f"the pool is at {root_text(grid, point.root)}, and only trades can move it so "
                "far; leave out the price"
            )
        base, quote = funds[BASE] - cost[BASE], funds[QUOTE] - cost[QUOTE]
        if min(base, quote) < 0:
            raise PoolPriceMoved("moving the pool's price costs up to a lot; give both tokens")
        root = self._root(target) if target else point.root
        liquidity = liquidity_for(root, *bounds, base * FINE, quote * FINE)
        base, quote = (ceil_div(part, FINE) for part in amounts_of(root, *bounds, liquidity, True))
        self._check(root, base, quote)
        self._check_lots(liquidity)
        prices = (target, target) if target else self._around(root, request.slippage_ppm)
        options = request.is_range_order, request.wants_cover
        deposit = AddLiquidity(grid.market, *bounds, *funds, *prices, *options)
        if request.wants_cover:
            pool = self._snapshot.pool
            mean_tick = pool.mean_tick if pool.positions else None
            check_cover(deposit, tick_at(root), mean_tick, pool.cover)
        return PositionPlan(
            market=grid.symbol,
            low=bound_text(grid, request.lower),
            high=bound_text(grid, request.upper),
            price=root_text(grid, root),
            sets_price=target is not None,
            base=base,
            quote=quote,
            replaces=None if request.replaces is None else request.replaces.position,
            swap=swap and self._checked(swap),
            deposit=deposit,
            price_check=check_liquidity(
                grid, root, partial(units_of, bounds, liquidity), self._snapshot.reference
            ),
        )

    def _checked(self, swap: Quote) -> Quote:
        base, quote = self._grid.base, self._grid.quote
        given = base if swap.bounds.token == self._market.base else quote
        return swap.checked(base, quote, given, self._snapshot.reference)

    def _check_lots(self, liquidity: int) -> None:
        request = self._request
        most = units_of((request.lower, request.upper), liquidity, root_at(request.lower))[BASE]
        if request.is_range_order and most < RANGE_ORDER_LOTS_MIN * self._market.lot_units:
            raise DepositTooSmall(f"a range order needs {RANGE_ORDER_LOTS_MIN} lots")

    def _check(self, root: int, base: int, quote: int) -> None:
        request, grid, pool = self._request, self._grid, self._snapshot.pool
        price = root_text(grid, root)
        is_inside = root_at(request.lower) < root < root_at(request.upper)
        if request.is_range_order and (is_inside or not base + quote):
            raise InvalidRange(
                f"a range order sells {grid.base.symbol} above the price of {price}, or "
                f"{grid.quote.symbol} below it; move the range"
            )
        surplus = self._surplus(root, request.funds)
        if not base + quote and surplus is not None:
            lacking = (grid.quote, grid.base)[surplus].symbol
            why = f"at the price of {price} this range needs {lacking}"
            if request.may_swap:
                raise NoRoute(f"{why}, and the market cannot fill the swap; deposit {lacking} too")
            raise DepositTooSmall(f"{why}; deposit {lacking} too, or allow a swap")
        if not is_large_enough(pool, base, quote):
            raise DepositTooSmall(
                f"a position needs {text(DEPOSIT_SIZES_MIN * pool.base_size_units, grid.base)} "
                f"{grid.base.symbol}, {grid.money_text(DEPOSIT_SIZES_MIN * pool.quote_size_units)}"
                ", or a mix of them"
            )

    # ---- the price ----------------------------------------------------------------------------

    def _suggested_price(self) -> int | None:
        """The market's price, if the pool's own is stale and can be moved there."""
        depth, point = self._snapshot.depth, self._curve.point
        bid = depth.bids[0][0] if depth.bids else 1
        ask = depth.asks[0][0] if depth.asks else PRICE_TICKS_MAX
        low, high = self._around(point.root, self._curve.fee_ppm)
        if self._was_in_range and bid <= high and low <= ask:
            return None
        if (ask - bid) * PPM <= bid * SPREAD_PPM_MAX:
            price = (bid + ask) // 2
        elif depth.curve is not None and bid <= high and low <= ask:
            return None
        else:
            price = max(bid, min(ask, self._snapshot.last or self._implied_price()))
        return None if self._move_cost(point, price) is None else price

    def _implied_price(self) -> int:
        """The ratio of two tokens, or for one the bound at which it begins to sell."""
        request, market, (base, quote) = self._request, self._market, self._request.funds
        low = self._around(root_at(request.lower), 0)[0]
        high = self._around(root_at(request.upper), 0)[1]
        if base and quote:
            price = quote * market.lot_units // (base * market.tick_units)
        else:
            price = low if base else high
        if not (low <= price <= high and 1 < price < PRICE_TICKS_MAX):
            raise NoPoolPrice(f"{market.symbol} has no price yet")
        return price

    def _root(self, price: int) -> int:
        return root_of(price * self._market.tick_units, self._market.lot_units)

    def _around(self, root: int, ppm: int) -> Pair:
        """The prices in ticks that are `ppm` below and above a root, rounded outwards."""
        value, tick = root * root * self._market.lot_units, PPM * self._market.tick_units << 192
        prices = value * (PPM - ppm) // tick, ceil_div(value * (PPM + ppm), tick)
        low, high = (max(1, min(PRICE_TICKS_MAX, price)) for price in prices)
        return low, high

    def _move_cost(self, start: Point, price: int) -> Pair | None:
        """What a provider pays to move the pool to a price; None if that takes a lot or more."""
        root, lot = self._root(price), self._market.lot_units * FINE
        is_rising = root > start.root
        walk = self._curve.walk(start.after(0), is_rising, -lot if is_rising else lot, root)
        if walk.end.root != root or walk.base >= lot:
            return None
        return (0, ceil_div(walk.quote, FINE)) if is_rising else (ceil_div(walk.base, FINE), 0)

    # ---- the swap -----------------------------------------------------------------------------

    def _surplus(self, root: int, funds: Pair) -> int | None:
        """BASE or QUOTE, if the funds have more of it than the range takes at this root."""
        base, quote = amounts_of(root, self._request.lower, self._request.upper, 1 << 192, False)
        excess = funds[BASE] * quote - funds[QUOTE] * base
        return None if not excess else BASE if excess > 0 else QUOTE

    def _balancing_swap(self) -> Quote | None:
        """The largest swap that leaves the same token in surplus; None if the offers end first."""

        def surplus_after(swap: Quote | None) -> int | None:
            point, target, funds = self._after(swap)
            root = self._root(target) if target else point.root
            return self._surplus(root, funds) if min(funds) >= 0 else None

        def is_too_large(lots: int) -> bool:
            return (swap := self._swap(offers, lots)) is None or surplus_after(swap) != sold

        if (sold := surplus_after(None)) is None:
            return None
        offers = self._offers((self._market.base, self._market.quote)[sold])
        lots = bisect_left(range(1, SIZE_LOTS_MAX), True, key=is_too_large)
        return self._swap(offers, lots) if self._swap(offers, lots + 1) else None

    def _offers(self, token: int) -> Offers:
        ppm = min(self._snapshot.taker_ppm, CONVERSION_PPM_MAX)
        return Offers(self._market, self._snapshot.depth, token, ppm, self._curve)

    def _swap(self, offers: Offers, lots: int) -> Quote | None:
        """What so many lots bring, as an exact output: the deposit can count on that."""
        if not (order := offers.order(lots)) or not (leg := offers.getting(order.got)):
            return None
        most, route = with_slippage(leg.given, self._request.slippage_ppm), [self._grid.market]
        return Quote([leg], Convert(offers.token, route, most, order.got, is_exact_output=True))

    def _after(self, swap: Quote | None) -> tuple[Point, int | None, Pair]:
        """After a swap: the pool's point, the price to move it to, and the least funds."""
        point, target, (base, quote) = self._curve.point, self._target, self._request.funds
        if swap is None:
            return point, target, (base, quote)
        [leg], action = swap.legs, swap.bounds
        if leg.pool_lots and (quoter := self._offers(action.token).quoter):
            point, target = quoter.swap(point, leg.pool_lots).walk.end, self._request.price
        if action.token == self._market.base:
            return point, target, (base - action.give, quote + action.get)
        return point, target, (base + action.get, quote - action.give)
