"""A market's index price: the validators' reports of outside prices, weighted by power.

    oracle.on_prices(reported)         # from a committed report link
    oracle.read(market)                  # Reading("good", index=600_000, reporting_ppm=800_000)

The index is the lowest price at which half of the reporting power is reached. More than two thirds
of all power have to report. So less than a third is less than half of those who do, and whatever it
says, the index stays among honest reports. Nor can it make the price unsure: that is judged a third
of all power away from each end.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from operator import itemgetter
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.types.block import EpochInput, Reported
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, PPM
from outcry.features.perpetuals.rules.views import ReportView
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.prices import Price
from outcry.primitives.sections import Form

AGE_MS_MAX: Final = 3_000  # of block time; an older report does not count
SOURCES_MIN: Final = 3  # nor does one of fewer, except on a development chain or if slow,
SPREAD_PPM_MAX: Final = 10_000  # or one whose sources are further apart,
MARK_TICKS_MAX: Final = 2**31 - 1  # or one of a higher price
DISSENT_PPM_MAX: Final = 10_000  # if reports are further apart, the price is unsure

GOOD, UNSURE, STALE = "good", "unsure", "stale"
COUNTS: Final = "counts"
_PRICE, _POWER = itemgetter(0), itemgetter(1)


@dataclass(frozen=True, slots=True)
class Reading:
    """A market's index at one time, computed from the validators' reports.

    A stale one has the `index` 0.
    """

    state: str
    index: int
    reporting_ppm: int


class Report(Record, gc=False):
    """The newest `price` of the validator at a place, from block time `time_ms`."""

    place: Unsigned
    time_ms: Unsigned
    price: Price


class OracleRecord(Record):
    """The stored `Oracle`: reports by market, then place; the places' `holders` when reported."""

    reports: list[Report]
    holders: list[bytes]


class Oracle(Feature):
    """The newest report of each validator for each perpetual market."""

    needs = ("epochs",)
    is_shared = True
    form = Form("oracle", 1, OracleRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._inbox = context.the(Inbox)
        self._holders = self._inbox.holders
        self._reports: dict[int, dict[int, Report]] = {}  # by market and place
        is_development = context.genesis.chain_id in DEVELOPMENT_CHAINS
        self._sources_min = 1 if is_development else SOURCES_MIN
        self.slow_markets: frozenset[int] = frozenset()
        """The markets with the parameter `slow_index`, in which one source is enough."""

    def own_markets(self) -> list[int]:
        return [number for number, market in enumerate(self.context.markets) if market.is_perpetual]

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Forget what was reported from places that have changed hands."""
        before, self._holders = self._holders, list(epoch.holders)
        pairs = enumerate(zip(before, self._holders, strict=False))
        kept = {place for place, (old, new) in pairs if old == new}
        for reports in self._reports.values():
            for place in reports.keys() - kept:
                del reports[place]

    def on_prices(self, reported: Reported) -> None:
        """Take over a validator's prices. A clock that is ahead does not make them last longer."""
        markets, place = self.context.markets, reported.validator
        if place >= len(self._inbox.powers):
            return
        time_ms = min(reported.time_ms, self.context.time_ms)
        for price in reported.prices:
            if (reports := self._reports.get(price.market)) is not None:
                reports[place] = Report(place, time_ms, price)
            elif price.market < len(markets) and markets[price.market].is_perpetual:
                self._reports[price.market] = {place: Report(place, time_ms, price)}

    def read(self, market: int) -> Reading:
        """What the reports that count say now."""
        powers = self._inbox.powers
        reports = [
            (report.price.ticks, powers[place])
            for place, report in self._reports.get(market, {}).items()
            if self.verdict(report) == COUNTS
        ]
        reports.sort(key=_PRICE)
        total, reporting = sum(powers), sum(map(_POWER, reports))
        part = reporting * PPM // total
        if not is_quorum(reporting, total):
            return Reading(STALE, 0, part)
        index = median(reports)
        low, high = _reaching(reports, total, 3), _reaching(reversed(reports), total, 3)
        return Reading(UNSURE if (high - low) * PPM > low * DISSENT_PPM_MAX else GOOD, index, part)

    def verdict(self, report: Report) -> str:
        """`COUNTS`, or why a report does not."""
        price = report.price
        if self.context.time_ms - report.time_ms > AGE_MS_MAX:
            return "old"
        if not 0 < price.ticks <= MARK_TICKS_MAX:
            return "no price"
        if price.sources < (1 if price.market in self.slow_markets else self._sources_min):
            return "few sources"
        return "wide spread" if price.spread_ppm > SPREAD_PPM_MAX else COUNTS

    def views(self, market: int) -> list[ReportView]:
        """The reports for a market, by place."""
        return [
            ReportView(
                market,
                place,
                self._inbox.powers[place],
                report.price.ticks,
                report.price.spread_ppm,
                report.price.sources,
                report.time_ms,
                self.verdict(report),
            )
            for place, report in sorted(self._reports.get(market, {}).items())
        ]

    def record(self) -> OracleRecord:
        markets = sorted(self._reports.items())
        reports = [report for _, found in markets for _, report in sorted(found.items())]
        return OracleRecord(reports, self._holders)

    def restore(self, record: OracleRecord) -> None:
        self._holders = list(record.holders)
        for report in record.reports:
            self._reports.setdefault(report.price.market, {})[report.place] = report


def median(reports: list[tuple[int, int]]) -> int:
    """The lowest of ascending (price, power) at which half of their power is reached."""
    return _reaching(reports, sum(map(_POWER, reports)), 2)


def _reaching(reports: Iterable[tuple[int, int]], total: int, parts: int) -> int:
    """The first price with which the powers add up to 1/`parts` of `total`."""
    reached = 0
    for price, power in reports:
        reached += power
        if parts * reached >= total:
            return price
    raise AssertionError("less power has reported than was counted")
