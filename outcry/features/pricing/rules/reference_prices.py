"""The reference price of each token, which all rules use that value one token in another.

    prices = context.the(ReferencePrices)
    prices.of(token)                      # in millionths of a dollar
    prices.convert(units, token, other)

It is the oracle's index where there is one. Otherwise it is the median of the last `HOURS` periods
of trading, each with the weighted median of its trades. A trade weighs as much as the smaller of
its two sides is worth, so that no absurd price gives it more weight than it has paid fees for.
Only a fee in dollars can give it more, so that a price which is far too low can recover.

Only the genesis' markets against the dollar count: anybody can open others, and trade there alone.
Missing periods count as a cent for a token's `size_units`.

Source: docs/internals/prices.md.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from statistics import median_low
from typing import Any, Final

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.volumes import Volumes
from outcry.exchange.types.actions import Side
from outcry.exchange.types.events import Event, Filled
from outcry.exchange.types.genesis import margin_token
from outcry.exchange.types.service_prices import DOLLAR
from outcry.features.perpetuals.rules.feature import UPDATE_MS, Perpetuals
from outcry.features.perpetuals.rules.oracle import GOOD, Oracle, median
from outcry.primitives.codec import AMOUNT_MAX, Record, Unsigned
from outcry.primitives.sections import Form, Section, decode, encode
from outcry.primitives.text.intervals import HOUR_MS

HOURS: Final = 25
CENT: Final = DOLLAR // 100
PERIOD_MICRODOLLARS_MIN: Final = 1_000 * DOLLAR  # with less weight, a period lasts another hour
WEIGHT_PER_FEE: Final = 1_000  # a fee in dollars vouches for as much as it would pay for at 0.1%
MOVE_FACTOR: Final = 2  # a trade further from the reference price counts as if it were so far
PRICE_DIGITS: Final = 4  # that a period tells apart; this bounds the size of its `weights`


class PriceHistory(msgspec.Struct, array_like=True):
    """A token's `prices` in its last periods, and the `weights` by price in the present one."""

    prices: list[Unsigned]
    weights: dict[Unsigned, int] = {}
    oracle_hour: Unsigned | None = None  # the last hour in which the oracle had a price

    @property
    def price(self) -> int:
        return median_low(self.prices)

    def close_period(self) -> None:
        """Begin the next period, if the present one has enough weight."""
        if sum(self.weights.values()) >= PERIOD_MICRODOLLARS_MIN:
            self.prices = [*self.prices[1:], median(sorted(self.weights.items()))]
            self.weights = {}


class TradedHours(Record):
    """A token's hourly `prices` in the first form of `Pricing`, and the sums of its last `hour`."""

    token: Unsigned
    prices: list[Unsigned]
    hour: Unsigned
    units: int
    dollar_units: int


class ReferencePricesRecord(Record):
    """The stored state of `ReferencePrices`, by token. Only a converted one has `traded`."""

    histories: dict[Unsigned, PriceHistory]
    traded: tuple[TradedHours, ...] = ()


def _with_hours(sections: Mapping[str, Section]) -> ReferencePricesRecord:
    """Read the first form, in which a token without a history may have hours in `Pricing`."""
    (histories,) = decode(sections["reference_prices"].data, list[Any])
    traded = decode(sections["pricing"].data, list[Any])[0] if "pricing" in sections else []
    return decode(encode([histories, traded]), ReferencePricesRecord)


class ReferencePrices(Feature):
    """The prices of whole tokens in dollars."""

    form = Form("reference_prices", 2, ReferencePricesRecord, older={1: _with_hours})

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._dollar = margin_token(context.genesis)
        self._markets = {
            number: market
            for number, market in enumerate(context.genesis.markets)
            if self._dollar in (market.base, market.quote)
        }
        self._histories: dict[int, PriceHistory] = {}
        context.the(Volumes).prices = self

    def of(self, token: int) -> int:
        """A token's reference price in millionths of a dollar, at least 1."""
        if token == self._dollar:
            return DOLLAR
        if (history := self._histories.get(token)) is not None:
            return history.price
        return self._price(token, CENT, self.context.size_units(token))

    def _price(self, token: int, value: int, units: int) -> int:
        """The price at which `units` have a `value`, rounded down."""
        return min(max(1, value * self._scale(token) // units), AMOUNT_MAX)

    def convert(self, units: int, token: int, other: int) -> int:
        """What units of a token are worth in units of another, rounded down."""
        value = units * self.of(token) * self._scale(other)
        return value // (self.of(other) * self._scale(token))

    def is_external(self, token: int) -> bool:
        """Whether a token is the dollar, or its price is an index of this hour or the last."""
        return token == self._dollar or self._has_index_since(token, self._hour - 1)

    def _has_index_since(self, token: int, hour: int) -> bool:
        last = self._histories[token].oracle_hour if token in self._histories else None
        return last is not None and last >= hour

    @property
    def _hour(self) -> int:
        return self.context.time_ms // HOUR_MS

    def _scale(self, token: int) -> int:
        return int(10 ** self.context.tokens[token].decimals)

    # ---- blocks -------------------------------------------------------------------------------

    def after_block(self, events: Sequence[Event]) -> None:
        """End periods with a new hour, read the oracle, and count the block's trades."""
        context = self.context
        if context.before_ms // HOUR_MS < self._hour:
            for history in self._histories.values():
                history.close_period()
        if context.before_ms // UPDATE_MS < context.time_ms // UPDATE_MS:
            self._read_oracle()
        if trades := [event for event in events if type(event) is Filled]:
            self._count_all(trades)

    def _count_all(self, trades: Iterable[Filled]) -> None:
        """Count a block's trades, those of one market and price together."""
        lots: defaultdict[tuple[int, int], int] = defaultdict(int)
        fees: defaultdict[tuple[int, int], int] = defaultdict(int)
        for trade in trades:
            is_quote = self.context.markets[trade.market].quote == self._dollar
            taker_gets_dollars = is_quote == (trade.side is Side.SELL)
            level = trade.market, trade.price
            lots[level] += trade.size
            fees[level] += trade.taker_fee if taker_gets_dollars else trade.maker_fee
        for (number, ticks), size in lots.items():
            if (market := self._markets.get(number)) is None:
                continue
            base, quote = size * market.lot_units, size * ticks * market.tick_units
            if market.quote == self._dollar:
                self._count(market.base, base, quote, fees[number, ticks])
            else:
                self._count(market.quote, quote, base, fees[number, ticks])

    def _read_oracle(self) -> None:
        """Take the first good index of each hour, for the tokens that have its asset's symbol."""
        context, perpetuals = self.context, self.context.get(Perpetuals)
        tokens = {token.symbol: number for number, token in context.tokens.items()}
        for market, contract in () if perpetuals is None else perpetuals.clearing.contracts.items():
            terms = contract.terms
            token = None if terms.is_simulated else tokens.get(terms.asset)
            if token is None or token == self._dollar or self._has_index_since(token, self._hour):
                continue
            if (reading := context.the(Oracle).read(market)).state == GOOD:
                price = min(max(1, int(reading.index * terms.tick * DOLLAR)), AMOUNT_MAX)
                self._histories[token] = PriceHistory([price] * HOURS, {}, self._hour)

    def _count(self, token: int, units: int, dollar_units: int, dollar_fee: int) -> None:
        """Add a trade against the dollar to a token's present period."""
        assert self._dollar is not None
        reference, scale = self.of(token), self._scale(token)
        value = dollar_units * DOLLAR // self._scale(self._dollar)
        vouched = dollar_fee * WEIGHT_PER_FEE * DOLLAR // self._scale(self._dollar)
        lowest, highest = max(1, reference // MOVE_FACTOR), min(reference * MOVE_FACTOR, AMOUNT_MAX)
        price = min(max(lowest, value * scale // units), highest)
        price -= price % 10 ** max(0, len(str(price)) - PRICE_DIGITS)
        weights = self._histories.setdefault(token, PriceHistory([reference] * HOURS)).weights
        weights[price] = weights.get(price, 0) + min(
            value, max(units * reference // scale, vouched)
        )

    def record(self) -> ReferencePricesRecord:
        return ReferencePricesRecord(self._histories)

    def restore(self, record: ReferencePricesRecord) -> None:
        self._histories = record.histories
        for hours in record.traded:
            self._histories.setdefault(hours.token, PriceHistory([self._median(hours)] * HOURS))

    def _median(self, hours: TradedHours) -> int:
        assert self._dollar is not None
        units = hours.units * self._scale(self._dollar)
        last = self._price(hours.token, hours.dollar_units * DOLLAR, units)
        return median_low([*hours.prices[1:], last])
