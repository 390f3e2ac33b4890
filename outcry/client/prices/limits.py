"""Gives every market order and conversion a limit that no node has chosen.

    actions = await limits.limited(actions, account)      # before they are signed
    rate = await limits.trusted_rate(give, get)

A limit is the trader's own, or lies `ROOM_PPM` from a trusted price. That is a mark which the
validators have signed; only on a development chain is it otherwise the node's last price. Without
either, `confirm` gets the figures: it raises, unless a person agrees to them.

An envelope whose limit rests on a signed state expires `PRICED_BLOCKS_MAX` blocks after that state.
So a node gains nothing by replaying an older one, whatever height it reports.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Awaitable, Callable, Sequence
from fractions import Fraction
from math import ceil, floor, inf
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import trio
from msgspec.structs import replace

from outcry.client.faults import LimitNeeded, OrderRejected, UnknownSymbol
from outcry.client.prices.benchmarks import read_reference, whole
from outcry.client.prices.signed import SignedPrices
from outcry.exchange.admission import check_actions
from outcry.exchange.types.actions import (
    PRICE_TICKS_MAX,
    Action,
    Bracket,
    Conditional,
    Lifetime,
    ParentAction,
    Place,
    Reduce,
    Side,
    Trigger,
)
from outcry.exchange.types.faults import NoLiquidity, TriggerReached
from outcry.exchange.types.genesis import PPM

if TYPE_CHECKING:
    from outcry.client.amounts import Grid
    from outcry.client.base_viewer import BaseViewer
    from outcry.client.views import AccountView

ROOM_PPM: Final = 50_000  # from a trusted price to the limit of a market order or a conversion
STOP_ROOM_PPM: Final = 100_000  # from a stop's trigger to its limit; a wider gap leaves it unfilled
PRICED_BLOCKS_MAX: Final = 3_000  # after the state that gave a limit; later: refused with E103
BALANCE_AGE_S_MAX: Final = 2.0  # an older balance is read again before a market purchase
PRICED_ITEMS_MAX: Final = 8_192  # actions whose price is remembered; older ones have been signed

_AT_ONCE: Final = (Lifetime.IOC, Lifetime.FOK)  # other orders without a price trade in no book


class Trusted(NamedTuple):
    """A price from the signed state at `height`, or without one a development node's word."""

    price: Fraction
    height: int | None


class _Priced(NamedTuple):
    """An action with a limit from the state at `height`, and the market `order` in it, if any."""

    action: Action
    height: int | None
    order: Place | None


def worst_ticks(price: Fraction | int, side: Side, room_ppm: int = ROOM_PPM) -> int:
    """The worst price on the grid within `room_ppm` of `price`; the next tick if none is."""
    ticks, parts = price.as_integer_ratio()  # every market order comes here, and fractions are slow
    if side is Side.BUY:
        highest = ticks * (PPM + room_ppm) // (parts * PPM)
        return min(max(highest, ceil(price)), PRICE_TICKS_MAX)
    lowest = -(ticks * (room_ppm - PPM) // (parts * PPM))
    return min(max(min(lowest, floor(price)), 1), PRICE_TICKS_MAX)


def worst_rate(trusted: Trusted, slippage_ppm: int) -> Fraction:
    """The least that a conversion may get for a unit. A wide slippage is the trader's own room."""
    return trusted.price * Fraction(PPM - max(ROOM_PPM, slippage_ppm), PPM)


def refuse_limit(needed: LimitNeeded) -> None:
    """Accept no limit that rests on a node's figures."""
    raise needed


async def _is_unknown() -> bool:
    """A client without a wallet has only a node's word for the kind of its chain."""
    return False


class Limits:
    """The limits of one client and of its subaccounts."""

    def __init__(
        self,
        viewer: BaseViewer,
        height: Callable[[], Awaitable[int]],
        is_development: Callable[[], Awaitable[bool]] = _is_unknown,
    ) -> None:
        self._viewer, self._known = viewer, viewer._known
        self.signed = SignedPrices(viewer, height)
        self.is_development = is_development
        self.confirm: Callable[[LimitNeeded], None] = refuse_limit
        self._priced: OrderedDict[int, _Priced] = OrderedDict()  # by the identity of the action
        self._accounts: dict[bytes, tuple[float, AccountView]] = {}  # buyers, and when read

    # Trusted prices

    async def trusted_rate(self, give: int, get: int) -> Trusted | None:
        """The units of the token `get` that a unit of `give` is worth.

        On a development chain the price is 0 if even the node has none.
        """
        if self.signed.covers(give, get):
            if (marks := await self.signed.marks()) is None:
                return None
            if rate := marks.rate(give, get):
                return Trusted(rate, marks.height)
        if not await self.is_development():
            return None
        tokens = self._known.tokens[give], self._known.tokens[get]
        last = await read_reference(self._viewer, *tokens)
        price = last.price * whole(1, tokens[0]) / whole(1, tokens[1]) if last else Fraction()
        return Trusted(price, None)

    async def trusted_price(self, number: int, own: int | None = None) -> Trusted | None:
        """A market's price in ticks: the trader's `own`, if given. It is 0 if the market is known
        to have none yet."""
        if own is not None:
            return Trusted(Fraction(own), None)
        market = self._known[number]
        if market.is_perpetual:
            if (marks := await self.signed.marks()) is None:
                return None
            return Trusted(Fraction(marks.ticks.get(number, 0)), marks.height)
        if (rate := await self.trusted_rate(market.base, market.quote)) is None:
            return None
        return Trusted(rate.price * market.lot_units / market.tick_units, rate.height)

    async def suggestion(self, grid: Grid, side: Side) -> int:
        """A limit from the node's figures: near the last trade, or else near the best offer.

        Errors: `OrderRejected` (E209) if the market has neither.
        """
        [shown] = await self._viewer.market_statistics(grid.symbol)
        best = shown.ask if side is Side.BUY else shown.bid
        if not (price := shown.last or (best and best[0])):
            message = f"{grid.symbol} has no order to match now"
            raise OrderRejected(NoLiquidity.code, message, "place an order with a price", [])
        return worst_ticks(price, side)

    async def worst_price(self, grid: Grid, side: Side) -> int:
        """The limit of a market order, in ticks. Errors: `LimitNeeded`, those of `suggestion`."""
        return await self._limit(grid, side, await self.trusted_price(grid.market))

    async def shown_price(self, grid: Grid, side: Side) -> int:
        """`worst_price` for a caller who has a person confirm it in any case."""
        trusted = await self.trusted_price(grid.market)
        return await self._limit(grid, side, trusted or Trusted(Fraction(), None))

    async def _limit(self, grid: Grid, side: Side, trusted: Trusted | None) -> int:
        if trusted is not None and trusted.price:
            return worst_ticks(trusted.price, side)
        ticks = await self.suggestion(grid, side)
        if trusted is None:
            self.confirm(_price_needed(lacking(grid.symbol), grid, side, ticks))
        return ticks

    async def check_start(self, grid: Grid, side: Side, ticks: int, distance: int) -> None:
        """Check the node's price at which a trailing stop begins, since its limit follows from it.

        Errors: `LimitNeeded`.
        """
        trusted = await self.trusted_price(grid.market)
        if trusted is not None and (not trusted.price or _may_start(trusted, side, ticks)):
            return
        sign = 1 if side is Side.BUY else -1
        first, trail = grid.price_text(ticks + sign * distance), grid.price_text(distance)
        turn, word = ("rises", "buy") if side is Side.BUY else ("falls", "sell")
        argument = f'place_when(order, Trigger.{turn.upper()}, "{first}", trail="{trail}")'
        command = f"outcry order when {grid.symbol} {turn} {first} {word} SIZE --trail {trail}"
        terms = f"begin with a trigger at {first} {grid.quote.symbol}"
        self.confirm(LimitNeeded(market_lacking(grid, trusted), terms, argument, command))

    # Orders

    async def limited(self, actions: Sequence[Action], account: bytes) -> Sequence[Action]:
        """The same actions of an account, with a limit for each market order in them.

        Errors: `OrderRejected` (E245), and those of `worst_price`.
        """
        if not any(map(_lacks_limit, actions)):
            return actions
        check_actions(list(actions))
        payer = account if len(actions) == 1 else None  # else another action may free the money
        return [await self._limited(one, payer) if _lacks_limit(one) else one for one in actions]

    async def limited_for_vault(self, actions: Sequence[Action]) -> Sequence[Action]:
        """`limited` for a request through the vault, which never expires and is resumed by its
        bytes. So no price of the moment can limit it.

        Errors: `LimitNeeded` for a market order in a spot market.
        """
        for order in filter(None, map(_market_order, actions)):
            if not (grid := self._grid(order.market)).is_perpetual:
                reason = "a request through the vault has no deadline"
                raise _price_needed(
                    reason, grid, order.side, await self.suggestion(grid, order.side)
                )
        return [self._with_stops(action) for action in actions]

    def _grid(self, number: int) -> Grid:
        """The grid of a market, by its number. Errors: `UnknownSymbol`."""
        try:
            return self._viewer.grid(self._known[number].symbol)
        except KeyError:
            raise UnknownSymbol("market", f"number {number}", self._known.symbols()) from None

    async def _limited(self, action: Action, payer: bytes | None) -> Action:
        action = self._with_stops(action)
        if (order := _market_order(action)) is None:
            return action
        grid = self._grid(order.market)
        if grid.is_perpetual and isinstance(order, Reduce):
            return action  # the exchange keeps it within 5% of its own mark, which is newer
        trusted = await self.trusted_price(order.market)
        if grid.is_perpetual and trusted is not None and not trusted.price:
            return action  # without a mark, the exchange refuses it
        if trusted is not None and trusted.price:
            _check_exits(action, grid, trusted.price)
        order = replace(order, price=await self._limit(grid, order.side, trusted))
        if payer is not None and self._may_lack_money(payer, order):
            order = replace(
                order, price=await self.affordable(payer, grid, order.size, order.price)
            )
        action = _with_order(action, order)
        self.note(action, trusted and trusted.height, order)
        return action

    def _may_lack_money(self, payer: bytes, order: Place) -> bool:
        """Whether this is a spot purchase whose limit no recently read balance covers."""
        market = self._known[order.market]
        if market.is_perpetual or order.side is not Side.BUY:
            return False
        read_s, seen = self._accounts.get(payer, (-inf, None))
        if seen is None or trio.current_time() - read_s > BALANCE_AGE_S_MAX:
            return True
        return seen.free(market.quote) < order.price * order.size * market.tick_units

    async def affordable(self, payer: bytes, grid: Grid, lots: int, limit: int) -> int:
        """Lower a purchase's limit to what the free balance covers, if that reaches the best ask.

        The exchange wants the money for all of it at the limit, but traders expect to spend all. A
        node's false figures can only lower the limit.
        """
        market = self._known[grid.market]
        seen = await self._viewer.account(payer)
        self._accounts[payer] = trio.current_time(), seen
        if (covered := seen.free(market.quote) // (lots * market.tick_units)) >= limit:
            return limit
        asks = (await self._viewer.book(grid.symbol, depth=1)).asks
        return covered if asks and 0 < asks[0][0] <= covered else limit

    def _with_stops(self, action: Any) -> Any:
        """An action whose stops have a limit near their trigger, unless a band limits them."""
        if isinstance(action, Bracket):
            return replace(action, exits=[self._with_stops(one) for one in action.exits])
        if isinstance(action, Conditional) and _is_market_order(order := action.order):
            limit = self.stop_limit(order.market, order.side, action.price)
            return replace(action, order=replace(order, price=limit))
        return action

    def stop_limit(self, number: int, side: Side, trigger: int) -> int:
        """The limit of a stop without a price; 0 where the exchange's band is the better one.

        A band follows the price across a gap, and the stop goes on until it is filled.
        """
        markets = self._viewer.genesis.exchange.markets  # a node could invent a later one's band
        band_ppm = markets[number].rules.band_ppm if number < len(markets) else 0
        if self._grid(number).is_perpetual or 0 < band_ppm <= STOP_ROOM_PPM:
            return 0
        return worst_ticks(trigger, side, STOP_ROOM_PPM)

    # What limits rest on

    def note(self, action: Action, height: int | None, order: Place | None = None) -> None:
        """Remember that an action's limit comes from the signed state at `height`."""
        self._priced[id(action)] = _Priced(action, height, order)
        if len(self._priced) > PRICED_ITEMS_MAX:
            self._priced.popitem(last=False)

    def last_valid(self, actions: Sequence[Action], wanted: int) -> int:
        """An envelope's last valid height: `wanted`, unless its prices are too old by then."""
        for action in actions if self._priced else ():
            if (priced := self._priced.get(id(action))) and priced.height is not None:
                wanted = min(wanted, priced.height + PRICED_BLOCKS_MAX)
        return wanted

    def market_orders(self, actions: Sequence[Action]) -> dict[int, Place]:
        """The market orders in these results of `limited`, with their limits, by position."""
        found = enumerate(self._priced.get(id(action)) for action in actions)
        return {position: priced.order for position, priced in found if priced and priced.order}


def _may_start(trusted: Trusted, side: Side, ticks: int) -> bool:
    """Whether a trailing stop may begin at a price. From too good a one it would fire at once."""
    lowest, highest = (worst_ticks(trusted.price, one) for one in (Side.SELL, Side.BUY))
    if trusted.height is None:  # a development chain's last trade may be long past
        return ticks <= highest if side is Side.BUY else ticks >= lowest
    return lowest <= ticks <= highest


def lacking(what: str, trusted: Trusted | None = None, slippage_ppm: int = 0) -> str:
    """Why a limit is needed in a market or for a pair of tokens."""
    if trusted is None:
        return f"no signed price is available for {what}"
    percent = 100 * max(ROOM_PPM, slippage_ppm) / PPM
    return f"the quote is more than {percent:g}% from the fair price of {what}"


def market_lacking(grid: Grid, trusted: Trusted | None, slippage_ppm: int = 0) -> str:
    """`lacking` for a market, with its `trusted` price in ticks."""
    fair = f", which is {grid.price_text(round(trusted.price))}" if trusted else ""
    return lacking(grid.symbol, trusted, slippage_ppm) + fair


def price_needed(reason: str, side: Side, what: str, price: str) -> LimitNeeded:
    """Ask for the trader's own price for a market order, in place of this one from a node."""
    terms = f"{side.name.lower()} {what} at {price} or {'less' if side is Side.BUY else 'more'}"
    argument = f'price="{price}", lifetime=Lifetime.IOC'
    return LimitNeeded(reason, terms, argument, f"the price {price} and --lifetime ioc")


def _price_needed(reason: str, grid: Grid, side: Side, ticks: int) -> LimitNeeded:
    return price_needed(reason, side, grid.base.symbol, grid.price_text(ticks))


def _is_market_order(order: Place) -> bool:
    return not order.price and order.lifetime in _AT_ONCE


def _lacks_limit(action: Action) -> bool:
    if isinstance(action, Place):
        return _is_market_order(action)
    parts = (getattr(action, "order", None), getattr(action, "entry", None))
    exits = getattr(action, "exits", ())
    return any(isinstance(part, Action) and _lacks_limit(part) for part in (*parts, *exits))


def _inner(action: Action) -> str:
    """The field with the order that an action places first."""
    return "entry" if isinstance(action, Bracket) else "order"


def _market_order(action: Action) -> Place | None:
    """The market order that an action places at once. The exchange refuses a parent's."""
    if isinstance(action, Place):
        return action if _is_market_order(action) else None
    inner = getattr(action, _inner(action), None)
    is_later = isinstance(action, Conditional | ParentAction)
    return _market_order(inner) if isinstance(inner, Action) and not is_later else None


def _with_order(action: Action, order: Place) -> Action:
    if isinstance(action, Place):
        return order
    field = _inner(action)
    return replace(action, **{field: _with_order(getattr(action, field), order)})


def _check_exits(action: Action, grid: Grid, price: Fraction) -> None:
    """Raise `OrderRejected` (E245) for an exit that would follow a market order at once.

    The exchange compares exits with the entry's limit if it has one, and so would not notice.
    """
    for one in getattr(action, "exits", ()):
        if isinstance(one, Conditional) and (one.price >= price) == (one.when is Trigger.FALLS):
            side = "below" if one.when is Trigger.FALLS else "above"
            message = f"an exit at {grid.price_text(one.price)} would be triggered by its entry"
            advice = f"choose a trigger price {side} {grid.price_text(round(price))}"
            raise OrderRejected(TriggerReached.code, message, advice, [])
    if isinstance(inner := getattr(action, "order", None), Action):
        _check_exits(inner, grid, price)
