"""The value over time of all accounts of an owner, with their margins and positions."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from itertools import dropwhile
from typing import Final, NamedTuple

from outcry.exchange.types.genesis import Market
from outcry.node.risk.assessment import Holder
from outcry.node.risk.past import Amounts, Lots, MarginHistory, Past, Reading
from outcry.node.risk.prices import Prices, connected, traded_at
from outcry.storage import INTERVALS_MS, Index

ROWS_READ_MAX: Final = 10_000  # trades and entries for one answer; earlier points are left out

Holdings = Callable[[Reading, Sequence[int]], list[Amounts | None]]
"""An account's money in a feature before each of some times, and now; None where unknown."""


@dataclass(frozen=True, slots=True)
class Portfolio:
    """An owner's accounts, each with its margin, and the `marks` of their positions in ticks, all
    after one block. Tokens get their prices from the `priced` markets, the first of all `markets`.
    """

    accounts: Sequence[tuple[Holder, Amounts]]
    marks: Mapping[int, int]
    markets: Sequence[Market]
    priced: Sequence[Market]
    reference: int
    margin_history: MarginHistory
    holdings: Sequence[Holdings] = ()


class Point(NamedTuple):
    """A portfolio's `value` at one time, and the part in `margin`; in units of the reference."""

    time_ms: int
    value: float
    margin: float


def worth_over_time(
    index: Index, portfolio: Portfolio, interval: str, count: int
) -> list[Point] | None:
    """The points that are known of the beginnings of the last `count` intervals, and of now.

    None while the index is behind the accounts. Zeros before the first money are left out.
    """
    first, newest = portfolio.accounts[0][0], index.newest()
    if newest is None or newest.height < first.height:
        return None
    step = INTERVALS_MS[interval]
    last_ms = first.time_ms - first.time_ms % step
    times = range(max(0, last_ms - (count - 1) * step), last_ms + 1, step)
    reading = Reading(index, portfolio.markets, ROWS_READ_MAX)
    pasts = [
        (Past(reading, holder, times, portfolio.margin_history), holder, now)
        for holder, now in portfolio.accounts
    ]
    margins = [[*past.margins(now), now] for past, _, now in pasts]
    balances = [[*past.balances(), _balances(holder)] for past, holder, _ in pasts]
    balances += [held(reading, times) for held in portfolio.holdings]
    prices = _prices(index, portfolio, interval, times)
    points = []
    for place, time_ms in enumerate([*times, first.time_ms]):
        margin, wallets = (_value(held, prices, place) for held in (margins, balances))
        if margin is not None and wallets is not None:
            points.append(Point(time_ms, wallets + margin, margin))
    *earlier, present = points
    kept = dropwhile(lambda point: not point.value, earlier)
    return [*(point for point in kept if point.time_ms < present.time_ms), present]


def _balances(holder: Holder) -> Amounts:
    return Amounts(dict(enumerate(map(sum, holder.balances))))


def _prices(
    index: Index, portfolio: Portfolio, interval: str, times: Sequence[int]
) -> dict[int | Lots, list[float]]:
    """Of a unit of each token and a lot of each perpetual market: at these times, and now."""

    def traded(market: int) -> Prices | None:
        return traded_at(index, market, interval, times)

    tokens = connected(portfolio.priced, portfolio.reference, len(times), traded)
    found: dict[int | Lots, list[float]] = {token: prices.at for token, prices in tokens.items()}
    for number, market in enumerate(portfolio.markets):
        if market.is_perpetual and market.quote in tokens:
            known, mark = traded(number), portfolio.marks.get(number, 0)
            ticks = [*(known.at[:-1] if known else [mark] * len(times)), mark]
            pairs = zip(ticks, tokens[market.quote].at, strict=True)
            found[Lots(number)] = [price * market.tick_units * unit for price, unit in pairs]
    return found


def _value(
    held: list[list[Amounts | None]], prices: Mapping[int | Lots, list[float]], place: int
) -> float | None:
    """Of what all accounts held at one of the times, but for tokens without a price."""
    total = 0.0
    for amounts in (account[place] for account in held):
        if amounts is None:
            return None
        total += sum(some * prices[what][place] for what, some in amounts.items() if what in prices)
    return total
