"""The lists of markets, with their ticks, lots and order types."""

import re
from decimal import Decimal
from typing import Annotated

import msgspec

from outcry.connector.api import Api, Context, Json, now_ms
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.formats import fraction, places, price, selected, size
from outcry.connector.symbols import Symbol
from outcry.exchange.types.actions import PRICE_TICKS_MAX, SIZE_LOTS_MAX
from outcry.features.perpetuals.rules.requirements import BAND_PPM
from outcry.features.perpetuals.types.responses import PerpetualView

TOKENS_MAX = 9_000_000_000  # filters name no higher price or size: NautilusTrader cannot hold one
NEVER_MS = 4_133_404_800_000  # the delivery date by which clients know a perpetual contract

API = Api()
_NAME = "[A-Z0-9_]+"
Permissions = Annotated[str, msgspec.Meta(pattern=rf'^({_NAME}|\["{_NAME}"(, ?"{_NAME}")*\])$')]
"""One name, or a list of them in JSON."""
_SPOT_ORDER_TYPES = (
    *("LIMIT", "LIMIT_MAKER", "MARKET"),
    *("STOP_LOSS", "STOP_LOSS_LIMIT", "TAKE_PROFIT", "TAKE_PROFIT_LIMIT"),
)
_FUTURES_ORDER_TYPES = (
    *("LIMIT", "MARKET"),
    *("STOP", "STOP_MARKET", "TAKE_PROFIT", "TAKE_PROFIT_MARKET"),
)


@API.public("GET /api/v3/exchangeInfo", method="exchangeInfo")
async def spot_markets(
    context: Context,
    *,
    symbol: Symbol | None = None,
    symbols: list[Symbol] | None = None,
    permissions: Permissions | None = None,
    show_permission_sets: bool = True,
) -> Json:
    if permissions and (symbol or symbols):
        raise ApiError(Code.BAD_COMBINATION)
    is_wanted = permissions is None or "SPOT" in re.findall(_NAME, permissions)
    open_markets = {market.symbol for market in await context.trader.markets()}
    rows = [
        _spot_market(one)
        | {
            "status": "TRADING" if one.market in open_markets else "BREAK",
            "permissionSets": [["SPOT"]] if show_permission_sets else [],
        }
        for one in selected(context, symbol, symbols)
        if is_wanted
    ]
    return _exchange(rows)


@API.public("GET /fapi/v1/exchangeInfo")
async def futures_markets(context: Context) -> Json:
    rows = [
        _futures_market(context, symbol, view)
        for view in await context.trader.perpetuals()
        if (symbol := context.symbols.of_market(view.symbol))
    ]
    assets = [
        {"asset": asset, "marginAvailable": True, "autoAssetExchange": "0"}
        for asset in {row["marginAsset"] for row in rows}
    ]
    return _exchange(rows) | {"futuresType": "U_MARGINED", "assets": assets}


def _exchange(symbols: list[Json]) -> Json:
    return {
        "timezone": "UTC",
        "serverTime": now_ms(),
        "rateLimits": [],
        "exchangeFilters": [],
        "symbols": symbols,
    }


def _spot_market(symbol: Symbol) -> Json:
    return _market(symbol, "minNotional") | {
        "quoteAssetPrecision": symbol.grid.quote.decimals,
        "baseCommissionPrecision": symbol.grid.base.decimals,
        "quoteCommissionPrecision": symbol.grid.quote.decimals,
        "orderTypes": _SPOT_ORDER_TYPES,
        "permissions": ["SPOT"],
        "isSpotTradingAllowed": True,
        "cancelReplaceAllowed": True,
        "isMarginTradingAllowed": False,
        "icebergAllowed": False,
        "ocoAllowed": False,
        "otoAllowed": False,
        "amendAllowed": False,
        "allowTrailingStop": False,
        "quoteOrderQtyMarketAllowed": True,
        "defaultSelfTradePreventionMode": "EXPIRE_MAKER",
        "allowedSelfTradePreventionModes": ["EXPIRE_MAKER", "EXPIRE_TAKER", "EXPIRE_BOTH"],
    }


def _futures_market(context: Context, symbol: Symbol, view: PerpetualView) -> Json:
    status = "PENDING_TRADING" if view.mark is None else "TRADING"
    initial_ppm = view.tiers[0].initial_ppm
    return _market(symbol, "notional") | {
        "pair": symbol.name,
        "contractType": "PERPETUAL",
        "status": "CLOSE" if view.state == "ended" else status,
        "onboardDate": context.trader.genesis.time_ms,
        "deliveryDate": NEVER_MS,
        "marginAsset": view.quote,
        "pricePrecision": places(symbol.grid.price_step),
        "quantityPrecision": places(symbol.grid.size_step),
        "requiredMarginPercent": fraction(100 * initial_ppm),
        "maintMarginPercent": fraction(100 * initial_ppm // 2),
        "marketTakeBound": fraction(BAND_PPM),
        "triggerProtect": "0",
        "liquidationFee": "0",
        "underlyingType": "COIN",
        "underlyingSubType": [],
        "orderTypes": _FUTURES_ORDER_TYPES,
        "timeInForce": ["GTC", "IOC", "FOK", "GTX", "GTD"],
    }


def _market(symbol: Symbol, notional_field: str) -> Json:
    grid, tick, lot = symbol.grid, price(symbol, 1), size(symbol, 1)
    price_max = price(symbol, _steps_max(grid.price_step, PRICE_TICKS_MAX))
    size_max = size(symbol, _steps_max(grid.size_step, SIZE_LOTS_MAX))
    prices = {"tickSize": tick, "minPrice": tick, "maxPrice": price_max}
    sizes = {"stepSize": lot, "minQty": lot, "maxQty": size_max}
    return {
        "symbol": symbol.name,
        "baseAsset": grid.base.symbol,
        "baseAssetPrecision": grid.base.decimals,
        "quoteAsset": grid.quote.symbol,
        "quotePrecision": grid.quote.decimals,
        "filters": [
            {"filterType": "PRICE_FILTER", **prices},
            {"filterType": "LOT_SIZE", **sizes},
            {"filterType": "MARKET_LOT_SIZE", **sizes},
            {"filterType": "MIN_NOTIONAL", notional_field: grid.value_text(1, 1)},
        ],
    }


def _steps_max(step: Decimal, allowed: int) -> int:
    return min(allowed, int(TOKENS_MAX / step))
