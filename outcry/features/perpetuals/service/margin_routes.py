"""Routes about an account's margin: its positions, its history, and what an order would need."""

from typing import Final

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.exchange import Exchange
from outcry.exchange.types.actions import Lifetime, Place, Reduce, SelfTrade, Side
from outcry.exchange.types.genesis import margin_token
from outcry.exchange.types.subaccounts import SUBACCOUNTS_PER_OWNER_MAX, subaccount_address
from outcry.features.perpetuals.rules.views import MarginView as Margin
from outcry.features.perpetuals.rules.views import PositionView as Position
from outcry.features.perpetuals.service.market_routes import perpetual_id, perpetuals_of
from outcry.features.perpetuals.service.tables import (
    ENTRIES_IN_MARKET,
    ENTRIES_OF_ACCOUNT,
    MarginEntryRow,
)
from outcry.features.perpetuals.types import queries, responses
from outcry.features.perpetuals.types.errors import PositionTooLarge
from outcry.features.perpetuals.types.queries import MarginHistoryQuery, PreviewQuery
from outcry.node.api.reasons import in_decimals
from outcry.node.api.refusals import action_refusal
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import side_text
from outcry.node.api.texts import hexed, unhexed
from outcry.primitives.codec import AMOUNT_MAX
from outcry.storage import MARGIN_TOKEN

_SIDES: Final = {"buy": Side.BUY, "sell": Side.SELL}


def own_margins(exchange: Exchange, address: bytes) -> responses.OwnMargins:
    """After the newest block. Errors: `NotPerpetual`, `UnknownAccount`."""
    found = perpetuals_of(exchange).margins(address)
    return responses.OwnMargins([_margin(exchange, item, address) for item in found])


def _token(exchange: Exchange) -> int:
    token = margin_token(exchange.genesis)
    assert token is not None, "nobody has margin in a network without it"
    return token


def _number(exchange: Exchange, address: bytes, asker: bytes) -> int:
    """That of an account; in a preview also of a subaccount that `asker` would open."""
    account = exchange.accounts.get(address)
    if account is not None:
        return account.number
    numbers = range(SUBACCOUNTS_PER_OWNER_MAX, 0, -1)
    return next(
        one for one in numbers if subaccount_address(exchange.network, asker, one) == address
    )


def _margin(exchange: Exchange, found: Margin, asker: bytes) -> responses.MarginView:
    markets, tokens = exchange.markets, exchange.genesis.tokens
    return responses.MarginView(
        address=hexed(found.address),
        subaccount=_number(exchange, found.address, asker),
        height=exchange.height,
        token=_token(exchange),
        isolated=None if found.isolated is None else markets[found.isolated].symbol,
        cash=found.cash,
        value=found.value,
        equity=found.equity,
        initial=found.initial,
        maintenance=found.maintenance,
        free=found.free,
        withdrawable=found.withdrawable,
        health=found.health,
        positions=[_position(item, markets[item.market].symbol) for item in found.positions],
        collateral=[
            responses.PostedView(
                item.token, tokens[item.token].symbol, item.units, item.worth, item.withdrawable
            )
            for item in found.posted
        ],
        backstops=[
            backstop_view(
                item.source,
                item.order,
                item.request,
                item.left,
                markets[item.request.market].symbol,
            )
            for item in found.backstops
        ],
        leverage={markets[market].symbol: times for market, times in found.leverage.items()},
    )


def _position(found: Position, symbol: str) -> responses.PositionView:
    return responses.PositionView(
        market=symbol,
        size=found.size,
        cost=found.cost,
        mark=found.mark,
        profit=found.profit,
        realised=found.realised,
        funding=found.funding,
        leverage=found.leverage,
        maintenance=found.maintenance,
        liquidation_price=found.liquidation_price,
    )


def backstop_view(
    source: bytes, order: int, request: Place, left: int, symbol: str
) -> responses.BackstopView:
    """A backstop offer that has `left` lots; `symbol` is its market's."""
    return responses.BackstopView(
        envelope=hexed(source),
        order=order,
        market=symbol,
        side=side_text(request.side),
        price=request.price,
        size=request.size,
        remaining=left,
        client_id=request.client_id,
    )


def _entry(exchange: Exchange, row: MarginEntryRow) -> responses.MarginEntryView:
    return responses.MarginEntryView(
        number=row.position,
        time_ms=row.time_ms,
        height=row.height,
        kind=row.kind,
        market=None if row.market is None else exchange.markets[row.market].symbol,
        size=row.size,
        price=row.price,
        token=_token(exchange) if row.token == MARGIN_TOKEN else row.token,
        units=row.units,
        fee=row.fee,
    )


def _check_figures(after: Margin) -> None:
    """Raise `PositionTooLarge` if an amount is too large for an API response."""
    sums = after.cash, after.value, after.equity, after.initial, after.free
    if max(map(abs, (*sums, *(item.cost for item in after.positions)))) > AMOUNT_MAX:
        raise PositionTooLarge(f"the order is worth more than {AMOUNT_MAX} units; make it smaller")


async def read_margins(call: Call[AccountQuery, Nothing]) -> responses.OwnMargins:
    """The margins of an account and its isolated subaccounts.

    To be warned of a liquidation, subscribe to the channel `margin` and watch `health`.

    Errors: `NotPerpetual`, `UnknownAccount`.
    """
    return own_margins(call.node.exchange, unhexed(call.parameters.address))


async def list_margin_entries(call: Call[MarginHistoryQuery, Nothing]) -> responses.MarginHistory:
    """A page of an account's margin history.

    Funding appears when it is settled for the account, which can be many instalments at once.

    Errors: `NotPerpetual` and `UnknownMarket`, for a `market`. An account without entries has
    none; that is no error.
    """
    query, node = call.parameters, call.node
    market = None if query.market is None else perpetual_id(node.exchange, query.market)
    address = unhexed(query.address)
    by = ENTRIES_OF_ACCOUNT if market is None else ENTRIES_IN_MARKET
    prefix = (address,) if market is None else (address, market)
    rows = await call.read_page(node.index.page, by, prefix)
    return responses.MarginHistory([_entry(node.exchange, row) for row in rows])


async def read_preview(call: Call[PreviewQuery, Nothing]) -> responses.PreviewView:
    """Preview an account's margin after an order.

    This assumes that the order is filled whole, and places nothing. If the order would be refused,
    the answer has that `refusal` beside the figures. The route itself refuses only if there are no
    figures, such as before a market's first price.

    Errors: `NotPerpetual`, `UnknownMarket`, `UnknownAccount`, `PriceUncertain`,
    `LeverageTooHigh`, `PositionTooLarge`; if isolated `IsolationRefused`, `InsufficientFunds`.
    """
    query, exchange = call.parameters, call.node.exchange
    address = unhexed(query.address)
    kind = Reduce if query.reduce_only == "true" else Place
    lifetime = Lifetime.GTC if query.price else Lifetime.IOC
    request = perpetual_id(exchange, query.market), _SIDES[query.side], query.price, query.size
    order = kind(*request, lifetime, SelfTrade.CANCEL_RESTING, "")
    found = perpetuals_of(exchange).preview(address, order, query.leverage or 0, query.isolated)
    _check_figures(found.after)
    refusal = in_decimals(call.node, action_refusal(*found.refusal)) if found.refusal else None
    after = _margin(exchange, found.after, address)
    return responses.PreviewView(
        query.market, found.price, found.fee, found.needed, after, refusal, found.note
    )


ROUTES = [
    Route.of(queries.MARGINS, read_margins),
    Route.of(queries.MARGIN_ENTRIES, list_margin_entries, history=["fills"]),
    Route.of(queries.PREVIEW, read_preview),
]
