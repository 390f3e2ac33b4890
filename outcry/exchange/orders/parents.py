"""Parent orders: they wait outside the book, and *child* orders trade for them, part by part.

    parents.act(ActionContext(account, Twap(...), source, position))
    for _ in parents.work(): ...                     # after the transactions of a block

A parent waits like an order that waits for a price: it is cancelled by its number, by its client id
or with all others, and reserves nothing. Only its children are orders, as if their owner had just
sent them. One that is refused ends its parent.

Children never rest in the book: they are placed after the transactions of a block, and take what is
there. `exchange.orders.twaps`, `exchange.orders.percentage_of_volume` and
`exchange.orders.all_or_none` say when, and how much. What was triggered without a price, and met
the band of its market, goes on as a parent, too: see `exchange.orders.at_market`.

No parent is taken where auctions are held: nothing can be taken at once there. While a market has
halted, they wait until that is over.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import TypeAlias

import msgspec

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NOW
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import ANY_PRICE_KEY, Book, BookSide
from outcry.exchange.matching.fillability import too_large
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext, ActionContextRecord
from outcry.exchange.orders.all_or_none import AllOrNones, TriedRecord
from outcry.exchange.orders.at_market import AtMarkets
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.percentage_of_volume import Participants, ParticipantsRecord, Share
from outcry.exchange.orders.places import check_room, leave_place, take_place
from outcry.exchange.orders.reduction import cut_to_free
from outcry.exchange.orders.twaps import Twaps, TwapsRecord
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.actions import (
    AllOrNone,
    AtMarket,
    Lifetime,
    ParentAction,
    Participate,
    Place,
    Side,
    Twap,
)
from outcry.exchange.types.events import (
    ChildPlaced,
    Closed,
    Event,
    Filled,
    ParentEnded,
    ParentStarted,
)
from outcry.exchange.types.faults import (
    ActionFault,
    AuctionMarket,
    DuplicateClientId,
    InvalidOrder,
    PartsTooSmall,
    StateCorrupt,
)
from outcry.exchange.types.genesis import Market
from outcry.exchange.work.allowances import Allowances
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

SLICE_MS_MIN = 1_000  # slices that follow each other faster: refused with E265

_FINAL = ("self", "margin")  # an order without a price that has ended so does not go on
_LIFETIMES = {  # of the children
    Twap: Lifetime.IOC,
    Participate: Lifetime.IOC,
    AllOrNone: Lifetime.FOK,
}


Kept: TypeAlias = Twap | Participate | AllOrNone | AtMarket
"""The kinds of parent orders."""


class ParentRecord(Record):
    """The stored form of a `Parent`.

    `share` are what it began with and what it was allowed, of a percentage of volume. In the
    stored state of an old network, these and `filled` can be negative.
    """

    number: Unsigned
    request: ActionContextRecord
    action: Kept
    until_ms: int
    filled: int
    child: Unsigned
    share: tuple[int, int] | None


class ParentsRecord(Record):
    """The stored state of `Parents`: all parent orders, ascending, and each kind's turns."""

    parents: list[ParentRecord]
    twaps: TwapsRecord
    participants: ParticipantsRecord
    tried: list[TriedRecord]


@dataclass(slots=True, eq=False)
class Parent:
    """A parent order. `number` names it; its children have others.

    until_ms  when it ends at the latest, 0 for never; with a TWAP by the clock of its market
    filled    the lots that its children have traded
    child     the newest of them, 0 before the first
    share     its part of the volume, if it is traded by that
    """

    parents: "Parents"
    number: int
    request: ActionContext
    action: ParentAction | AtMarket
    until_ms: int
    filled: int = 0
    child: int = 0
    share: Share | None = None

    @property
    def account(self) -> Account:
        return self.request.account

    @property
    def order(self) -> Place:
        return self.action.order

    @property
    def market(self) -> int:
        return self.order.market

    @property
    def ends_ms(self) -> int:
        """The block time at which it ends, as far as that is known; 0 for never."""
        return self.until_ms + self.parents.stood_ms(self)

    @property
    def left(self) -> int:
        """The lots that are not traded yet."""
        return self.action.order.size - self.filled

    @property
    def is_waiting(self) -> bool:
        """Whether it has not ended."""
        return self.number in self.account.waiting

    @property
    def against(self) -> BookSide:
        """The side of the book that it trades with."""
        book = self.parents.books[self.market]
        return book.asks if self.action.order.side is Side.BUY else book.bids

    @property
    def limit_key(self) -> int:
        """The key of the last level there that is within its limit."""
        order = self.action.order
        if not order.price:
            return ANY_PRICE_KEY
        return -order.price if order.side is Side.BUY else order.price

    @property
    def finds_offers(self) -> bool:
        """Whether somebody offers within its limit, and it could trade with them at once."""
        against = self.against
        best, order_entry = against.best_key, against.book.order_entry
        if order_entry is not None and not isinstance(self.action, AtMarket):
            best = (
                best if order_entry.is_open_to(self.account, self.order.side, self.left) else None
            )
        return best is not None and best >= self.limit_key and against.has_in_band(best)

    @property
    def has_allowance(self) -> bool:
        """Whether its owner can pay for the work of a child."""
        return not self.parents.context.the(Allowances).is_overdrawn(self.account)

    def place(self, lots: int) -> None:
        """Place a child of this many lots. If it is refused, the parent ends."""
        self.parents.place(self, lots)

    def end(self, reason: str) -> None:
        """Let it wait no longer."""
        self.parents.end(self, reason)

    def cancel(self) -> None:
        self.end("cancelled")


class Parents(Feature):
    """All parent orders of an exchange."""

    actions = (Twap, Participate, AllOrNone)
    needs = ("triggers", "fills")
    form = Form("parents", 1, ParentsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        engine = context.engine
        self.books = engine.books
        self._children: dict[int, Parent] = {}  # by the child's number, until it was seen to end
        self._twaps = Twaps(engine.books, engine.meter)
        self._participants = Participants(len(engine.books), context.accounts, engine.meter)
        self._all_or_nones = AllOrNones(engine.books)
        self._at_markets = AtMarkets(engine.books, engine.meter)

    def open_market(self, number: int, _market: Market) -> None:
        self._twaps.open_market()
        self._participants.open_market()
        self._all_or_nones.open_market(self.books[number])
        self._at_markets.open_market()

    def act(self, request: ActionContext) -> None:
        """Let an order be traded by its children.

        From: an envelope of the account with scope TRADE.
        Checks: there is room for one that waits; the market trades continuously; price, size and
            lifetime; the size of the parts; its client id.
        Effects: `ParentStarted`.
        Errors: `UnknownMarket`, `TooManyConditionals`, `AuctionMarket`, `InvalidOrder`,
            `PartsTooSmall`, `DuplicateClientId`; then nothing changed.
        """
        account, action = request.account, request.action
        assert isinstance(action, ParentAction)
        order, time_ms = action.order, self.context.time_ms
        self.context.look()  # trades before it do not count for it
        book = self.context.engine.open_for(order.market)
        check_room(account, book)
        _check(book, action)
        if order.client_id and (order.market, order.client_id) in account.clients:
            raise DuplicateClientId(
                f"an order has client id {order.client_id!r}; {DuplicateClientId.advice}"
            )
        until_ms = time_ms + action.span_ms if isinstance(action, Twap | Participate) else 0
        parent = self._begin(request, action, until_ms)
        if isinstance(action, Twap):
            self._twaps.add(parent)
        elif isinstance(action, Participate):
            self._participants.add(parent, action.rate_ppm)
        else:
            self._all_or_nones.add(parent)

    def _begin(
        self, request: ActionContext, action: ParentAction | AtMarket, until_ms: int
    ) -> Parent:
        engine, address = self.context.engine, request.account.address
        engine.placed = number = engine.placed + 1
        parent = Parent(self, number, request, action, until_ms)
        take_place(self.books[parent.market], parent)
        place = request.source, request.position, number
        engine.emit(ParentStarted(*place, address, action, until_ms))
        return parent

    def trade(self, request: ActionContext) -> bool:
        """Place an order that was triggered, or say why not; whether it was placed.

        What is left of one without a price goes on where its market's band has stopped it.
        """
        order, waiting = request.action, self._at_markets
        if not isinstance(order, Place) or not waiting.takes(request.account, order):
            return self.context.the(Commitments).carry_out(request)
        try:
            order = cut_to_free(self.context.engine, request.account, order)
        except ActionFault:
            return self.context.the(Commitments).carry_out(request)  # which says why not
        if not waiting.is_stuck(order):
            if not self.context.the(Commitments).carry_out(request):
                return False
            closed = self.context.engine.newest
            assert isinstance(closed, Closed)
            is_stopped = closed.reason == "steps" or waiting.is_stuck(order)
            if not closed.remaining or closed.reason in _FINAL or not is_stopped:
                return True
            order = msgspec.structs.replace(order, size=closed.remaining)
        waiting.add(self._begin(request, AtMarket(order), 0))
        self.context.engine.touched.add(request.account)  # what it has ended has freed money
        return True

    def stood_ms(self, parent: Parent) -> int:
        """How far its clock is behind block time."""
        return self._twaps.stood_ms[parent.market] if isinstance(parent.action, Twap) else 0

    def resume(self) -> None:
        """Let clocks go on."""
        self._twaps.begin_block(self.context.before_ms, self.context.time_ms)

    def work(self) -> Iterator[None]:
        """Place the children whose turn has come with a block; pauses after each of them.

        Markets share the block's limits, but each may place one child however many there are.
        The caller has to have its trades heard, and place what follows from them.
        """
        pauses = self.context.the(Pauses)
        if self in pauses.features:
            return
        watched = [book.market for book in self.books if book.watched]
        if watched:
            yield from self._at_markets.work(watched)
        if not pauses.of(Twap.__name__):
            yield from self._twaps.work()
        if not pauses.of(Participate.__name__):
            yield from self._participants.work(self.context.time_ms)
        if watched and not pauses.of(AllOrNone.__name__):
            yield from self._all_or_nones.work(watched)

    def due_ms(self) -> int:
        for market in (book.market for book in self.books if book.watched):
            if self._at_markets.has_work(market) or self._all_or_nones.has_work(market):
                return NOW
        return min(self._twaps.due_ms(), self._participants.due_ms())

    def hear(self, event: Event) -> None:
        """Count what children trade, and notice when they end."""
        children = self._children
        if type(event) is Filled:
            self._participants.hear(event)
            for number in (event.maker, event.taker):
                if number in children:
                    children[number].filled += event.size
        elif type(event) is Closed and event.order in children:
            parent = children.pop(event.order)
            if not parent.left:
                parent.end("filled")
            elif isinstance(parent.action, AtMarket) and event.reason in _FINAL:
                parent.end(event.reason)

    def place(self, parent: Parent, lots: int) -> None:
        """See `Parent.place`."""
        order = msgspec.structs.replace(parent.action.order, size=lots, client_id="")
        if not self.context.the(Commitments).carry_out(
            replace(parent.request, action=order, waited=parent.number)
        ):
            parent.end("refused")
            return
        parent.child = child = self.context.engine.placed
        self._children[child] = parent
        address = parent.account.address
        self.context.engine.emit(ChildPlaced(parent.number, child, address, parent.market))

    def end(self, parent: Parent, reason: str) -> None:
        """See `Parent.end`."""
        account, market = parent.account, parent.market
        leave_place(self.books[market], parent)
        if isinstance(parent.action, AllOrNone):
            self._all_or_nones.remove(parent)
        elif isinstance(parent.action, AtMarket):
            self._at_markets.remove(parent)
        elif isinstance(parent.action, Participate):
            self._participants.remove(parent)
        self._children.pop(parent.child, None)
        self.context.engine.emit(ParentEnded(parent.number, account.address, market, reason))

    def audit(self) -> None:
        """Look for every parent's child where it belongs. Errors: `StateCorrupt`."""
        waiting = self._all()
        for parent in waiting:
            if not 0 <= parent.filled < parent.action.order.size:
                raise StateCorrupt(f"order {parent.number} waits with {parent.left} lots left")
        if self._children:
            raise StateCorrupt(
                f"orders {sorted(self._children)} are children, and were not heard of"
            )
        kinds = Counter(type(item.action) for item in waiting)
        if (len(self._all_or_nones), len(self._at_markets)) != (kinds[AllOrNone], kinds[AtMarket]):
            raise StateCorrupt(f"others wait for offers than these: {dict(kinds)}")

    def _all(self) -> list[Parent]:
        """Those that wait, in ascending order."""
        waiting = [
            item
            for account in self.context.accounts.by_index
            for item in account.waiting.values()
            if isinstance(item, Parent)
        ]
        return sorted(waiting, key=lambda item: item.number)

    def record(self) -> ParentsRecord:
        return ParentsRecord(
            [
                ParentRecord(
                    item.number,
                    item.request.record,
                    item.action,
                    item.until_ms,
                    item.filled,
                    item.child,
                    None if item.share is None else (item.share.begin, item.share.allowed),
                )
                for item in self._all()
            ],
            self._twaps.record(),
            self._participants.record(),
            self._all_or_nones.record(),
        )

    def restore(self, record: ParentsRecord) -> None:
        accounts = self.context.accounts.by_index
        for kept in record.parents:
            action = kept.action
            request = kept.request.of(action, accounts)
            parent = Parent(
                self, kept.number, request, action, kept.until_ms, kept.filled, kept.child
            )
            take_place(self.books[parent.market], parent)
            if isinstance(action, Participate) and kept.share is not None:
                self._participants.know(parent, Share(action.rate_ppm, *kept.share))
            elif isinstance(action, AllOrNone):
                self._all_or_nones.add(parent)
            elif isinstance(action, AtMarket):
                self._at_markets.add(parent)
        self._twaps.restore(record.twaps, self.context.time_ms, accounts)
        self._participants.restore(record.participants, accounts)
        self._all_or_nones.restore(record.tried)


def _check(book: Book, action: ParentAction) -> None:
    """Validate a parent order.

    Errors: `AuctionMarket`, `InvalidOrder`, `PartsTooSmall`.
    """
    order, lifetime = action.order, _LIFETIMES[type(action)]
    if book.auction_ms:
        raise AuctionMarket(
            f"{book.symbol} trades in regular auctions, where no order comes in parts; "
            f"{AuctionMarket.advice}"
        )
    if order.lifetime is not lifetime:
        raise InvalidOrder(
            f"a parent order of this kind places {lifetime.name} orders; give it that lifetime"
        )
    if not order.price:
        raise InvalidOrder(
            "a parent order needs a price; give it the worst one that it may trade at"
        )
    if order.size > book.size_max or order.price * order.size > book.notional_max:
        raise too_large(book, order)
    if isinstance(action, Twap) and action.span_ms < SLICE_MS_MIN * (action.slices - 1):
        raise PartsTooSmall(
            f"slices have to be at least {SLICE_MS_MIN} ms of block time apart; choose at most "
            f"{action.span_ms // SLICE_MS_MIN + 1} slices, or a longer time"
        )
