"""Reads pools and positions, and quotes conversions."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import Final

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid, NodeMisbehaved
from outcry.client.markets.nearest_amount import nearest_amount
from outcry.client.namespace import Namespace
from outcry.client.prices.benchmarks import market_pair, read_reference, whole
from outcry.exchange.types.genesis import Market, Token, rates
from outcry.features.amm.client.faults import NoRoute
from outcry.features.amm.client.limiting import limited_quote, with_own_limit
from outcry.features.amm.client.offers import is_possible
from outcry.features.amm.client.performance import Performance
from outcry.features.amm.client.prices import bound_text
from outcry.features.amm.client.routing import Quote, Route, Router, find_routes, other_token
from outcry.features.amm.types import queries
from outcry.features.amm.types.actions import ROUTE_MARKETS_MAX
from outcry.features.amm.types.errors import InvalidRoute
from outcry.features.amm.types.responses import (
    AccountLiquidity,
    LiquidityEntryView,
    LiquidityPoolDetail,
    LiquidityPoolView,
    LiquidityPositionView,
    MarketDepthView,
    PoolStatisticsList,
)

SLIPPAGE_PERCENT: Final = "0.5"
SLIPPAGE_PPM_MAX: Final = 500_000  # more: E460


class AmmViewer(Namespace):
    """`viewer.liquidity`: pools, positions, and quotes for conversions."""

    async def pools(self) -> list[LiquidityPoolView]:
        """Return the liquidity pools of all continuous spot markets."""
        return (await self._query(queries.POOLS)).pools

    async def pool(self, market: str) -> LiquidityPoolDetail:
        """Return a market's liquidity pool, including its range boundaries.

        Errors: E671 if the market has no pool.
        """
        return await self._query(queries.POOL, symbol=self._client.grid(market).symbol)

    async def statistics(self) -> PoolStatisticsList:
        """Return the value locked, the last day's volume and the yield of each pool in use."""
        return await self._query(queries.STATISTICS)

    async def account(self, address: bytes) -> AccountLiquidity:
        """Return an account's `positions`, and the `rewards` and `cover` that it sponsors."""
        return await self._query(queries.POSITIONS, address="0x" + address.hex())

    async def account_history(
        self, address: bytes, *, limit: int = queries.ROWS, before: int | None = None
    ) -> list[LiquidityEntryView]:
        """Return an account's payments to and from pools, newest first."""
        found = await self._query(
            queries.HISTORY, address="0x" + address.hex(), limit=limit, before=before
        )
        return found.entries

    def price_at(self, market: str, tick: int) -> str:
        """Return the price at a pool tick, such as a position's `lower` or `upper`."""
        return bound_text(self._client.grid(market), tick)

    def performance(self, position: LiquidityPositionView, token: str | None = None) -> Performance:
        """Compare a liquidity position with simply holding its tokens.

        The result has the position's `value`, `fees` and `rewards`, and its `loss` and `gain`
        relative to `holding`. Amounts are in units of `token`, which can be either token of the
        market and defaults to the quote token.
        """
        side = 1 if token is None else self._side(position.market, token)
        return Performance.of(position, position.fees[side].token)

    async def quote(
        self,
        amount: Amount,
        give: str,
        get: str,
        *,
        exact_output: bool = False,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        via: Sequence[str] = (),
        limit: Amount | None = None,
    ) -> Quote:
        """Quote the best conversion from the token `give` to the token `get`.

        `amount` is the input, or the output if `exact_output` is true. To choose the route
        yourself, list its markets in `via`.

        `limit` is the least amount to get, or with `exact_output` the most to give. Without it, the
        conversion is bounded at 5% from the signed price, or at a larger `slippage_percent`. If
        there is no such price, or the quote is worse, it `needs_limit` before you can send it.

        The quote contains the `legs`, the amounts `given` and `got` in units, the price impact
        `impact_ppm`, a `price_check` against the reference price, and an `action` that you can use
        in a group. The node learns neither the amount nor the direction.

        Errors: `NoRoute`, `InvalidRoute`.
        """
        (first, given), (last, got) = self._token(give), self._token(get)
        fixed = got if exact_output else given
        units = amounts.units(amount, fixed)
        slippage_ppm = amounts.ppm_or_zero(slippage_percent, SLIPPAGE_PPM_MAX)
        own = None if limit is None else amounts.units(limit, given if exact_output else got)
        if first == last and not via:
            raise InvalidRoute(f"both tokens are {got.symbol}; name two different ones")
        markets = self._client._known.spot_markets()
        routes = [self._route(via, first, last)] if via else self._routes(first, last)
        pair = f"from {given.symbol} to {got.symbol}"
        if not routes:
            raise NoRoute(f"no route of up to three markets leads {pair}; see outcry market list")
        depths = await self._depths(number for route in routes for number in route)
        router = Router(markets, depths, await self._taker_rates(), first, routes)
        search = router.exact_output if exact_output else router.exact_input
        quote = search(units, slippage_ppm)
        if quote is None:
            refusal = f"no route {pair} can fill {amounts.text(units, fixed)} {fixed.symbol} now"
            other = nearest_amount(units, lambda amount: search(amount, slippage_ppm))
            if other is None:
                raise NoRoute(f"{refusal}: nothing is offered, or a market waits for an auction")
            why = "more than is offered" if other < units else "less than a lot"
            raise NoRoute(
                f"{refusal}: that is {why}; try {amounts.text(other, fixed)} {fixed.symbol}"
            )
        if own is None:
            quote = await limited_quote(self._client, quote, slippage_ppm)
        else:
            quote = with_own_limit(quote, own)
        if first == last:
            return quote
        is_cheaper = whole(quote.given, given) > whole(quote.got, got)
        tokens = market_pair(self._client, *((got, given) if is_cheaper else (given, got)))
        return quote.checked(*tokens, given, await read_reference(self._client, *tokens))

    def _routes(self, first: int, last: int) -> list[Route]:
        return find_routes(self._client._known.spot_markets(), first, last)

    def _route(self, symbols: Sequence[str], token: int, last: int) -> Route:
        """Convert market symbols into a route from `token` to `last`.

        Errors: `UnknownSymbol`, `InvalidRoute`.
        """
        route: Route = ()
        for number, market in map(self._client._known.find, symbols):
            if market.is_perpetual or number in route or token not in (market.base, market.quote):
                raise InvalidRoute(f"{market.symbol} does not continue the route")
            route, token = (*route, number), other_token(market, token)
        if token != last or len(route) > ROUTE_MARKETS_MAX:
            raise InvalidRoute("the route ends in another token, or has more than three markets")
        return route

    async def _depths(self, markets: Iterable[int]) -> dict[int, MarketDepthView]:
        """Ask in ascending order, which shows no direction."""
        numbers, found = sorted(set(markets)), {}
        for start in range(0, len(numbers), queries.DEPTH_MARKETS_MAX):
            page = ",".join(map(str, numbers[start : start + queries.DEPTH_MARKETS_MAX]))
            for depth in (await self._query(queries.DEPTHS, markets=page)).markets:
                if not is_possible(depth):
                    raise NodeMisbehaved(self._client.endpoints[0], "impossible prices")
                found[depth.id] = depth
        return found

    async def _tier(self) -> int:
        return 0

    async def _taker_rates(self) -> Callable[[Market], int]:
        tier, tiers = await self._tier(), self._client.genesis.exchange.fees.tiers
        if not 0 <= tier <= len(tiers):
            raise NodeMisbehaved(self._client.endpoints[0], "a tier that the genesis lacks")
        discounts = [one.taker_discount_ppm for one in tiers]
        discounted = cache(lambda ppm: rates(ppm, discounts)[tier])
        return lambda market: discounted(market.taker_ppm)

    def _token(self, symbol: str) -> tuple[int, Token]:
        return self._client.known_tokens.find(symbol)

    def _side(self, market: str, token: str) -> int:
        """0 for a market's base token, 1 for its quote token. Errors: `AmountOffGrid`."""
        grid = self._client.grid(market)
        symbols = [grid.base.symbol, grid.quote.symbol]
        if (symbol := self._token(token)[1].symbol) not in symbols:
            raise AmountOffGrid(
                f"{grid.symbol} does not trade {symbol}; name {' or '.join(symbols)}"
            )
        return symbols.index(symbol)
