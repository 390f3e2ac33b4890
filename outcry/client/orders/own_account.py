"""The part of `Trader` that reads its own balances, orders and fills."""

from outcry.answers.accounts import BalanceView
from outcry.answers.orders import ParentOrderView, WaitingOrderView
from outcry.client.base_viewer import ROWS_DEFAULT
from outcry.client.transport.pages import span_parameters
from outcry.client.viewer import Viewer
from outcry.client.views import FillView, OrderList, OrderView
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX
from outcry.primitives.secp256k1 import checksum_address
from outcry.primitives.text.times import Time


class OwnAccountQueries(Viewer):
    """The methods of `Trader` that read the account at `address`."""

    address: bytes

    async def balances(self) -> list[BalanceView]:
        """Return the account's free and reserved balances, in units.

        `balances` covers the genesis tokens, and `all_balances` also covers tokens added later.
        """
        return (await self.account(self.address)).balances

    async def all_balances(self) -> list[BalanceView]:
        """See `balances`."""
        return (await self.account(self.address)).all_balances

    async def orders(
        self, market: str | None = None, *, closed: bool = False, limit: int = ROWS_DEFAULT
    ) -> list[OrderView]:
        """Return open orders, newest first. Set `closed` to include closed orders."""
        return await self.account_orders(self.address, market=market, closed=closed, limit=limit)

    async def find_order(self, market: str, order: int | str) -> OrderView:
        """Return one of the account's orders by its number or client id; see `account_order`."""
        return await self.account_order(self.address, market, order)

    async def waiting_orders(self) -> list[WaitingOrderView]:
        """Return the conditional orders that are waiting for their trigger, oldest first."""
        return await self.account_waiting_orders(self.address)

    async def parent_orders(self) -> list[ParentOrderView]:
        """Return the account's parent orders, such as TWAP and iceberg orders, oldest first."""
        return await self.account_parent_orders(self.address)

    async def order_numbers(self, market: str | None = None) -> list[int]:
        """Return the numbers of the orders that `cancel_all` would cancel.

        These are the account's open, waiting and parent orders, and its own private and backstop
        offers.
        """
        markets = await self._order_markets()
        wanted = None if market is None else self.grid(market).symbol
        return sorted(number for number, symbol in markets.items() if wanted in (None, symbol))

    async def _order_markets(self) -> dict[int, str]:
        """Return the market of each of the `order_numbers`."""
        address, most = self.address, OPEN_ORDERS_PER_ACCOUNT_MAX
        markets = {it.order: it.market for it in await self.account_orders(address, limit=most)}
        markets |= {it.order: it.market for it in await self.account_waiting_orders(address)}
        markets |= {it.order: it.market for it in await self.account_parent_orders(address)}
        offers = await self.account_offers(address)
        markets |= {it.offer: it.market for it in offers if it.owner == "0x" + address.hex()}
        if self.perpetuals.symbols():
            margin, *_ = await self.perpetuals.account_margins(address)
            markets |= {it.order: it.market for it in margin.backstops}
        return markets

    async def order_history(
        self,
        market: str | None = None,
        *,
        limit: int = ROWS_DEFAULT,
        before: int | None = None,
        after: int | None = None,
        start_ms: Time | None = None,
        end_ms: Time | None = None,
    ) -> list[OrderView]:
        """Return the account's order history, newest first, excluding untriggered orders."""
        span = span_parameters(after, start_ms, end_ms)
        symbol = None if market is None else self._known.find(market)[1].symbol
        path = f"/v1/accounts/{checksum_address(self.address)}/orders"
        parameters = {"status": "history", "market": symbol, "limit": limit, "before": before}
        return (await self._nodes.get(path, OrderList, **parameters, **span)).orders

    async def fills(self, market: str, *, limit: int = ROWS_DEFAULT) -> list[FillView]:
        """Return the account's order book fills in one market, newest first.

        Use `account_fills` to include private trades, auto-deleveraging and a market's final
        settlement.
        """
        return await self.account_trades(self.address, market, limit=limit)
