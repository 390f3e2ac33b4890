"""The spot account with its balances and fees, and transfers between it and the futures' margin."""

from typing import Literal

from outcry.client.amounts import units
from outcry.client.faults import UnknownSymbol
from outcry.client.genesis import find_token
from outcry.client.markets.rates import RateView
from outcry.client.views import AccountView
from outcry.connector.api import Api, Json, Stamp, now_ms
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.formats import fraction, selected
from outcry.connector.symbols import Symbol
from outcry.connector.trading import views
from outcry.connector.trading.context import AccountContext
from outcry.connector.trading.new_orders import Numeral
from outcry.features.perpetuals.types.actions import AddMargin, RemoveMargin

API = Api()

_PPM_PER_BASIS_POINT = 100
_ID_DIGITS = 13  # in hex; JavaScript would round a longer number
_FREE = RateView(0, 0, 0, 0)


@API.signed("GET /api/v3/account", method="account.status")
async def account(context: AccountContext, *, omit_zero_balances: bool = False) -> Json:
    """Binance has one commission for an account; here it is that of the most expensive market."""
    found = await _account(context)
    all_rates = (_rates(context, symbol, found) for symbol in context.symbols)
    rates = max(all_rates, key=lambda one: one.taker_ppm, default=_FREE)
    held = [one for one in found.all_balances if one.free or one.reserved or not omit_zero_balances]
    return {
        "makerCommission": -(-rates.maker_ppm // _PPM_PER_BASIS_POINT),
        "takerCommission": -(-rates.taker_ppm // _PPM_PER_BASIS_POINT),
        "buyerCommission": 0,
        "sellerCommission": 0,
        "commissionRates": _commission(rates),
        "canTrade": True,
        "canWithdraw": False,
        "canDeposit": False,
        "requireSelfTradePrevention": True,
        "updateTime": now_ms(),
        "accountType": "SPOT",
        "balances": [views.balance(context.trader, one) for one in held],
        "permissions": ["SPOT"],
        "uid": found.index,
    }


@API.signed("GET /api/v3/account/commission", method="account.commission")
async def commission(context: AccountContext, *, symbol: Symbol) -> Json:
    return {
        "symbol": symbol.name,
        "standardCommission": _commission(_rates(context, symbol, await _account(context))),
        "taxCommission": _commission(_FREE),
    }


@API.signed("GET /sapi/v1/asset/tradeFee")
async def trade_fees(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    found = await _account(context)
    rates = {one.name: _rates(context, one, found) for one in selected(context, symbol)}
    return [
        {
            "symbol": name,
            "makerCommission": fraction(one.maker_ppm),
            "takerCommission": fraction(one.taker_ppm),
        }
        for name, one in rates.items()
    ]


@API.signed("POST /sapi/v1/asset/transfer")
async def transfer(
    context: AccountContext,
    stamp: Stamp,
    *,
    type_: Literal["MAIN_UMFUTURE", "UMFUTURE_MAIN"],
    asset: str,
    amount: Numeral,
) -> Json:
    try:
        number, token = find_token(context.trader.genesis, asset)
    except UnknownSymbol:
        raise ApiError(Code.BAD_PARAMETER, "This asset cannot be margin.") from None
    action = (AddMargin if type_ == "MAIN_UMFUTURE" else RemoveMargin)(number, units(amount, token))
    await context.sender.transfer(action, stamp)
    return {"tranId": int(stamp.id[:_ID_DIGITS], 16)}


async def _account(context: AccountContext) -> AccountView:
    return await context.trader.account(context.trader.address)


def _rates(context: AccountContext, symbol: Symbol, account: AccountView) -> RateView:
    return context.trader.rates(symbol.market)[account.fees.tier if account.fees else 0]


def _commission(rates: RateView) -> Json:
    maker, taker = fraction(rates.maker_ppm), fraction(rates.taker_ppm)
    return {"maker": maker, "taker": taker, "buyer": "0", "seller": "0"}
