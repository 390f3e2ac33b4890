"""Checks whether an order can meet its time in force at once, without changing the book."""

from __future__ import annotations

from itertools import islice
from typing import TYPE_CHECKING

from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.faults import (
    ActionFault,
    AuctionMarket,
    BeyondBand,
    InvalidOrder,
    MarketHalted,
    NoLiquidity,
    NotFillable,
    WouldMatch,
)
from outcry.exchange.work.meter import LOOKS_PER_UNIT

if TYPE_CHECKING:
    from outcry.exchange.matching.book import Book, BookSide, Level
    from outcry.exchange.money.accounts import Account
    from outcry.primitives.liquidity.lots import Sweep

FOK_MAKERS_MAX = 100  # others that a fill-or-kill order may meet; needing more: refused with E206
SHOWN_ORDERS_MAX = 1_000  # at one price, behind which it reaches what icebergs hide; more: E206
POOL_QUOTE_WORK = 10  # for each time that a plan turns from the book to the pool
RESTING = (Lifetime.GTC, Lifetime.POST_ONLY)  # what does not match at once stays


def check_lifetime(
    account: Account, action: Place, against: BookSide, limit_key: int, need: int
) -> int:
    """The free units that an order needs which is a market order or not GTC.

    `need` is what its price and size come to. A market order that buys needs the price of
    one lot and stops where the money ends; one that must be filled needs what that costs.
    Errors: `InvalidOrder`, `NoLiquidity`, `WouldMatch`, `NotFillable`, `AuctionMarket`,
        `MarketHalted`, `BeyondBand`.
    """
    best, lifetime = against.best_key, action.lifetime
    if against.book.is_calling:
        if lifetime is Lifetime.FOK or not action.price:
            raise _unfilled_at_once(against.book)
        return need
    if not action.price:
        if lifetime in RESTING:
            raise InvalidOrder(
                "a market order (price 0) is IOC or FOK; change its lifetime, or give it a price"
            )
        if best is None:
            raise NoLiquidity(
                f"{against.book.symbol} has no order to match now; place an order with a price"
            )
        if not against.has_in_band(best):
            raise BeyondBand(
                f"the best offer is {abs(best)} ticks of market {action.market}, too far from the "
                "last trades; place an order with a price, which an auction can fill"
            )
        if action.side is Side.BUY:
            need = abs(best) * against.book.tick_units
    if lifetime is Lifetime.POST_ONLY and best is not None and best >= limit_key:
        raise WouldMatch(
            f"a post-only order at {action.price} ticks of market {action.market} would match at "
            f"{abs(best)} ticks of market {action.market}; {WouldMatch.advice}"
        )
    if lifetime is Lifetime.FOK:
        cost = cost_to_fill(account, against, limit_key, action.size, action.self_trade)
        if cost is None:
            raise _not_fillable(account, action, against, limit_key)
        if action.side is Side.BUY and not action.price:
            need = cost
    return need


def _not_fillable(
    account: Account, action: Place, against: BookSide, limit_key: int
) -> NotFillable:
    """The refusal of a fill-or-kill order, with the size that others show within its price."""
    if against.pool_within(limit_key) is not None:
        return NotFillable(
            f"book and pool cannot fill {action.size} lots of market {action.market} at once "
            "within the order's price; order less, or give a better price"
        )
    shown = 0
    for order in islice(against.orders(), FOK_MAKERS_MAX):
        if not max(limit_key, against.low_key) <= order.level.key <= against.high_key:
            break
        if order.account is not account:
            shown += order.remaining - (0 if order.hidden is None else order.hidden.lots)
    if shown >= action.size:
        return NotFillable(
            "the fill-or-kill order would meet an order of your own; cancel that first"
        )
    if not shown:
        better = "higher" if action.side is Side.BUY else "lower"
        step = f"give a {better} price, or wait" if action.price else "wait"
        return NotFillable(
            f"the fill-or-kill order finds no offer of others within its price; {step} for one"
        )
    return NotFillable(
        f"the fill-or-kill order needs {action.size} lots of market {action.market}, and the best "
        f"{FOK_MAKERS_MAX} orders offer {shown} lots of market {action.market} within its price"
    )


def too_large(book: Book, order: Place) -> InvalidOrder:
    """The refusal of an order that is worth more than an amount can be."""
    most = min(book.size_max, book.notional_max // max(order.price, 1))
    return InvalidOrder(
        "the order is worth more than the exchange can count; at this price, order at most "
        f"{most} lots of market {book.market}"
    )


def _unfilled_at_once(book: Book) -> ActionFault:
    """Why an order that cannot wait is refused while a book is calling."""
    if book.auction_ms:
        return AuctionMarket(
            f"{book.symbol} trades in regular auctions, and fills no order at once; "
            f"{AuctionMarket.advice}"
        )
    return MarketHalted(
        f"{book.symbol} has halted and trades next in an auction; {MarketHalted.advice}"
    )


def cost_to_fill(
    account: Account, against: BookSide, limit_key: int, size: int, self_trade: SelfTrade
) -> int | None:
    """The quote units for which `size` lots trade against `against`, None when they cannot."""
    lots, cost = plan(account, against, limit_key, size, self_trade)
    return cost if lots == size else None


def plan(
    account: Account,
    against: BookSide,
    limit_key: int,
    size: int,
    self_trade: SelfTrade,
    units: int | None = None,
) -> tuple[int, int]:
    """How many of `size` lots would trade now, for at most `units` of quote; and their cost.

    Only offers within the band and with a key of at least `limit_key` count, and there the first
    `FOK_MAKERS_MAX` orders. The account's own are never traded
    with: with CANCEL_RESTING they are stepped over, in the other modes nothing behind the first of
    them is reached, because meeting it cancels the incoming order.
    """
    limit_key = max(limit_key, against.low_key)
    pool = against.pool_within(limit_key)
    if pool is not None and against.pool_key > against.high_key:
        return 0, 0
    fills = _Fills(size, units, None if pool is None else pool.sweep(against))
    fills.take(account, against, limit_key, self_trade)
    against.book.meter.look(fills.looks)
    if fills.sweep is not None:
        against.book.meter.used += fills.sweep.steps
        against.book.meter.add(fills.quotes * POOL_QUOTE_WORK)
    return size - fills.missing, fills.cost


class _Fills:
    """The planned trades of an order: what they `cost`, and the lots that are still `missing`."""

    def __init__(self, size: int, units: int | None, sweep: Sweep | None) -> None:
        self.missing = size
        self.cost = 0
        self.looks = 0  # at resting orders
        self.quotes = 0  # of the pool
        self.sweep = sweep
        self._units = units

    def take(self, account: Account, against: BookSide, limit_key: int, mode: SelfTrade) -> None:
        """Follow the offers in the order in which the engine would match them."""
        main = account.owner if mode is SelfTrade.CANCEL_INCOMING_OWNER else None
        stops_at_own = mode is not SelfTrade.CANCEL_RESTING
        begun, before = self.missing, None
        for place, order in enumerate(against.orders()):
            level = order.level
            self.looks += 1
            if level.key < limit_key:
                break
            if not self._take_pool(level.key + 1) or place == FOK_MAKERS_MAX:
                return
            if level is not before:
                before, begun = level, self.missing
            if order.account is account or order.account.owner is main:
                if stops_at_own:
                    return
                continue
            lots = min(order.remaining, self.missing)
            if self._units is not None:
                lots = min(lots, (self._units - self.cost) // level.quote_per_lot)
            is_last = lots < order.remaining or lots == self.missing
            if level.key > against.high_key or (
                is_last
                and level.hidden
                and (stops_at_own or against.book.meter.is_enforced)
                and _is_stopped(level, begun - self.missing + lots, account, mode)
            ):
                return
            self.cost += lots * level.quote_per_lot
            self.missing -= lots
            if is_last:
                return
        self._take_pool(limit_key)

    def _take_pool(self, limit_key: int) -> bool:
        """Take the pool's lots with at least this key; whether the order goes on behind them."""
        sweep = self.sweep
        if sweep is None or sweep.key < limit_key:
            return True
        self.quotes += 1
        units = None if self._units is None else self._units - self.cost
        for price, lots in sweep.take(limit_key, self.missing, units):
            self.cost += price * lots * sweep.quoter.tick_units
            self.missing -= lots
        return self.missing > 0 and sweep.key < limit_key


def _is_stopped(level: Level, lots: int, account: Account, mode: SelfTrade) -> bool:
    """Whether a taker of this many lots of a level meets too many orders there, or is ended by one
    of its own. What others hide stands behind all that is shown."""
    main = account.owner if mode is SelfTrade.CANCEL_INCOMING_OWNER else None
    for place, order in enumerate(level.orders()):
        if not place % LOOKS_PER_UNIT:
            level.side.book.meter.add(1)
        is_own = order.account is account or order.account.owner is main
        if place == SHOWN_ORDERS_MAX or (is_own and mode is not SelfTrade.CANCEL_RESTING):
            return True
        if not is_own:
            lots -= order.remaining - (0 if order.hidden is None else order.hidden.lots)
        if lots <= 0:
            return False
    return False
