"""Reading about perpetual markets and margin, as a part of `Viewer`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.client.faults import NodeMisbehaved
from outcry.features.perpetuals.types.responses import (
    Instalments,
    InstalmentView,
    InsuranceView,
    Liquidations,
    LiquidationView,
    MarginEntryView,
    MarginHistory,
    MarginView,
    OracleView,
    OwnMargins,
    Perpetuals,
    PerpetualView,
)
from outcry.primitives.secp256k1 import checksum_address

if TYPE_CHECKING:
    from outcry.client.markets.known_markets import KnownMarkets
    from outcry.client.transport.http import Nodes
    from outcry.features.perpetuals.rules.terms import Terms

ROWS_DEFAULT = 100


class Futures:
    """One network's perpetual futures. docs/trading/perpetuals.md has their rules."""

    _nodes: Nodes
    _known: KnownMarkets

    async def perpetuals(self) -> list[PerpetualView]:
        """All perpetual markets, with their prices and funding. If the network has got them after
        you connected, call it before you trade there.
        """
        found = (await self._nodes.get("/v1/perpetuals", Perpetuals)).markets
        self._known.learn_perpetuals({view.symbol: view.id for view in found})
        return [view for view in found if view.symbol in self._known.perpetual_symbols()]

    def perpetual_symbols(self) -> list[str]:
        """The names of all known perpetual markets."""
        return self._known.perpetual_symbols()

    def terms(self, market: str) -> Terms:
        """A perpetual market's tiers of margin, highest leverage and collateral, by the genesis."""
        return self._known.find_perpetual(market)[1]

    async def perpetual(self, market: str) -> PerpetualView:
        """One perpetual market."""
        return await self._nodes.get(self._perpetual(market), PerpetualView)

    async def funding(
        self, market: str, *, limit: int = ROWS_DEFAULT, before: int | None = None
    ) -> list[InstalmentView]:
        """The instalments of a market's funding, newest first."""
        path = f"{self._perpetual(market)}/funding"
        return (await self._nodes.get(path, Instalments, limit=limit, before=before)).instalments

    async def liquidations(
        self, market: str, *, limit: int = ROWS_DEFAULT, before: int | None = None
    ) -> list[LiquidationView]:
        """A market's liquidations, newest first."""
        path = f"{self._perpetual(market)}/liquidations"
        return (await self._nodes.get(path, Liquidations, limit=limit, before=before)).liquidations

    async def insurance(self) -> InsuranceView:
        """The money that pays for bankrupt accounts, and a count of all margins."""
        return await self._nodes.get("/v1/insurance", InsuranceView)

    async def oracle(self) -> OracleView:
        """The prices that validators have reported, and the sources of the node that answers."""
        return await self._nodes.get("/v1/oracle", OracleView)

    async def account_margins(self, address: bytes) -> list[MarginView]:
        """An account's margin and positions, then those of its isolated subaccounts."""
        path = f"/v1/accounts/{checksum_address(address)}/margin"
        found = (await self._nodes.get(path, OwnMargins)).margins
        if not found:
            raise NodeMisbehaved(self._nodes.endpoints[0], "with no margin of the account")
        return found

    async def account_margin_history(
        self,
        address: bytes,
        *,
        market: str | None = None,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
    ) -> list[MarginEntryView]:
        """All that has changed an account's margin, newest first: trades, funding, liquidations."""
        symbol = None if market is None else self.terms(market).market.symbol
        path = f"/v1/accounts/{checksum_address(address)}/margin/history"
        found = await self._nodes.get(
            path, MarginHistory, market=symbol, limit=limit, before=before
        )
        return found.entries

    def _perpetual(self, symbol: str) -> str:
        return f"/v1/perpetuals/{self.terms(symbol).market.symbol}"
