"""Orders that end by themselves, before anybody acts in the block whose time has reached their end.

    expiries.act(ActionContext(account, PlaceUntil(order, until_ms), source, position))
    expiries.begin_block()                              # before anybody acts

Orders come one by one and may end all at once, so a block ends a limited number, in each market the
soonest first, and the next one goes on: to hold up the end of an order by one block takes as many
others that end before it. Where a book has closed for an auction nobody leaves before that, and
these orders do not either: else one could show an order that everybody counts on, and that is never
there when it matters.

The engine knows nothing of this.
"""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.feature import Feature
from outcry.exchange.matching.book import Order
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.orders.commitments import Commitments
from outcry.exchange.orders.reduction import cut_to_free
from outcry.exchange.orders.timetable import TimetableRecord, Timetables
from outcry.exchange.types.actions import PlaceUntil
from outcry.exchange.types.events import Timed
from outcry.exchange.types.faults import TimeOver
from outcry.exchange.types.genesis import Market
from outcry.primitives.codec import Record
from outcry.primitives.sections import Form

ENDS_PER_BLOCK_ITEMS_MAX = 20_000  # markets in which orders are due share them; then the next block


class ExpiriesRecord(Record):
    """The stored expiry times of orders, by market."""

    markets: list[TimetableRecord]


class Expiries(Feature):
    """The feature that ends orders at their expiry time."""

    actions = (PlaceUntil,)
    form = Form("expiries", 1, ExpiriesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._markets = Timetables()
        for number, market in enumerate(context.markets):
            self.open_market(number, market)

    def open_market(self, number: int, _market: Market) -> None:
        self._markets.open_market(lambda account, order: order in account.orders.get(number, ()))

    def __len__(self) -> int:
        """How many times it remembers."""
        return len(self._markets)

    def act(self, request: ActionContext) -> None:
        """Place an order that ends at a time of its own.

        From: an envelope of `account` with scope TRADE.
        Checks: the time has not come.
        Effects: those of the order, and `Timed` if it rests.
        Errors: `TimeOver`, and those of `cut_to_free` and `Engine.place`; then nothing changed.
        """
        account, action, time_ms = request.account, request.action, self.context.time_ms
        assert isinstance(action, PlaceUntil)
        if action.until_ms <= time_ms:
            raise TimeOver(
                f"the order had ended {time_ms - action.until_ms} ms of block time before its turn"
            )
        engine = self.context.engine
        engine.place(account, cut_to_free(engine, account, action.order), request.source)
        placed = account.orders[action.market].get(engine.placed)
        if placed is not None:
            self._add(placed, action.until_ms)

    def follow(self, old: Order, number: int) -> None:
        """Let order `number`, which has replaced another, end when that would have."""
        until_ms = self.until_ms(old.market, old.number)
        new = old.account.orders[old.market].get(number)
        if until_ms and new is not None and new is not old:
            self._add(new, until_ms)

    def _add(self, order: Order, until_ms: int) -> None:
        self._markets.put(order.market, order.number, order.account, until_ms)
        self.context.engine.emit(Timed(order.number, order.account.address, order.market, until_ms))

    def until_ms(self, market: int, order: int) -> int:
        """When an open order ends by itself, 0 for never."""
        return self._markets[market].due_ms(order)

    def begin_block(self) -> None:
        """End the orders whose time has come, but in markets whose book is closed.

        Effects: `Closed` with reason "expired" for each; what it reserved becomes free.
        """
        time_ms, closed = self.context.time_ms, self.context.the(Commitments).closed
        due = [
            (market, timetable)
            for market, timetable in self._markets.filled()
            if market not in closed and timetable.is_due(time_ms)
        ]
        for market, timetable in due:
            share = ENDS_PER_BLOCK_ITEMS_MAX // len(due)
            for account, number in timetable.take(time_ms, share):
                self.context.engine.remove(account.orders[market][number], "expired")
                self.context.touched.add(account)

    def due_ms(self) -> int:
        return min((timetable.next_ms for _, timetable in self._markets.filled()), default=NEVER)

    def record(self) -> ExpiriesRecord:
        return ExpiriesRecord(self._markets.record())

    def restore(self, record: ExpiriesRecord) -> None:
        self._markets.restore(record.markets, self.context.accounts.by_index)
