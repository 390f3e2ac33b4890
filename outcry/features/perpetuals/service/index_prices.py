"""The oracle's indexes as the reference prices of tokens, and the recording of prices."""

from collections.abc import Iterator, Sequence
from fractions import Fraction
from functools import partial

from outcry.exchange import Event, Exchange
from outcry.features.perpetuals.rules.feature import UPDATE_MS
from outcry.features.perpetuals.rules.guards import ENDED
from outcry.features.perpetuals.rules.oracle import GOOD
from outcry.features.perpetuals.service.tables import (
    INDEX_PRICES_BY_TIME,
    INSTALMENTS_BY_TIME,
    IndexPriceRow,
    PriceSample,
)
from outcry.features.perpetuals.types.events import PriceStateChanged
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder, begins_period
from outcry.node.risk.holdings import IndexPrice
from outcry.storage import ChainRecord, Index


def index_prices(exchange: Exchange) -> Iterator[IndexPrice]:
    """The last index of each market whose asset has a token's symbol, unless simulated."""
    if (perpetuals := exchange.perpetuals) is None:
        return
    tokens, dollar = exchange.context.tokens, perpetuals.clearing.token
    ids = {token.symbol: number for number, token in tokens.items()}
    for market, contract in perpetuals.clearing.contracts.items():
        terms, guard = contract.terms, perpetuals.find(market).guard
        token = None if terms.is_simulated else ids.get(terms.asset)
        if token is not None and guard.index and guard.state != ENDED:
            step = terms.tick * Fraction(terms.dollar, 10 ** tokens[token].decimals)
            time_ms, before = guard.good_ms or None, partial(_before, market)
            yield IndexPrice(market, token, dollar, step, guard.index, time_ms, before)


def _before(market: int, index: Index, time_ms: int) -> tuple[int, int] | None:
    """See `IndexPrice.before`. Each instalment of funding has the index as its mark."""
    search = (market,), 1, time_ms
    found = [(row.time_ms, row.mark) for row in index.page(INSTALMENTS_BY_TIME, *search)]
    found += [(row.time_ms, row.ticks) for row in index.page(INDEX_PRICES_BY_TIME, *search)]
    return max(found) if found else _first(market, index)


def _first(market: int, index: Index) -> tuple[int, int] | None:
    instalments = index.rows_after(INSTALMENTS_BY_TIME, (market, 0, 0), 1)
    others = index.rows_after(INDEX_PRICES_BY_TIME, (market, 0, 0), 1)
    found = [(row.time_ms, row.mark) for row in instalments if row.market == market]
    found += [(row.time_ms, row.ticks) for row in others if row.market == market]
    return min(found, default=None)


class IndexPriceRecorder(Recorder):
    """The recorder of the indexes that PnL needs between two instalments of funding."""

    def add_block(
        self, record: ChainRecord, _events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[PriceStateChanged]:
            return record
        block = record.block.height, record.block.time_ms
        good = (one for one in by_type[PriceStateChanged] if one.state == GOOD)
        return record.with_rows([IndexPriceRow(*block, one.market, one.mark) for one in good])

    def add_state(
        self, record: ChainRecord, _events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        if not (tokens := {flow.token for flow in record.flows}):
            return record
        block = record.block.height, record.block.time_ms
        moved = (one for one in index_prices(exchange) if one.base in tokens)
        return record.with_rows([IndexPriceRow(*block, one.market, one.ticks) for one in moved])


class PriceRecorder(Recorder):
    """The recorder of each update of marks and indexes."""

    def add_state(
        self, record: ChainRecord, _events: Sequence[Event], exchange: Exchange
    ) -> ChainRecord:
        perpetuals, time_ms = exchange.perpetuals, exchange.time_ms
        if perpetuals is None or not begins_period(exchange, UPDATE_MS):
            return record
        samples = [
            PriceSample(market, time_ms, guard.mark, guard.index)
            for market in perpetuals.clearing.contracts
            if (guard := perpetuals.find(market).guard).mark and guard.state != ENDED
        ]
        return record.with_rows(samples)
