"""Routes about proven markets, and about an owner's accounts, orders and history in them."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple, TypeVar

from msgspec.structs import asdict, replace

from outcry.answers.markets import Candles, StatisticsView
from outcry.answers.queries import Nothing
from outcry.features.proven.service import candles, history, tables, views
from outcry.features.proven.service.duties.routes import EXIT_KEY_ROUTE
from outcry.features.proven.service.duties.sharing import SNAPSHOT_PIN
from outcry.features.proven.service.faults import UnknownProvenOrder
from outcry.features.proven.types import queries, responses
from outcry.node.api.route import Call, Route, if_open
from outcry.node.api.routes.markets import candle_views
from outcry.node.api.routes.statistics import statistics_view
from outcry.node.api.texts import unhexed
from outcry.primitives.ipfs.cid import to_text
from outcry.storage import day_start
from outcry.storage.tables import TableIndex

SHOWN_FILLS_MAX: Final = 1_000  # of one order; older ones are only in its owner's history

T = TypeVar("T")
Row = TypeVar("Row", bound=NamedTuple)


async def read_proven(call: Call[Nothing, Nothing]) -> responses.ProvenStatus:
    """The state that the validators operate. If there is none, that is no error.

    Each of the `earlier` states has the `height` up to which rows of the history are its own.
    Accounts and single orders are always those of the present state. If none is operated, owners
    have empty lists, and books and trades are refused with E787. A proven market can have the
    symbol of a signed one, but shares no route or channel with it.

    A `block` is a serial, which is never used again. An `order` is its rank, `fence * 2^32 +
    number`, which can exceed 2^53. Tokens go by their ids in `GET /v1/tokens`. Each trade, fill and
    movement has the `state` of its block: `matched`, `committed`, `proved`, `final` or `void`. To
    follow states, ask again whenever the channel `proven` has an update.

    The owner's channel `account` has `proven_placed`, `proven_filled`, `proven_closed`,
    `proven_moved`, `proven_key_set` and `proven_voided` as events of the type `other`. The `orders`
    of the last are one text, separated by commas. If the terms do not list a `token`, that field is
    left out.
    """
    pin = await call.services.read(call.node.index.pins.get, SNAPSHOT_PIN)
    async with call.services.allowance.computing_depth(call.client):
        status = views.status_view(call.node.exchange, call.node.time_ms())
    return replace(status, snapshot=None if pin is None else to_text(pin.root))


async def read_proven_book(call: Call[queries.ProvenBookQuery, Nothing]) -> responses.ProvenBook:
    """The best levels of a market. Errors: `NoProvenState`, `UnknownMarket`."""
    query = call.parameters
    views.find_market(call.node.exchange, query.symbol)
    async with call.services.allowance.computing_depth(call.client):
        return views.book_view(call.node.exchange, query.symbol, query.depth)


async def list_proven_trades(
    call: Call[queries.ProvenTradesQuery, Nothing],
) -> responses.ProvenTrades:
    """A page of a market's trades. Errors: `NoProvenState`, `UnknownMarket`."""
    query = call.parameters
    views.find_market(call.node.exchange, query.symbol)
    rows = await _page(call, tables.TRADES_OF_MARKET, query.symbol)
    return history.trades_view(query.symbol, rows)


async def list_proven_candles(call: Call[queries.ProvenCandlesQuery, Nothing]) -> Candles:
    """A page of a market's candles. Errors: `NoProvenState`, `UnknownMarket`.

    A trade counts once it is matched, also if it becomes void. Trades that the node recorded under
    release 0.3 are missing, and a market that gets another lot or tick begins anew.
    """
    query = call.parameters
    market = views.find_market(call.node.exchange, query.symbol)
    page = query.interval, query.limit, query.to
    rows = await _read(call, candles.newest_candles, call.node.index, market, *page)
    return Candles(query.symbol, query.interval, candle_views(rows, market))


async def read_proven_statistics(
    call: Call[queries.ProvenStatisticsQuery, Nothing],
) -> StatisticsView:
    """A market's last 24 hours. Errors: `NoProvenState`, `UnknownMarket`."""
    exchange, symbol = call.node.exchange, call.parameters.symbol
    market, now_ms = views.find_market(exchange, symbol), exchange.time_ms
    book = views.book_view(exchange, symbol, 1)
    day = await _read(call, candles.day_or_last_price, call.node.index, market, now_ms)
    return statistics_view(market, day_start(now_ms), day, book.bids, book.asks)


async def list_proven_accounts(
    call: Call[queries.ProvenAccountsQuery, Nothing],
) -> responses.ProvenAccounts:
    """A page of an owner's accounts. An unknown owner has none; that is no error.

    If the state is `closed`, balances stay listed even after you have taken them out.
    """
    query, exchange = call.parameters, call.node.exchange
    async with call.services.allowance.computing_depth(call.client):
        ledger, end = views.ledger_of(exchange), query.offset + query.limit
        if ledger is None or not (owned := ledger.accounts.get(unhexed(query.address))):
            return responses.ProvenAccounts(exchange.height, [], None)
        page = views.account_views(ledger, owned[query.offset : end])
        return responses.ProvenAccounts(exchange.height, page, end if end < len(owned) else None)


async def list_proven_orders(
    call: Call[queries.ProvenOrdersQuery, Nothing],
) -> responses.ProvenOrders:
    """A page of an owner's orders.

    A node that has joined from a snapshot lists the orders that were open then with a `time_ms` of
    0. It lacks their earlier fills, and counts those as `filled` even if the order becomes `void`.
    """
    query = call.parameters
    rows = await _page(call, tables.ORDERS_OF_OWNER[query.status], unhexed(query.address))
    return responses.ProvenOrders([history.order_view(row) for row in rows])


async def read_proven_order(
    call: Call[queries.ProvenOrderQuery, Nothing],
) -> responses.ProvenOrderDetail:
    """An order, and its fills as of the same or a later block. Errors: `UnknownProvenOrder`."""
    account, rank = call.parameters.state_account, call.parameters.order
    key = tables.indexed_account(account, len(views.earlier_states(call.node.exchange))), rank
    order = await _read(call, call.node.index.find, tables.ORDERS_BY_RANK, key)
    if order is None:
        raise UnknownProvenOrder(f"this node knows no order {rank} of the proven account {account}")
    rows = await call.services.read(
        call.node.index.page, tables.FILLS_OF_ORDER, key, SHOWN_FILLS_MAX
    )
    fills = [history.fill_view(row) for row in rows]
    return responses.ProvenOrderDetail(**asdict(history.order_view(order)), fills=fills)


async def list_proven_entries(
    call: Call[queries.ProvenHistoryQuery, Nothing],
) -> responses.ProvenHistory:
    """A page of an owner's fills and movements."""
    query = call.parameters
    rows = await _page(call, tables.ENTRIES_OF_OWNER[query.only], unhexed(query.address))
    return responses.ProvenHistory([history.entry_view(row) for row in rows])


async def _page(call: Call[Any, Nothing], by: TableIndex[Row], key: str | bytes) -> list[Row]:
    """Like `_read`, for the page that the parameters select."""
    await call.services.wait_recorded(call.node.exchange.height)
    return await call.read_page(call.node.index.page, by, (key,))


async def _read(call: Call[Any, Nothing], query: Callable[..., T], *arguments: object) -> T:
    """Read the index once it is as new as any status or balance that the client has seen."""
    await call.services.wait_recorded(call.node.exchange.height)
    return await call.services.read(query, *arguments)


ROUTES = [
    Route.of(queries.STATUS, read_proven),
    Route.of(queries.BOOK, read_proven_book),
    Route.of(queries.TRADES, list_proven_trades, history=["fills"]),
    Route.of(queries.CANDLES, list_proven_candles, history=["candles"]),
    Route.of(queries.STATISTICS, read_proven_statistics, history=["candles"]),
    Route.of(queries.ACCOUNTS, list_proven_accounts),
    Route.of(queries.ORDERS, list_proven_orders, history=["orders"], is_complete=if_open),
    Route.of(queries.ORDER, read_proven_order, history=["orders", "fills"]),
    Route.of(queries.HISTORY, list_proven_entries, history=["fills"]),
    EXIT_KEY_ROUTE,
]
