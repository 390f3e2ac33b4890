"""The events of the user data streams, and their listen keys."""

from collections.abc import Iterator, Sequence
from contextlib import suppress

import trio

from outcry.answers.account_events import EventView
from outcry.answers.accounts import BalanceView
from outcry.answers.activity import AccountFillView
from outcry.client.amounts import text
from outcry.client.faults import ClientFault
from outcry.client.trader import Trader
from outcry.connector.account.feed import Feed
from outcry.connector.account.journal import Journal
from outcry.connector.account.mirror import Step
from outcry.connector.account.orders import Order
from outcry.connector.account.signal import Signal
from outcry.connector.api import Api, Json, now_ms
from outcry.connector.symbols import Symbol, Symbols
from outcry.connector.trading import views
from outcry.connector.trading.context import AccountContext
from outcry.exchange.types.genesis import margin_token
from outcry.features.perpetuals.types import event_views
from outcry.features.perpetuals.types.responses import MarginView

MARGIN_PAUSE_S = 0.1  # between two readings of the margin; changes meanwhile share one event
MARGIN_CALL_PAUSE_S = 1.0  # between two checks of the margin's health

API = Api()

# The letters of events, and the fields of responses that they stand for.
_ORDER = {
    "s": "symbol", "c": "clientOrderId", "S": "side", "o": "type", "f": "timeInForce",
    "q": "origQty", "p": "price", "X": "status", "i": "orderId", "z": "executedQty",
    "T": "updateTime", "V": "selfTradePreventionMode",
}  # fmt: skip
_SPOT_ORDER = _ORDER | {
    "P": "stopPrice", "F": "icebergQty", "g": "orderListId", "O": "time", "W": "workingTime",
    "Z": "cummulativeQuoteQty", "Q": "origQuoteOrderQty",
}  # fmt: skip
_FUTURES = {
    "R": "reduceOnly", "wt": "workingType", "ps": "positionSide", "cp": "closePosition",
    "pP": "priceProtect", "pm": "priceMatch", "gtd": "goodTillDate",
}  # fmt: skip
_FUTURES_ORDER = _ORDER | _FUTURES | {"ap": "avgPrice", "sp": "stopPrice", "ot": "origType"}
_ALGO_ORDER = _FUTURES | {
    "caid": "clientAlgoId", "aid": "algoId", "at": "algoType", "o": "orderType", "s": "symbol",
    "S": "side", "f": "timeInForce", "q": "quantity", "X": "algoStatus", "ai": "actualOrderId",
    "ap": "actualPrice", "aq": "actualQty", "tp": "triggerPrice", "p": "price", "tt": "triggerTime",
}  # fmt: skip
_FILL = {
    "t": "id",
    "l": "qty",
    "L": "price",
    "n": "commission",
    "N": "commissionAsset",
    "T": "time",
}
_SPOT_FILL = _FILL | {"m": "isMaker", "Y": "quoteQty"}
_FUTURES_FILL = _FILL | {"m": "maker", "rp": "realizedPnl"}
_BALANCE = {"a": "asset", "f": "free", "l": "locked"}
_POSITION = {
    "s": "symbol", "pa": "positionAmt", "ep": "entryPrice", "up": "unRealizedProfit",
    "mt": "marginType", "iw": "isolatedWallet", "ps": "positionSide",
}  # fmt: skip
_CALLED_POSITION = _POSITION | {"mp": "markPrice", "mm": "maintMargin"}

_NO_FILL = {"l": "0", "L": "0", "n": "0", "N": None, "m": False}
_SPOT_DEFAULTS = _NO_FILL | {"t": -1, "Y": "0", "r": "NONE", "I": 0, "M": False}
_FUTURES_DEFAULTS = _NO_FILL | {"t": 0, "rp": "0", "b": "0", "a": "0", "si": 0, "ss": 0}


@API.keyed("POST /api/v3/userDataStream", "POST /fapi/v1/listenKey", method="userDataStream.start")
@API.keyed("PUT /api/v3/userDataStream", "PUT /fapi/v1/listenKey", method="userDataStream.ping")
async def keep_listen_key(
    context: AccountContext, /, *, listen_key: str | None = None, **_others: str
) -> Json:
    """Return the key, which outlives a restart. ccxt also sends its own options here."""
    context.check_listen_key(listen_key or context.listen_key)
    return {"listenKey": context.listen_key}


@API.keyed(
    "DELETE /api/v3/userDataStream", "DELETE /fapi/v1/listenKey", method="userDataStream.stop"
)
async def close_listen_key(context: AccountContext, *, listen_key: str | None = None) -> Json:
    context.check_listen_key(listen_key or context.listen_key)
    context.feed.dismiss()
    return {}


class Publisher:
    """Turns what happens to the account into the events of the `spot` and `futures` feeds."""

    def __init__(self, trader: Trader, journal: Journal) -> None:
        self.spot, self.futures = Feed(journal, "spot"), Feed(journal, "futures")
        self._trader = trader
        self._spot_symbols = Symbols(trader, is_futures=False)
        self._futures_symbols = Symbols(trader, is_futures=True)
        self._symbols: dict[str, Symbol | None] = {}  # by market
        self.balances: set[BalanceView] = set()  # after the last block
        self._margin_changed = Signal()
        self._reason = ""  # of the margin's changes that were not published yet
        self._moved = 0  # units of these that were transfers or funding
        self._markets: set[str] = set()  # whose positions they concern

    def symbol_of(self, market: str) -> Symbol | None:
        if not (symbol := self._symbols.get(market)):  # a miss below searches all markets
            symbol = self._spot_symbols.of_market(market) or self._futures_symbols.of_market(market)
            self._symbols[market] = symbol
        return symbol

    def on_order(
        self, symbol: Symbol, order: Order, step: Step, fill: AccountFillView | None
    ) -> None:
        if symbol.grid.is_perpetual and self.futures.is_wanted:
            for event in _futures_events(symbol, order, step, fill):
                self.futures.publish(event)
        elif not symbol.grid.is_perpetual and self.spot.is_wanted:
            self.spot.publish(_execution_report(symbol, order, step, fill))

    def on_block(self, balances: list[BalanceView], events: Sequence[EventView] | None) -> None:
        """Publish the balances that have changed. `events` is None after a gap."""
        changed = [one for one in balances if one not in self.balances]
        self.balances = set(balances)
        if changed and self.spot.is_wanted:
            held = [_short(views.balance(self._trader, one), _BALANCE) for one in changed]
            self.spot.publish(_event("outboundAccountPosition", u=now_ms(), B=held))
        if self.futures.is_wanted:
            if events is None:
                self._reason, self._markets = "ORDER", set(self._trader.perpetuals.symbols())
            for event in events or ():
                self._note(event)
            self._margin_changed.notify()

    async def run(self) -> None:
        """Publish the margin and the positions after they have changed, until cancelled."""
        while True:
            await self._margin_changed.until(lambda: self._reason)
            reason, moved, markets = self._reason, self._moved, self._markets
            self._reason, self._moved, self._markets = "", 0, set()
            try:
                margin = await self._trader.perpetuals.margin()
            except ClientFault:
                self._reason = self._reason or reason
                self._moved += moved
                self._markets |= markets
            else:
                update = {"m": reason, **self._margin(margin, moved, markets)}
                self.futures.publish(_event("ACCOUNT_UPDATE", T=now_ms(), a=update))
            await trio.sleep(MARGIN_PAUSE_S)

    async def run_margin_calls(self) -> None:
        """Publish a warning each time the margin comes near a liquidation, until cancelled."""
        was_low = False
        while True:
            await trio.sleep(MARGIN_CALL_PAUSE_S)
            if not self.futures.is_wanted:
                continue
            with suppress(ClientFault):
                margin = await self._trader.perpetuals.margin()
                is_low = margin.health in ("warning", "waiting", "liquidating")
                if is_low and not was_low:
                    self.futures.publish(self._margin_call(margin))
                was_low = is_low

    def _margin_call(self, margin: MarginView) -> Json:
        token, terms_of = self._trader.known_tokens[margin.token], self._trader.perpetuals.terms
        positions = [
            _short(views.position(symbol, terms_of(held.market), margin), _CALLED_POSITION)
            | {"mt": "CROSSED"}
            for held in margin.positions
            if (symbol := self.symbol_of(held.market))
        ]
        return _event("MARGIN_CALL", cw=text(views.wallet_balance(margin), token), p=positions)

    def _note(self, event: EventView) -> None:
        match event:
            case event_views.PositionChangedView():
                self._reason = "ORDER"
                self._markets.add(event.market)
            case event_views.FundingSettledView():
                self._reason = self._reason or "FUNDING_FEE"
                self._moved += event.units
            case event_views.MarginMovedView():
                self._reason = self._reason or ("DEPOSIT" if event.units > 0 else "WITHDRAW")
                if event.token == margin_token(self._trader.genesis.exchange):
                    self._moved += event.units
            case event_views.LossSharedView() | event_views.DebtCancelledView():
                self._reason = self._reason or "INSURANCE_CLEAR"
            case event_views.LeverageSetView() if symbol := self.symbol_of(event.market):
                changed = {"s": symbol.name, "l": event.leverage}
                self.futures.publish(_event("ACCOUNT_CONFIG_UPDATE", T=now_ms(), ac=changed))

    def _margin(self, margin: MarginView, moved: int, markets: set[str]) -> Json:
        token, terms_of = self._trader.known_tokens[margin.token], self._trader.perpetuals.terms
        wallet = text(views.wallet_balance(margin), token)
        realised = {one.market: text(one.realised, token) for one in margin.positions}
        return {
            "B": [{"a": token.symbol, "wb": wallet, "cw": wallet, "bc": text(moved, token)}],
            "P": [
                _short(views.position(symbol, terms_of(symbol.market), margin), _POSITION)
                | {"cr": realised.get(symbol.market, "0")}
                for symbol in self._futures_symbols
                if symbol.market in markets
            ],
        }


def _execution_report(
    symbol: Symbol, order: Order, step: Step, fill: AccountFillView | None
) -> Json:
    report = _SPOT_DEFAULTS | _short(views.spot_order(symbol, order), _SPOT_ORDER)
    if fill:
        report |= _short(views.trade(symbol, fill), _SPOT_FILL)
    report["x"] = "REPLACED" if step is Step.AMENDED else _execution(order, step)
    report["C"] = report["c"] if report["x"] == "CANCELED" else ""
    report["w"] = not (order.end or order.is_untriggered)
    return _event("executionReport") | report


def _futures_events(
    symbol: Symbol, order: Order, step: Step, fill: AccountFillView | None
) -> Iterator[Json]:
    def algo_update() -> Json:
        shown = _short(views.algo_order(symbol, order), _ALGO_ORDER)
        return _event("ALGO_UPDATE", T=order.updated_ms, o=shown)

    if order.is_untriggered:
        yield algo_update()
        return
    if order.trigger and step is Step.TRIGGERED:
        yield algo_update()
    report = _FUTURES_DEFAULTS | _short(views.futures_order(symbol, order), _FUTURES_ORDER)
    if fill:
        report |= _short(views.trade(symbol, fill), _FUTURES_FILL)
    report["x"] = "AMENDMENT" if step is Step.AMENDED else _execution(order, step)
    yield _event("ORDER_TRADE_UPDATE", T=report["T"], o=report)
    if order.trigger and order.end:
        yield algo_update()


def _execution(order: Order, step: Step) -> str:
    if step is Step.ENDED:
        return "CANCELED" if views.status(order) == "CANCELED" else "EXPIRED"
    return "TRADE" if step is Step.TRADE else "NEW"


def _event(kind: str, **fields: object) -> Json:
    return {"e": kind, "E": now_ms(), **fields}


def _short(shown: Json, names: dict[str, str]) -> Json:
    return {letter: shown[name] for letter, name in names.items()}
