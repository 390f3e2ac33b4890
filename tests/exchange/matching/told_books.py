"""The books as the events alone tell them: who hears all events knows who had priority."""

from dataclasses import dataclass

from outcry.exchange.types import events
from outcry.exchange.types.actions import Side
from outcry.exchange.types.genesis import Market


@dataclass
class Told:
    """An order that is open as far as it was told, or is being matched.

    `turn` is its place in the queue. An iceberg shows `visible` lots at most, now `shown`.
    """

    placed: events.Placed
    size: int
    turn: int
    filled: int = 0
    visible: int = 0
    shown: int = 0

    @property
    def left(self) -> int:
        return self.size - self.filled

    def show(self, visible: int) -> None:
        """Let no more than that be seen."""
        self.visible, self.shown = visible, min(visible, self.left)

    def trade(self, lots: int, turn: int) -> None:
        """Be filled; who has shown all that was used up begins anew at the back."""
        self.filled += lots
        self.shown -= lots
        if self.visible and self.shown <= 0:
            self.show(self.visible)
            self.turn = turn

    def allows(self, price: int) -> bool:
        """Whether it may trade at a price."""
        limit = self.placed.price
        if not limit:
            return True
        return price <= limit if self.placed.side is Side.BUY else price >= limit


class ToldBooks:
    """Hears events, and asserts that each is possible after those before it."""

    def __init__(self, markets: list[Market]) -> None:
        self.orders: dict[int, Told] = {}
        self._turns = 0
        self._auctions = {n for n, market in enumerate(markets) if market.rules.auction_ms}
        self._calling = {n for n, market in enumerate(markets) if market.rules.opening_ms}
        self._reopening: set[int] = set()  # in the auction that ends a call

    @property
    def remaining(self) -> dict[int, int]:
        """The lots that are left of each open order."""
        return {number: order.left for number, order in self.orders.items()}

    def hear(self, event: events.Event) -> None:
        """Apply an event to the books, and raise `AssertionError` if it is impossible.

        Errors: `AssertionError` when it cannot have happened.
        """
        orders = self.orders
        self._turns += 1
        if isinstance(event, events.Placed):
            self._reopening.clear()  # nobody is placed before the auction is over
            orders[event.order] = Told(event, event.size, self._turns)
        elif isinstance(event, events.Filled):
            self._trade(event)
        elif isinstance(event, events.Closed):
            assert orders.pop(event.order).left == event.remaining
        elif isinstance(event, events.Resized):
            assert orders[event.order].filled < event.size <= orders[event.order].size
            orders[event.order].size = event.size
            orders[event.order].shown = min(orders[event.order].shown, orders[event.order].left)
        elif isinstance(event, events.Displayed):
            orders[event.order].show(event.visible)
        elif isinstance(event, events.Replaced) and event.by in orders:
            orders[event.by].size += event.filled
            orders[event.by].filled += event.filled
        elif isinstance(event, events.Halted):
            self._calling.add(event.market)
        elif isinstance(event, events.Reopened):
            self._calling.remove(event.market)
            self._reopening.add(event.market)

    def _trade(self, event: events.Filled) -> None:
        maker, taker = self.orders[event.maker], self.orders[event.taker]
        assert event.maker < event.taker
        assert event.market not in self._calling
        assert maker.placed.account != taker.placed.account
        assert maker.allows(event.price)
        assert taker.allows(event.price)
        assert self._next(maker, event.taker) == event.maker
        if event.market in self._auctions | self._reopening:
            assert self._next(taker, event.maker) == event.taker
        else:
            assert event.price == maker.placed.price
        maker.trade(event.size, self._turns)
        taker.trade(event.size, self._turns)

    def _next(self, like: Told, but: int) -> int:
        """The order on its side that is the first to match: the best price, then its turn."""
        side = like.placed.market, like.placed.side
        sign = -1 if like.placed.side is Side.BUY else 1
        return min(
            (sign * order.placed.price, order.turn, number)
            for number, order in self.orders.items()
            if (order.placed.market, order.placed.side) == side and number != but
        )[-1]
