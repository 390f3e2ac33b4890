"""Lists of past orders and fills. They come from a node, and are shown oldest first."""

from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from itertools import dropwhile
from typing import Any, TypeVar

from msgspec.structs import replace

from outcry.answers.activity import AccountFillView
from outcry.answers.parameters import ROWS_MAX
from outcry.client.views import OrderView
from outcry.connector.account.orders import OFF_BOOK_IDS, Order, off_book_height, with_ids
from outcry.connector.api import Api, Json, Limit, Natural, now_ms
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.formats import period
from outcry.connector.symbols import Symbol
from outcry.connector.trading import views
from outcry.connector.trading.context import AccountContext

PAGES_ITEMS_MAX = 100  # read for one request; then the bot is asked for a shorter period
ROWS_DEFAULT = 500
RECENT_MS = 7 * 86_400_000  # what futures list if no start is given, as at Binance

API = Api()

Row = TypeVar("Row")
Item = TypeVar("Item")


@API.signed("GET /api/v3/allOrders", "GET /fapi/v1/allOrders", method="allOrders")
async def all_orders(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Limit = ROWS_DEFAULT,
) -> list[Json]:
    def is_listed(order: Order) -> bool:
        return not (context.is_futures and order.is_untriggered)

    show = views.futures_order if context.is_futures else views.spot_order
    orders = await _orders(context, symbol, is_listed, order_id, start_time, end_time, limit)
    return [show(symbol, order) for order in orders]


@API.signed("GET /fapi/v1/allAlgoOrders")
async def all_algo_orders(
    context: AccountContext,
    *,
    symbol: Symbol,
    algo_id: Natural | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    page: Limit = 1,
    limit: Limit = ROWS_DEFAULT,
) -> list[Json]:
    times = recent_start(start_time, end_time), end_time
    orders = await _orders(context, symbol, lambda one: one.trigger, algo_id, *times, page * limit)
    return [views.algo_order(symbol, order) for order in orders[(page - 1) * limit :]]


@API.signed("GET /api/v3/myTrades", "GET /fapi/v1/userTrades", method="myTrades")
async def my_trades(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    from_id: Natural | None = None,
    start_time: Natural | None = None,
    end_time: Natural | None = None,
    limit: Limit = ROWS_DEFAULT,
) -> list[Json]:
    trader = context.trader
    read = partial(trader.account_fills, trader.address, symbol.market)
    read = partial(read, **period(start_time, end_time))
    if order_id is not None:
        order = await context.sender.find(order_id, [symbol.market])
        fills = [
            fill
            for fill in (await fills_of(context, order) if order else [])
            if (start_time or 0) <= fill.time_ms <= (end_time or fill.time_ms)
            and fill.number >= (from_id or 0)
        ]
    elif from_id is None and start_time is None:
        fills = _identified(context, (await read(limit=limit))[::-1])
    else:
        fills = await _fills_after(context, symbol, read, (from_id or 1) - 1, limit)
    return [views.trade(symbol, fill) for fill in fills[:limit]]


async def fills_of(context: AccountContext, order: Order) -> list[AccountFillView]:
    """Return the fills of an order, under all of its numbers."""
    if not order.filled:
        return []
    trader = context.trader
    span = period(order.triggered_ms or order.time_ms, order.updated_ms if order.end else None)

    def select(rows: list[AccountFillView]) -> list[AccountFillView]:
        return [fill for fill in _identified(context, rows) if fill.origin == order.number]

    read = partial(trader.account_fills, trader.address, order.market, **span)
    return await scan(read, "height", select, PAGES_ITEMS_MAX * ROWS_MAX)


async def _orders(
    context: AccountContext,
    symbol: Symbol,
    is_listed: Callable[[Order], object],
    first: int | None,
    start_time: int | None,
    end_time: int | None,
    limit: int,
) -> list[Order]:
    """Return the first orders from a number or a time on, or else the newest."""
    trader, mirror, markets = context.trader, context.mirror, [symbol.market]

    def select(rows: list[OrderView]) -> list[Order]:
        sent = [row for row in rows if row.order >= (first or 0) and not mirror.origin(row.order)]
        orders = [mirror.find(row.order, markets) or Order.of_row(row) for row in sent]
        return list(filter(is_listed, orders))

    if first is not None and start_time is None:
        known = mirror.find(first, markets) or mirror.find(first - 1, markets)
        start_time = known.time_ms if known else 0
    read = partial(trader.account_orders, trader.address, market=symbol.market, closed=True)
    read = partial(read, merged=True, **period(start_time, end_time))
    way = "before" if start_time is None else "after"
    return sorted(await scan(read, "position", select, limit, way), key=lambda one: one.number)


async def scan(
    read: Callable[..., Awaitable[list[Row]]],
    cursor: str,
    select: Callable[[list[Row]], Sequence[Item]],
    limit: int,
    way: str = "after",
) -> list[Item]:
    """Read pages until `select` has found `limit` items in them, or there are no more."""
    found: list[Item] = []
    paging: dict[str, Any] = {"limit": min(limit, ROWS_MAX)}
    for _ in range(PAGES_ITEMS_MAX):
        page = await read(**paging)
        found += select(page)
        if not page or len(found) >= limit:
            return found[:limit]
        paging = {"limit": ROWS_MAX, way: getattr(page[-1], cursor)}
    raise ApiError(Code.PERIOD_TOO_LONG)


async def _fills_after(
    context: AccountContext,
    symbol: Symbol,
    read: Callable[..., Awaitable[list[AccountFillView]]],
    last: int,
    limit: int,
) -> list[AccountFillView]:
    """Return the fills that follow the id `last` in time. Those outside the book count apart."""
    trader, height = context.trader, off_book_height(last)
    if 0 < last < OFF_BOOK_IDS:
        found = await trader.account_trades(trader.address, symbol.market, after=last - 1, limit=1)
        if not found:
            return []
        height = found[0].height

    def is_earlier(fill: AccountFillView) -> bool:
        is_comparable = (fill.number < OFF_BOOK_IDS) == (last < OFF_BOOK_IDS)
        return fill.height <= height and not (is_comparable and fill.number >= last)

    def select(rows: list[AccountFillView]) -> list[AccountFillView]:
        return [it for it in dropwhile(is_earlier, _identified(context, rows)) if it.number != last]

    return await scan(partial(read, after=max(height - 1, 0)), "height", select, limit)


def _identified(context: AccountContext, fills: list[AccountFillView]) -> list[AccountFillView]:
    """Give fills their ids, and as `origin` the number by which a bot knows their order."""
    origin_of = context.mirror.origin
    return [replace(one, origin=origin_of(one.order) or one.origin) for one in with_ids(fills)]


def recent_start(start_time: int | None, end_time: int | None) -> int:
    """Return where a list of futures begins."""
    return (end_time or now_ms()) - RECENT_MS if start_time is None else start_time
