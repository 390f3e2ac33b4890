"""Spot orders: placing, finding, cancelling and replacing them."""

import math
from collections.abc import Awaitable, Callable
from dataclasses import replace
from functools import partial
from typing import Literal

from outcry.connector.account.orders import Order
from outcry.connector.api import Api, Json, Natural, Parameters, Stamp, missing
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol
from outcry.connector.trading import views
from outcry.connector.trading.context import AccountContext
from outcry.connector.trading.history import fills_of
from outcry.connector.trading.new_orders import ClientId, SpotOrder
from outcry.exchange.types.actions import Action
from outcry.primitives.faults import RemoteFault

API = Api()

_NEW_ORDER = Parameters(SpotOrder)


@API.signed("POST /api/v3/order", method="order.place")
async def place(context: AccountContext, stamp: Stamp, /, **given: str) -> Json:
    new = _read(context, given)
    request = new.request(stamp)
    return await _place(
        context, new, request, partial(context.action_for, new.symbol, request, stamp)
    )


@API.signed("POST /api/v3/order/test", method="order.test")
async def check(context: AccountContext, stamp: Stamp, /, **given: str) -> Json:
    _read(context, given).request(stamp)
    return {}


@API.signed("GET /api/v3/order", method="order.status")
async def query(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    return views.spot_order(*await context.find(symbol, order_id, orig_client_order_id))


@API.signed("GET /api/v3/openOrders", method="openOrders.status")
async def open_orders(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return [views.spot_order(*listed) for listed in await context.open_orders(symbol)]


@API.signed("DELETE /api/v3/order", method="order.cancel")
async def cancel(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    listed = await context.find(symbol, order_id, orig_client_order_id, Code.UNKNOWN_ORDER)
    return _cancelled(symbol, await context.cancel(*listed))


@API.signed("DELETE /api/v3/openOrders", method="openOrders.cancelAll")
async def cancel_all(context: AccountContext, *, symbol: Symbol) -> list[Json]:
    orders = await context.cancel_all(await context.open_orders(symbol))
    return [_cancelled(symbol, order) for order in orders]


@API.signed("POST /api/v3/order/cancelReplace", method="order.cancelReplace")
async def cancel_replace(
    context: AccountContext,
    stamp: Stamp,
    /,
    *,
    cancel_replace_mode: Literal["STOP_ON_FAILURE", "ALLOW_FAILURE"],
    cancel_order_id: Natural | None = None,
    cancel_orig_client_order_id: ClientId | None = None,
    **given: str,
) -> Json:
    """Cancel one order, and in a later block place another."""
    new = _read(context, given)
    symbol, request = new.symbol, new.request(stamp)
    if cancel_order_id is None and cancel_orig_client_order_id is None:
        raise missing("cancelOrderId")
    if not (earlier := await context.sender.earlier(symbol, request)):
        await context.action_for(symbol, request, stamp)  # if that fails, the old order stays
    build = partial(context.action_for, symbol, request, replace(stamp, until_ms=math.inf))
    result: Json = {"newOrderResult": "NOT_ATTEMPTED", "newOrderResponse": None}
    try:
        names = cancel_order_id, cancel_orig_client_order_id
        _, old = await context.find(symbol, *names, Code.UNKNOWN_ORDER)
        if earlier and earlier.number == old.number:
            raise ApiError(Code.DUPLICATE_ORDER)
        if not (earlier and old.end == "cancelled"):  # else this is a retry
            old = await context.cancel(symbol, old)
        result |= {"cancelResult": "SUCCESS", "cancelResponse": _cancelled(symbol, old)}
    except ApiError as error:
        result |= {"cancelResult": "FAILURE", "cancelResponse": _failure(error)}
    if result["cancelResult"] == "SUCCESS" or cancel_replace_mode == "ALLOW_FAILURE":
        try:
            placed = await _place(context, new, request, build)
            result |= {"newOrderResult": "SUCCESS", "newOrderResponse": placed}
        except ApiError as error:
            result |= {"newOrderResult": "FAILURE", "newOrderResponse": _failure(error)}
    done = [result[step] == "SUCCESS" for step in ("cancelResult", "newOrderResult")]
    if all(done):
        return result
    raise ApiError(Code.REPLACE_PARTLY_FAILED if any(done) else Code.REPLACE_FAILED, data=result)


def _read(context: AccountContext, given: dict[str, str]) -> SpotOrder:
    return SpotOrder(**_NEW_ORDER.read(given, context.symbols))


async def _place(
    context: AccountContext, new: SpotOrder, request: Order, build: Callable[[], Awaitable[Action]]
) -> Json:
    symbol = new.symbol
    order, fills = await context.sender.place(symbol, request, build)
    shown = views.spot_order(symbol, order) | {"transactTime": order.time_ms}
    if new.new_order_resp_type != "FULL":
        return shown
    try:
        fills = fills or await fills_of(context, order)
    except (RemoteFault, ApiError):  # any other error would say that nothing was placed
        raise ApiError(Code.OUTCOME_UNKNOWN) from None
    listed = [views.fill_terms(symbol, fill) | {"tradeId": fill.number} for fill in fills]
    return shown | {"fills": listed}


def _cancelled(symbol: Symbol, order: Order) -> Json:
    shown = views.spot_order(symbol, order)
    return shown | {"origClientOrderId": shown["clientOrderId"], "transactTime": order.updated_ms}


def _failure(error: ApiError) -> Json:
    """Show the error of one step, but raise one that leaves its outcome unknown."""
    if error.code is Code.OUTCOME_UNKNOWN:
        raise error
    return error.body()
