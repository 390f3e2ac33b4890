"""Futures orders. Stops are *algo orders* until they are triggered, with routes of their own."""

from collections.abc import Awaitable
from functools import partial
from typing import Annotated, Any, Literal, get_args

import msgspec

from outcry.connector.account.orders import Order
from outcry.connector.api import Api, Json, Natural, Parameters, Stamp
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol
from outcry.connector.trading import new_orders, views
from outcry.connector.trading.context import AccountContext, Listed
from outcry.connector.trading.new_orders import AlgoOrder, ClientId, FuturesOrder, Numeral
from outcry.exchange.types.actions import ACTIONS_ITEMS_MAX, SWITCH_MS_MAX, Replace

API = Api()

_BATCH = msgspec.Meta(min_length=1, max_length=ACTIONS_ITEMS_MAX)
_NEW_ORDER, _NEW_ALGO_ORDER = Parameters(FuturesOrder), Parameters(AlgoOrder)
_ALL_CANCELLED = {"code": 200, "msg": "The operation of cancel all open order is done."}

Batch = Annotated[list[dict[str, Any]], _BATCH]


@API.signed("POST /fapi/v1/order", method="order.place")
async def place(context: AccountContext, stamp: Stamp, /, **given: Any) -> Json:
    return views.futures_order(*await _place(context, stamp, _read(context, given)))


@API.signed("POST /fapi/v1/order/test")
async def check(context: AccountContext, stamp: Stamp, /, **given: Any) -> Json:
    _read(context, given).request(stamp)
    return {}


@API.signed("GET /fapi/v1/order", method="order.status")
async def query(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    order = await _find(context, symbol, order_id, orig_client_order_id, Code.NO_SUCH_ORDER)
    return views.futures_order(symbol, order)


@API.signed("GET /fapi/v1/openOrder")
async def query_open(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    order = await _find(context, symbol, order_id, orig_client_order_id, Code.NO_SUCH_ORDER)
    if order.end:
        raise ApiError(Code.NO_SUCH_ORDER)
    return views.futures_order(symbol, order)


@API.signed("GET /fapi/v1/openOrders")
async def open_orders(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return [views.futures_order(*one) for one in await _open(context, symbol, is_algo=False)]


@API.signed("PUT /fapi/v1/order", method="order.modify")
async def modify(
    context: AccountContext,
    stamp: Stamp,
    *,
    symbol: Symbol,
    side: new_orders.SideName,
    quantity: Numeral,
    price: Numeral,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    """Amend a limit order. The quantity includes what is filled, so a retry trades no more."""
    terms = new_orders.ticks_of(symbol, price), new_orders.lots_of(symbol, quantity)
    order = await _find(context, symbol, order_id, orig_client_order_id, Code.NO_SUCH_ORDER)
    if order.end:
        raise ApiError(Code.NO_SUCH_ORDER)
    if order.side != side.lower():
        raise ApiError(Code.BAD_PARAMETER, "The side of an order cannot be changed.")
    modes = order.lifetime == "post_only", new_orders.self_trade_of(order)
    action = Replace(symbol.grid.market, order.client_id or order.current, *terms, *modes)
    return views.futures_order(symbol, await context.sender.amend(symbol, order, action, stamp))


_AMENDMENT = Parameters(modify)


@API.signed("DELETE /fapi/v1/order", method="order.cancel")
async def cancel(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id: Natural | None = None,
    orig_client_order_id: ClientId | None = None,
) -> Json:
    order = await _find(context, symbol, order_id, orig_client_order_id, Code.UNKNOWN_ORDER)
    return views.futures_order(symbol, await context.cancel(symbol, order))


@API.signed("DELETE /fapi/v1/allOpenOrders")
async def cancel_all(context: AccountContext, *, symbol: Symbol) -> Json:
    await context.cancel_all(await _open(context, symbol, is_algo=False))
    return _ALL_CANCELLED


@API.signed("POST /fapi/v1/countdownCancelAll")
async def count_down(
    context: AccountContext,
    *,
    symbol: Symbol,
    countdown_time: Annotated[int, msgspec.Meta(ge=0, le=SWITCH_MS_MAX)],
) -> Json:
    if countdown_time and not context.switch.silence_s:
        words = "A countdown would die with the connector: start that with --cancel-after."
        raise ApiError(Code.UNSUPPORTED, words)
    context.switch.count_down(symbol.grid.market, countdown_time / 1_000)
    return {"symbol": symbol.name, "countdownTime": str(countdown_time)}


# Batches


@API.signed("POST /fapi/v1/batchOrders")
async def place_batch(context: AccountContext, stamp: Stamp, *, batch_orders: Batch) -> list[Json]:
    def place_item(index: int) -> Awaitable[Json]:
        return place(context, stamp.of_item(index), **batch_orders[index])

    return _shown(await context.each(place_item, range(len(batch_orders))))


@API.signed("PUT /fapi/v1/batchOrders")
async def modify_batch(context: AccountContext, stamp: Stamp, *, batch_orders: Batch) -> list[Json]:
    def modify_item(index: int) -> Awaitable[Json]:
        arguments = _AMENDMENT.read(batch_orders[index], context.symbols)
        return modify(context, stamp.of_item(index), **arguments)

    return _shown(await context.each(modify_item, range(len(batch_orders))))


@API.signed("DELETE /fapi/v1/batchOrders")
async def cancel_batch(
    context: AccountContext,
    *,
    symbol: Symbol,
    order_id_list: Annotated[list[Natural], _BATCH] | None = None,
    orig_client_order_id_list: Annotated[list[ClientId], _BATCH] | None = None,
) -> list[Json]:
    if (order_id_list is None) == (orig_client_order_id_list is None):
        raise ApiError(Code.BAD_COMBINATION)
    names: list[Json] = [{"order_id": number} for number in order_id_list or ()]
    names += [{"orig_client_order_id": name} for name in orig_client_order_id_list or ()]
    return _shown(await context.each(lambda name: cancel(context, symbol=symbol, **name), names))


# Algo orders


@API.signed("POST /fapi/v1/algoOrder", method="algoOrder.place")
async def place_algo(context: AccountContext, stamp: Stamp, /, **given: Any) -> Json:
    new = AlgoOrder(**_NEW_ALGO_ORDER.read(given, context.symbols))
    return views.algo_order(*await _place(context, stamp, new))


@API.signed("GET /fapi/v1/algoOrder")
async def query_algo(
    context: AccountContext,
    *,
    symbol: Symbol | None = None,
    algo_id: Natural | None = None,
    client_algo_id: ClientId | None = None,
) -> Json:
    symbol, order = await context.find(symbol, algo_id, client_algo_id)
    if not order.trigger:
        raise ApiError(Code.NO_SUCH_ORDER)
    return views.algo_order(symbol, order)


@API.signed("GET /fapi/v1/openAlgoOrders")
async def open_algo_orders(
    context: AccountContext,
    *,
    symbol: Symbol | None = None,
    algo_id: Natural | None = None,
    algo_type: Literal["CONDITIONAL"] = "CONDITIONAL",
) -> list[Json]:
    shown = [views.algo_order(*one) for one in await _open(context, symbol, is_algo=True)]
    return [it for it in shown if it["algoType"] == algo_type and algo_id in (None, it["algoId"])]


@API.signed("DELETE /fapi/v1/algoOrder", method="algoOrder.cancel")
async def cancel_algo(
    context: AccountContext,
    *,
    symbol: Symbol | None = None,
    algo_id: Natural | None = None,
    client_algo_id: ClientId | None = None,
) -> Json:
    symbol, order = await context.find(symbol, algo_id, client_algo_id, Code.UNKNOWN_ORDER)
    if not order.trigger:
        raise ApiError(Code.UNKNOWN_ORDER)
    shown = views.algo_order(symbol, await context.cancel(symbol, order))
    return shown | {"code": "200", "msg": "success"}


@API.signed("DELETE /fapi/v1/algoOpenOrders")
async def cancel_all_algo(context: AccountContext, *, symbol: Symbol) -> Json:
    await context.cancel_all(await _open(context, symbol, is_algo=True))
    return _ALL_CANCELLED


def _read(context: AccountContext, given: Json) -> FuturesOrder:
    if given.get("type") in get_args(new_orders.StopType):
        raise ApiError(Code.NEEDS_ALGO)
    return FuturesOrder(**_NEW_ORDER.read(given, context.symbols))


async def _place(context: AccountContext, stamp: Stamp, new: FuturesOrder | AlgoOrder) -> Listed:
    symbol, request = new.symbol, new.request(stamp)
    build = partial(context.action_for, symbol, request, stamp)
    order, _ = await context.sender.place(symbol, request, build)
    return symbol, order


async def _find(
    context: AccountContext, symbol: Symbol, number: int | None, client_id: str | None, absent: Code
) -> Order:
    _, order = await context.find(symbol, number, client_id, absent)
    if order.is_untriggered:
        raise ApiError(absent)
    return order


async def _open(context: AccountContext, symbol: Symbol | None, *, is_algo: bool) -> list[Listed]:
    return [one for one in await context.open_orders(symbol) if one[1].is_untriggered == is_algo]


def _shown(results: list[Json | ApiError]) -> list[Json]:
    return [result.body() if isinstance(result, ApiError) else result for result in results]
