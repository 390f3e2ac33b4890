"""Outcry as a venue: one conversion over its books and pools, from the account's free balance."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property, reduce
from math import inf, prod, sqrt

from outcry.client.evm.chain import COIN
from outcry.client.faults import RefusedByNode
from outcry.client.prices.limits import Trusted
from outcry.client.trader import Trader
from outcry.exchange.types.faults import UnknownAccount
from outcry.exchange.types.genesis import Market
from outcry.features.amm.client.estimates import Estimate
from outcry.features.amm.client.routing import Router
from outcry.features.amm.client.viewer import AmmViewer
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.routing.chain import EvmBlock
from outcry.routing.intent import SwapTerms
from outcry.routing.tokens import ChainToken, TokenList
from outcry.routing.venues.base import OUTCRY, PriceRange, Venue, VenuePool

ROUTES_ITEMS_MAX = 8  # with the best first prices; the deepest of them gives the ranges
LEVEL_WIDTH = 1e-6  # of the range that stands for one price, as a share of its root
VOLUME_ROWS_MAX = 500  # of a market's trades; if there are more, candles are counted
CANDLE_MS = {"1m": 60_000, "1h": 3_600_000, "1d": 86_400_000}


@dataclass(eq=False)
class OutcryPool(VenuePool):
    """Conversions of at most `funds` of the first token into the second.

    Amounts are in units of the tokens' contracts, of which `scales` make one unit on Outcry.
    """

    address: bytes
    tokens: tuple[bytes, bytes]
    scales: tuple[int, int]
    router: Router
    funds: int

    def __post_init__(self) -> None:
        self.venue, self.call = OUTCRY, None
        ranked = sorted(self.router.routes, key=lambda hops: -prod(hop.rate for hop in hops))
        self._routes = ranked[:ROUTES_ITEMS_MAX]
        self.fee_ppm = sum(hop.offers.ppm for hop in ranked[0])

    def takes(self, side: int, amount: int, /) -> int:
        while (sold := self._convert(side, amount)[0]) != amount:
            amount = sold  # which may be rounded differently, or take another route
        return sold

    def quote(self, side: int, amount: int) -> int:
        sold, bought = self._convert(side, amount)
        return bought if sold == amount else 0

    def gas(self, side: int, amount: int) -> int:  # noqa: ARG002
        return 0

    def ranges(self, side: int) -> Sequence[PriceRange]:
        return [] if side else self._deepest(self.funds)

    def offers(self, side: int) -> Sequence[PriceRange]:
        return [] if side else self._deepest(inf)

    def _convert(self, side: int, amount: int) -> tuple[int, int]:
        units = amount // self.scales[0]
        quote = self.router.exact_input(units, 0) if not side and 0 < units <= AMOUNT_MAX else None
        if quote is None or quote.given * self.scales[0] > self.funds:
            return 0, 0
        return quote.given * self.scales[0], quote.got * self.scales[1]

    def _deepest(self, funds: float) -> list[PriceRange]:
        """The ranges of the route that pays most for these funds."""
        found = self._route_ranges
        if funds < inf:
            found = [_in_series([_level(1, funds)], ranges) for ranges in found]
        return max(found, key=lambda rows: sum(size * (high - low) for high, low, size in rows))

    @cached_property
    def _route_ranges(self) -> list[list[PriceRange]]:
        routes = (reduce(_in_series, map(_market_ranges, hops)) for hops in self._routes)
        return [_scaled(ranges, *self.scales) for ranges in routes]


class OutcryVenue(Venue):
    """The spot markets of a trader's network. Errors of all methods: those of a `Viewer`."""

    name = OUTCRY

    def __init__(self, trader: Trader, tokens: TokenList) -> None:
        self.trader, self._tokens = trader, tokens

    async def pools(self, tokens: Sequence[bytes], block: EvmBlock) -> list[VenuePool]:  # noqa: ARG002
        pool = await self._pool(tokens[0], tokens[1]) if len(tokens) > 1 else None
        return [pool] if pool else []

    async def pool(self, sell: ChainToken, buy: ChainToken) -> OutcryPool | None:
        """The present offers, if there are any."""
        return await self._pool(self._tokens.pooled(sell), self._tokens.pooled(buy))

    async def free(self, token: ChainToken) -> int:
        """The account's free balance in units of the token's contract; 0 if Outcry lacks it."""
        number = self._number(self._tokens.pooled(token))
        return 0 if number is None else (await self._free(number) or 0) * self.scale(number)

    async def volume(
        self,
        pools: Sequence[VenuePool],  # noqa: ARG002
        token: bytes,
        since_s: float,
        block: EvmBlock,  # noqa: ARG002
    ) -> int:
        if (number := self._number(token)) is None:
            return 0
        total = 0
        for market in self.trader._known.spot_markets().values():
            if number in (market.base, market.quote):
                lots, quote = await self._traded(market, max(0, int(since_s * 1000)))
                total += lots * market.lot_units if number == market.base else quote
        return total * self.scale(number)

    async def trusted_rate(self, sell: ChainToken, buy: ChainToken) -> Trusted | None:
        """The units of `buy` that a unit of `sell` is worth by a trusted price, if there is one."""
        give, get = (self._number(self._tokens.pooled(token)) for token in (sell, buy))
        if give is None or get is None:
            return None
        rate = await self.trader._limits.trusted_rate(give, get)
        return rate and rate._replace(price=rate.price * self.scale(get) / self.scale(give))

    def scale(self, number: int) -> int:
        """The units of a token's contract that make one unit on Outcry."""
        return self.trader.known_tokens.contracts[number].scale

    def number(self, token: ChainToken) -> int:
        """The number on Outcry of a token that has a pool there."""
        number = self._number(self._tokens.pooled(token))
        assert number is not None, "it has a pool"
        return number

    def _number(self, pooled: bytes) -> int | None:
        addresses = (pooled, COIN) if pooled == self._tokens.wrapped else (pooled,)
        contracts = self.trader.known_tokens.contracts
        return next(
            (number for number in contracts if contracts[number].address in addresses), None
        )

    async def _pool(self, sell: bytes, buy: bytes) -> OutcryPool | None:
        trader, first, last = self.trader, self._number(sell), self._number(buy)
        if first is None or last is None:
            return None
        markets, free = trader._known.spot_markets(), await self._free(first)
        viewer = AmmViewer(trader) if free is None else trader.liquidity  # which knows the tier
        routes = viewer._routes(first, last)
        depths = await viewer._depths(number for route in routes for number in route)
        router = Router(markets, depths, await viewer._taker_rates(), first, routes)
        if not router.routes:
            return None
        scales = self.scale(first), self.scale(last)
        return OutcryPool(trader.address, (sell, buy), scales, router, (free or 0) * scales[0])

    async def _free(self, number: int) -> int | None:
        """In units of Outcry; None if the wallet has no account."""
        try:
            return (await self.trader.account(self.trader.address)).free(number)
        except RefusedByNode as fault:
            if fault.code != UnknownAccount.code:
                raise
            return None

    async def _traded(self, market: Market, since_ms: int) -> tuple[int, int]:
        """The lots and the units of quote that have traded after a time."""
        newest = await self.trader.trades(market.symbol, limit=VOLUME_ROWS_MAX)
        trades = [trade for trade in newest if trade.time_ms > since_ms]
        if len(trades) < VOLUME_ROWS_MAX:
            ticks = sum(trade.size * trade.price for trade in trades)
            return sum(trade.size for trade in trades), ticks * market.tick_units
        least_ms = (trades[0].time_ms - since_ms) / (VOLUME_ROWS_MAX - 1)
        name = next((name for name, ms in CANDLE_MS.items() if ms >= least_ms), "1d")
        found = await self.trader.candles(market.symbol, name, limit=VOLUME_ROWS_MAX)
        candles = [one for one in found if one.start_ms + CANDLE_MS[name] > since_ms]
        return sum(one.volume for one in candles), sum(one.quote_volume for one in candles)


def with_room(pool: VenuePool, terms: SwapTerms) -> VenuePool:
    """A pool for one swap. For an exact output, the funds on Outcry must also pay the slippage."""
    if isinstance(pool, OutcryPool) and terms.is_exact_output:
        return replace(pool, funds=pool.funds * PPM // (PPM + terms.slippage_ppm))
    return pool


def _level(root: float, pays: float) -> PriceRange:
    return root, root * (1 - LEVEL_WIDTH), pays / (root * LEVEL_WIDTH)


def _market_ranges(estimate: Estimate) -> list[PriceRange]:
    ranges = [
        _level(root, pays) if liquidity == inf else (root, pays / takes / root, liquidity)
        for takes, pays, root, liquidity in estimate.stretches()
        if pays > 0
    ]
    return _scaled(ranges, 1, 1 - estimate.offers.ppm / PPM)


def _scaled(ranges: list[PriceRange], sold: float, bought: float) -> list[PriceRange]:
    """The ranges with inputs and outputs that are so many times as large."""
    root, mean = sqrt(bought / sold), sqrt(bought * sold)
    return [(upper * root, lower * root, size * mean) for upper, lower, size in ranges]


def _in_series(first: list[PriceRange], second: list[PriceRange]) -> list[PriceRange]:
    """The ranges of two trades, of which the second sells what the first has bought."""
    found, first, second = [], first[::-1], second[::-1]
    while first and second:
        (upper1, lower1, size1), (upper2, lower2, size2) = first.pop(), second.pop()
        pays, takes = size1 * (upper1 - lower1), size2 / lower2 - size2 / upper2
        if pays > takes:
            first.append((end := max(lower1, upper1 - takes / size1), lower1, size1))
            lower1 = end
        else:
            second.append((end := max(lower2, 1 / (1 / upper2 + pays / size2)), lower2, size2))
            lower2 = end
        upper, lower = upper1 * upper2, lower1 * lower2
        if upper > lower and (bought := min(pays, takes) * upper2 * lower2) > 0:
            found.append((upper, lower, bought / (upper - lower)))
    return found
