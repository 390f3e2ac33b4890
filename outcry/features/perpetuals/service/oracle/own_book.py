"""The network's own spot markets as a source: the middle of the best bid and the best ask."""

from collections.abc import Callable
from fractions import Fraction
from typing import Final

from outcry.exchange import Exchange
from outcry.exchange.due import NOW
from outcry.exchange.types.genesis import margin_token
from outcry.features.perpetuals.service.oracle.source import Quote, Source
from outcry.features.perpetuals.service.settings import OWN_BOOK
from outcry.node.rest import block_time_now

BEHIND_MS_MAX: Final = 5_000  # if block time is further behind the clock, its books say nothing


class OwnBook(Source):
    """A price source: each asset's oldest open market against the margin token.

    `is_behind` says whether the node knows of blocks that it is far from having executed.
    `due_ms` gives the block time up to which the network may rest, as the ledger knows it.
    """

    name = OWN_BOOK
    kind = "own book"

    def __init__(
        self,
        exchange: Exchange,
        is_behind: Callable[[], bool],
        due_ms: Callable[[], int] = lambda: NOW,
    ) -> None:
        self._exchange = exchange
        self._is_behind = is_behind
        self._due_ms = due_ms
        self._dollar = margin_token(exchange.genesis)
        self._troubles: dict[str, str] = {}  # by asset
        self._foreign: set[str] = set()  # listed assets that can never have a market here

    def follow(self, asset: str, _tick: Fraction, /) -> None:
        if all(token.symbol != asset for token in self._exchange.genesis.tokens):
            self._foreign.add(asset)

    def quote(self, asset: str, now_ms: int) -> Quote | None:
        if asset in self._foreign:
            return None
        found = self._middle(asset, now_ms)
        self._troubles[asset] = found if isinstance(found, str) else ""
        self.trouble = "; ".join(dict.fromkeys(filter(None, self._troubles.values())))
        return None if isinstance(found, str) else Quote(found, now_ms)

    def _middle(self, asset: str, now_ms: int) -> Fraction | str:
        """Dollars for a whole asset, or why there is no price."""
        exchange, tokens = self._exchange, self._exchange.genesis.tokens
        time_ms = block_time_now(exchange.time_ms, self._due_ms(), now_ms)
        if self._is_behind() or now_ms - time_ms > BEHIND_MS_MAX:
            return "this node is behind"
        number = self._market_of(asset)
        if number is None:
            return f"there is no spot market for {asset}"
        market, book = exchange.markets[number], exchange.book(number, 1)
        if book.reopens_ms:
            return f"{market.symbol} is halted"
        if not book.bids or not book.asks:
            return f"{market.symbol} lacks a bid or an ask"
        (bid, _), (ask, _) = book.bids[0], book.asks[0]
        if bid >= ask:
            return f"{market.symbol} waits for an auction"
        lot = Fraction(market.lot_units, 10 ** tokens[market.base].decimals)
        tick = Fraction(market.tick_units, 10 ** tokens[market.quote].decimals)
        return Fraction(bid + ask, 2) * tick / lot

    def _market_of(self, asset: str) -> int | None:
        exchange = self._exchange
        for number, market in enumerate(exchange.markets):
            if market.base in exchange.context.later_tokens:
                continue  # its symbol does not prove that it is the asset
            is_asset = exchange.genesis.tokens[market.base].symbol == asset
            if is_asset and market.quote == self._dollar and exchange.is_open(number):
                return number
        return None
