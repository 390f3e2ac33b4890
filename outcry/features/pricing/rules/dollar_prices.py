"""The prices of tokens in dollars under version 7, from the network's own trades.

A token's price is the median of the last `HOURS` finished hours in which it traded, each with its
volume-weighted price. So volume buys no weight beyond one hour, and to set the price, a trader
must do so in most of these hours. Hours that are still missing count as a cent for `size_units`.

Only the genesis' markets against the dollar count: anybody can open others, and trade there alone.
"""

from statistics import median_low
from typing import Final

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.types.events import Filled
from outcry.exchange.types.genesis import margin_token
from outcry.exchange.types.service_prices import DOLLAR
from outcry.primitives.codec import AMOUNT_MAX, Unsigned

HOURS: Final = 25
HOUR_MS: Final = 3_600_000
CENT: Final = DOLLAR // 100


class TradedHours(msgspec.Struct, array_like=True):
    """A token's newest `hour` with trades, what these came to, and the `prices` of those before."""

    token: Unsigned
    prices: list[Unsigned]
    hour: Unsigned = 0
    units: int = 0
    dollar_units: int = 0


class DollarPrices:
    """The prices of whole tokens, in millionths of a dollar."""

    def __init__(self, context: ExchangeContext) -> None:
        self._context = context
        self._dollar = margin_token(context.genesis)
        self._markets = {
            number: market
            for number, market in enumerate(context.genesis.markets)
            if self._dollar in (market.base, market.quote)
        }
        self.traded: dict[int, TradedHours] = {}

    def of(self, token: int) -> int:
        """A token's price now, at least 1."""
        if token == self._dollar:
            return DOLLAR
        if token in self.traded:
            return median_low(self._finished(self.traded[token]))
        return self._price(token, CENT, self._context.size_units(token))

    def count(self, trade: Filled) -> None:
        """Add a trade, if its market counts."""
        if sides := self.sides(trade.market, trade.price, trade.size):
            self._add(*sides)

    def sides(self, number: int, ticks: int, lots: int) -> tuple[int, int, int] | None:
        """A trade's token, its units, and the dollar's; None if the market does not count."""
        market = self._markets.get(number)
        if market is None:
            return None
        base, quote = lots * market.lot_units, lots * ticks * market.tick_units
        if market.quote == self._dollar:
            return market.base, base, quote
        return market.quote, quote, base

    def _add(self, token: int, units: int, dollar_units: int) -> None:
        traded, hour = self.traded.get(token), self._context.time_ms // HOUR_MS
        if traded is None or traded.hour != hour:
            prices = [self.of(token)] * HOURS if traded is None else self._finished(traded)
            traded = self.traded[token] = TradedHours(token, prices, hour)
        traded.units += units
        traded.dollar_units += dollar_units

    def _finished(self, traded: TradedHours) -> list[int]:
        """The prices of the last `HOURS` hours that are over."""
        if traded.hour == self._context.time_ms // HOUR_MS:
            return traded.prices
        assert self._dollar is not None
        scale = 10 ** self._context.tokens[self._dollar].decimals
        newest = self._price(traded.token, traded.dollar_units * DOLLAR, traded.units * scale)
        return [*traded.prices[1:], newest]

    def _price(self, token: int, value: int, units: int) -> int:
        """The price at which `units` have a `value`, rounded down."""
        price: int = value * 10 ** self._context.tokens[token].decimals // units
        return min(max(1, price), AMOUNT_MAX)
