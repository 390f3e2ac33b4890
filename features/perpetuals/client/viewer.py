"""Reading about perpetual markets and margin, as a part of `Viewer`."""

from __future__ import annotations

import re
from fractions import Fraction

from outcry.client.faults import NodeMisbehaved
from outcry.client.namespace import Namespace
from outcry.exchange.types.genesis import margin_token
from outcry.features.perpetuals.rules.terms import Terms, listed_terms
from outcry.features.perpetuals.types import queries, responses
from outcry.primitives.secp256k1 import checksum_address

ROWS_DEFAULT = 100
_ASSET = re.compile("[A-Z0-9]{1,12}")
_LOT = re.compile(r"10{0,9}|0\.0{0,8}1")


class PerpetualsViewer(Namespace):
    """The SDK's queries about perpetual futures. docs/trading/perpetuals.md has their rules."""

    async def __call__(self) -> list[responses.PerpetualView]:
        """All perpetual markets, with their prices and funding. If the network has got them after
        you connected, call it before you trade there.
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
        """The names of all known perpetual markets."""
        return self._client._known.perpetual_symbols()

    def terms(self, market: str) -> Terms:
        """A perpetual market's tiers of margin, highest leverage and collateral."""
        return self._client._known.find_perpetual(market)[1]

    async def market(self, market: str) -> responses.PerpetualView:
        """One perpetual market."""
        return await self._query(queries.PERPETUAL, symbol=self._symbol(market))

    async def funding(
        self, market: str, *, limit: int = ROWS_DEFAULT, before: int | None = None
    ) -> list[responses.InstalmentView]:
        """The instalments of a market's funding, newest first."""
        return (
            await self._query(
                queries.INSTALMENTS, symbol=self._symbol(market), limit=limit, before=before
            )
        ).instalments

    async def liquidations(
        self, market: str, *, limit: int = ROWS_DEFAULT, before: int | None = None
    ) -> list[responses.LiquidationView]:
        """A market's liquidations, newest first."""
        return (
            await self._query(
                queries.LIQUIDATIONS, symbol=self._symbol(market), limit=limit, before=before
            )
        ).liquidations

    async def insurance(self) -> responses.InsuranceView:
        """The money that pays for bankrupt accounts, and a count of all margins."""
        return await self._query(queries.INSURANCE)

    async def oracle(self) -> responses.OracleView:
        """The prices that validators have reported, and the sources of the node that answers."""
        return await self._query(queries.ORACLE)

    async def account_margins(self, address: bytes) -> list[responses.MarginView]:
        """An account's margin and positions, then those of its isolated subaccounts."""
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
    ) -> list[responses.MarginEntryView]:
        """All that has changed an account's margin, newest first: trades, funding, liquidations."""
        symbol = None if market is None else self._symbol(market)
        found = await self._query(
            queries.MARGIN_ENTRIES,
            address=checksum_address(address),
            market=symbol,
            limit=limit,
            before=before,
        )
        return found.entries

    def _symbol(self, symbol: str) -> str:
        return self._client.terms(symbol).market.symbol
