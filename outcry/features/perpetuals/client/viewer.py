"""Reading about perpetual markets and margin, as a part of `Viewer`."""

from __future__ import annotations

import re
from fractions import Fraction

from outcry.answers.markets import CandleView
from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace
from outcry.client.transport.pages import span_fields
from outcry.exchange.types.genesis import margin_token
from outcry.features.perpetuals.rules.terms import Terms, listed_terms
from outcry.features.perpetuals.types import queries, responses
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.times import Time, read_time

ROWS_DEFAULT = 100
_ASSET = re.compile("[A-Z0-9]{1,12}")
_LOT = re.compile(r"10{0,9}|0\.0{0,8}1")


class PerpetualsViewer(Namespace):
    """The SDK's queries about perpetual futures. docs/trading/perpetuals.md has their rules."""

    async def __call__(self) -> list[responses.PerpetualView]:
        """Return all perpetual markets, with their prices and funding rates.

        Call this before trading in a perpetual market that was added after you connected.
        """
        found = (await self._query(queries.PERPETUALS)).markets
        self._client._known.learn_perpetuals({view.symbol: view.id for view in found})
        for view in found:
            self._learn_listed(view)
        return [view for view in found if view.symbol in self._client._known.perpetual_symbols()]

    def _learn_listed(self, view: responses.PerpetualView) -> None:
        """Take in a market that a resolution can have listed."""
        genesis = self._client.genesis.exchange
        is_possible = _ASSET.fullmatch(view.asset) and _LOT.fullmatch(view.lot)
        if is_possible and view.tick_units > 0 and margin_token(genesis) is not None:
            terms = listed_terms(genesis, view.asset, Fraction(view.lot), view.tick_units)
            self._client._known.learn_listed(view.id, terms)

    def symbols(self) -> list[str]:
        """Return the names of all known perpetual markets."""
        return self._client._known.perpetual_symbols()

    def terms(self, market: str) -> Terms:
        """Return a perpetual market's margin tiers, maximum leverage and collateral terms."""
        return self._client._known.find_perpetual(market)[1]

    async def market(self, market: str) -> responses.PerpetualView:
        """Return one perpetual market, with its prices and funding rate."""
        return await self._query(queries.PERPETUAL, symbol=self._symbol(market))

    async def funding(
        self,
        market: str,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[responses.InstalmentView]:
        """Return a market's funding history, newest first."""
        span = span_fields(after, start_ms, end_ms)
        return (
            await self._query(
                queries.INSTALMENTS, symbol=self._symbol(market), limit=limit, before=before, **span
            )
        ).instalments

    async def hourly_funding(
        self,
        market: str,
        *,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        limit: int = ROWS_DEFAULT,
    ) -> list[responses.FundingHourView]:
        """Return a market's funding summed by the hour, oldest first.

        Hours are selected by their end. If you omit `start_ms`, the most recent ones are returned.
        """
        series = self._series(market, start_ms, end_ms)
        return (await self._query(queries.FUNDING_HOURS, limit=limit, **series)).hours

    async def candles(
        self,
        market: str,
        interval: str = "1m",
        *,
        price: str = "mark",
        start_ms: Time | None = None,
        end_ms: Time | None = None,
        limit: int = ROWS_DEFAULT,
    ) -> list[CandleView]:
        """Return gapless candles of a market's "mark" or "index" price, oldest first.

        If you omit `start_ms`, the most recent candles are returned. `end_ms` is exclusive.
        """
        series = self._series(market, start_ms, end_ms)
        found = await self._query(
            queries.PRICE_CANDLES, interval=interval, price=price, limit=limit, **series
        )
        return found.candles

    async def liquidations(
        self,
        market: str,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[responses.LiquidationView]:
        """Return a market's liquidations, newest first."""
        span = span_fields(after, start_ms, end_ms)
        return (
            await self._query(
                queries.LIQUIDATIONS,
                symbol=self._symbol(market),
                limit=limit,
                before=before,
                **span,
            )
        ).liquidations

    async def insurance(self) -> responses.InsuranceView:
        """Return the insurance fund, which covers bankrupt accounts, and the total of all
        margins.
        """
        return await self._query(queries.INSURANCE)

    async def oracle(self) -> responses.OracleView:
        """Return the oracle prices that validators reported, and the connected node's sources."""
        return await self._query(queries.ORACLE)

    async def account_margins(self, address: bytes) -> list[responses.MarginView]:
        """Return an account's margin and positions, followed by those of its isolated
        subaccounts.
        """
        found = (await self._query(queries.MARGINS, address=checksum_address(address))).margins
        if not found:
            raise NodeMisbehaved(self._client._nodes.endpoints[0], "with no margin of the account")
        return found

    async def account_margin_history(
        self,
        address: bytes,
        *,
        market: str | None = None,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[responses.MarginEntryView]:
        """Return every change to an account's margin, newest first.

        This includes trades, funding payments and liquidations.
        """
        span = span_fields(after, start_ms, end_ms)
        symbol = None if market is None else self._symbol(market)
        found = await self._query(
            queries.MARGIN_ENTRIES,
            address=checksum_address(address),
            market=symbol,
            limit=limit,
            before=before,
            **span,
        )
        return found.entries

    def _symbol(self, symbol: str) -> str:
        return self.terms(symbol).market.symbol

    def _series(self, market: str, start: Time | None, end: Time | None) -> dict[str, object]:
        from_ms, to_ms = (None if time is None else read_time(time) for time in (start, end))
        return {"symbol": self._symbol(market), "from_ms": from_ms, "to_ms": to_ms}
