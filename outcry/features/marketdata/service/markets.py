"""Markets as outsiders see them: in whole tokens instead of ticks and lots."""

from decimal import Context, Decimal
from fractions import Fraction
from typing import Final

from outcry.exchange import Exchange
from outcry.features.marketdata.types import MarketKind
from outcry.features.perpetuals.rules.guards import ENDED
from outcry.primitives.amounts import format_units

_DIGITS: Final = Context(prec=40)  # rounds only if a market's tick is no finite decimal


class DecimalMarket:
    """A spot or perpetual market. `lot` is in base tokens, and `tick` in quote tokens for one."""

    def __init__(self, exchange: Exchange, number: int) -> None:
        market, tokens = exchange.markets[number], exchange.context.tokens
        base, quote = tokens[market.base], tokens[market.quote]
        self.id, self.symbol = number, market.symbol
        self.kind: MarketKind = "spot"
        self.base, self.quote = base.symbol, quote.symbol
        self.lot = Fraction(market.lot_units, 10**base.decimals)
        self.is_open = exchange.is_open(number)
        if market.is_perpetual and exchange.perpetuals is not None:
            perpetual = exchange.perpetuals.find(number)
            terms, guard = perpetual.contract.terms, perpetual.guard
            self.kind, self.base, self.lot = "perpetual", terms.asset, terms.lot
            self.is_open &= guard.mark > 0 and guard.state != ENDED
        self.tick = Fraction(market.tick_units, 10**quote.decimals) / self.lot
        self.quote_decimals = quote.decimals

    def price(self, ticks: int) -> str:
        """Write a price in quote tokens for one base token."""
        return _text(ticks, self.tick)

    def size(self, lots: int) -> str:
        """Write a size in base tokens."""
        return _text(lots, self.lot)

    def value(self, notional: int) -> str:
        """Write a sum of ticks times lots in quote tokens."""
        return _text(notional, self.tick * self.lot)


def open_markets(exchange: Exchange, kind: MarketKind | None = None) -> list[DecimalMarket]:
    """Return the markets that have opened and have not ended, of one kind or of both."""
    numbers = filter(exchange.is_open, range(len(exchange.markets)))
    markets = (DecimalMarket(exchange, number) for number in numbers)
    return [market for market in markets if market.is_open and kind in (None, market.kind)]


def _text(count: int, step: Fraction) -> str:
    return format_units(_DIGITS.divide(Decimal(count * step.numerator), step.denominator), 0)
