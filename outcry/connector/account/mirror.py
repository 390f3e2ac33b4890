"""The account's orders after one block, and the steps by which they change.

    with mirror.advancing(height, time_ms):
        mirror.begin(order, placed_for=0)
        mirror.fill(fill)
        mirror.end(number, "cancelled", time_ms)

Steps name orders by the exchange's numbers, and are reported under an order's first one.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from enum import Enum, auto

from outcry.answers.activity import AccountFillView
from outcry.connector.account.journal import Journal
from outcry.connector.account.orders import Order
from outcry.connector.account.signal import Signal
from outcry.connector.symbols import Symbol


class Step(Enum):
    """What has happened to an order."""

    NEW = auto()
    TRIGGERED = auto()
    AMENDED = auto()
    TRADE = auto()
    ENDED = auto()


Report = Callable[[Symbol, Order, Step, AccountFillView | None], None]


@dataclass
class Placement:
    """A bot's `request`, and the `order` that it has become, with the first `fills` of that."""

    request: Order
    order: Order | None = None
    fills: list[AccountFillView] = field(default_factory=list)


class Mirror:
    """The orders of one account in the markets for which `symbol_of` finds a symbol.

    `request_for` finds what a bot has asked for in a market under a client id.
    """

    def __init__(
        self,
        journal: Journal,
        symbol_of: Callable[[str], Symbol | None],
        report: Report,
        request_for: Callable[[str, str], Order | None] = lambda *_: None,
    ) -> None:
        self.journal = journal
        self.symbol_of = symbol_of
        self.height, self.time_ms = journal.block()
        self.open = {order.number: order for order in journal.open_orders()}
        self.placements: dict[tuple[str, str], Placement] = {}  # by market and client id
        self.is_live = False  # whether a node's stream keeps it up to date
        self.changed = Signal()
        self._report = report
        self._request_for = request_for
        self._unsaved: dict[int, Order] = {}
        self._unsaved_aliases: dict[int, int] = {}

    def origin(self, number: int) -> int | None:
        """Return the first number of the order that has `number` as a further one."""
        return self._unsaved_aliases.get(number) or self.journal.origin(number)

    def find_open(self, number: int) -> Order | None:
        """Return the open order that has this number, or has had it."""
        return self.open.get(number) or self.open.get(self.origin(number) or 0)

    def find(self, name: int | str, markets: Iterable[str]) -> Order | None:
        """Return an open or recent order in one of these markets, by number or client id."""
        if isinstance(name, str):
            return self.journal.by_client_id(name, markets)
        order = self.journal.by_number(name)
        return order if order and order.market in markets else None

    @contextmanager
    def advancing(self, height: int, time_ms: int) -> Iterator[None]:
        """Take the steps up to a block as one transaction. The body must not await."""
        with self.journal.advancing(height, time_ms):
            yield
            self.journal.save(list(self._unsaved.values()), self._unsaved_aliases, time_ms)
        self._unsaved, self._unsaved_aliases = {}, {}
        self.height, self.time_ms = height, time_ms
        self.changed.notify()

    def skip_to(self, time_ms: int) -> None:
        """Note that the account had no further order or fill before this time."""
        with self.advancing(self.height, max(self.time_ms, time_ms)):
            pass

    def adopt(self, order: Order) -> None:
        """Take in an open order from before the journal, without reporting it."""
        self.open[order.number] = self._unsaved[order.number] = order
        if order.current != order.number:
            self._unsaved_aliases[order.current] = order.number

    def begin(self, new: Order, placed_for: int) -> None:
        """Take in a new order, which may go on for a stop or trade for a parent order."""
        if self.symbol_of(new.market) is None:
            return
        if placed_for and (order := self.find_open(placed_for)):
            self._continue(order, new)
            return
        placement = self.placements.get((new.market, new.client_id))
        if placement and placement.order is None:
            placement.order = new
        request = placement.request if placement else self._request_for(new.market, new.client_id)
        if request and (request.side, request.trigger) == (new.side, new.trigger):
            new.take_terms(request)
        new.current = new.number
        self.open[new.number] = new
        self._note(new, Step.NEW, new.time_ms)

    def amend(self, number: int, by: int, price: int | None, size: int, time_ms: int) -> None:
        """Give an order the number `by` and new terms. `size` includes what is filled."""
        if order := self.find_open(number):
            if by != number:
                self._unsaved_aliases[by] = order.number
            order.current, order.price, order.size = by, price or order.price, size
            self._note(order, Step.AMENDED, time_ms)

    def fill(self, fill: AccountFillView) -> None:
        """Count a fill. One without an order in the book is reported as an order of its own."""
        if (symbol := self.symbol_of(fill.market)) is None:
            return
        order = self.find_open(fill.order) or Order.for_fill(fill)
        order.count(fill, symbol.tick_units)
        placement = self.placements.get((order.market, order.client_id))
        if placement and placement.order is order:
            placement.fills.append(fill)
        self._note(order, Step.TRADE, fill.time_ms, fill)

    def end(self, number: int, reason: str, time_ms: int) -> None:
        """End an order, unless it goes on under another number."""
        if (order := self.find_open(number)) and order.current == number:
            order.end = reason
            self._note(order, Step.ENDED, time_ms)

    def _continue(self, order: Order, new: Order) -> None:
        self._unsaved_aliases[new.number] = order.number
        if order.is_parent:
            return
        order.current, order.is_parent = new.number, new.is_parent
        self._unsaved[order.number] = order
        if not order.triggered_ms and not new.trigger:
            order.price = order.price and new.price  # a market order hides its limit
            order.size, order.triggered_ms = new.size, new.time_ms
            self._note(order, Step.TRIGGERED, new.time_ms)

    def _note(
        self, order: Order, step: Step, time_ms: int, fill: AccountFillView | None = None
    ) -> None:
        order.updated_ms = max(order.updated_ms, time_ms)
        self._unsaved[order.number] = order
        if order.end:
            self.open.pop(order.number, None)
        if symbol := self.symbol_of(order.market):
            self._report(symbol, order, step, fill)
