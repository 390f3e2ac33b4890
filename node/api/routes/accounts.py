"""Routes about one account: balances, keys, orders, trades, withdrawals, proof."""

from functools import partial
from typing import Annotated, Final, Literal

import msgspec

from outcry.answers.accounts import (
    AccountView,
    AllowanceView,
    OwnAccounts,
    ProofView,
    SignedProofView,
)
from outcry.answers.orders import (
    OfferList,
    Orders,
    OrderView,
    OwnTrades,
    OwnTradeView,
    ParentOrders,
    PrivateTrades,
    WaitingOrders,
)
from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, GivenSymbol, Limit
from outcry.answers.queries import Nothing
from outcry.answers.settlement import Claims, WithdrawalWait
from outcry.exchange import Exchange
from outcry.exchange import OrderView as OpenOrder
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Market
from outcry.node.api.route import Call, Route, if_open
from outcry.node.api.routes.account_state import (
    account_proof,
    account_view,
    known_account,
    parent_orders,
    signed_proof,
    waiting_orders,
)
from outcry.node.api.routes.allowances import read_allowance
from outcry.node.api.routes.markets import market_id, quote_units, side_text
from outcry.node.api.routes.offers import offers, private_trade
from outcry.node.api.routes.withdrawal_waits import WithdrawalQuery, read_withdrawal_wait
from outcry.node.api.texts import hexed, unhexed
from outcry.node.settlement.claims import WITHDRAWALS_ITEMS_MAX, Page
from outcry.storage import OrderRow, TradeRow
from outcry.storage.faults import HISTORY_FAILURES

ORDERS: Final = 100


class OrdersQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects orders; "history" includes those that ended outside the books, such as stops."""

    address: GivenHex20
    status: Literal["open", "all", "history"] = "open"
    market: GivenSymbol | None = None
    limit: Limit = ORDERS
    before: GivenNumber | None = None


class PrivateTradesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    limit: Limit = ORDERS
    before: GivenNumber | None = None


class OwnTradesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    market: GivenSymbol
    limit: Limit = ORDERS
    before: GivenNumber | None = None


class OffersQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects offers; with `before`, only those that were made to the account."""

    address: GivenHex20
    before: GivenNumber | None = None


class ClaimsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects claims: a page with `limit`, `before` or `dust`, and an overview without any."""

    address: GivenHex20
    limit: Annotated[int, msgspec.Meta(ge=1, le=WITHDRAWALS_ITEMS_MAX)] | None = None
    before: GivenNumber | None = None
    dust: Literal["true", "false"] | None = None


async def read_account(call: Call[AccountQuery, Nothing]) -> AccountView:
    """One account, by its address. Errors: `UnknownAccount`."""
    return known_account(call.node, unhexed(call.parameters.address))


async def list_accounts(call: Call[AccountQuery, Nothing]) -> OwnAccounts:
    """An owner without accounts has none; that is no error."""
    found = call.node.exchange.accounts_of(unhexed(call.parameters.address))
    return OwnAccounts([account_view(call.node, account) for account in found])


async def list_orders(call: Call[OrdersQuery, Nothing]) -> Orders:
    """A page of an account's orders.

    Errors: `UnknownMarket`. An account without orders has none; that is no error.
    """
    query, node = call.parameters, call.node
    market = None if query.market is None else market_id(node.exchange, query.market)
    address, status = unhexed(query.address), None if query.status == "all" else query.status
    page = partial(node.index.orders, limit=query.limit, before=query.before)
    try:
        rows = await call.services.read(page, address, market, status)
    except HISTORY_FAILURES:
        rows = _rows_from_books(node.exchange, address, market)
        if status != "open" or query.before is not None or len(rows) > query.limit:
            raise
    markets = node.exchange.markets
    held = {order.order: order for order in node.exchange.open_orders(address)}
    return Orders([order_view(row, markets[row.market], held.get(row.order)) for row in rows])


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


async def list_waiting_orders(call: Call[AccountQuery, Nothing]) -> WaitingOrders:
    """An account that nobody knows has none; that is no error."""
    account = call.node.exchange.account(unhexed(call.parameters.address))
    return WaitingOrders([] if account is None else waiting_orders(call.node, account))


async def list_parent_orders(call: Call[AccountQuery, Nothing]) -> ParentOrders:
    """An account that nobody knows has none; that is no error."""
    account = call.node.exchange.account(unhexed(call.parameters.address))
    return ParentOrders([] if account is None else parent_orders(call.node, account))


async def list_offers(call: Call[OffersQuery, Nothing]) -> OfferList:
    """An account that nobody knows may have some made to it."""
    return offers(call.node, unhexed(call.parameters.address), call.parameters.before)


async def list_private_trades(call: Call[PrivateTradesQuery, Nothing]) -> PrivateTrades:
    """An account without any has none; that is no error."""
    query, node = call.parameters, call.node
    address, markets = unhexed(query.address), node.exchange.markets
    rows = await call.services.read(node.index.private_trades, address, query.limit, query.before)
    return PrivateTrades([private_trade(row, markets[row.market].symbol, address) for row in rows])


async def list_own_trades(call: Call[OwnTradesQuery, Nothing]) -> OwnTrades:
    """A page of an account's trades in one market. Errors: `UnknownMarket`."""
    query, node = call.parameters, call.node
    address, market = unhexed(query.address), market_id(node.exchange, query.market)
    rows = await call.services.read(
        node.index.account_trades, address, market, query.limit, query.before
    )
    return OwnTrades(query.market, [own_trade_view(row, address) for row in rows])


async def list_claims(call: Call[ClaimsQuery, Nothing]) -> Claims:
    """An account's withdrawals. Errors: `ChainFault` while the EVM chain does not answer."""
    query = call.parameters
    page = Page(query.limit or WITHDRAWALS_ITEMS_MAX, query.before, query.dust != "false")
    is_overview = query == ClaimsQuery(query.address)
    return await call.node.withdrawals(unhexed(query.address), None if is_overview else page)


async def read_proof(call: Call[AccountQuery, Nothing]) -> ProofView:
    """An account's Merkle proof. Errors: `UnknownAccount`."""
    return account_proof(call.node, unhexed(call.parameters.address))


async def read_signed_proof(call: Call[AccountQuery, Nothing]) -> SignedProofView:
    """An account's Merkle proof with the validators' signatures. Errors: `UnknownAccount`."""
    return await signed_proof(call.node, unhexed(call.parameters.address))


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
    )


def own_trade_view(row: TradeRow, address: bytes) -> OwnTradeView:
    """A trade from the side of the account at `address`."""
    takes, side = row.taker_account == address, Side(row.side)
    return OwnTradeView(
        number=row.number,
        time_ms=row.time_ms,
        height=row.height,
        price=row.price,
        size=row.size,
        side=side_text(side if takes else side.opposite),
        role="taker" if takes else "maker",
        order=row.taker_order if takes else row.maker_order,
        fee=row.taker_fee if takes else row.maker_fee,
    )


_ACCOUNT = "/v1/accounts/{address}"
ACCOUNT_ROUTES = [
    Route(
        "GET",
        _ACCOUNT,
        "An account with its balances and keys",
        read_account,
        AccountView,
        AccountQuery,
    ),
    Route(
        "GET",
        "/v1/owners/{address}/accounts",
        "All accounts of an owner",
        list_accounts,
        OwnAccounts,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/allowance",
        "The allowance of work of an account's owner",
        read_allowance,
        AllowanceView,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/withdrawal-wait",
        "How long a withdrawal would wait, and its token's daily limit",
        read_withdrawal_wait,
        WithdrawalWait,
        WithdrawalQuery,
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
    Route(
        "GET",
        _ACCOUNT + "/offers",
        "Private offers from and to an account, oldest first",
        list_offers,
        OfferList,
        OffersQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/private-trades",
        "Trades of an account outside the book, newest first",
        list_private_trades,
        PrivateTrades,
        PrivateTradesQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        _ACCOUNT + "/trades",
        "An account's trades in a market, newest first",
        list_own_trades,
        OwnTrades,
        OwnTradesQuery,
        history=["fills"],
    ),
    Route(
        "GET",
        _ACCOUNT + "/withdrawals",
        "Withdrawals of an account with their proofs, newest first",
        list_claims,
        Claims,
        ClaimsQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/proof",
        "A Merkle proof of an account for the newest state root",
        read_proof,
        ProofView,
        AccountQuery,
    ),
    Route(
        "GET",
        _ACCOUNT + "/signed-proof",
        "A Merkle proof of an account for a state root that validators signed",
        read_signed_proof,
        SignedProofView,
        AccountQuery,
    ),
]
