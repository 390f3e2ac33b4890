"""What the handlers of signed requests work with, and the steps that spot and futures share."""

import hmac
import re
from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

import trio

from outcry.client.trader import Trader
from outcry.connector.account.feed import Feed
from outcry.connector.account.mirror import Mirror
from outcry.connector.account.orders import SUBSTITUTE_ID, Order
from outcry.connector.account.sender import Sender
from outcry.connector.account.switch import Switch
from outcry.connector.api import Context, Stamp
from outcry.connector.errors import ApiError, Code, translate
from outcry.connector.symbols import Symbol
from outcry.connector.trading.market_orders import MarketOrders
from outcry.connector.trading.new_orders import action_for
from outcry.exchange.types.actions import Action, Cancel, CancelClient
from outcry.primitives.faults import RemoteFault

Item = TypeVar("Item")
Result = TypeVar("Result")
Listed = tuple[Symbol, Order]

_SUBSTITUTE = re.compile(SUBSTITUTE_ID + "([0-9]{1,18})")


class AccountContext(Context):
    """The account in the spot markets, or in the futures. Errors of all methods: `ApiError`."""

    def __init__(
        self,
        trader: Trader,
        mirror: Mirror,
        sender: Sender,
        switch: Switch,
        market_orders: MarketOrders,
        feed: Feed,
        listen_key: str,
        *,
        is_futures: bool,
    ) -> None:
        super().__init__(trader, is_futures=is_futures)
        self.mirror = mirror
        self.sender = sender
        self.switch = switch
        self.feed = feed
        self._market_orders = market_orders
        self.listen_key = listen_key

    def check_listen_key(self, key: str) -> None:
        if not hmac.compare_digest(key.encode(), self.listen_key.encode()):
            raise ApiError(Code.BAD_LISTEN_KEY)

    async def action_for(self, symbol: Symbol, request: Order, stamp: Stamp) -> Action:
        """Return the action that places a requested order, unless it is too late for that."""
        try:
            order = await self._market_orders.complete(symbol, request)
        except RemoteFault as fault:
            raise translate(fault, is_futures=self.is_futures, usual=Code.ORDER_REJECTED) from None
        stamp.check_time()
        return action_for(symbol, order)

    async def find(
        self,
        symbol: Symbol | None,
        number: int | None,
        client_id: str | None,
        absent: Code = Code.NO_SUCH_ORDER,
    ) -> Listed:
        """Return the order with this number, this client id, or both."""
        if number is None and (substitute := _SUBSTITUTE.fullmatch(client_id or "")):
            number = int(substitute[1])
        if (name := client_id if number is None else number) is None:
            words = "Param 'origClientOrderId' or 'orderId' must be sent, but both were empty/null!"
            raise ApiError(Code.MISSING_PARAMETER, words)
        symbols = self._by_market(symbol)
        order = await self.sender.find(name, list(symbols)) if name else None
        if order is None or client_id not in (None, order.shown_id):
            raise ApiError(absent)
        return symbols[order.market], order

    async def open_orders(self, symbol: Symbol | None) -> list[Listed]:
        """Return the open and waiting orders in one market or in all, oldest first."""
        symbols, orders = self._by_market(symbol), await self.sender.open_orders()
        return [(symbols[order.market], order) for order in orders if order.market in symbols]

    async def cancel(self, symbol: Symbol, order: Order) -> Order:
        """Cancel an order, and return it with all that it has filled."""
        if order.end:
            raise ApiError(Code.UNKNOWN_ORDER)
        market, name = symbol.grid.market, order.client_id
        # The client id stays if the order is triggered or amended meanwhile; the number does not.
        action = CancelClient(market, name) if name else Cancel(market, order.current)
        return await self.sender.cancel(symbol, order, action)

    async def cancel_all(self, orders: Sequence[Listed]) -> list[Order]:
        """Cancel these orders, and return those that had not ended before."""
        results = await self.each(lambda listed: self.cancel(*listed), orders)
        for result in results:
            if isinstance(result, ApiError) and result.code is not Code.UNKNOWN_ORDER:
                raise result
        return [result for result in results if isinstance(result, Order)]

    async def each(
        self, work: Callable[[Item], Awaitable[Result]], items: Sequence[Item]
    ) -> list[Result | ApiError]:
        """Work on all items at once, so that they share envelopes. Each can fail on its own."""
        results: dict[int, Result | ApiError] = {}

        async def attempt(index: int) -> None:
            try:
                results[index] = await work(items[index])
            except ApiError as error:
                results[index] = error
            except RemoteFault as fault:
                results[index] = translate(fault, is_futures=self.is_futures)

        async with trio.open_nursery() as nursery:
            for index in range(len(items)):
                nursery.start_soon(attempt, index)
        return [results[index] for index in range(len(items))]

    def _by_market(self, symbol: Symbol | None) -> dict[str, Symbol]:
        return {one.market: one for one in ([symbol] if symbol else self.symbols)}
