"""A validator's part in the oracle: it asks its sources, and hands their median to consensus.

    prices = PriceReporter(config, genesis, exchange, is_behind)
    nursery.start_soon(prices.run, driver.post)

Until the network has perpetual markets no source runs, and so nobody is contacted.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from fractions import Fraction

import structlog
import trio

from outcry.consensus import BlocksWanted, Priced
from outcry.exchange import Exchange
from outcry.exchange.due import NOW
from outcry.exchange.types.genesis import PPM
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.rules.oracle import Oracle
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.service.oracle.choice import choose, is_development
from outcry.features.perpetuals.service.oracle.median import (
    QUOTE_AGE_MS_MAX,
    fresh_quotes,
    in_ticks,
    price_of,
)
from outcry.features.perpetuals.service.oracle.own_book import OwnBook
from outcry.features.perpetuals.service.oracle.source import Quote, Source
from outcry.features.perpetuals.service.oracle.stablecoin import RATE_SOURCES_MIN, rate_of, rates_of
from outcry.features.perpetuals.types.responses import SourceView
from outcry.node.agreement.clock import Clock
from outcry.node.config import Config
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport
from outcry.primitives.runtime.ticks import next_tick

log = structlog.get_logger(__name__)

REPORT_INTERVAL_MS = 500  # so often a report replaces the one before
REPORT_WAIT_MS_MAX = 1_000  # one that has found no link by then is not sent
MOVE_PPM_MAX = 2_000  # if a price has moved further since the newest block, a rest ends


@dataclass(frozen=True)
class PriceStatistics:
    """The prices that this validator reports.

    reports     reports of prices that this validator has prepared for its links, since start
    sources     sources in this validator's newest price of a market; 0 if it has too few for one
    source_up   1 while this source of prices has no trouble
    """

    reports: int
    sources: Mapping[str, int]
    source_up: Mapping[str, bool]


class PriceReporter:
    """The service that asks a validator's price sources and reports their median.

    `is_behind` and `due_ms` are as for `OwnBook`. Errors: `ConfigInvalid`.
    """

    def __init__(
        self,
        config: Config,
        genesis: NetworkGenesis,
        exchange: Exchange,
        is_behind: Callable[[], bool],
        now_ms: Callable[[], int] | None = None,
        due_ms: Callable[[], int] = lambda: NOW,
    ) -> None:
        self._exchange = exchange
        self._due_ms = due_ms
        self._now_ms = now_ms or Clock().now_ms
        self._is_development = is_development(genesis)
        chosen = choose(config, genesis, self._now_ms)
        own = [OwnBook(exchange, is_behind, due_ms)] if chosen.has_own_book else []
        self._sources: list[Source] = [*chosen.outside, *own]
        self._warnings = chosen.warnings
        self._terms_notice = chosen.terms_notice
        self._coin = chosen.stablecoin
        self._markets: dict[int, Terms] = {}
        self._known: object = None  # `_markets` hold until a market opens or changes its index
        self._tasks = list(self._sources)  # with those that they add for listed markets
        self._counted: dict[str, int] = {}
        self._reports = 0
        self._ticks: dict[int, int] = {}  # by market, in the newest report
        self._at_block = 0, self._ticks  # a height, and the first prices since

    async def run(self, post: Callable[[Priced | BlocksWanted], None]) -> None:
        """Report until cancelled, from when there are perpetual markets."""
        for warning in self._warnings:
            log.warning("oracle_misconfigured", reason=warning)
        if self._terms_notice:
            log.warning("oracle_terms_unsettled", reason=self._terms_notice)
        while not self._perpetuals():
            await next_tick(REPORT_INTERVAL_MS / 1_000)
        log.info("oracle_started", sources=[source.name for source in self._sources])
        async with trio.open_nursery() as nursery:
            started = 0
            while True:
                for task in self._tasks[started:]:
                    nursery.start_soon(task.run)
                started = len(self._tasks)
                post(self.report(self._now_ms()))
                if self._has_moved() and self._due_ms():
                    post(BlocksWanted())
                await next_tick(REPORT_INTERVAL_MS / 1_000)

    def report(self, now_ms: int) -> Priced:
        """What this validator says at this time; nothing if it has no price at all."""
        prices, rate = [], self._rate(now_ms)
        for market, terms in self._perpetuals().items():
            price = self._price(market, terms, rate, now_ms)
            self._count(terms, 0 if price is None else price.sources)
            if price is not None:
                prices.append(price)
        self._reports += bool(prices)
        self._ticks = {price.market: price.ticks for price in prices}
        report = codec.encode(PriceReport(prices)) if prices else b""
        return Priced(report, now_ms + REPORT_WAIT_MS_MAX)

    def _has_moved(self) -> bool:
        """Whether a price has come, gone or moved far since the block that was newest last time."""
        height, before = self._at_block
        if height != self._exchange.height:
            self._at_block = self._exchange.height, self._ticks
        return before.keys() != self._ticks.keys() or any(
            abs(self._ticks[market] - ticks) * PPM > ticks * MOVE_PPM_MAX
            for market, ticks in before.items()
        )

    def _perpetuals(self) -> Mapping[int, Terms]:
        """By market; the sources follow each one that operators have listed."""
        exchange = self._exchange
        oracle = exchange.context.get(Oracle)
        if (known := (len(exchange.markets), oracle and oracle.slow_markets)) != self._known:
            views = [] if exchange.perpetuals is None else exchange.perpetuals.markets()
            for view in views:
                if view.terms.is_listed and view.market not in self._markets:
                    added = (it.follow(view.terms.asset, view.terms.tick) for it in self._sources)
                    self._tasks += filter(None, added)
            self._markets = {view.market: view.terms for view in views}
            self._known = known
        return self._markets

    def _price(self, market: int, terms: Terms, rate: Fraction | None, now_ms: int) -> Price | None:
        quotes = [(one.kind, quote) for one, quote in self._quotes(terms, rate, now_ms).items()]
        return price_of(market, terms.tick, quotes, now_ms, is_development=self._is_development)

    def _quotes(self, terms: Terms, rate: Fraction | None, now_ms: int) -> dict[Source, Quote]:
        """The quotes that count, in the margin's token. Only exchanges quote in dollars."""
        found = {}
        for source, quote in fresh_quotes(self._sources, terms.asset, now_ms).items():
            if source.kind == "chain" and not terms.is_slow:
                continue
            if source.kind != "exchange":
                found[source] = quote
            elif rate is not None:
                found[source] = Quote(quote.price / rate, quote.time_ms)
        return found

    def _rate(self, now_ms: int) -> Fraction | None:
        return rate_of(self._sources, self._coin, now_ms) if self._coin else Fraction(1)

    def _count(self, terms: Terms, sources: int) -> None:
        symbol = terms.market.symbol
        before, self._counted[symbol] = self._counted.get(symbol, 0), sources
        if before and not sources:
            troubles = self._troubles_of(terms)
            log.warning("price_not_reported", market=symbol, troubles=troubles)
        elif sources and not before:
            log.info("price_reported", market=symbol, sources=sources)

    def _troubles_of(self, terms: Terms) -> dict[str, str]:
        """For each source that has no quote of a market, the reason."""
        now_ms = self._now_ms()
        quotes = self._quotes(terms, self._rate(now_ms), now_ms)
        return {
            source.name: _trouble_with(source, terms.asset) or self._trouble(source, {}, now_ms)
            for source in self._sources
            if source not in quotes
        }

    def sources(self) -> list[SourceView]:
        """All that are configured, with the prices that would count now."""
        now_ms = self._now_ms()
        rate, markets = self._rate(now_ms), self._perpetuals().values()
        counted = {terms: self._quotes(terms, rate, now_ms) for terms in markets}
        rates, views = rates_of(self._sources, self._coin, now_ms), []
        for source in self._sources:
            prices = {
                terms.market.symbol: in_ticks(quotes[source].price, terms.tick)
                for terms, quotes in counted.items()
                if source in quotes
            }
            rates_ppm = {self._coin: round(rates[source] * PPM)} if source in rates else {}
            trouble = self._trouble(source, prices, now_ms)
            missing = {
                terms.market.symbol: reason
                for terms, quotes in counted.items()
                if source not in quotes and (reason := _trouble_with(source, terms.asset))
            }
            views.append(SourceView(source.name, source.kind, prices, trouble, rates_ppm, missing))
        return views

    def _trouble(self, source: Source, prices: Mapping[str, int], now_ms: int) -> str:
        """Why a source has no more than these `prices`; empty if all is well."""
        if not self._perpetuals():
            return "there are no perpetual markets yet"
        if source.trouble:
            return source.trouble
        if source.kind == "chain" and not any(it.is_slow for it in self._markets.values()):
            return "it counts only for a slow index, and no market has one"
        if source.kind == "exchange" and self._rate(now_ms) is None:
            return f"fewer than {RATE_SOURCES_MIN} exchanges agree on the price of {self._coin}"
        for terms in self._perpetuals().values():
            is_missing = not terms.is_listed and terms.market.symbol not in prices
            if is_missing and (reason := _trouble_with(source, terms.asset)):
                return reason
        return "" if prices else f"it has no price of the last {QUOTE_AGE_MS_MAX // 1_000} s"

    def statistics(self) -> PriceStatistics:
        views = self.sources() if self._perpetuals() else []
        is_up = {view.name: bool(view.prices) and not view.trouble for view in views}
        return PriceStatistics(self._reports, dict(self._counted), is_up)


def _trouble_with(source: Source, asset: str) -> str:
    """Why a source's quote of an asset does not count; empty if that is not known."""
    if source.quiet_quote(asset) and not source.trouble_with(asset):
        return f"its book of {asset} stands still, and others do not confirm it"
    return source.trouble_with(asset)
