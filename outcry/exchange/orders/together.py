"""Atomic envelopes: all their actions are executed, or none.

A `Together` among the actions of an envelope asks for it. Whether they can all be carried out is
decided before anything changes, so only those may be there of which that can be said beforehand,
because they trade with nobody: cancellations, orders and replacements that come to rest, and orders
that wait for a price, in markets where orders meet at once, and each order named once. Anything
else is refused with E242; so is a cancellation of what waits, which may end with another one.
A feature can add `GroupRules` for further actions.

Here the account's funds, orders and client ids are followed through the actions without touching
them. When all pass, the same actions are carried out as in any other envelope, and none can fail.
"""

from collections.abc import Iterator
from typing import Protocol

from outcry.exchange.context import ExchangeContext
from outcry.exchange.envelope import Admitted
from outcry.exchange.matching.book import Book, BookSide, Order
from outcry.exchange.matching.engine import OPEN_ORDERS_PER_ACCOUNT_MAX, is_cancellable
from outcry.exchange.matching.fillability import RESTING
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.conditions import check_waits
from outcry.exchange.orders.offers import PrivateOffer
from outcry.exchange.orders.places import check_room
from outcry.exchange.orders.waiting import Waiting
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Conditional,
    Lifetime,
    Place,
    Replace,
    Side,
    Together,
    Trigger,
)
from outcry.exchange.types.events import Rejected, rejected
from outcry.exchange.types.faults import (
    ActionFault,
    DuplicateClientId,
    InsufficientFunds,
    InvalidOrder,
    NotTogether,
    TooManyOrders,
    UnknownOrder,
    WouldMatch,
)
from outcry.primitives.liquidity.lots import NO_KEY

TRIAL_ORDER_WORK = 2  # for following one new order through a trial

_POSSIBLE = (Cancel, CancelClient, CancelAll, Place, Replace, Conditional, Together)


class GroupRules(Protocol):
    """The interface of a feature that lets atomic envelopes hold further actions."""

    def covers(self, action: Action) -> bool:
        """Whether an action is one of these."""

    def rehearse(self, trial: "Trial", action: Action) -> None:
        """Follow such an action in a trial. Errors: those with which it would be refused."""

    def begin(self, trial: "Trial") -> None:
        """Let the envelope be carried out, whose actions have all passed. Errors: `ActionFault`."""

    def end(self, account: Account, source: bytes) -> None:
        """Finish the envelope after its last action."""


def are_possible(context: ExchangeContext, account: Account, item: Admitted) -> bool:
    """Whether all actions of an envelope can be carried out; if not, says why.

    Effects: none, or `ActionRejected` for the first that cannot, and `Rejected` for the envelope.
    """
    engine, pauses = context.engine, context.the(Pauses)
    trial, groups = Trial(context, account), context.groups
    never = [
        place
        for place, one in enumerate(item.actions)
        if not isinstance(one, _POSSIBLE) and not (groups and groups.covers(one))
    ]
    # What never is possible is known without following the others, which may be many orders.
    for position in never[:1] or range(len(item.actions)):
        action = item.actions[position]
        try:
            engine.meter.begin_action(action.weight)
            pauses.check(account, action)
            context.check_access(account, action)
            if groups and groups.covers(action):
                groups.rehearse(trial, action)
            else:
                trial.take(action)
            trial.passed.append(action)
            if groups and len(trial.passed) == len(item.actions):
                groups.begin(trial)
        except ActionFault as fault:
            engine.emit(rejected(item.id, position, account.address, action, fault.code))
            engine.emit(Rejected(item.id, fault.code))
            context.reasons.note(item.id, position, fault)
            context.reasons.note(item.id, None, fault)
            return False
    return True


class _Across:
    """What an order could meet on one side of a book: what is left, the pool, and new orders."""

    def __init__(self, side: BookSide, gone: set[int]) -> None:
        self._gone = gone
        self._orders: Iterator[Order] = side.orders()
        self._first = next(self._orders, None)
        self._new_key = None if side.pool_key == NO_KEY else side.pool_key

    def add(self, key: int) -> None:
        """Let a new order rest at `key`."""
        self._new_key = key if self._new_key is None else max(self._new_key, key)

    def best_key(self) -> int | None:
        """That of the best level; an order that is gone is stepped over only once."""
        while self._first is not None and self._first.number in self._gone:
            self._first = next(self._orders, None)
        old_key = None if self._first is None else self._first.level.key
        return max((key for key in (old_key, self._new_key) if key is not None), default=None)


class Trial:
    """An account after the actions that have `passed`, none of which was carried out."""

    def __init__(self, context: ExchangeContext, account: Account) -> None:
        self._engine = context.engine
        self.account = account
        self._free = [0] * len(account.wallets)
        for token, wallet in account.wallets.used():
            self._free[token] = wallet.free
        self._open_count = account.open_count
        self._waiting = 0  # new ones outside the books
        self._named: set[int] = set()
        self._gone: set[int] = set()
        self._new: set[tuple[int, str]] = set()  # markets and client ids of new orders
        self._coming: list[Place] = []  # those of them in perpetual markets
        self._sides: dict[tuple[int, Side], _Across] = {}
        self._markets: set[int] = set()  # all that were named
        self._claimed: set[int] = set()
        self.passed: list[Action] = []

    def claim(self, market: int) -> None:
        """Keep other actions out of a market, so that a plan there is still true in its turn.

        Errors: `NotTogether`.
        """
        if market in self._markets:
            raise self._named_twice(market)
        self._markets.add(market)
        self._claimed.add(market)

    def _named_twice(self, market: int) -> NotTogether:
        return NotTogether(
            f"an action trades or changes liquidity in {self._engine.books[market].symbol}, and "
            "another one names that market too; leave one of them out"
        )

    def credit(self, token: int, units: int) -> None:
        """Let the account get units."""
        self._free[token] += units

    def debit(self, token: int, units: int, purpose: str = "this") -> None:
        """Let the account give units. Errors: those of `check_free`."""
        self.check_free(token, units, purpose)
        self._free[token] -= units

    def check_free(self, token: int, units: int, purpose: str = "this") -> None:
        """Check that units are free. Errors: `InsufficientFunds`, which names the `purpose`."""
        if self._free[token] < units:
            raise InsufficientFunds(
                f"{purpose} needs {units} units of token {token}, and the actions before it leave "
                f"{self._free[token]} units of token {token} free"
            )

    def take(self, action: Action) -> None:
        """Simulate the next action of an all-or-none envelope.

        Errors: `NotTogether`, or the error that executing the action would raise.
        """
        if isinstance(action, Cancel):
            self._leave(self._find(action.market, action.order))
        elif isinstance(action, CancelClient):
            self._leave(self._find(action.market, action.client_id))
        elif isinstance(action, CancelAll) and action.market is not None:
            self._cancel_all(action.market)
        elif isinstance(action, Place) and action.lifetime in RESTING and self._is_known(action):
            self._place(action)
        elif isinstance(action, Replace):
            self._replace(action)
        elif isinstance(action, Conditional) and not action.instead:
            self._arm(action)
        elif not isinstance(action, Together):
            raise NotTogether("this action may trade, or is not about an order; send it by itself")

    def _is_known(self, action: Place) -> bool:
        """Whether it needs what it says: a reduce-only sale of tokens takes what is free then."""
        books, market = self._engine.books, action.market
        return type(action) is Place or (
            market < len(books) and books[market].order_entry is not None
        )

    def _book(self, market: int) -> Book:
        book = self._engine.open_for(market)
        if book.is_calling:
            raise NotTogether(f"{book.symbol} trades next in an auction; send this by itself")
        if market in self._claimed:
            raise self._named_twice(market)
        self._markets.add(market)
        return book

    def _find(self, market: int, name: int | str) -> Order:
        self._book(market)
        is_new = isinstance(name, str) and (market, name) in self._new
        order = None if is_new else self._engine.find(self.account, market, name)
        if order is None or order.number in self._named:
            raise NotTogether(f"two actions name order {name!r}; leave one of them out")
        if not isinstance(order, Order):
            raise NotTogether(f"order {name!r} waits outside the book; cancel it by itself")
        if (order_entry := order.level.side.book.order_entry) is not None:
            order_entry.check_own(order)
        self._named.add(order.number)
        return order

    def _leave(self, order: Order) -> None:
        self._engine.meter.add(1)
        self._gone.add(order.number)
        self._open_count -= 1
        self._free[order.level.side.token] += order.remaining * order.level.reserved_per_lot

    def _cancel_all(self, market: int) -> None:
        if any(placed == market for placed, _ in self._new):
            raise NotTogether(
                "this would also cancel new orders of the envelope; put it before them"
            )
        self._book(market)
        self._engine.meter.look(len(self.account.waiting))
        for order in filter(is_cancellable, self.account.open_orders(market)):
            self._leave(self._find(market, order.number))
        for item in self.account.waiting_orders(market):
            if isinstance(item, PrivateOffer) and item.number not in self._gone:
                token, units = item.reserved
                self._free[token] += units
            self._gone.add(item.number)

    def _replace(self, action: Replace) -> None:
        old = self._find(action.market, action.order)
        order_entry = old.level.side.book.order_entry
        lots = action.size - (old.size - old.remaining)
        if lots > 0 and action.price == old.level.price and action.size <= old.size:
            self._free[old.level.side.token] += (old.remaining - lots) * old.level.reserved_per_lot
            return
        self._leave(old)
        if lots > 0:
            made = action.market, old.level.side.side, action.price, lots
            lifetime = Lifetime.POST_ONLY if action.post_only else Lifetime.GTC
            new = Place(*made, lifetime, action.self_trade, old.client_id)
            self._place(new if order_entry is None else order_entry.successor(old, new))

    def _place(self, action: Place) -> None:
        self._engine.meter.add(TRIAL_ORDER_WORK)
        book, price, size = self._book(action.market), action.price, action.size
        if book.order_entry is not None:
            size = (action := book.order_entry.cut(self.account, action)).size
        if size > book.size_max or price * size > book.notional_max or not price:
            raise InvalidOrder("the order has no price, or is worth too much")
        self.check_name(action)
        own, against, key = book.asks, book.bids, -price
        if action.side is Side.BUY:
            own, against, key = book.bids, book.asks, price
        met = self._across(against).best_key()
        if met is not None and met >= -key:
            message = f"an order at {price} would match at {abs(met)}"
            if action.lifetime is Lifetime.POST_ONLY:
                raise WouldMatch(message)
            raise NotTogether(
                f"{message}, with an outcome that cannot be checked beforehand; send it by itself"
            )
        need = size * (price * book.tick_units if own is book.bids else book.lot_units)
        if book.order_entry is not None:
            book.order_entry.check_resting(self.account, action, self._gone, self._coming)
            self._coming.append(action)
            need = 0
        self.debit(own.token, need)
        if self._open_count >= OPEN_ORDERS_PER_ACCOUNT_MAX:
            raise TooManyOrders(f"{self._open_count} orders would be open; cancel some first")
        self._open_count += 1
        self._new.add((action.market, action.client_id))
        self._across(own).add(key)

    def _arm(self, action: Conditional) -> None:
        order = action.order
        book = self._book(order.market)
        against = book.bids if action.when is Trigger.RISES else book.asks
        check_waits(book, action, self._across(against).best_key())
        self.check_name(order)
        if action.other and not self._can_be_partner(order.market, action.other):
            raise UnknownOrder(f"the account has no order {action.other!r} that could end with it")
        self._waiting += 1
        check_room(self.account, book, self._waiting)
        self._new.add((order.market, order.client_id))

    def _can_be_partner(self, market: int, client_id: str) -> bool:
        """Whether the order with this client id can end together with a conditional order."""
        if not self._is_held(market, client_id):
            return False
        if (market, client_id) in self._new:
            return True
        holder = self.account.clients[market, client_id]
        if isinstance(holder, Waiting):
            return holder.other not in self._gone  # it may have ended with its own partner
        return isinstance(holder, Order)

    def _is_held(self, market: int, client_id: str) -> bool:
        """Whether there is an order with this client id now."""
        holder = self.account.clients.get((market, client_id))
        is_there = holder is not None and holder.number not in self._gone
        return is_there or (market, client_id) in self._new

    def check_name(self, order: Place) -> None:
        """Check that an order's client id is free. Errors: `DuplicateClientId`."""
        if order.client_id and self._is_held(order.market, order.client_id):
            raise DuplicateClientId(
                f"an order has client id {order.client_id!r}; {DuplicateClientId.advice}"
            )

    def _across(self, side: BookSide) -> _Across:
        name = side.market, side.side
        if name not in self._sides:
            self._sides[name] = _Across(side, self._gone)
        return self._sides[name]
