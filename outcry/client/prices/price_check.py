"""Compares a price with the reference price, for all previews.

Prices are quote tokens for one base token, and amounts are whole tokens. The page has the same
rule and the same words in `web/src/prices`.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from decimal import ROUND_HALF_UP, Context
from fractions import Fraction
from typing import Final, Literal, NamedTuple

from outcry.client.amounts import plain
from outcry.exchange.types.genesis import PPM

DISTANCE_PPM_MAX: Final = 50_000  # a price that loses money, and is further away, gets a warning
PRICE_DIGITS: Final = 6
LOSS_DIGITS: Final = 4


class Benchmark(NamedTuple):
    """A price to compare with. Only an index is independent of those who trade here."""

    source: Literal["index", "market", "trigger", "last"]
    price: Fraction


@dataclass(frozen=True)
class PriceCheck:
    """A `price` beside a `benchmark`, and the `loss` in `quote` tokens if that one is right."""

    base: str
    quote: str
    price: Fraction
    benchmark: Benchmark | None
    loss: Fraction
    has_index: bool

    @property
    def distance_ppm(self) -> int:
        """How far the price is from the benchmark, in millionths of that."""
        return round(abs(self.price / self.benchmark.price - 1) * PPM) if self.benchmark else 0

    @property
    def is_bad(self) -> bool:
        """Whether the price loses money, and is far enough from the benchmark for a warning."""
        return self.loss > 0 and self.distance_ppm > DISTANCE_PPM_MAX

    @property
    def source(self) -> str | None:
        """The kind of the benchmark, if there is one."""
        return self.benchmark.source if self.benchmark else None

    def __str__(self) -> str:
        no_index = f"No independent reference price is available for {self.base} in {self.quote}."
        if self.benchmark is None:
            return no_index
        (source, fair), percent = self.benchmark, Fraction((self.distance_ppm + 50) // 100, 100)
        side = "above" if self.price > fair else "below"
        where = f"{rounded_text(percent)}% {side}" if percent else "at"
        sentences = [
            f"{rounded_text(self.price)} {self.quote} per {self.base} is {where} the {source} "
            f"price of {rounded_text(fair)}."
        ]
        if percent and self.loss:
            lost = rounded_text(self.loss, LOSS_DIGITS)
            sentences.append(f"You could lose about {lost} {self.quote}.")
        if not self.has_index and source != "trigger":
            sentences.append(no_index)
        return " ".join(sentences)


def compare(
    base: str,
    quote: str,
    price: Fraction,
    loss_at: Callable[[Fraction], Fraction],
    benchmarks: Iterable[Benchmark | None],
) -> PriceCheck:
    """Compare with the benchmark that gives most reason to stop, or else with the first."""
    known, nothing = [one for one in benchmarks if one and one.price > 0], Fraction()
    has_index = any(one.source == "index" for one in known)
    return max(
        (
            PriceCheck(base, quote, price, one, max(nothing, loss_at(one.price)), has_index)
            for one in known
        ),
        key=lambda one: (one.is_bad, one.is_bad and one.source != "last"),
        default=PriceCheck(base, quote, price, None, nothing, has_index),
    )


def compare_trade(
    base: str, quote: str, price: Fraction, size: Fraction, benchmarks: Iterable[Benchmark | None]
) -> PriceCheck:
    """Compare a purchase of `size` base tokens, or below 0 a sale."""
    return compare(base, quote, price, lambda fair: (price - fair) * size, benchmarks)


def compare_swap(
    base: str,
    quote: str,
    changes: tuple[Fraction, Fraction],
    impact_ppm: int,
    reference: Benchmark | None,
) -> PriceCheck:
    """Compare a swap with these `changes` of base and quote, also with its price before impact."""
    size, kept = changes[0], Fraction(max(1, PPM - impact_ppm), PPM)
    price = -changes[1] / size
    market = Benchmark("market", price * kept if size > 0 else price / kept)
    return compare_trade(base, quote, price, size, [reference, market])


def rounded_text(value: Fraction, digits: int = PRICE_DIGITS) -> str:
    """A number with so many significant digits."""
    return plain(Context(digits, ROUND_HALF_UP).divide(value.numerator, value.denominator))
