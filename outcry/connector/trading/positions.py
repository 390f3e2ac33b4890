"""The futures account: its margin, its positions, and their leverage.

It has cross margin and one position in each market. Isolated margin moves money to a subaccount,
which the connector's key may not do.
"""

from decimal import Decimal
from typing import Literal

from outcry.client.amounts import text
from outcry.connector.api import Api, Json, now_ms
from outcry.connector.errors import ApiError, Code
from outcry.connector.market_data.formats import fraction, selected
from outcry.connector.symbols import Symbol
from outcry.connector.trading import views
from outcry.connector.trading.context import AccountContext
from outcry.exchange.types.genesis import PPM
from outcry.features.perpetuals.rules.terms import Terms
from outcry.features.perpetuals.types.actions import SetLeverage
from outcry.features.perpetuals.types.responses import MarginView
from outcry.primitives.codec import AMOUNT_MAX

API = Api()

_CONFIGURATION = {
    "feeTier": 0,
    "canTrade": True,
    "canDeposit": False,
    "canWithdraw": False,
    "dualSidePosition": False,
    "multiAssetsMargin": False,
}
_WITHOUT_TOTAL = ("availableBalance", "maxWithdrawAmount")


@API.signed("GET /fapi/v2/account", method="account.status")
async def account(context: AccountContext) -> Json:
    margin = await context.trader.perpetuals.margin()
    totals = {
        name if name in _WITHOUT_TOTAL else f"total{name[0].upper()}{name[1:]}": amount
        for name, amount in _amounts(context, margin).items()
    }
    positions = [
        one | {"unrealizedProfit": one["unRealizedProfit"], "isolated": False}
        for one in _positions(context, None, margin)
    ]
    held = {"assets": [_asset(context, margin)], "positions": positions}
    return {**_CONFIGURATION, **totals, **held, "updateTime": now_ms()}


@API.signed("GET /fapi/v3/account", method="v2/account.status")
async def account_with_open_positions(context: AccountContext) -> Json:
    found = await account(context)
    return found | {"positions": _only_open(found["positions"])}


@API.signed("GET /fapi/v2/balance", method="account.balance")
@API.signed("GET /fapi/v3/balance", method="v2/account.balance")
async def balance(context: AccountContext) -> list[Json]:
    asset = _asset(context, await context.trader.perpetuals.margin())
    return [asset | {"accountAlias": "outcry", "balance": asset["walletBalance"]}]


@API.signed("GET /fapi/v2/positionRisk", method="account.position")
async def positions(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return _positions(context, symbol, await context.trader.perpetuals.margin())


@API.signed("GET /fapi/v3/positionRisk", method="v2/account.position")
async def open_positions(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return _only_open(await positions(context, symbol=symbol))


@API.signed("GET /fapi/v1/symbolConfig")
async def symbol_config(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return [
        {
            "symbol": one["symbol"],
            "marginType": "CROSSED",
            "isAutoAddMargin": False,
            "leverage": int(one["leverage"]),
            "maxNotionalValue": one["maxNotionalValue"],
        }
        for one in await positions(context, symbol=symbol)
    ]


@API.signed("POST /fapi/v1/leverage")
async def set_leverage(context: AccountContext, *, symbol: Symbol, leverage: int) -> Json:
    terms = _terms(context, symbol)
    if not 1 <= leverage <= terms.leverage_max:
        raise ApiError(Code.BAD_LEVERAGE, f"Leverage {leverage} is not valid")
    await context.sender.execute(SetLeverage(symbol.grid.market, leverage), is_futures=True)
    most = text(views.notional_max(terms, leverage), symbol.grid.quote)
    return {"symbol": symbol.name, "leverage": leverage, "maxNotionalValue": most}


@API.signed("GET /fapi/v1/leverageBracket")
async def leverage_brackets(context: AccountContext, *, symbol: Symbol | None = None) -> list[Json]:
    return [
        {"symbol": one.name, "brackets": _brackets(_terms(context, one))}
        for one in selected(context, symbol)
    ]


@API.signed("GET /fapi/v1/commissionRate")
async def commission_rate(context: AccountContext, *, symbol: Symbol) -> Json:
    rates = context.trader.rates(symbol.market)[0]
    return {
        "symbol": symbol.name,
        "makerCommissionRate": fraction(rates.maker_ppm),
        "takerCommissionRate": fraction(rates.taker_ppm),
    }


@API.signed(
    "GET /fapi/v1/accountConfig", "GET /fapi/v1/positionSide/dual", "GET /fapi/v1/multiAssetsMargin"
)
async def configuration(_context: AccountContext) -> Json:
    return _CONFIGURATION


@API.signed("POST /fapi/v1/marginType")
async def set_margin_type(
    _context: AccountContext, *, symbol: Symbol, margin_type: Literal["CROSSED", "ISOLATED"]
) -> Json:
    if margin_type == "ISOLATED":
        words = f"The connector trades {symbol.name} with cross margin only; use a subaccount."
        raise ApiError(Code.UNSUPPORTED, words)
    return views.SUCCESS


@API.signed("POST /fapi/v1/positionSide/dual")
async def set_position_mode(_context: AccountContext, *, dual_side_position: bool) -> Json:
    if dual_side_position:
        raise ApiError(Code.UNSUPPORTED, "Outcry has no hedge mode; use one-way mode.")
    return views.SUCCESS


def _terms(context: AccountContext, symbol: Symbol) -> Terms:
    return context.trader.perpetuals.terms(symbol.market)


def _positions(context: AccountContext, symbol: Symbol | None, margin: MarginView) -> list[Json]:
    return [views.position(one, _terms(context, one), margin) for one in selected(context, symbol)]


def _only_open(shown: list[Json]) -> list[Json]:
    return [one for one in shown if Decimal(one["positionAmt"])]


def _asset(context: AccountContext, margin: MarginView) -> Json:
    name = context.trader.known_tokens[margin.token].symbol
    fixed = {"asset": name, "marginAvailable": True, "updateTime": now_ms()}
    return fixed | _amounts(context, margin)


def _amounts(context: AccountContext, margin: MarginView) -> Json:
    profit = margin.value - margin.cash
    of_positions = min(sum(map(views.initial_margin, margin.positions)), margin.initial)
    amounts = {
        "walletBalance": views.wallet_balance(margin),
        "crossWalletBalance": views.wallet_balance(margin),
        "unrealizedProfit": profit,
        "crossUnPnl": profit,
        "marginBalance": margin.equity,
        "maintMargin": margin.maintenance,
        "initialMargin": margin.initial,
        "positionInitialMargin": of_positions,
        "openOrderInitialMargin": margin.initial - of_positions,
        "availableBalance": max(margin.free, 0),
        "maxWithdrawAmount": margin.withdrawable,
    }
    token = context.trader.known_tokens[margin.token]
    return {name: text(units, token) for name, units in amounts.items()}


def _brackets(terms: Terms) -> list[Json]:
    """Show the tiers. Maintenance margin is a position's value times the ratio, less `cum`."""
    caps = [*(bound for bound, _ in terms.tiers[1:]), AMOUNT_MAX]
    brackets, saved, before = [], 0, 0
    for number, ((floor, ppm), cap) in enumerate(zip(terms.tiers, caps, strict=True), 1):
        saved, before = saved + floor * (ppm - before), ppm
        brackets.append(
            {
                "bracket": number,
                "initialLeverage": PPM // ppm,
                "notionalFloor": floor // terms.dollar,
                "notionalCap": cap // terms.dollar,
                "maintMarginRatio": ppm / (2 * PPM),
                "cum": saved / (2 * PPM * terms.dollar),
            }
        )
    return brackets
