"""Converts between decimal numbers and the exchange's integers, exactly or not at all.

    grid = Grid(genesis, "BTC-USD")
    grid.price("30000.50")       # ticks
    grid.size("0.25")            # lots
    units("12.5", token)         # units of a token
    text(units, token)           # "12.5"

One token is 10**decimals units. A size is a whole number of lots of `lot_units` base units; a
price is quote tokens for one base token, and one tick means `tick_units` quote units for one
lot. Nothing is rounded: a number between two steps is refused with both of its neighbours.
"""

import re
from collections.abc import Sequence
from decimal import ROUND_CEILING, Context, Decimal, InvalidOperation
from typing import Protocol

from outcry.client.faults import AmountOffGrid
from outcry.client.markets.known_markets import KnownMarkets
from outcry.exchange.types.actions import PRICE_TICKS_MAX, RATE_PPM_MAX, SIZE_LOTS_MAX
from outcry.exchange.types.genesis import Token
from outcry.exchange.types.network import NetworkGenesis
from outcry.primitives.amounts import format_units, to_tokens
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.text.human_text import harmless
from outcry.primitives.text.numerals import is_all, readings
from outcry.primitives.text.wording import quoted

Amount = Decimal | str | int
NUMBER_CHARS_MAX = 64  # longer numbers are refused with E460
_PLAIN = re.compile(r"[0-9]{1,30}(\.[0-9]{1,30})?")  # as programs write numbers
_WITH_UNIT = re.compile(r"([$€£¥]) ?[\d.,]+|[\d.,]+ ?([$€£¥]|[A-Za-z]{3,12})")
_EXACT = Context(prec=120)  # products and quotients of two 64-digit numbers keep every digit


class Denomination(Protocol):
    """A token of the exchange or of any chain."""

    @property
    def symbol(self) -> str: ...

    @property
    def decimals(self) -> int: ...


def number(value: Amount, what: str, unit: str = "") -> Decimal:
    """Parse `value` as a finite positive number, allowing digit grouping and a trailing `unit`.

    Errors: `AmountOffGrid`. Floats are rejected because they cannot represent 0.1 exactly.
    """
    if isinstance(value, bool | float) or not isinstance(value, Decimal | str | int):
        raise AmountOffGrid(f"{what} {value!r} is not exact; give it as text such as '0.1'")
    if _PLAIN.fullmatch(str(value)) and (parsed := Decimal(value)):
        return parsed
    written = harmless(str(value)).strip()
    if unit and written.upper().endswith(unit.upper()):
        written = written[: -len(unit)].rstrip() or written
    shown, *others = readings(written)
    if others:
        raise AmountOffGrid(f"{what} {written} can mean two numbers; write {shown} or {others[0]}")
    try:
        parsed = Decimal(shown) if len(shown) <= NUMBER_CHARS_MAX else Decimal("nan")
    except InvalidOperation:
        parsed = Decimal("nan")
    if not parsed.is_finite() or abs(parsed.adjusted()) > NUMBER_CHARS_MAX:
        if unit and (found := _WITH_UNIT.fullmatch(shown)):
            other = found[1] or found[2]
            raise AmountOffGrid(
                f"{what} {shown[:40]!r} is in {other}, not in {unit}; give it in {unit}, like 0.1 "
                f"or 0.1 {unit}"
            )
        like = f"0.1 or 0.1 {unit}" if unit else "0.1"
        raise AmountOffGrid(f"{what} {shown[:40]!r} is not a number; write it like {like}")
    if parsed <= 0:
        raise AmountOffGrid(f"{what} {shown} is not above zero; give a positive one")
    return parsed


def units(value: Amount, token: Denomination, units_max: int = AMOUNT_MAX) -> int:
    """Convert a decimal amount of `token` to integer units.

    Errors: `AmountOffGrid`.
    """
    step = to_tokens(1, token.decimals)
    return _steps(
        number(value, "amount", token.symbol), step, f"amount of {token.symbol}", units_max
    )


def ppm(percent: Amount, ppm_max: int = RATE_PPM_MAX) -> int:
    """Convert a percentage to parts per million.

    Errors: `AmountOffGrid`.
    """
    return _steps(number(percent, "percentage", "%"), Decimal("0.0001"), "percentage", ppm_max)


def ppm_or_zero(percent: Amount, ppm_max: int = RATE_PPM_MAX) -> int:
    """Convert a percentage to parts per million. Unlike `ppm`, this accepts 0."""
    return 0 if re.fullmatch(r"0+([.,]0*)?\s*%?", str(percent).strip()) else ppm(percent, ppm_max)


def milliseconds(seconds: float) -> int:
    """Convert seconds to whole milliseconds, rounding towards zero.

    Errors: `AmountOffGrid`.
    """
    try:
        return int(+seconds * 1_000)  # the sign refuses a text, which would be repeated
    except (TypeError, ValueError, OverflowError):
        raise AmountOffGrid(
            f"{quoted(seconds)} is not a duration; give a number of seconds"
        ) from None


def text(amount: int, token: Token) -> str:
    """Format `amount` units of `token` as a decimal string without trailing zeros."""
    return format_units(amount, token.decimals)


def plain(value: Decimal) -> str:
    """Format a number without an exponent or trailing zeros."""
    shown = f"{value:f}"
    return shown.rstrip("0").rstrip(".") if "." in shown else shown


def price_step(tick: Decimal, lot: Decimal) -> Decimal:
    """Return the price that one tick is, if a tick pays `tick` tokens for `lot` tokens."""
    return _EXACT.divide(tick, lot)


class Grid:
    """A market's tick and lot sizes, with methods to parse and format prices and sizes.

    `size_step` is one lot, in base tokens. `price_step` is one tick, in quote tokens per base
    token.

    If `is_perpetual` is true, `quote` is the margin token, and `base` only names the underlying
    asset, which need not exist as a token on the network.
    """

    def __init__(
        self, genesis: NetworkGenesis, symbol: str, known: KnownMarkets | None = None
    ) -> None:
        """`known` are markets that were opened after genesis, beside those of the genesis.

        Errors: `UnknownSymbol`.
        """
        known = known or KnownMarkets(genesis)
        self.market, parameters = known.find(symbol)
        self.symbol = parameters.symbol
        self.base = known.tokens[parameters.base]
        self.quote = known.tokens[parameters.quote]
        lot = self._lot(parameters.lot_units)
        terms = known.terms(self.market)
        self.is_perpetual = terms is not None
        if terms is not None:
            lot = _EXACT.divide(terms.lot.numerator, terms.lot.denominator)
            self.base = Token(terms.asset, max(0, -lot.adjusted()))
        self._set_steps(lot, parameters.tick_units)

    def _lot(self, lot_units: int) -> Decimal:
        return to_tokens(lot_units, self.base.decimals)

    def _set_steps(self, lot: Decimal, tick_units: int) -> None:
        self.size_step = lot
        tick = to_tokens(tick_units, self.quote.decimals)
        # tick_units / lot_units need not be a finite decimal: prices go by value of a lot.
        self._tick_per_lot = tick
        self.price_step = price_step(tick, lot)

    def price(self, value: Amount) -> int:
        """Convert a price in quote tokens per base token to ticks.

        Errors: `AmountOffGrid`.
        """
        wanted = number(value, "price", self.quote.symbol)
        exact = _EXACT.multiply(wanted, self.size_step)
        what = f"price in {self.symbol}"
        return _steps(exact, self._tick_per_lot, what, PRICE_TICKS_MAX, shown=(wanted, self))

    def size(self, value: Amount) -> int:
        """Convert a size in base tokens to lots.

        Errors: `AmountOffGrid`.
        """
        wanted = number(value, "size", self.base.symbol)
        return _steps(wanted, self.size_step, f"size in {self.symbol}", SIZE_LOTS_MAX)

    def reduction(self, value: Amount) -> int:
        """Convert a reduce-only order's size to lots. Perpetual markets also accept "all"."""
        return SIZE_LOTS_MAX if self.is_perpetual and is_all(value) else self.size(value)

    def price_text(self, ticks: int | Decimal) -> str:
        """Format a price in ticks as a decimal string."""
        whole = _EXACT.multiply(Decimal(ticks), self._tick_per_lot)
        return plain(_EXACT.divide(whole, self.size_step))

    def size_text(self, lots: int) -> str:
        """Format a size in lots as a decimal string."""
        return plain(_EXACT.multiply(Decimal(lots), self.size_step))

    def ordered_text(self, lots: int) -> str:
        """Format an order's size like `size_text`, or as "all" if it closes a whole position."""
        return "all" if self.is_perpetual and lots == SIZE_LOTS_MAX else self.size_text(lots)

    def position_text(self, lots: int) -> str:
        """Format a position's size as text, such as "short 0.5 BTC"."""
        return f"{'long' if lots > 0 else 'short'} {self.size_text(abs(lots))} {self.base.symbol}"

    def money_text(self, units: int) -> str:
        """Format units of the quote token as text, such as "12.5 USD"."""
        return f"{text(units, self.quote)} {self.quote.symbol}"

    def value_text(self, ticks: int, lots: int) -> str:
        """Format the notional value of `lots` at a price of `ticks`, in quote tokens."""
        return plain(_EXACT.multiply(Decimal(ticks * lots), self._tick_per_lot))

    def average_text(self, trades: Sequence[tuple[int, int]]) -> str:
        """Format the average price of (ticks, lots) pairs, rounded to a hundredth of a tick."""
        hundredths = 100 * sum(price * size for price, size in trades)
        return self.price_text(Decimal(round(hundredths / sum(size for _, size in trades))) / 100)

    def mean_text(self, quote_units: int, lots: int) -> str:
        """Format the average price of `lots` that cost `quote_units`, like `average_text`."""
        paid = to_tokens(quote_units, self.quote.decimals)
        ticks = _EXACT.divide(_EXACT.divide(paid, self._tick_per_lot), Decimal(lots))
        return self.price_text(round(ticks, 2))

    def fee_text(self, side: str, units: int) -> str:
        """Format a trading fee with the symbol of the token that it is paid in.

        In a spot market, that is the token which `side` ("buy" or "sell") receives. In a perpetual
        market, both sides pay from their margin.
        """
        token = self.base if side == "buy" and not self.is_perpetual else self.quote
        return f"{text(units, token)} {token.symbol}"


def _steps(
    value: Decimal,
    step: Decimal,
    what: str,
    steps_max: int,
    shown: "tuple[Decimal, Grid] | None" = None,
) -> int:
    """How many steps `value` is: a whole number from 1 to `steps_max`."""
    count = _EXACT.divide(value, step)
    whole = int(count)
    if count <= steps_max and _EXACT.multiply(whole, step) == value:
        return whole
    written = plain(shown[0] if shown else value)
    if count > steps_max:
        most = shown[1].price_text(steps_max) if shown else plain(_EXACT.multiply(step, steps_max))
        raise AmountOffGrid(f"the {what} {written} is too large; give at most {most}")
    above = int(count.to_integral_value(ROUND_CEILING))
    if shown:
        neighbours = [shown[1].price_text(item) for item in (whole, above) if item]
    else:
        neighbours = [plain(_EXACT.multiply(Decimal(i), step)) for i in (whole, above) if i]
    nearest = f"{'are' if len(neighbours) > 1 else 'is'} {' and '.join(neighbours)}"
    raise AmountOffGrid(f"the {what} cannot be {written}; the nearest {nearest}")
