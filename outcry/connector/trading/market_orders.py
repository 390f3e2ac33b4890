"""The limit of a market order, and the size of one that is for an amount of the quote token.

The limit is the operator's, or else the SDK's `worst_price`. The size comes from a node's book, but
whatever that shows, the signed size at the signed limit is worth no more than the bot's amount.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec.structs import replace

from outcry.answers.accounts import BalanceView
from outcry.answers.markets import Level
from outcry.client.amounts import Amount
from outcry.client.prices.limits import worst_ticks
from outcry.client.trader import Trader
from outcry.connector.account.orders import Order
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.books import LEVELS_ITEMS_MAX
from outcry.connector.symbols import Symbol
from outcry.exchange.types.actions import SIZE_LOTS_MAX, Side

PriceRanges = Mapping[str, tuple[Amount, Amount]]
"""The lowest price at which market orders may sell, and the highest to buy, by market."""


class MarketOrders:
    """Completes the market orders of one trader."""

    def __init__(
        self, trader: Trader, ranges: PriceRanges, balances: Callable[[], Iterable[BalanceView]]
    ) -> None:
        """`balances` gives the streamed ones. Errors: `UnknownSymbol`, `AmountOffGrid`."""
        self._trader = trader
        self._balances = balances
        self._own: dict[tuple[str, str], int] = {}  # limits in ticks, by market and side
        for market, (lowest, highest) in ranges.items():
            grid = trader.grid(market)
            self._own[grid.symbol, "sell"] = grid.price(lowest)
            self._own[grid.symbol, "buy"] = grid.price(highest)

    async def complete(self, symbol: Symbol, request: Order) -> Order:
        """Return the order to sign. If it still lacks a price, `Trader.batch` gives it its limit.

        Errors: `ApiError`, and those of `Trader.worst_price`.
        """
        if request.price or request.trigger:
            return request
        order = replace(request, price=self._own.get((symbol.market, request.side), 0))
        if order.wanted_value:
            return await self._sized(symbol, order)
        if order.side == "buy" and not symbol.grid.is_perpetual:
            return await self._affordable(symbol, order)
        return order

    async def _sized(self, symbol: Symbol, order: Order) -> Order:
        limit, ticks = await self._limit(symbol, order), order.wanted_value // symbol.tick_units
        book = await self._trader.book(symbol.market, depth=LEVELS_ITEMS_MAX)
        if order.side == "sell":
            price, lots = limit, lots_to_sell(ticks, book.bids, limit)
        else:
            if book.asks and not order.price and await self._trader.is_development():
                # Its marks are made up, and the amount alone bounds what the purchase can lose.
                limit = max(limit, worst_ticks(book.asks[0][0], Side.BUY))
            lots = lots_to_buy(ticks, book.asks, limit)
            price = min(limit, ticks // max(lots, 1))
        if not lots:
            raise ApiError(Code.TOO_SMALL)
        return replace(order, price=price, size=min(lots, SIZE_LOTS_MAX))

    async def _affordable(self, symbol: Symbol, order: Order) -> Order:
        """Lower a purchase's limit as the SDK does, but by the streamed balance, which is newer."""
        trader, limit, grid = self._trader, await self._limit(symbol, order), symbol.grid
        tokens = trader.known_tokens
        free = sum(
            one.free for one in self._balances() if tokens[one.token].symbol == grid.quote.symbol
        )
        if free >= limit * order.size * symbol.tick_units:
            return order
        price = await trader._limits.affordable(trader.address, grid, order.size, limit)
        return order if price == limit else replace(order, price=price)

    async def _limit(self, symbol: Symbol, order: Order) -> int:
        if order.price:
            return order.price
        return symbol.grid.price(await self._trader.worst_price(symbol.market, order.side))


def lots_to_buy(ticks: int, asks: Sequence[Level], limit: int) -> int:
    """Return the most lots that `ticks` pay for at the price of the last ask that they reach.

    If the asks within the limit run out, the lots include those that will expire.
    """
    best = offered = 0
    price = limit
    for price, lots in (ask for ask in asks if 0 < ask[0] <= limit):
        offered += lots
        if ticks // price <= offered:
            break
        best = offered
    return max(best, ticks // price)


def lots_to_sell(ticks: int, bids: Sequence[Level], limit: int) -> int:
    """Return the most lots that bring in no more than `ticks`, from the bids down to the limit.

    If those run out, the lots include those that will expire.
    """
    sold, price = 0, limit
    for price, lots in (bid for bid in bids if bid[0] >= limit):
        if price * lots >= ticks:
            break
        sold, ticks = sold + lots, ticks - price * lots
    return sold + ticks // price
