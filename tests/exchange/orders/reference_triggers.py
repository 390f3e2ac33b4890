"""Conditional orders, too slow to use and too plain to be wrong.

One list of what waits, searched from start to end for every trade. What `ReferenceBook` says is the
tape from which the trades are read.
"""

from dataclasses import dataclass, field

import msgspec

from outcry.exchange.types.actions import (
    Action,
    Cancel,
    CancelAll,
    CancelClient,
    Conditional,
    Place,
    Reduce,
    Replace,
    Side,
    Trigger,
)
from tests.exchange.matching.reference_book import ReferenceBook, Refusal


@dataclass
class Waiter:
    number: int
    account: int
    action: Conditional
    trigger: int
    other: int
    left: int
    is_fresh: bool = True  # came with this block
    is_due: bool = False
    shares: bool = False  # the other one has traded since

    @property
    def size(self) -> int:
        return min(self.action.order.size, self.left if self.shares else 2**63)

    def is_met(self, price: int) -> bool:
        if self.action.when is Trigger.RISES:
            return price >= self.trigger
        return price <= self.trigger


@dataclass
class ReferenceTriggers:
    book: ReferenceBook
    placed_max: int  # per block
    waiting: list[Waiter] = field(default_factory=list)
    due: list[Waiter] = field(default_factory=list)
    read: int = 0  # how far the tape was read
    placed: int = 0

    def block(self, envelopes: list[tuple[int, list[Action]]]) -> None:
        start, self.placed = len(self.book.said), 0
        self.follow()
        for account, actions in envelopes:
            for action in actions:
                self.try_to(self.act, account, action)
            self.follow()
        trades = [at for at in range(start, len(self.book.said)) if self.is_trade(at)]
        for waiter in self.waiting if trades else []:
            last, trail = self.book.said[trades[-1]][1], waiter.action.trail
            if trail and not waiter.is_due and not waiter.is_fresh:
                if waiter.action.when is Trigger.RISES:
                    waiter.trigger = min(waiter.trigger, last + trail)
                else:
                    waiter.trigger = max(waiter.trigger, last - trail)
        for waiter in self.waiting:
            waiter.is_fresh = False

    def is_trade(self, at: int) -> bool:
        return self.book.said[at][0] == "filled"

    def try_to(self, act, account: int, action: Action) -> str:
        """The code with which it is refused, empty if it is done."""
        try:
            act(account, action)
        except Refusal as refusal:
            self.book.said.append(("refused", account, str(refusal)))
            return str(refusal)
        return ""

    def act(self, account: int, action: Action) -> None:
        mine = [item for item in self.waiting if item.account == account]
        if isinstance(action, Conditional):
            self.read_tape()
            self.arm(account, action)
        elif isinstance(action, Place):
            if isinstance(action, Reduce) and action.side is Side.BUY:
                raise Refusal("E273")
            if action.client_id and any(
                item.action.order.client_id == action.client_id for item in mine
            ):
                raise Refusal("E204")
            self.book.place(account, action)
        elif isinstance(action, CancelAll):
            self.book.cancel_all(account)
            for item in mine:
                self.end(item, "cancelled")
        elif isinstance(action, Replace):
            self.read_tape()
            self.replace(account, action)
        elif isinstance(action, Cancel):
            named = [item for item in mine if item.number == action.order]
            self.end(named[0], "cancelled") if named else self.book.cancel(account, action.order)
        elif isinstance(action, CancelClient):
            named = [item for item in mine if item.action.order.client_id == action.client_id]
            if named:
                self.end(named[0], "cancelled")
            else:
                self.book.cancel_client(account, action.client_id)

    def replace(self, account: int, action: Replace) -> None:
        mine = [order for order in self.book.resting if order.account == account]
        named = [item for item in mine if action.order in (item.number, item.client_id or None)]
        self.book.replace(account, action)
        (number, filled) = named[0].number, named[0].size - named[0].remaining
        said = self.book.said[-1]
        for waiter in [item for item in self.waiting if item.other == number]:
            waiter.other = said[2] if said[:2] == ("replaced", number) else number
            waiter.left = action.size - filled
            if waiter.left <= 0:
                self.end(waiter, "other")

    def arm(self, account: int, action: Conditional) -> None:
        order, book = action.order, self.book
        is_market = not order.price
        if isinstance(order, Reduce) and order.side is Side.BUY:
            raise Refusal("E273")
        if is_market and order.lifetime.name in ("GTC", "POST_ONLY"):
            raise Refusal("E207")
        bids, asks = ([item for item in book.resting if item.side == side] for side in (1, 2))
        if action.when is Trigger.RISES and any(bid.price >= action.price for bid in bids):
            raise Refusal("E245")
        if action.when is Trigger.FALLS and any(ask.price <= action.price for ask in asks):
            raise Refusal("E245")
        names = {
            item.client_id: (item.number, item.remaining)
            for item in book.resting
            if item.account == account
        } | {
            item.action.order.client_id: (item.number, item.size)
            for item in self.waiting
            if item.account == account
        }
        old = self.replaced(account, action) if action.instead else None
        if old is not None:
            names.pop(old.action.order.client_id)
        if order.client_id and order.client_id in names:
            raise Refusal("E204")
        if action.other and action.other not in names:
            raise Refusal("E203")
        other, left = (0, 0) if old is None else (old.other, old.left)
        if action.other:
            other, left = names[action.other]
        book.placed += 1
        if old is not None:
            self.end(old, "replaced")
            for waiter in self.waiting:
                if waiter.other == old.number:
                    waiter.other, waiter.left = book.placed, order.size
        self.waiting.append(Waiter(book.placed, account, action, action.price, other, left))
        book.said.append(("armed", book.placed, account))

    def replaced(self, account: int, action: Conditional) -> Waiter:
        for waiter in self.waiting:
            names = waiter.number, waiter.action.order.client_id
            if waiter.account == account and action.instead in names:
                return waiter
        raise Refusal("E203")

    def end(self, waiter: Waiter, reason: str) -> None:
        self.waiting.remove(waiter)
        self.book.said.append(("disarmed", waiter.number, reason))

    def read_tape(self) -> None:
        while self.read < len(self.book.said):
            at, self.read = self.read, self.read + 1
            if not self.is_trade(at):
                continue
            _, price, lots, maker, _, taker, _ = self.book.said[at]
            for named in (maker, taker):
                for waiter in [item for item in self.waiting if item.other == named]:
                    waiter.left -= lots
                    waiter.shares = True
                    if not waiter.left:
                        self.end(waiter, "other")
            met = [item for item in self.waiting if not item.is_due and item.is_met(price)]
            rises = [item for item in met if item.action.when is Trigger.RISES]
            falls = [item for item in met if item.action.when is Trigger.FALLS]
            rises.sort(key=lambda item: (item.trigger, item.number))
            falls.sort(key=lambda item: (-item.trigger, item.number))
            for item in rises + falls:
                item.is_due = True
                self.due.append(item)

    def follow(self) -> None:
        self.read_tape()
        while self.due and self.placed < self.placed_max:
            item = self.due.pop(0)
            if item not in self.waiting:
                continue
            self.placed += 1
            self.waiting.remove(item)
            self.book.said.append(("triggered", item.number))
            if any(order.number == item.other for order in self.book.resting):
                self.book.cancel(item.account, item.other)
            for other in list(self.waiting):
                if other.other == item.number:
                    self.end(other, "other")
            for other in list(self.waiting):
                if other.number == item.other:
                    self.end(other, "other")
            order = msgspec.structs.replace(item.action.order, size=item.size)
            if order.price:
                moved = item.trigger - item.action.price
                order = msgspec.structs.replace(order, price=max(1, order.price + moved))
            if code := self.try_to(self.act, item.account, order):
                self.book.said.append(("unplaced", item.number, code))
            self.read_tape()
