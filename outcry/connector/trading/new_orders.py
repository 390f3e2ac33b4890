"""Checks the parameters of a new order, and turns them into an action, exactly or not at all."""

from dataclasses import dataclass
from typing import Annotated, Any, Literal

import msgspec

from outcry.client.amounts import units
from outcry.client.faults import AmountOffGrid
from outcry.connector.account.orders import Order
from outcry.connector.api import Natural, Stamp, missing
from outcry.connector.errors import ApiError, Code
from outcry.connector.symbols import Symbol
from outcry.exchange.types.actions import (
    SIZE_LOTS_MAX,
    Action,
    Conditional,
    Lifetime,
    Place,
    PlaceUntil,
    Reduce,
    SelfTrade,
    Side,
    Trigger,
)

ClientId = Annotated[str, msgspec.Meta(pattern=r"^[\x21-\x7e]{1,36}\Z")]
Numeral = Annotated[str, msgspec.Meta(pattern=r"^[0-9]{1,30}(\.[0-9]{1,30})?\Z")]
SideName = Literal["BUY", "SELL"]
StopType = Literal["STOP", "STOP_MARKET", "TAKE_PROFIT", "TAKE_PROFIT_MARKET"]
SpotStopType = Literal["STOP_LOSS", "STOP_LOSS_LIMIT", "TAKE_PROFIT", "TAKE_PROFIT_LIMIT"]

_LIFETIMES = {"GTC": "gtc", "GTD": "gtc", "IOC": "ioc", "FOK": "fok", "GTX": "post_only"}
_SELF_TRADE = {
    "EXPIRE_MAKER": SelfTrade.CANCEL_RESTING,
    "EXPIRE_TAKER": SelfTrade.CANCEL_INCOMING,
    "EXPIRE_BOTH": SelfTrade.CANCEL_BOTH,
}


@dataclass(kw_only=True)
class _NewOrder:
    symbol: Symbol
    side: SideName
    quantity: Numeral | None = None
    price: Numeral | None = None
    new_client_order_id: ClientId | None = None
    new_order_resp_type: Literal["ACK", "RESULT", "FULL"] = "FULL"
    self_trade_prevention_mode: Literal["EXPIRE_MAKER", "EXPIRE_TAKER", "EXPIRE_BOTH"] = (
        "EXPIRE_MAKER"
    )

    def _order(self, stamp: Stamp, time_in_force: str | None, *, is_limit: bool) -> Order:
        """Return the terms that all orders have. Without a quantity it closes the position."""
        _expect("price", self.price, is_needed=is_limit)
        if is_limit and time_in_force is None:
            raise missing("timeInForce")
        return Order(
            number=0,
            market=self.symbol.market,
            client_id=self.new_client_order_id or stamp.id,
            side=self.side.lower(),
            price=ticks_of(self.symbol, self.price),
            size=SIZE_LOTS_MAX if self.quantity is None else lots_of(self.symbol, self.quantity),
            lifetime=_LIFETIMES[time_in_force or "IOC"],
            self_trade=self.self_trade_prevention_mode,
        )


@dataclass(kw_only=True)
class SpotOrder(_NewOrder):
    """The parameters of `POST /api/v3/order`."""

    type_: Literal["LIMIT", "LIMIT_MAKER", "MARKET", SpotStopType]
    time_in_force: Literal["GTC", "IOC", "FOK"] | None = None
    stop_price: Numeral | None = None
    quote_order_qty: Numeral | None = None

    def request(self, stamp: Stamp) -> Order:
        """Return the order that is asked for. Errors: `ApiError`."""
        kind = self.type_
        if kind != "MARKET":
            _expect("quoteOrderQty", self.quote_order_qty, is_needed=False)
        _expect("quantity", self.quantity, is_needed=self.quote_order_qty is None)
        _expect("timeInForce", self.time_in_force, is_needed=kind.endswith("LIMIT"))
        _expect("stopPrice", self.stop_price, is_needed=kind.startswith(("STOP", "TAKE")))
        time_in_force = "GTX" if kind == "LIMIT_MAKER" else self.time_in_force
        order = self._order(stamp, time_in_force, is_limit="LIMIT" in kind)
        order.trigger = ticks_of(self.symbol, self.stop_price)
        order.is_take_profit = kind.startswith("TAKE")
        # A stop reserves nothing, so a sale takes what is left instead of failing altogether.
        order.is_reduce_only = bool(order.trigger) and order.side == "sell"
        if self.quote_order_qty is not None:
            order.size, order.wanted_value = 0, _value_of(self.symbol, self.quote_order_qty)
        return order


@dataclass(kw_only=True)
class _FuturesOrder(_NewOrder):
    time_in_force: Literal["GTC", "IOC", "FOK", "GTX", "GTD"] | None = None
    position_side: Literal["BOTH", "LONG", "SHORT"] = "BOTH"
    reduce_only: bool = False
    price_match: Literal["NONE"] = "NONE"

    def _order(self, stamp: Stamp, time_in_force: str | None, *, is_limit: bool) -> Order:
        if self.position_side != "BOTH":
            raise ApiError(Code.BAD_POSITION_SIDE)
        order = super()._order(stamp, time_in_force, is_limit=is_limit)
        order.is_reduce_only = self.reduce_only or self.quantity is None
        return order


@dataclass(kw_only=True)
class FuturesOrder(_FuturesOrder):
    """The parameters of `POST /fapi/v1/order`."""

    type_: Literal["LIMIT", "MARKET"]
    good_till_date: Natural | None = None

    def request(self, stamp: Stamp) -> Order:
        """Return the order that is asked for. Errors: `ApiError`."""
        is_limit = self.type_ == "LIMIT"
        _expect("quantity", self.quantity, is_needed=True)
        _expect("timeInForce", self.time_in_force, is_needed=is_limit)
        _expect("goodTillDate", self.good_till_date or None, is_needed=self.time_in_force == "GTD")
        order = self._order(stamp, self.time_in_force, is_limit=is_limit)
        order.until_ms = self.good_till_date or 0
        return order


@dataclass(kw_only=True)
class AlgoOrder(_FuturesOrder):
    """The parameters of `POST /fapi/v1/algoOrder`."""

    algo_type: Literal["CONDITIONAL"]
    type_: StopType
    trigger_price: Numeral
    client_algo_id: ClientId | None = None
    close_position: bool = False
    working_type: Literal["MARK_PRICE", "CONTRACT_PRICE"] = "MARK_PRICE"
    price_protect: bool = False

    def request(self, stamp: Stamp) -> Order:
        """Return the order that is asked for. Errors: `ApiError`."""
        if self.working_type != "MARK_PRICE" or self.price_protect:
            words = "Only the mark triggers stops: send workingType=MARK_PRICE, no priceProtect."
            raise ApiError(Code.UNSUPPORTED, words)
        if self.time_in_force == "GTD":
            raise ApiError(Code.UNSUPPORTED, "A stop cannot expire: send timeInForce=GTC.")
        _expect("quantity", self.quantity, is_needed=not self.close_position)
        is_limit, time_in_force = not self.type_.endswith("MARKET"), self.time_in_force or "GTC"
        if not is_limit and time_in_force == "GTC":  # that is, until it is triggered
            time_in_force = "IOC"
        order = self._order(stamp, time_in_force, is_limit=is_limit)
        if self.client_algo_id:
            _expect("newClientOrderId", self.new_client_order_id, is_needed=False)
            order.client_id = self.client_algo_id
        order.trigger = ticks_of(self.symbol, self.trigger_price)
        order.is_take_profit = self.type_.startswith("TAKE")
        return order


def action_for(symbol: Symbol, order: Order) -> Action:
    """Return the action that places a requested order."""
    side, lifetime = Side[order.side.upper()], Lifetime[order.lifetime.upper()]
    terms = side, order.price, order.size, lifetime, self_trade_of(order), order.client_id
    place = (Reduce if order.is_reduce_only else Place)(symbol.grid.market, *terms)
    if order.trigger:
        when = Trigger.RISES if order.is_take_profit == (side is Side.SELL) else Trigger.FALLS
        return Conditional(place, when, order.trigger, 0, "")
    return PlaceUntil(place, order.until_ms) if order.until_ms else place


def self_trade_of(order: Order) -> SelfTrade:
    return _SELF_TRADE[order.self_trade]


def ticks_of(symbol: Symbol, price: str | None) -> int:
    """Convert a price to ticks, and None to 0. Errors: `ApiError`."""
    try:
        return 0 if price is None else symbol.grid.price(price)
    except AmountOffGrid:
        raise ApiError(Code.BAD_TICK if symbol.grid.is_perpetual else Code.BAD_PRICE) from None


def lots_of(symbol: Symbol, quantity: str) -> int:
    """Convert a quantity to lots. Errors: `ApiError`."""
    try:
        return symbol.grid.size(quantity)
    except AmountOffGrid:
        raise ApiError(Code.BAD_PRECISION if symbol.grid.is_perpetual else Code.BAD_SIZE) from None


def _value_of(symbol: Symbol, amount: str) -> int:
    """Convert an amount of the quote token to units. Errors: `ApiError`."""
    try:
        return units(amount, symbol.grid.quote)
    except AmountOffGrid as fault:
        raise ApiError(Code.BAD_PRECISION, f"Parameter 'quoteOrderQty': {fault}") from None


def _expect(name: str, value: Any, *, is_needed: bool) -> None:
    if is_needed and value is None:
        raise missing(name)
    if value is not None and not is_needed:
        raise ApiError(Code.NEEDLESS_PARAMETER, f"Parameter '{name}' sent when not required.")
