"""Bounds conversions and deposits by a trusted price; see `outcry.client.prices.limits`.

A slippage counts from a node's quote, and so only narrows those bounds. If it is wider than
`ROOM_PPM`, it takes the place of that, and counts from the trusted price.
"""

from dataclasses import replace
from fractions import Fraction
from math import ceil, floor

from msgspec import structs

from outcry.client.amounts import Grid, text
from outcry.client.faults import LimitNeeded
from outcry.client.prices.limits import (
    ROOM_PPM,
    Trusted,
    lacking,
    market_lacking,
    worst_rate,
    worst_ticks,
)
from outcry.client.viewer import Viewer
from outcry.exchange.types.actions import PRICE_TICKS_MAX, Side
from outcry.exchange.types.genesis import PPM
from outcry.features.amm.client.planning import PositionPlan
from outcry.features.amm.client.routing import Quote
from outcry.features.amm.types.actions import AddLiquidity
from outcry.primitives.liquidity.arithmetic import root_at


def with_own_limit(quote: Quote, units: int) -> Quote:
    """A quote that gets at least `units`, or for an exact output gives at most so many."""
    bounds = quote.bounds
    if bounds.is_exact_output:
        return replace(quote, bounds=structs.replace(bounds, give=min(bounds.give, units)))
    return replace(quote, bounds=structs.replace(bounds, get=max(bounds.get, units)))


async def limited_quote(viewer: Viewer, quote: Quote, slippage_ppm: int) -> Quote:
    """A quote that is bounded by the trusted price, or else one that `needs_limit`."""
    numbers = quote.bounds.token, quote.legs[-1].got_token
    if numbers[0] == numbers[1]:
        rate, bounds = worst_rate(Trusted(Fraction(1), None), slippage_ppm), quote.bounds
        units = floor(bounds.get / rate) if bounds.is_exact_output else ceil(bounds.give * rate)
        return with_own_limit(quote, units)  # a program can read the bounds of a cycle that loses
    trusted = await viewer._limits.trusted_rate(*numbers)
    if limited := _within(viewer, quote, trusted, slippage_ppm):
        viewer._limits.note(limited.bounds, limited.priced_at)
        return limited
    given, got = (viewer.known_tokens[number] for number in numbers)
    give, get = text(quote.bounds.give, given), text(quote.bounds.get, got)
    terms = f"give at most {give} {given.symbol} for at least {get} {got.symbol}"
    reason = lacking(f"{got.symbol} in {given.symbol}", trusted, slippage_ppm)
    if trusted is not None:
        worth = text(floor(quote.bounds.give * trusted.price), got)
        reason += f", at which {give} {given.symbol} are worth {worth} {got.symbol}"
    own = give if quote.bounds.is_exact_output else get
    return replace(
        quote, needs_limit=LimitNeeded(reason, terms, f'limit="{own}"', f"--limit {own}")
    )


def _within(
    viewer: Viewer, quote: Quote, trusted: Trusted | None, slippage_ppm: int
) -> Quote | None:
    """A quote whose bounds keep to a trusted rate; None if the quote itself does not."""
    if trusted is None or not trusted.price:
        return trusted and quote
    rate, bounds = worst_rate(trusted, slippage_ppm), quote.bounds
    get, spare = bounds.get, 0
    if bounds.is_exact_output:
        spare = _rounding(viewer, quote, trusted.price)
    else:
        get = min(quote.got, max(get, ceil(bounds.give * rate)))
    give = min(bounds.give, floor(get / rate) + spare)
    if give < quote.given:
        return None
    bounds = structs.replace(bounds, give=give, get=get)
    return replace(quote, bounds=bounds, priced_at=trusted.height)


def _rounding(viewer: Viewer, quote: Quote, rate: Fraction) -> int:
    """What an exact output may give on top because only whole lots trade: a lot of its last market.

    Only the genesis counts, because anybody can open a market with enormous lots.
    """
    markets, number = viewer.genesis.exchange.markets, quote.bounds.markets[-1]
    if number >= len(markets):
        return 0
    market = markets[number]
    if market.base == quote.bounds.token:
        return market.lot_units
    return ceil(market.lot_units / rate) if market.base == quote.legs[-1].got_token else 0


async def limited_plan(
    viewer: Viewer, plan: PositionPlan, own_ticks: int | None, slippage_ppm: int
) -> PositionPlan:
    """A plan that keeps to the provider's own price or a trusted one, or else `needs_limit`."""
    deposit, grid = plan.deposit, viewer.grid(plan.market)
    if plan.swap is None and not (deposit.base and deposit.quote):
        return plan  # one token trades only within the provider's own range
    trusted = await viewer._limits.trusted_price(grid.market, own_ticks)
    if trusted is not None and (limited := _plan_within(viewer, plan, trusted, slippage_ppm)):
        viewer._limits.note(limited.deposit, trusted.height)
        return replace(limited, priced_at=trusted.height)
    reason = market_lacking(grid, trusted, slippage_ppm)
    impact_ppm = plan.swap.impact_ppm if plan.swap else 0
    price = max(1, round(Fraction(plan.price) / Fraction(grid.price_step)))
    return replace(plan, needs_limit=pool_price_needed(reason, grid, price, impact_ppm))


def pool_price_needed(reason: str, grid: Grid, ticks: int, impact_ppm: int = 0) -> LimitNeeded:
    """Ask for the provider's own price, and for the slippage that a large swap needs from it."""
    price, percent = grid.price_text(ticks), ceil(100 * Fraction(impact_ppm, PPM - impact_ppm)) + 2
    terms = f"deposit near a price of {price} {grid.quote.symbol}"
    argument, option = f'fair_price="{price}"', f"--fair-price {price}"
    if percent * PPM > 100 * ROOM_PPM:
        argument += f", slippage_percent={percent}"
        option += f" --slippage {percent}"
    return LimitNeeded(reason, terms, argument, option)


def _plan_within(
    viewer: Viewer, plan: PositionPlan, trusted: Trusted, slippage_ppm: int
) -> PositionPlan | None:
    """A plan whose swap and deposit keep to a trusted price; None if the pool does not."""
    if not trusted.price:
        return plan
    market, deposit, swap = viewer._known[plan.deposit.market], plan.deposit, plan.swap
    scale = Fraction(market.tick_units, market.lot_units)
    low, high = _fair_prices(deposit, trusted.price, scale, max(ROOM_PPM, slippage_ppm))
    if not low <= (deposit.lowest + deposit.highest) // 2 <= high:
        return None
    if swap is not None:
        rate = trusted.price * scale
        rate = rate if swap.bounds.token == market.base else 1 / rate
        if (swap := _within(viewer, swap, trusted._replace(price=rate), slippage_ppm)) is None:
            return None
    prices = {"lowest": max(deposit.lowest, low), "highest": min(deposit.highest, high)}
    return replace(plan, swap=swap, deposit=structs.replace(deposit, **prices))


def _fair_prices(
    deposit: AddLiquidity, price: Fraction, scale: Fraction, room_ppm: int
) -> tuple[int, int]:
    """The pool's prices at which a deposit has about the tokens that it has at `price` ticks.

    Beyond an end of its range they change no more. A tick is `scale` units for a unit.
    """
    start, end = (
        Fraction(root_at(tick) ** 2, 1 << 192) / scale for tick in (deposit.lower, deposit.upper)
    )
    near = max(start, min(price, end))
    low, high = (worst_ticks(near, side, room_ppm) for side in (Side.SELL, Side.BUY))
    return 1 if low <= start else low, PRICE_TICKS_MAX if high >= end else high
