"""Routes about an account's orders: one by its number or client id, and lists of them."""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, Literal

import msgspec
import trio
from msgspec.structs import replace

from outcry.answers.orders import (
    OrderKind,
    Orders,
    OrderView,
    ParentOrders,
    WaitingOrders,
    WaitingOrderView,
)
from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, GivenSymbol, PageQuery
from outcry.answers.queries import Nothing
from outcry.exchange import AccountView as Account
from outcry.exchange import Exchange
from outcry.exchange import OrderView as OpenOrder
from outcry.exchange.types.actions import ClientId, Lifetime
from outcry.exchange.types.genesis import Market
from outcry.node.api.faults import NoSuchOrder
from outcry.node.api.route import Call, Route, if_found, if_open
from outcry.node.api.routes.account_state import parent_orders, waiting_orders
from outcry.node.api.routes.markets import market_id, quote_units, side_text
from outcry.node.api.texts import hexed, unhexed
from outcry.node.execution.history import KINDS, waiting_row
from outcry.node.faults import BadRequest
from outcry.storage import QUERY_ROWS_MAX, MergedOrder, OrderRow
from outcry.storage.faults import HISTORY_FAILURES

TIMES_DEADLINE_S: Final = 0.5  # for the history; then waiting orders come without their times


class OrderQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects an order by its number, or the newest one with a client id."""

    address: GivenHex20
    market: GivenSymbol
    order: GivenNumber | None = None
    client_id: ClientId = ""


class OrdersQuery(PageQuery, frozen=True):
    """Selects orders; "history" includes those that ended outside the books, such as stops.

    With `merged` there is one row for each order that the account sent, waiting ones included.
    """

    address: GivenHex20
    status: Literal["open", "all", "history"] = "open"
    market: GivenSymbol | None = None
    merged: Literal["true", "false"] = "false"


async def read_order(call: Call[OrderQuery, Nothing]) -> OrderView:
    """One merged order. Errors: `UnknownMarket`, `NoSuchOrder`, `BadRequest`.

    The exchange gives a stop or an exit a new number when it is triggered. This route merges those
    orders, so that you need only the first number. The terms are as you sent them, and `filled`,
    `quote_volume` and `fee` are the totals under all numbers. A reduce-only stop can be `filled`
    with less than its `size`. A signed cancellation needs the `current` number or the client id. A
    replacement is an order of its own.

    An order that was rejected at once is not found (E007): ask for its envelope instead. A node
    that joined from a snapshot cannot merge stops that were triggered before.
    """
    query, node = call.parameters, call.node
    address, market = unhexed(query.address), market_id(node.exchange, query.market)
    if (query.order is None) == (not query.client_id):
        raise BadRequest("an order needs exactly one name; give either `order` or `client_id`")
    name = query.client_id if query.order is None else query.order
    await call.services.wait_recorded(node.exchange.height)
    found = await call.services.read(node.index.merged_order, address, market, name)
    if (found := found or _find_waiting(node.exchange, address, market, name)) is None:
        shown = repr(name).replace(";", ",")  # a semicolon would begin the next step
        raise NoSuchOrder(f"this node knows no order {shown} of the account in {query.market}")
    return _views(node.exchange, address, [found])[0]


def _find_waiting(
    exchange: Exchange, address: bytes, market: int, name: int | str
) -> MergedOrder | None:
    account = exchange.account(address)
    for row in () if account is None else waiting_rows(account):
        if row.market == market and name in (row.order, row.client_id):
            return MergedOrder(row, row)
    return None


async def list_orders(call: Call[OrdersQuery, Nothing]) -> Orders:
    """A page of an account's orders.

    The `status` open selects the orders in the book, and all adds those that have left it. For
    `from` and `to`, an order counts by the time at which it was placed.

    While the node's history is unavailable, open orders come from the books if they fit on one
    page, with zeros for `envelope`, `height`, `position`, `time_ms`, `traded`, `quote_volume` and
    `fee`.

    Errors: `UnknownMarket`. An account without orders has none; that is no error.
    """
    query, node = call.parameters, call.node
    address = unhexed(query.address)
    market = None if query.market is None else market_id(node.exchange, query.market)
    await call.services.wait_recorded(node.exchange.height)
    if query.merged == "true":
        read = node.index.live_orders if query.status == "open" else node.index.merged_orders
        found = await call.read_page(read, address, market)
    else:
        found = [MergedOrder(row, row) for row in await _rows(call, address, market)]
    return Orders(_views(node.exchange, address, found))


async def _rows(
    call: Call[OrdersQuery, Nothing], address: bytes, market: int | None
) -> list[OrderRow]:
    """A page from the history. If that fails, the books can give all open orders."""
    query, node = call.parameters, call.node
    status = None if query.status == "all" else query.status
    try:
        return await call.read_page(node.index.orders, address, market, status)
    except HISTORY_FAILURES:
        rows = _rows_from_books(node.exchange, address, market)
        all_open = OrdersQuery(query.address, "open", query.market, limit=query.limit)
        if query != all_open or len(rows) > query.limit:
            raise
        return rows


def _rows_from_books(exchange: Exchange, address: bytes, market: int | None) -> list[OrderRow]:
    """An account's open orders, newest first, with 0 for all that only the history knows."""
    rows = (
        OrderRow(
            one.order,
            address,
            one.market,
            one.side,
            one.price,
            one.size,
            one.size - one.remaining,
            "open",
            one.client_id,
            source=bytes(32),
            height=0,
        )
        for one in exchange.open_orders(address)
        if market in (None, one.market)
    )
    return sorted(rows, reverse=True)


def waiting_rows(account: Account) -> Iterator[OrderRow]:
    """Rows for what waits outside the book: an index of the first release has none of them."""
    for item in account.waiting_orders:
        kind: OrderKind = "exit" if item.entry else "conditional"
        yield waiting_row(item.order, account.address, item.request, kind, item.source, 0)
    for parent in account.parent_orders:
        kind = KINDS[type(parent.request)]
        row = waiting_row(parent.order, account.address, parent.request, kind, parent.source, 0)
        yield row._replace(filled=parent.filled)


async def list_waiting_orders(call: Call[AccountQuery, Nothing]) -> WaitingOrders:
    """An account that nobody knows has none; that is no error."""
    node, address = call.node, unhexed(call.parameters.address)
    account = node.exchange.account(address)
    orders = [] if account is None else waiting_orders(node, account)
    if orders:
        with trio.move_on_after(TIMES_DEADLINE_S), suppress(*HISTORY_FAILURES):
            await call.services.wait_recorded(node.exchange.height)
            read = partial(node.index.orders, address, status="waiting", limit=QUERY_ROWS_MAX)
            orders = with_times(orders, await call.services.read(read))
    return WaitingOrders(orders)


def with_times(
    orders: Iterable[WaitingOrderView], rows: Iterable[OrderRow]
) -> list[WaitingOrderView]:
    """Add the times of their rows to waiting orders, because the exchange keeps none."""
    times = {row.order: row.time_ms for row in rows}
    return [replace(order, time_ms=times.get(order.order, 0)) for order in orders]


async def list_parent_orders(call: Call[AccountQuery, Nothing]) -> ParentOrders:
    """An account that nobody knows has none; that is no error."""
    account = call.node.exchange.account(unhexed(call.parameters.address))
    return ParentOrders([] if account is None else parent_orders(call.node, account))


def _views(exchange: Exchange, address: bytes, orders: Sequence[MergedOrder]) -> list[OrderView]:
    is_any_open = any(order.current.status == "open" for order in orders)
    held = {one.order: one for one in exchange.open_orders(address)} if is_any_open else {}
    markets = exchange.markets
    return [
        _merged_view(one, markets[one.sent.market], held.get(one.current.order)) for one in orders
    ]


def _merged_view(order: MergedOrder, market: Market, held: OpenOrder | None) -> OrderView:
    sent, current, triggered_ms = order
    if current is sent:
        return order_view(sent, market, held)
    is_held_up = (current.kind, current.status) == ("at-market", "waiting")  # by the price band
    row = sent._replace(status="open" if is_held_up else current.status, ended_ms=current.ended_ms)
    return replace(order_view(row, market, held), current=current.order, triggered_ms=triggered_ms)


def order_view(row: OrderRow, market: Market, held: OpenOrder | None) -> OrderView:
    """The view of an order's row; `held` is the order in the book, if it is open."""
    code = row.status if row.status.startswith("E") else ""  # the other ways to end are words
    return OrderView(
        order=row.order,
        market=market.symbol,
        side=side_text(row.side),
        price=row.price,
        size=row.size,
        filled=row.filled,
        status="refused" if code else row.status,
        client_id=row.client_id,
        until_ms=0 if held is None else held.until_ms,
        visible=0 if held is None else held.visible,
        envelope=hexed(row.source),
        height=row.height,
        position=row.position,
        code=code,
        kind=row.kind,
        trigger=row.trigger,
        placed_for=row.placed_for,
        time_ms=row.time_ms,
        ended_ms=row.ended_ms,
        traded=row.traded,
        quote_volume=quote_units(row.notional, market),
        fee=row.fee,
        lifetime=Lifetime(row.lifetime).name.lower() if row.lifetime else "",
        type=row.stop_type if row.trigger else "limit" if row.price else "market",
        current=row.order,
    )


_ACCOUNT = "/v1/accounts/{address}"
ORDER_ROUTES = [
    Route(
        "GET",
        _ACCOUNT + "/order",
        "One order of an account, by its number or client id",
        read_order,
        OrderView,
        OrderQuery,
        history=["orders"],
        is_complete=if_found,
    ),
    Route(
        "GET",
        _ACCOUNT + "/orders",
        "Orders of an account, newest first",
        list_orders,
        Orders,
        OrdersQuery,
        history=["orders"],
        is_complete=if_open,
    ),
    Route(
        "GET",
        _ACCOUNT + "/waiting-orders",
        "Conditional orders of an account, oldest first",
        list_waiting_orders,
        WaitingOrders,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/parent-orders",
        "Parent orders of an account, oldest first",
        list_parent_orders,
        ParentOrders,
        AccountQuery,
    ),
]
