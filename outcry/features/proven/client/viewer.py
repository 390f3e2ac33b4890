"""Reading proven markets. All of it is one node's word."""

from collections.abc import AsyncIterator, Sequence
from typing import TYPE_CHECKING, Literal

import msgspec

from outcry.client.amounts import Amount, Grid
from outcry.client.faults import NodeMisbehaved, UnknownSymbol
from outcry.client.markets.words import market_symbol
from outcry.client.namespace import Namespace
from outcry.client.prices.benchmarks import check_order, signed_lots
from outcry.client.prices.price_check import PriceCheck
from outcry.client.transport.pages import PAGES_MAX, span_fields
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Token
from outcry.features.proven.types import queries
from outcry.features.proven.types.errors import NoProvenState
from outcry.features.proven.types.responses import (
    ProvenAccountView,
    ProvenBook,
    ProvenFillView,
    ProvenMarketView,
    ProvenMovementView,
    ProvenOrderDetail,
    ProvenOrderView,
    ProvenStateView,
    ProvenTradeView,
)
from outcry.features.states.types.markets import StateMarket
from outcry.primitives.text.times import Time

if TYPE_CHECKING:
    from outcry.client.hooks import Staying
    from outcry.client.wallet import Wallet


class ProvenGrid(Grid):
    """The steps of a proven market, which has the `terms` that are offered."""

    def __init__(self, market: ProvenMarketView, tokens: Sequence[Token]) -> None:
        self.symbol, self.terms, self.is_perpetual = market.symbol, market.offered(), False
        self.base, self.quote = tokens[market.base], tokens[market.quote]
        self._set_steps(self._lot(market.lot_units), market.tick_units)


def find_grid(state: ProvenStateView, market: str, tokens: Sequence[Token] = ()) -> ProvenGrid:
    """A market by the symbols of these `tokens`, whatever the node calls it; without any, by the
    node's word. Errors: `UnknownSymbol`."""
    known = tokens or [Token(one.symbol, one.decimals) for one in state.tokens]
    pairs = {f"{known[one.base].symbol}-{known[one.quote].symbol}": one for one in state.markets}
    named = pairs if tokens else {one.symbol: one for one in state.markets} | pairs
    if (found := named.get(market_symbol(market))) is None:
        raise UnknownSymbol("proven market", market, list(pairs))
    return ProvenGrid(found, known)


class ProvenViewer(Namespace):
    """The methods of `viewer.proven`. Prices are in ticks, sizes in lots, and amounts in units."""

    async def status(self) -> ProvenStateView:
        """Return the proven state and its markets. If they are on hold, `waiting` says why.

        Errors: `NoProvenState`.
        """
        if (state := (await self._query(queries.STATUS)).operated) is None:
            raise NoProvenState("no resolution has opened proven markets")
        if not all(_is_possible(market, len(state.tokens)) for market in state.markets):
            raise NodeMisbehaved(self._client.endpoints[0], "an impossible market")
        return state

    async def grid(self, market: str) -> Grid:
        """Return a proven market's tick and lot sizes, with methods to parse and format amounts."""
        return find_grid(await self.status(), market)

    async def book(self, market: str, depth: int = queries.ROWS) -> ProvenBook:
        """Return a proven market's order book, with the best `depth` price levels on each side."""
        return await self._query(queries.BOOK, symbol=market_symbol(market), depth=depth)

    async def check_price(
        self, market: str, side: str, size: Amount, price: Amount
    ) -> PriceCheck | None:
        """Compare an order's limit with the reference price, like `Viewer.check_price`."""
        grid, book = find_grid(await self.status(), market), await self.book(market, 1)
        order = signed_lots(side, await self._lots(grid, side, size)), grid.price(price)
        return await check_order(self._client, grid, (book.bids, book.asks), *order)

    async def _lots(self, grid: ProvenGrid, _side: Side | str, size: Amount, /) -> int:
        """The size of an order in lots. A trader can also sell "all"."""
        return grid.size(size)

    async def trades(
        self,
        market: str,
        *,
        limit: int = queries.ROWS,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[ProvenTradeView]:
        """Return a market's trades with their `state`, newest first."""
        span = span_fields(after, start_ms, end_ms)
        symbol = market_symbol(market)
        return (
            await self._query(queries.TRADES, symbol=symbol, limit=limit, before=before, **span)
        ).trades

    async def accounts_of(self, owner: bytes) -> list[ProvenAccountView]:
        """Return an owner's accounts in the proven ledger, oldest first."""
        found: list[ProvenAccountView] = []
        for _ in range(PAGES_MAX):
            page = await self._query(
                queries.ACCOUNTS, address=f"0x{owner.hex()}", offset=len(found)
            )
            found += page.accounts
            if page.next is None:
                return found
        raise NodeMisbehaved(self._client.endpoints[0], "a list that does not end")

    async def orders_of(
        self,
        owner: bytes,
        *,
        closed: bool = False,
        limit: int = queries.ROWS,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[ProvenOrderView]:
        """Return open orders, newest first. Set `closed` to include closed orders."""
        span = span_fields(after, start_ms, end_ms)
        status = "all" if closed else "open"
        return (
            await self._query(
                queries.ORDERS,
                address=f"0x{owner.hex()}",
                status=status,
                limit=limit,
                before=before,
                **span,
            )
        ).orders

    async def account_order(self, account: int, order: int) -> ProvenOrderDetail:
        """Return an order of the proven account with this number, with its newest fills.

        Errors: E893 if the node knows no such order.
        """
        return await self._query(queries.ORDER, state_account=account, order=order)

    async def history_of(
        self,
        owner: bytes,
        only: Literal["fills", "movements", "void"] | None = None,
        *,
        limit: int = queries.ROWS,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[ProvenFillView | ProvenMovementView]:
        """Return fills, deposits and payments with their `state`, newest first."""
        span = span_fields(after, start_ms, end_ms)
        given = {"only": only, "limit": limit, "before": before}
        return (
            await self._query(queries.HISTORY, address=f"0x{owner.hex()}", **given, **span)
        ).entries

    async def _staying(self, wallet: "Wallet", /) -> "list[Staying]":
        from outcry.client.hooks import Staying

        accounts = await self.accounts_of(wallet.account)
        has_money = any(one.free or one.reserved for own in accounts for one in own.balances)
        return [Staying("the proven ledger has tokens", ["outcry state exit"])] if has_money else []


def _is_possible(market: ProvenMarketView, tokens: int) -> bool:
    try:
        msgspec.convert(market, StateMarket, from_attributes=True)
    except msgspec.ValidationError:
        return False
    return market.base != market.quote and max(market.base, market.quote) < tokens


async def whole_history(
    proven: ProvenViewer, owner: bytes
) -> AsyncIterator[ProvenFillView | ProvenMovementView]:
    """All pages of an owner's history."""
    before = None
    while page := await proven.history_of(owner, before=before):
        if before is not None and page[-1].position >= before:
            raise NodeMisbehaved(proven._client.endpoints[0], "a list that does not end")
        for entry in page:
            yield entry
        before = page[-1].position
