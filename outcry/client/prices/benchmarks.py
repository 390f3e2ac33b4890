"""Reads the prices with which previews compare. No request names an amount or a side."""

from __future__ import annotations

from fractions import Fraction
from typing import TYPE_CHECKING, Final

from outcry.answers.holdings import REFERENCE_PRICES, ReferencePrice
from outcry.client.faults import NodeUnreachable, RefusedByNode
from outcry.client.prices.price_check import Benchmark, PriceCheck, compare_trade
from outcry.primitives.amounts import to_tokens

if TYPE_CHECKING:
    from collections.abc import Sequence

    from outcry.client.amounts import Denomination, Grid
    from outcry.client.base_viewer import BaseViewer
    from outcry.exchange.types.genesis import Token

INDEX_AGE_MS_MAX: Final = 600_000  # an older index is only the last known price


async def read_reference(
    viewer: BaseViewer, base: Denomination, quote: Denomination
) -> Benchmark | None:
    """The reference price of one of the network's tokens in another, if a node has both."""
    try:
        listed = await viewer.query(REFERENCE_PRICES)
    except (NodeUnreachable, RefusedByNode):  # no trade depends on a node's history or release
        return None
    prices = {one.symbol: one for one in listed.prices}
    own, other = prices.get(base.symbol), prices.get(quote.symbol)
    if own is None or other is None:
        return None
    price = whole(own.price * other.per, quote) / whole(own.per * other.price, base)
    return Benchmark("index" if _is_independent(own) and _is_independent(other) else "last", price)


async def check_order(
    viewer: BaseViewer,
    grid: Grid,
    book: tuple[Sequence[tuple[int, int]], Sequence[tuple[int, int]]],
    lots: int,
    limit: int,
) -> PriceCheck | None:
    """Compare a purchase of `lots`, or below 0 a sale, in a `book` of bids and asks.

    It counts with its `limit`, or if that is 0 with the mean of the offers that it takes. The
    result is None if there are none.
    """
    tick, (own, offers) = Fraction(grid.price_step), book if lots > 0 else book[::-1]
    traded = cost = 0
    for price, offered in [(limit, abs(lots))] if limit else offers:
        taken = min(offered, abs(lots) - traded)
        traded, cost = traded + taken, cost + price * taken
    if not traded:
        return None
    if grid.is_perpetual:
        reference = await _read_index(viewer, grid)
    else:
        reference = await read_reference(viewer, grid.base, grid.quote)
    levels = offers if offers or reference else own
    market = Benchmark("market", levels[0][0] * tick) if levels else None
    size = Fraction(grid.size_step) * (traded if lots > 0 else -traded)
    symbols = grid.base.symbol, grid.quote.symbol
    return compare_trade(*symbols, tick * cost / traded, size, [reference, market])


def market_pair(viewer: BaseViewer, first: Token, second: Token) -> tuple[Token, Token]:
    """Two tokens as base and quote: as their oldest market has them, or else as they are given."""
    for market in viewer._known.spot_markets().values():
        pair = viewer.known_tokens[market.base], viewer.known_tokens[market.quote]
        if first in pair and second in pair:
            return pair
    return first, second


def signed_lots(side: str, lots: int) -> int:
    """Lots as `check_order` takes them. Errors: ValueError for another side than buy or sell."""
    if side.lower() not in ("buy", "sell"):
        raise ValueError("side must be buy or sell")
    return lots if side.lower() == "buy" else -lots


def whole(units: int, token: Denomination) -> Fraction:
    """Units as whole tokens."""
    return Fraction(to_tokens(units, token.decimals))


async def _read_index(viewer: BaseViewer, grid: Grid) -> Benchmark | None:
    try:
        found = await viewer.perpetuals.market(grid.symbol)
    except (NodeUnreachable, RefusedByNode):
        return None
    price = (found.index or 0) * Fraction(grid.price_step)
    return Benchmark("index" if found.state == "good" else "last", price) if price else None


def _is_independent(price: ReferencePrice) -> bool:
    is_fresh = price.age_ms is not None and price.age_ms <= INDEX_AGE_MS_MAX
    return price.source == "reference" or (price.source == "index" and is_fresh)
