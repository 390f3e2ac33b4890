"""Conditional orders: they wait outside the book until their market trades at a price.

    triggers.act(ActionContext(account, Conditional(...), source, position))
    triggers.follow()                                # after each envelope

What triggers. After an envelope its trades are checked one by one. Each triggers the orders whose
price it has reached: the price reached first comes first, then age. One after the other they are
placed as if their owners had just sent them, before the next envelope; what they trade may trigger
others, which queue up behind them. If they are too many for one block, the rest comes
first in the next, and no market's are behind all of another one's.

In a perpetual market no trade triggers anything: the mark does, with each price update. What waits
there to reduce a position ends with it.

Money. Nothing is reserved while an order waits. If it is gone by then the order is refused, like
any other: an `ActionRejected` says so.

Trailing orders move at the end of a block, by its last price, from the block after their own on. So
nobody can make them move more often by trading more.

One cancels the other. An order may name another one of its account. When one of the two is filled
or triggered, the other ends. If the named one trades before, the one that waits is for no more than
what is left of it. Who replaces one of them keeps the pair; who cancels one, or lets it end at its
time, keeps the other.

One instead of the other. An order may take the place of one that waits. It is judged before that
ends: nobody is without a stop-loss because the new price came too late.

Where auctions are held all the time no order waits for a price: what one of them triggered would
only take part in the next. Where a market has halted they go on waiting, and so do those that were
triggered just before: they are placed after the auction, which may trigger others.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from typing import TypeAlias

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import Order
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.brackets import Brackets, Exit
from outcry.exchange.orders.conditions import check_waits
from outcry.exchange.orders.parents import Parent, Parents
from outcry.exchange.orders.places import check_room, leave_place, take_place
from outcry.exchange.orders.turns import Turns
from outcry.exchange.orders.waiting import Group, Queue, Waiting
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import Cancel, Conditional, Reduce, Trigger
from outcry.exchange.types.events import Armed, Disarmed, Filled, Triggered
from outcry.exchange.types.faults import DuplicateClientId, StateCorrupt, UnknownOrder
from outcry.exchange.types.pauses import FILLS
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

TRIGGERED_ORDERS_PER_BLOCK_MAX = 1_000  # with their steps in pools; then the next block


_BY_MARK = 1  # in place of the trade that has triggered an order
_Due: TypeAlias = tuple[Account, int]
"""A triggered order: its account, and its number. It may have been cancelled since."""


class WaitingRecord(Record):
    """The stored form of a `Waiting` order; `best` is that of the orders that move with it."""

    number: Unsigned
    request: ActionContextRecord
    action: Conditional
    other: Unsigned
    left: int
    shares: bool
    trade: Unsigned
    best: int


class TriggersRecord(Record):
    """The stored state of `Triggers`: the orders that wait, in ascending order. `due`, and `held`
    where a market has halted, have what was triggered by market, in the order of their turns: the
    index of the account, the number of the order."""

    waiting: list[WaitingRecord]
    due: list[tuple[Unsigned, list[tuple[Unsigned, Unsigned]]]]
    held: list[tuple[Unsigned, list[tuple[Unsigned, Unsigned]]]]


class _Market:
    """The orders that wait for the prices of one market, `count` in all.

    Those that were triggered have left the queues. `partners` are those that name another order, by
    its number. `last` is the newest price of this block, 0 before its first trade.
    """

    def __init__(self) -> None:
        self.count = 0
        self.queues = {when: Queue(when) for when in Trigger}
        self.partners: dict[int, list[Waiting]] = {}
        self.last = 0


class Triggers(Feature):
    """All orders that wait for a price.

    `due` were triggered, and some of them cancelled since; exits whose entry is done have their
    turn among them.
    """

    actions = (Conditional,)
    needs = ("fills",)
    is_shared = True
    form = Form("triggers", 1, TriggersRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._markets: dict[int, _Market] = {}  # those in which any wait
        self.due: Turns[_Due] = Turns()
        self._held: defaultdict[int, list[_Due]] = defaultdict(list)  # where it halted
        self._placed = 0  # in this block
        self._pauses = context.the(Pauses)
        context.look = self.look

    def __len__(self) -> int:
        return sum(market.count for market in self._markets.values())

    # ---- blocks -------------------------------------------------------------------------------

    def due_ms(self) -> int:
        return NOW if self.due else NEVER

    def begin_block(self) -> None:
        self._placed = 0
        for market in self._markets.values():
            market.last = 0

    def resume(self) -> None:
        """Place what the block before has left over."""
        self.follow()

    def follow_marks(self, marks: Iterable[tuple[int, int]]) -> None:
        """Place the orders that the new marks of perpetual markets trigger: (market, ticks)."""
        found = [self._reach(number, mark, _BY_MARK) for number, mark in marks]
        if any(found):
            self.follow()

    def follow(self) -> None:
        """Place the orders that were triggered since the last call, and by each other."""
        if self in self._pauses.features:
            (self.context.engine.take_stirred if FILLS in self._pauses else self.look)()
            return
        self.look()
        while self.due and self._placed < TRIGGERED_ORDERS_PER_BLOCK_MAX:
            account, number = self.due.take()
            waiting = account.waiting.get(number)
            if waiting is None:
                continue
            if self.context.engine.books[waiting.market].is_calling:
                self._held[waiting.market].append((account, number))
            else:
                meter = self.context.engine.meter
                steps, work = meter.used, meter.work
                if isinstance(waiting, Waiting):
                    self._place(waiting)
                elif isinstance(waiting, Exit):
                    waiting.go_on()
                self._placed += max(1 + meter.used - steps, meter.turns_since(work))
                self.look()

    def cancel_all(self) -> None:
        """End all waiting orders, before they miss a trade and so get their sizes wrong."""
        for account in self.context.accounts.by_index:
            for waiting in account.waiting_orders(None):
                self.context.touched.add(account)
                waiting.cancel()

    def _reopen(self) -> None:
        """Let the orders be due that were triggered before a market halted which trades again."""
        for market in list(self._held):
            if not self.context.engine.books[market].is_calling:
                for due in self._held.pop(market):
                    self.due.add(market, due)

    def end_block(self) -> None:
        """Go on where a market has reopened, place what parent orders trade after the others, and
        move the trailing orders."""
        self._reopen()
        self.follow()
        for _ in self.context.the(Parents).work():
            self.follow()
        for market in self._markets.values():
            for queue in market.queues.values():
                queue.end_block(market.last)

    def look(self) -> None:
        """Find out what the trades since the last look have triggered."""
        if not self.context.engine.stirred:
            return
        parents, brackets = self.context.the(Parents), self.context.the(Brackets)
        for event in self.context.engine.take_stirred():
            parents.hear(event)
            for exit_ in brackets.hear(event):
                self.due.add(exit_.market, (exit_.account, exit_.number))
            if type(event) is Filled and event.market in self._markets:
                self._share(self._markets[event.market], event)
                if self.context.engine.books[event.market].order_entry is None:
                    self._reach(event.market, event.price, event.trade)
            elif closed := event.closed_position():
                address, market = closed
                self._end_with(self.context.accounts.known(address), market)

    def _reach(self, number: int, price: int, trade: int) -> bool:
        """Let the orders be due that a price of a market triggers; whether there are any."""
        market, found = self._markets.get(number), False
        if market is not None:
            market.last = price
            for queue in market.queues.values():
                for waiting in queue.reached(price):
                    waiting.trade, found = trade, True
                    self.context.engine.meter.add_prepaid(1)
                    self.due.add(number, (waiting.account, waiting.number))
        return found

    def _end_with(self, account: Account, market: int) -> None:
        """End what waits to reduce a position that has ended; exits wait for another one."""
        for waiting in account.waiting_orders(market):
            if isinstance(waiting, Waiting) and isinstance(waiting.order, Reduce):
                self._end(waiting, "position")
            elif isinstance(waiting, Parent) and isinstance(waiting.order, Reduce) and waiting.left:
                waiting.end("position")

    def _share(self, market: _Market, event: Filled) -> None:
        """Take into account that orders have traded which others name."""
        for number in (event.maker, event.taker):
            for waiting in list(market.partners.get(number, ())):
                waiting.shares = True
                waiting.left -= event.size
                if not waiting.left:
                    self._end(waiting, "other")

    def _place(self, waiting: Waiting) -> None:
        """Place an order that was triggered, and end the one that it names and those that name it.

        These go first: what they have reserved may be what the order needs.
        """
        account, number = waiting.account, waiting.market
        partners = list(self._markets[number].partners.get(waiting.number, ()))
        self._leave(waiting)
        trade = waiting.trade if self.context.engine.books[number].order_entry is None else 0
        self.context.engine.emit(Triggered(waiting.number, account.address, number, trade))
        other = account.waiting.get(waiting.other)
        if isinstance(other, Waiting):
            if other not in partners:  # they may name each other
                partners.append(other)
        elif waiting.other:
            with suppress(UnknownOrder):  # it was cancelled
                self.context.engine.cancel(account, Cancel(number, waiting.other))
        for partner in partners:
            self._end(partner, "other")
        order = msgspec.structs.replace(
            waiting.action.order, price=waiting.limit, size=waiting.size
        )
        self.context.the(Parents).trade(
            replace(waiting.request, action=order, waited=waiting.number)
        )

    def audit(self) -> None:
        """Look for every order that waits where it belongs. Errors: `StateCorrupt`."""
        accounts = self.context.accounts.by_index
        outside = [item for account in accounts for item in account.waiting.values()]
        held = Counter(item.market for item in outside if isinstance(item, Waiting))
        triggered = [*self.due, *(item for held in self._held.values() for item in held)]
        found = (account.waiting.get(number) for account, number in triggered)
        due = Counter(item.market for item in found if isinstance(item, Waiting))
        places = Counter((item.market, item.account.owner) for item in outside)
        for book in self.context.engine.books:
            market = self._markets.get(book.market)
            queued = 0 if market is None else sum(map(len, market.queues.values()))
            counted = 0 if market is None else market.count
            if not held[book.market] == counted == queued + due[book.market]:
                raise StateCorrupt(f"{counted} orders wait in {book.symbol}, or others than should")
            here = {owner: count for (at, owner), count in places.items() if at == book.market}
            if book.places != here or book.watched != sum(here.values()):
                raise StateCorrupt(
                    f"orders that wait outside the book of {book.symbol} would not hear of trades"
                )

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Let an order wait for a price.

        From: an envelope of the account with scope TRADE.
        Checks: the market trades continuously and is not beyond the price; the order could be
            placed, but for funds and what the book will be; its client id; the named orders; room.
        Effects: `Armed`, after `Disarmed` for the one that it replaces. Nothing is reserved.
        Errors: `UnknownMarket`, `ReducesNothing`, `AuctionMarket`, `InvalidOrder`,
            `TriggerReached`, `DuplicateClientId`, `UnknownOrder`, `TooManyConditionals`; then
            nothing changed.
        """
        self.look()  # trades before it do not count for it
        engine, account, action = self.context.engine, request.account, request.action
        assert isinstance(action, Conditional)
        order = action.order
        book = engine.open_for(order.market)
        against = book.bids if action.when is Trigger.RISES else book.asks
        check_waits(book, action, against.best_key)
        old = self._replaced(account, action) if action.instead else None
        holder = account.clients.get((order.market, order.client_id)) if order.client_id else None
        if holder is not None and holder is not old:
            raise DuplicateClientId(
                f"an order has client id {order.client_id!r}; {DuplicateClientId.advice}"
            )
        other, left = _named(account, action, old)
        if old is not None and not action.other:
            action = msgspec.structs.replace(action, other=old.action.other)
        if old is None and not request.waited:
            check_room(account, book)
        partners = [] if old is None else self._make_way(old)
        engine.placed = number = engine.placed + 1
        waiting = Waiting(number, request, action, other, left, self._end)
        market = self._markets.setdefault(order.market, _Market())
        take_place(book, waiting)
        market.count += 1
        market.queues[action.when].add(waiting)
        if other:
            market.partners.setdefault(other, []).append(waiting)
        if partners:
            market.partners[number] = partners
        for partner in partners:
            partner.other, partner.left = number, waiting.size
        engine.emit(Armed(request.source, request.position, number, account.address, action))

    def _replaced(self, account: Account, action: Conditional) -> Waiting:
        """The order whose place another one takes. Errors: `UnknownOrder`."""
        found = self.context.engine.find(account, action.order.market, action.instead)
        if not isinstance(found, Waiting):
            raise UnknownOrder(
                f"order {action.instead!r} does not wait for a price, so nothing can replace it "
                "here; cancel it"
            )
        return found

    def _make_way(self, old: Waiting) -> list[Waiting]:
        """End an order that is replaced; those that name it."""
        partners = self._markets[old.market].partners.pop(old.number, [])
        self._end(old, "replaced")
        return partners

    def stay_with(self, old: Order, number: int, size: int) -> None:
        """Let those that name an order name what has replaced it: `size` lots under `number`.

        The same comes out as if these had been asked for at first; `size` counts what is filled.
        """
        market = self._markets.get(old.market)
        if market is None or old.number not in market.partners:
            return
        market.partners[number] = partners = market.partners.pop(old.number)
        for waiting in list(partners):
            waiting.other = number
            waiting.left = size - (old.size - old.remaining)
            if waiting.left <= 0:
                self._end(waiting, "other")

    def record(self) -> TriggersRecord:
        waiting = sorted(
            (
                item
                for account in self.context.accounts.by_index
                for item in account.waiting.values()
                if isinstance(item, Waiting)
            ),
            key=lambda item: item.number,
        )
        return TriggersRecord(
            [
                WaitingRecord(
                    item.number,
                    item.request.record,
                    item.action,
                    item.other,
                    item.left,
                    item.shares,
                    item.trade,
                    item.group.best,
                )
                for item in waiting
            ],
            [(market, _due_records(items)) for market, items in self.due.by_market()],
            [(market, _due_records(items)) for market, items in self._held.items()],
        )

    def restore(self, record: TriggersRecord) -> None:
        accounts, books = self.context.accounts.by_index, self.context.engine.books
        for kept in record.waiting:
            request = kept.request.of(kept.action, accounts)
            fields = kept.number, request, kept.action, kept.other, kept.left, self._end
            waiting = Waiting(*fields, kept.shares, kept.trade)
            market = self._markets.setdefault(waiting.market, _Market())
            take_place(books[waiting.market], waiting)
            market.count += 1
            if waiting.other:
                market.partners.setdefault(waiting.other, []).append(waiting)
            if waiting.trade:
                waiting.group = Group(kept.best)
            else:
                market.queues[kept.action.when].bring_back(waiting, kept.best)
        for number, items in record.due:
            for index, order in items:
                self.due.add(number, (accounts[index], order))
        for number, items in record.held:
            self._held[number] = [(accounts[index], order) for index, order in items]

    def _end(self, waiting: Waiting, reason: str) -> None:
        self._leave(waiting)
        self.context.engine.emit(
            Disarmed(waiting.number, waiting.account.address, waiting.market, reason)
        )

    def _leave(self, waiting: Waiting) -> None:
        """Forget an order."""
        market = self._markets[waiting.market]
        if not waiting.trade:
            market.queues[waiting.action.when].remove(waiting)
        if waiting.other:
            market.partners[waiting.other].remove(waiting)
            if not market.partners[waiting.other]:
                del market.partners[waiting.other]
        leave_place(self.context.engine.books[waiting.market], waiting)
        market.count -= 1
        if not market.count:
            del self._markets[waiting.market]


def _due_records(items: Iterable[_Due]) -> list[tuple[int, int]]:
    return [(account.index, number) for account, number in items]


def _named(account: Account, action: Conditional, old: Waiting | None) -> tuple[int, int]:
    """The number of the order that `action` names as its other, and how much of it is unfilled.

    It cannot be the `old` one, whose place it takes; by default it is that one's other.
    Errors: `UnknownOrder`.
    """
    if not action.other:
        return (0, 0) if old is None else (old.other, old.left)
    found = account.clients.get((action.order.market, action.other))
    if found is old or not isinstance(found, Order | Waiting):
        raise UnknownOrder(
            f"the account has no order {action.other!r} in this market that could end with this "
            "one; place it first"
        )
    return found.number, found.remaining if isinstance(found, Order) else found.size
