"""Orders, fills and positions as Binance's responses show them."""

from decimal import Decimal

from outcry.answers.accounts import BalanceView
from outcry.answers.activity import AccountFillView
from outcry.client.amounts import plain, text
from outcry.client.viewer import Viewer
from outcry.connector.account.orders import Order
from outcry.connector.api import Json, now_ms
from outcry.connector.market_data.formats import price, size
from outcry.connector.symbols import Symbol
from outcry.exchange.types.actions import SIZE_LOTS_MAX
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.types.responses import MarginView, PositionView
from outcry.primitives.amounts import to_tokens
from outcry.primitives.codec import AMOUNT_MAX

AVERAGE_PLACES = 12
SUCCESS = {"code": 200, "msg": "success"}

_ENDS = {"filled": "FILLED", "cancelled": "CANCELED", "replaced": "CANCELED"}
_TIMES_IN_FORCE = {"ioc": "IOC", "fok": "FOK"}


def status(order: Order) -> str:
    if order.end:
        return _ENDS.get(order.end, "EXPIRED")
    return "PARTIALLY_FILLED" if order.filled else "NEW"


def spot_order(symbol: Symbol, order: Order) -> Json:
    if order.trigger:
        kind = "TAKE_PROFIT" if order.is_take_profit else "STOP_LOSS"
        kind += "_LIMIT" if order.price else ""
    else:
        kind = "LIMIT_MAKER" if order.lifetime == "post_only" else _plain_type(order)
    return _order(symbol, order) | {
        "orderListId": -1,
        "type": kind,
        "cummulativeQuoteQty": text(order.value, symbol.grid.quote),
        "stopPrice": price(symbol, order.trigger),
        "icebergQty": "0",
        "origQuoteOrderQty": text(order.wanted_value, symbol.grid.quote),
        "isWorking": not order.is_untriggered,
        "workingTime": -1 if order.is_untriggered else order.triggered_ms or order.time_ms,
    }


def futures_order(symbol: Symbol, order: Order) -> Json:
    """Show an order in the book. A triggered stop is an ordinary order with the stop's number."""
    return {
        **_order(symbol, order),
        **_futures_terms(order),
        "type": _plain_type(order),
        "origType": _plain_type(order),
        "avgPrice": _average(symbol, order.value, order.filled),
        "cumQty": size(symbol, order.filled),
        "cumQuote": text(order.value, symbol.grid.quote),
        "stopPrice": price(symbol, 0),
    }


def algo_order(symbol: Symbol, order: Order) -> Json:
    if order.triggered_ms:
        state = "FINISHED" if order.end else "TRIGGERED"
    else:
        state = "REJECTED" if order.end in ("refused", "triggered") else status(order)
    kind = "TAKE_PROFIT" if order.is_take_profit else "STOP"
    return {
        **_terms(symbol, order),
        **_futures_terms(order),
        "algoId": order.number,
        "clientAlgoId": order.shown_id,
        "algoType": "CONDITIONAL",
        "algoStatus": state,
        "orderType": kind if order.price else f"{kind}_MARKET",
        "quantity": _quantity(symbol, order),
        "triggerPrice": price(symbol, order.trigger),
        "actualOrderId": str(order.number) if order.triggered_ms else "",
        "actualPrice": _average(symbol, order.value, order.filled),
        "actualQty": size(symbol, order.filled),
        "createTime": order.time_ms,
        "triggerTime": order.triggered_ms,
    }


def fill_terms(symbol: Symbol, fill: AccountFillView) -> Json:
    fee, _, asset = symbol.grid.fee_text(fill.side, fill.fee).partition(" ")
    return {
        "price": price(symbol, fill.price),
        "qty": size(symbol, fill.size),
        "commission": fee,
        "commissionAsset": asset,
    }


def trade(symbol: Symbol, fill: AccountFillView) -> Json:
    """Show a fill of the order whose number is its `origin`."""
    is_buyer, is_maker = fill.side == "buy", fill.role == "maker"
    shared = fill_terms(symbol, fill) | {
        "symbol": symbol.name,
        "id": fill.number,
        "orderId": fill.origin,
        "quoteQty": symbol.grid.value_text(fill.price, fill.size),
        "time": fill.time_ms,
    }
    if not symbol.grid.is_perpetual:
        roles = {"isBuyer": is_buyer, "isMaker": is_maker, "isBestMatch": True}
        return shared | roles | {"orderListId": -1}
    return shared | {
        "side": fill.side.upper(),
        "positionSide": "BOTH",
        "buyer": is_buyer,
        "maker": is_maker,
        "realizedPnl": text(fill.realised or 0, symbol.grid.quote),
        "marginAsset": symbol.grid.quote.symbol,
    }


def balance(viewer: Viewer, held: BalanceView) -> Json:
    token = viewer.known_tokens[held.token]
    free, locked = text(held.free, token), text(held.reserved, token)
    return {"asset": token.symbol, "free": free, "locked": locked}


def position(symbol: Symbol, terms: Terms, margin: MarginView) -> Json:
    """Show the position in a market, or that there is none."""
    leverage = margin.leverage.get(symbol.market, terms.leverage_default)
    flat = PositionView(symbol.market, 0, 0, 0, 0, 0, 0, leverage, 0, None)
    held = next((one for one in margin.positions if one.market == symbol.market), flat)
    quote = symbol.grid.quote
    return {
        "symbol": symbol.name,
        "positionSide": "BOTH",
        "positionAmt": size(symbol, held.size),
        "entryPrice": _average(symbol, held.cost, held.size),
        "markPrice": price(symbol, held.mark),
        "liquidationPrice": price(symbol, held.liquidation_price or 0),
        "notional": text(held.cost + held.profit, quote),
        "unRealizedProfit": text(held.profit, quote),
        "initialMargin": text(initial_margin(held), quote),
        "positionInitialMargin": text(initial_margin(held), quote),
        "maintMargin": text(held.maintenance, quote),
        "leverage": str(leverage),
        "maxNotionalValue": text(notional_max(terms, leverage), quote),
        "marginAsset": quote.symbol,
        "marginType": "cross",
        "isolatedMargin": "0",
        "isolatedWallet": "0",
        "isAutoAddMargin": "false",
        "updateTime": now_ms(),
    }


def wallet_balance(margin: MarginView) -> int:
    """Return the margin without open profit, in units. Collateral counts as what it backs."""
    return margin.cash + margin.equity - margin.value


def initial_margin(held: PositionView) -> int:
    """Return the units that a position needs by its leverage, rounded up, or by its tiers."""
    return max(-(-abs(held.cost + held.profit) // held.leverage), 2 * held.maintenance)


def notional_max(terms: Terms, leverage: int) -> int:
    """Return the value, in units, at which the first tier with less than `leverage` begins."""
    return next((bound for bound, ppm in terms.tiers if ppm * leverage > PPM), AMOUNT_MAX)


def _terms(symbol: Symbol, order: Order) -> Json:
    if order.until_ms and symbol.grid.is_perpetual:
        time_in_force = "GTD"
    elif order.lifetime == "post_only" and symbol.grid.is_perpetual:
        time_in_force = "GTX"
    else:  # Binance calls market orders GTC
        time_in_force = _TIMES_IN_FORCE.get(order.lifetime, "GTC") if order.price else "GTC"
    return {
        "symbol": symbol.name,
        "side": order.side.upper(),
        "price": price(symbol, order.price),
        "timeInForce": time_in_force,
        "selfTradePreventionMode": order.self_trade,
        "updateTime": order.updated_ms,
    }


def _order(symbol: Symbol, order: Order) -> Json:
    return _terms(symbol, order) | {
        "orderId": order.number,
        "clientOrderId": order.shown_id,
        "status": status(order),
        "origQty": _quantity(symbol, order),
        "executedQty": size(symbol, order.filled),
        "time": order.time_ms,
    }


def _futures_terms(order: Order) -> Json:
    return {
        "positionSide": "BOTH",
        "reduceOnly": order.is_reduce_only,
        "closePosition": order.size == SIZE_LOTS_MAX,
        "workingType": "MARK_PRICE",
        "priceMatch": "NONE",
        "priceProtect": False,
        "goodTillDate": order.until_ms,
    }


def _plain_type(order: Order) -> str:
    return "LIMIT" if order.price else "MARKET"


def _quantity(symbol: Symbol, order: Order) -> str:
    is_cut = order.size == SIZE_LOTS_MAX or order.end == "filled"
    return size(symbol, order.filled if is_cut else order.size)


def _average(symbol: Symbol, units: int, lots: int) -> str:
    if not lots:
        return "0"
    mean = to_tokens(units, symbol.grid.quote.decimals) / (lots * symbol.grid.size_step)
    return plain(Decimal(f"{mean:.{AVERAGE_PLACES}f}"))
