"""Brackets: an order, and exits that begin to live when it is done.

    brackets.act(ActionContext(account, Bracket(entry, exits), source, position))

The *entry* is an order like any other. Its exits wait outside the book until it is done: filled, or
ended with a part filled, then for no more than that. If it bought, that is what it has received,
less the fees, in whole lots. An entry that ends without a trade ends them too. What replaces the
entry has its exits. With exits for each fill, others could create any number of orders by small
trades.

They are placed before the next envelope, in their order, as if their owner had just sent them. One
that waits for a price may find the market there or beyond: it has come late, not wrongly, and is
placed at once.

An exit may name one before it as its other. What that has traded before this one is placed is left
out, and if it was filled this one ends: between them the market may halt, or the block be full. If
the other one is refused, or was cancelled, this one goes on alone.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import Book, Order
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.conditions import check_order, is_beyond
from outcry.exchange.orders.parents import Parent, Parents
from outcry.exchange.orders.places import check_room, leave_place, take_place
from outcry.exchange.types.actions import (
    Bracket,
    CancelClient,
    Conditional,
    Place,
    PlaceUntil,
    Reduce,
    Side,
    Trigger,
)
from outcry.exchange.types.events import Armed, Closed, Disarmed, Event, Filled, Triggered
from outcry.exchange.types.faults import (
    AuctionMarket,
    DuplicateClientId,
    StateCorrupt,
    TriggerReached,
    UnknownOrder,
    WrongExit,
)
from outcry.exchange.types.genesis import Market
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form


class ExitRecord(Record):
    """The stored form of an `Exit`.

    `is_second`: whether what its other has placed is still there to be heard of.
    """

    number: Unsigned
    request: ActionContextRecord
    action: Place | Reduce | Conditional
    other: Unsigned
    taken: int
    is_second: bool


class EntryRecord(Record):
    """The stored form of a bracket's `Entry`, and whether it has not ended yet."""

    number: Unsigned
    side: Side
    lots: int
    fees: int
    trade: Unsigned
    is_open: bool
    exits: list[ExitRecord]


class BracketsRecord(Record):
    """The stored `Brackets`: entries, ascending by first exit, and each market's last price."""

    entries: list[EntryRecord]
    last: list[Unsigned]


@dataclass(slots=True, eq=False)
class Entry:
    """An order with exits. `lots` of it were traded, the last by `trade`, and cost `fees`.

    `number` is its newest one: it may have been replaced.
    """

    number: int
    side: Side
    exits: list[Exit] = field(default_factory=list)
    lots: int = 0
    fees: int = 0
    trade: int = 0

    def count(self, event: Filled, fee: int) -> None:
        """Take a trade of it into account."""
        self.lots += event.size
        self.fees += fee
        self.trade = event.trade

    def result(self, book: Book) -> int:
        """The whole lots that it has brought, or sold."""
        if self.side is Side.SELL or book.order_entry is not None:
            return self.lots
        return (self.lots * book.lot_units - self.fees) // book.lot_units


@dataclass(slots=True, eq=False)
class Exit:
    """An order that waits until its entry is done. `number` names it while it waits.

    Where it names another exit, `other` is the number of what that has placed, 0 before, and
    `taken` are the lots that this has traded.
    """

    brackets: Brackets
    number: int
    request: ActionContext
    action: Place | Conditional
    entry: Entry
    other: int = 0
    taken: int = 0

    @property
    def account(self) -> Account:
        return self.request.account

    @property
    def order(self) -> Place:
        """What is placed in the end."""
        return order_of(self.action)

    @property
    def market(self) -> int:
        return self.order.market

    def go_on(self) -> None:
        """Its entry is done: wait no longer."""
        self.brackets.place(self)

    def cancel(self) -> None:
        self.brackets.end(self, "cancelled")


class Brackets(Feature):
    """All exits that wait for their entry. `_last` are the last prices where any do."""

    actions = (Bracket,)
    needs = ("triggers", "fills")
    form = Form("brackets", 1, BracketsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._entries: dict[int, Entry] = {}  # by number, until they were seen to end
        self._second: dict[int, Exit] = {}  # by their `other`, until that was seen to end
        self._last = [0] * len(context.engine.books)

    def open_market(self, _number: int, _market: Market) -> None:
        self._last.append(0)

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Place an entry, and let its exits wait for it.

        From: an envelope of the account with scope TRADE.
        Checks: there is room for the exits; the market trades continuously; they could be placed,
            but for funds and what the book will be, and go the other way; their client ids.
        Effects: those of the entry, and `Armed` for each exit.
        Errors: `UnknownMarket`, `TooManyConditionals`, `AuctionMarket`, `WrongExit`,
            `TriggerReached`, `ReducesNothing`, `InvalidOrder`, `DuplicateClientId`, and those of
            the entry; then nothing changed.
        """
        engine, account, action = self.context.engine, request.account, request.action
        assert isinstance(action, Bracket)
        order = order_of(action.entry)
        book = engine.open_for(order.market)
        check_room(account, book, len(action.exits))
        check_exits(book, account, order, action.exits)
        engine.stir()  # how the entry ends must be heard, also if it does so now
        self.context.act(replace(request, action=action.entry))
        entry = Entry(engine.placed, order.side)
        self._entries[entry.number] = entry
        for item in action.exits:
            engine.placed = number = engine.placed + 1
            waiting = Exit(self, number, request, item, entry)
            entry.exits.append(waiting)
            take_place(book, waiting)
            fields = request.source, request.position, number, account.address
            engine.emit(Armed(*fields, item, entry.number))

    def follow(self, old: Order, number: int) -> None:
        """Let the exits of an entry wait for what has replaced it, and one know its other again."""
        entry = self._entries.get(old.number)
        if entry is not None:
            entry.number = number
            self._entries[number] = entry  # the old number goes when its end is heard
        second = self._second.pop(old.number, None)
        if second is not None:
            second.other = number
            self._second[number] = second

    # ---- what becomes of them -----------------------------------------------------------------

    def hear(self, event: Event) -> Collection[Exit]:
        """Count what entries trade; the exits that are due, when one is done."""
        entries = self._entries
        if type(event) is Filled:
            self._last[event.market] = event.price
            for number, fee in ((event.maker, event.maker_fee), (event.taker, event.taker_fee)):
                if number in entries:
                    entries[number].count(event, fee)
                if number in self._second:
                    self._share(self._second[number], event.size)
        elif type(event) is Closed:
            second = self._second.pop(event.order, None)
            if second is not None and event.reason == "filled":
                self.end(second, "other")
            entry = entries.pop(event.order, None)
            if entry is not None and event.reason != "replaced":
                return self._finish(entry, event.market)
        return ()

    def _share(self, waiting: Exit, lots: int) -> None:
        """Take into account that the other one of an exit has traded."""
        waiting.taken += lots
        if not self._lots(waiting):
            self.end(waiting, "other")

    def _finish(self, entry: Entry, market: int) -> Collection[Exit]:
        exits = list(entry.exits)
        if entry.result(self.context.engine.books[market]):
            return exits
        for waiting in exits:
            self.end(waiting, "unfilled")
        return ()

    def place(self, waiting: Exit) -> None:
        """See `Exit.go_on`."""
        account, market, entry = waiting.account, waiting.market, waiting.entry
        engine, name = self.context.engine, waiting.order.client_id
        self._leave(waiting)
        engine.emit(Triggered(waiting.number, account.address, market, entry.trade))
        request = replace(waiting.request, action=self._now(waiting), waited=waiting.number)
        if self.context.the(Parents).trade(request):
            goes_on = isinstance(account.waiting.get(engine.placed), Parent)
            for second in [item for item in entry.exits if _other(item) == name != ""]:
                if goes_on:  # it was triggered, and trades when it can
                    self.end(second, "other")
                    continue
                second.other = engine.placed
                self._second[second.other] = second

    def _lots(self, waiting: Exit) -> int:
        """Those that an exit is for, now that its entry is done."""
        brought = waiting.entry.result(self.context.engine.books[waiting.market])
        return max(0, min(waiting.order.size, brought - waiting.taken))

    def _now(self, waiting: Exit) -> Place | Conditional:
        """What to ask for, now that an exit is due: for so many lots, with or without its other."""
        account, market, action = waiting.account, waiting.market, waiting.action
        book, lots = self.context.engine.books[market], self._lots(waiting)
        if not isinstance(action, Conditional):
            return msgspec.structs.replace(action, size=lots)
        other = account.orders[market].get(waiting.other) or account.waiting.get(waiting.other)
        if isinstance(other, Order):
            lots = min(lots, other.remaining)
        order = msgspec.structs.replace(action.order, size=lots)
        if not _is_reached(book, action, self._last[market]):
            name = "" if other is None else action.other
            return msgspec.structs.replace(action, order=order, other=name)
        if other is not None:
            with suppress(UnknownOrder):
                self.context.engine.cancel(account, CancelClient(market, action.other))
        return order

    def end(self, waiting: Exit, reason: str) -> None:
        """Let an exit wait no longer; nothing is placed."""
        self._leave(waiting)
        address = waiting.account.address
        self.context.engine.emit(Disarmed(waiting.number, address, waiting.market, reason))

    def _leave(self, waiting: Exit) -> None:
        entry = waiting.entry
        entry.exits.remove(waiting)
        if not entry.exits:
            self._entries.pop(entry.number, None)
        self._second.pop(waiting.other, None)
        leave_place(self.context.engine.books[waiting.market], waiting)

    def audit(self) -> None:
        """Look for the entry of every exit. Errors: `StateCorrupt`."""
        for account in self.context.accounts.by_index:
            for waiting in account.waiting.values():
                if not isinstance(waiting, Exit):
                    continue
                entry = waiting.entry
                is_open = entry.number in account.orders.get(waiting.market, ())
                if is_open != (self._entries.get(entry.number) is entry) or not (
                    is_open or entry.lots
                ):
                    raise StateCorrupt(f"order {waiting.number} waits for one that is gone")
        if any(item.number not in item.account.waiting for item in self._second.values()):
            raise StateCorrupt("an order is watched for an exit that is gone")
        if any(not entry.exits for entry in self._entries.values()):
            raise StateCorrupt("an order is watched for exits that it does not have")

    def record(self) -> BracketsRecord:
        exits = sorted(
            (
                item
                for account in self.context.accounts.by_index
                for item in account.waiting.values()
                if isinstance(item, Exit)
            ),
            key=lambda item: item.number,
        )
        entries = {id(item.entry): item.entry for item in exits}.values()
        return BracketsRecord([self._entry_record(entry) for entry in entries], list(self._last))

    def _entry_record(self, entry: Entry) -> EntryRecord:
        exits = [
            ExitRecord(
                item.number,
                item.request.record,
                item.action,
                item.other,
                item.taken,
                self._second.get(item.other) is item,
            )
            for item in entry.exits
        ]
        fields = entry.number, entry.side, entry.lots, entry.fees, entry.trade
        return EntryRecord(*fields, self._entries.get(entry.number) is entry, exits)

    def restore(self, record: BracketsRecord) -> None:
        accounts, books = self.context.accounts.by_index, self.context.engine.books
        self._last = list(record.last)
        for kept in record.entries:
            entry = Entry(kept.number, kept.side, [], kept.lots, kept.fees, kept.trade)
            if kept.is_open:
                self._entries[entry.number] = entry
            for item in kept.exits:
                request = item.request.of(item.action, accounts)
                waiting = Exit(
                    self, item.number, request, item.action, entry, item.other, item.taken
                )
                entry.exits.append(waiting)
                take_place(books[waiting.market], waiting)
                if item.is_second:
                    self._second[item.other] = waiting


def order_of(action: Place | PlaceUntil | Conditional) -> Place:
    """The order that an entry or an exit places."""
    return action if isinstance(action, Place) else action.order


def _other(waiting: Exit) -> str:
    return waiting.action.other if isinstance(waiting.action, Conditional) else ""


def _is_reached(book: Book, action: Conditional, last: int) -> bool:
    """Whether the market, where it traded `last`, is at the trigger price or beyond."""
    if book.order_entry is not None:
        return is_beyond(book, action)
    if action.when is Trigger.RISES:
        return last >= action.price or is_beyond(book, action)
    return last <= action.price or is_beyond(book, action)


def _goes_off_at_once(book: Book, entry: Place, action: Conditional) -> bool:
    """Whether an exit is in the wrong direction, as far as it can be known before the entry trades:
    that is at its price or better, or at what is offered now."""
    if not entry.price:
        return is_beyond(book, action)
    if entry.side is Side.BUY:
        return action.when is Trigger.FALLS and action.price >= entry.price
    return action.when is Trigger.RISES and action.price <= entry.price


def check_exits(
    book: Book, account: Account, entry: Place, exits: Sequence[Place | Conditional]
) -> None:
    """Validate a bracket's exit orders against its entry order.

    Errors: `AuctionMarket`, `WrongExit`, `TriggerReached`, `ReducesNothing`, `InvalidOrder`,
    `DuplicateClientId`.
    """
    if book.auction_ms:
        raise AuctionMarket(
            f"{book.symbol} trades in regular auctions, where no exit can wait; "
            "send the entry alone"
        )
    names = {entry.client_id} - {""}
    before: set[str] = set()
    for action in exits:
        order = order_of(action)
        if order.market != entry.market or order.side is entry.side:
            raise WrongExit(
                "an exit has to trade in the market of its entry, in the other direction"
            )
        if isinstance(action, Conditional) and action.other and action.other not in before:
            raise WrongExit(
                f"{action.other!r} is not an exit before this one; name such an exit, or none"
            )
        if isinstance(action, Conditional) and _goes_off_at_once(book, entry, action):
            raise TriggerReached(
                f"an exit at {action.price} ticks of market {book.market} would be triggered by "
                "its entry; choose a trigger price on the other side of the entry's price"
            )
        if isinstance(action, Conditional) and action.instead:
            raise WrongExit(
                "an exit cannot take the place of another order; cancel that order first"
            )
        check_order(book, order)
        if order.client_id in names or (order.market, order.client_id) in account.clients:
            raise DuplicateClientId(
                f"an order has client id {order.client_id!r}; {DuplicateClientId.advice}"
            )
        if order.client_id:
            names.add(order.client_id)
            before.add(order.client_id)
