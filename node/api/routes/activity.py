"""Routes with an account's newest orders and fills, across markets and isolated subaccounts."""

from collections.abc import Sequence
from typing import Final, Literal

import msgspec

from outcry.answers.activity import AccountFills, AccountOrders, Activity
from outcry.answers.parameters import (
    ROWS_DEFAULT,
    AccountQuery,
    GivenHex20,
    GivenNumber,
    GivenSymbol,
    GivenTime,
    Limit,
)
from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route, Services
from outcry.node.api.routes.account_state import waiting_orders
from outcry.node.api.routes.fills import FillReader
from outcry.node.api.routes.markets import market_id
from outcry.node.api.routes.orders import order_view, waiting_rows, with_times
from outcry.node.api.texts import hexed, period, unhexed
from outcry.storage import OrderRow, Span

ENDED_ORDERS_MAX: Final = 50  # of each account in an activity; older ones are left out
FILLS_ITEMS_MAX: Final = 200  # of all its accounts together


class FillsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects fills; with `isolated` also those of the account's isolated subaccounts.

    `after` is a block height, and [`from`, `to`) are block times.
    """

    address: GivenHex20
    market: GivenSymbol | None = None
    limit: Limit = ROWS_DEFAULT
    isolated: Literal["true", "false"] = "false"
    after: GivenNumber | None = None
    from_ms: GivenTime | None = msgspec.field(default=None, name="from")
    to_ms: GivenTime | None = msgspec.field(default=None, name="to")


async def list_fills(call: Call[FillsQuery, Nothing]) -> AccountFills:
    """A page of an account's fills, whatever caused them. Errors: `UnknownMarket`.

    This joins trades, private trades and the margin's history, in one `market` or in all. A page
    that ends with a whole block can be longer than `limit`. `isolated` includes subaccounts without
    money, orders or a key, where an isolated position that has ended leaves its history.
    """
    query, exchange = call.parameters, call.node.exchange
    address = unhexed(query.address)
    market = None if query.market is None else market_id(exchange, query.market)
    accounts = _with_isolated(exchange, address) if query.isolated == "true" else [address]
    from_ms, to_ms = period(query.from_ms, query.to_ms)
    span = Span(from_ms=from_ms, to_ms=to_ms, after_height=query.after)
    reader = await _fill_reader(call.services, query.limit, span)
    return AccountFills(await call.services.read(reader.read, accounts, market))


async def read_activity(call: Call[AccountQuery, Nothing]) -> Activity:
    """The orders and fills of an account. One that nobody knows has none; that is no error."""
    node, read = call.node, call.services.read
    reader = await _fill_reader(call.services, FILLS_ITEMS_MAX, Span())
    accounts = _with_isolated(node.exchange, unhexed(call.parameters.address))
    orders = [
        _orders(node, address, await read(node.index.recent_orders, address, ENDED_ORDERS_MAX))
        for address in accounts
    ]
    return Activity(reader.height, orders, await read(reader.read, accounts, None))


async def _fill_reader(services: Services, limit: int, span: Span) -> FillReader:
    """A reader up to a block that is at least as new as any snapshot that a stream has sent."""
    node = services.node
    height = await services.wait_recorded(node.exchange.height)
    symbols = [market.symbol for market in node.exchange.markets]
    return FillReader(node.index, symbols, height, limit, span)


def _with_isolated(exchange: Exchange, address: bytes) -> list[bytes]:
    """An account, and its subaccounts that are isolated or unused.

    If an isolated position ends, its subaccount becomes an unused one, which keeps the history.
    """
    accounts, perpetuals = exchange.accounts_of(address), exchange.perpetuals
    if not accounts or perpetuals is None:
        return [address]
    keyed = {key.subaccount for key in accounts[0].keys if key.scope}
    found = [address]
    for account in accounts[1:]:
        (margin,) = perpetuals.margins(account.address)
        has_margin = margin.cash or margin.positions or margin.posted
        has_money = any(free or reserved for free, reserved in account.balances)
        has_orders = exchange.accounts.known(account.address).markets
        is_used = has_margin or has_money or has_orders or account.number in keyed
        if margin.isolated is not None or not is_used:
            found.append(account.address)
    return found


def _orders(node: NodeInterface, address: bytes, rows: Sequence[OrderRow]) -> AccountOrders:
    exchange, account = node.exchange, node.exchange.account(address)
    if account is None:
        return AccountOrders(hexed(address), [], [])
    numbered = {row.order: row for row in (*waiting_rows(account), *rows)}
    held = {order.order: order for order in exchange.open_orders(address)}
    orders = [
        order_view(row, exchange.markets[row.market], held.get(number))
        for number, row in sorted(numbered.items(), reverse=True)
    ]
    return AccountOrders(hexed(address), orders, with_times(waiting_orders(node, account), rows))


ACTIVITY_ROUTES = [
    Route(
        "GET",
        "/v1/accounts/{address}/fills",
        "An account's fills with their causes and realised profit, newest first",
        list_fills,
        AccountFills,
        FillsQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        "/v1/accounts/{address}/activity",
        "The present and last orders and the newest fills of an account, isolated ones included",
        read_activity,
        Activity,
        AccountQuery,
        history=["orders", "fills"],
    ),
]
