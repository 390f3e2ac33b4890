"""A validator's part in the oracle: it asks its sources, and hands their median to consensus.

    prices = PriceReporter(config, genesis, exchange, is_behind)
    nursery.start_soon(prices.run, driver.post)

Until the network has perpetual markets no source runs, and so nobody is contacted.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

import structlog
import trio

from outcry.consensus import Priced
from outcry.exchange import Exchange
from outcry.exchange.types.network import NetworkGenesis
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.service.oracle.choice import choose, is_development
from outcry.features.perpetuals.service.oracle.median import (
    QUOTE_AGE_MS_MAX,
    in_ticks,
    is_fresh,
    price_of,
)
from outcry.features.perpetuals.service.oracle.own_book import OwnBook
from outcry.features.perpetuals.service.oracle.source import Source
from outcry.features.perpetuals.types.responses import SourceView
from outcry.node.agreement.clock import Clock
from outcry.node.config import Config
from outcry.primitives import codec
from outcry.primitives.prices import Price, PriceReport

log = structlog.get_logger(__name__)

REPORT_INTERVAL_MS = 500  # so often a report replaces the one before
REPORT_WAIT_MS_MAX = 1_000  # one that has found no link by then is not sent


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

    `is_behind` is as for `OwnBook`. Errors: `ConfigInvalid`.
    """

    def __init__(
        self,
        config: Config,
        genesis: NetworkGenesis,
        exchange: Exchange,
        is_behind: Callable[[], bool],
        now_ms: Callable[[], int] | None = None,
    ) -> None:
        self._exchange = exchange
        self._now_ms = now_ms or Clock().now_ms
        self._is_development = is_development(genesis)
        chosen = choose(config, genesis, self._now_ms)
        own = [OwnBook(exchange, is_behind)] if chosen.has_own_book else []
        self._sources: list[Source] = [*chosen.outside, *own]
        self._warnings = chosen.warnings
        self._markets: dict[int, Terms] = {}
        self._version = 0  # of the protocol, when `_markets` were looked up
        self._counted: dict[str, int] = {}
        self._reports = 0

    async def run(self, post: Callable[[Priced], None]) -> None:
        """Report until cancelled, from when there are perpetual markets."""
        for warning in self._warnings:
            log.warning("oracle_misconfigured", reason=warning)
        while not self._perpetuals():
            await trio.sleep(REPORT_INTERVAL_MS / 1_000)
        log.info("oracle_started", sources=[source.name for source in self._sources])
        async with trio.open_nursery() as nursery:
            for source in self._sources:
                nursery.start_soon(source.run)
            while True:
                post(self.report(self._now_ms()))
                await trio.sleep(REPORT_INTERVAL_MS / 1_000)

    def report(self, now_ms: int) -> Priced:
        """What this validator says at this time; nothing if it has no price at all."""
        prices = []
        for market, terms in self._perpetuals().items():
            price = self._price(market, terms, now_ms)
            self._count(terms.market.symbol, 0 if price is None else price.sources)
            if price is not None:
                prices.append(price)
        self._reports += bool(prices)
        report = codec.encode(PriceReport(prices)) if prices else b""
        return Priced(report, now_ms + REPORT_WAIT_MS_MAX)

    def _perpetuals(self) -> Mapping[int, Terms]:
        """By market; only a version of the protocol brings new ones."""
        exchange = self._exchange
        if exchange.version != self._version:
            views = [] if exchange.perpetuals is None else exchange.perpetuals.markets()
            self._markets = {view.market: view.terms for view in views}
            self._version = exchange.version
        return self._markets

    def _price(self, market: int, terms: Terms, now_ms: int) -> Price | None:
        quotes = [
            (source.kind, quote)
            for source in self._sources
            if (quote := source.quote(terms.asset, now_ms)) is not None
        ]
        return price_of(market, terms.tick, quotes, now_ms, is_development=self._is_development)

    def _count(self, symbol: str, sources: int) -> None:
        before, self._counted[symbol] = self._counted.get(symbol, 0), sources
        if before and not sources:
            troubles = {item.name: item.trouble for item in self._sources if item.trouble}
            log.warning("price_not_reported", market=symbol, troubles=troubles)
        elif sources and not before:
            log.info("price_reported", market=symbol, sources=sources)

    def sources(self) -> list[SourceView]:
        """All that are configured, with the prices that would count now."""
        now_ms = self._now_ms()
        return [self._view(source, now_ms) for source in self._sources]

    def _view(self, source: Source, now_ms: int) -> SourceView:
        markets, prices = self._perpetuals().values(), {}
        if not markets:
            return SourceView(source.name, source.kind, {}, "there are no perpetual markets yet")
        for terms in markets:
            quote = source.quote(terms.asset, now_ms)
            if quote is not None and is_fresh(quote, now_ms):
                prices[terms.market.symbol] = in_ticks(quote.price, terms.tick)
        usual = "" if prices else f"it has no price of the last {QUOTE_AGE_MS_MAX // 1_000} s"
        return SourceView(source.name, source.kind, prices, source.trouble or usual)

    def statistics(self) -> PriceStatistics:
        views = self.sources() if self._perpetuals() else []
        is_up = {view.name: bool(view.prices) and not view.trouble for view in views}
        return PriceStatistics(self._reports, dict(self._counted), is_up)
