"""The part of `Viewer` that reads any account's orders, offers and fills."""

from __future__ import annotations

from typing import TYPE_CHECKING

from outcry.answers import orders
from outcry.answers.activity import AccountFills, AccountFillView
from outcry.answers.parameters import ROWS_DEFAULT
from outcry.client import views
from outcry.client.markets.known_markets import KnownMarkets
from outcry.client.transport.pages import all_offers, span_parameters
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.times import Time

if TYPE_CHECKING:
    from outcry.client.amounts import Grid
    from outcry.client.transport.http import Nodes


class AccountOrderQueries:
    """The methods of `Viewer` that read what an account has ordered and traded."""

    _nodes: Nodes
    _known: KnownMarkets

    if TYPE_CHECKING:

        def grid(self, market: str) -> Grid: ...

    async def account_order(self, address: bytes, market: str, order: int | str) -> views.OrderView:
        """Return the order with this number, or the newest one with this client id.

        A triggered stop keeps its number here, and has the status of the order that it placed.

        Errors: E007 if the node knows no such order.
        """
        name = {"client_id" if isinstance(order, str) else "order": order}
        path = f"/v1/accounts/{checksum_address(address)}/order"
        return await self._nodes.get(path, views.OrderView, market=self.grid(market).symbol, **name)

    async def account_orders(
        self,
        address: bytes,
        *,
        market: str | None = None,
        closed: bool = False,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        merged: bool = False,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[views.OrderView]:
        """Return open orders, newest first. Set `closed` to include closed orders.

        With `merged`, you get one row for each order that the account sent, as in `account_order`.
        Waiting orders then count as open.
        """
        span = span_parameters(after, start_ms, end_ms)
        symbol = None if market is None else self._known.find(market)[1].symbol
        found = await self._nodes.get(
            f"/v1/accounts/{checksum_address(address)}/orders",
            views.OrderList,
            status="all" if closed else "open",
            market=symbol,
            limit=limit,
            before=before,
            merged="true" if merged else None,
            **span,
        )
        return found.orders

    async def account_waiting_orders(self, address: bytes) -> list[orders.WaitingOrderView]:
        """Return the conditional orders that are waiting for their trigger, oldest first."""
        path = f"/v1/accounts/{checksum_address(address)}/waiting-orders"
        return (await self._nodes.get(path, orders.WaitingOrders)).orders

    async def account_parent_orders(self, address: bytes) -> list[orders.ParentOrderView]:
        """Return the account's parent orders, such as TWAP and iceberg orders, oldest first."""
        path = f"/v1/accounts/{checksum_address(address)}/parent-orders"
        return (await self._nodes.get(path, orders.ParentOrders)).orders

    async def account_offers(self, address: bytes) -> list[orders.OfferView]:
        """Return the private offers that the account has made or can accept, oldest first."""
        return await all_offers(self._nodes, address)

    async def account_private_trades(
        self,
        address: bytes,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[orders.PrivateTradeView]:
        """Return the account's private trades, newest first."""
        span = span_parameters(after, start_ms, end_ms)
        path = f"/v1/accounts/{checksum_address(address)}/private-trades"
        return (
            await self._nodes.get(path, orders.PrivateTrades, limit=limit, before=before, **span)
        ).trades

    async def account_trades(
        self,
        address: bytes,
        market: str,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        order: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[views.FillView]:
        """Return an account's trades in one market, newest first.

        Pass the number of an `order` to get only its fills, even if it is a stop or a parent order.
        """
        span = span_parameters(after, start_ms, end_ms)
        found = await self._nodes.get(
            f"/v1/accounts/{checksum_address(address)}/trades",
            views.FillList,
            market=self._known.find(market)[1].symbol,
            limit=limit,
            before=before,
            order=order,
            **span,
        )
        return found.trades

    async def account_fills(
        self,
        address: bytes,
        market: str | None = None,
        *,
        limit: int = ROWS_DEFAULT,
        isolated: bool = False,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[AccountFillView]:
        """Return an account's fills with their `cause` and `realised` PnL, newest first.

        This covers trades, private trades, liquidations, auto-deleveraging and a market's final
        settlement. Set `isolated` to include isolated subaccounts.

        `after` is a block height. With it or `start_ms`, fills come oldest first and end with a
        whole block, so there can be more than `limit`.
        """
        span = span_parameters(after, start_ms, end_ms)
        symbol = None if market is None else self._known.find(market)[1].symbol
        found = await self._nodes.get(
            f"/v1/accounts/{checksum_address(address)}/fills",
            AccountFills,
            market=symbol,
            limit=limit,
            isolated="true" if isolated else None,
            **span,
        )
        return found.fills
