"""The books of outcome markets: one for each, in prices of Yes.

The exchange's engine matches them, in an instance of their own. A network can only ever have 4,096
numbered markets, and blocks look at each of them, while outcome markets come and go every day. This
instance moves no real money: each trader has a proxy there whose funds never run out.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain
from typing import Final

from outcry.exchange.matching.book import Book
from outcry.exchange.matching.engine import Engine
from outcry.exchange.money.accounts import Account
from outcry.exchange.types.actions import Cancel, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.exchange.types.genesis import Market
from outcry.features.outcomes.rules.markets import OutcomeMarket
from outcry.features.outcomes.types.actions import OutcomeAnswer, ticks_of

_MARKET: Final = Market("OUTCOME", 0, 1, 1, 1, 0, 0)
_PROXY_UNITS: Final = 2**61


@dataclass(slots=True, eq=False)
class OutcomeOrder:
    """An order, with `remaining` of its `size` contracts. Its `price` is that of its answer."""

    number: int
    account: Account
    market: OutcomeMarket
    side: Side
    answer: OutcomeAnswer
    price: int
    size: int
    remaining: int

    @property
    def in_book(self) -> tuple[Side, int]:
        """Its side and price in terms of Yes: buying No at 40 is selling Yes at 60."""
        side = self.side if self.answer == "yes" else self.side.opposite
        return side, ticks_of(self.answer, self.price)


class OutcomeBooks:
    """All books, and their open `orders` by ascending number. Ended markets' books are reused."""

    def __init__(self) -> None:
        self._engine = Engine([], Account(0, b"", 2))
        self._spare: list[Book] = []
        self._proxies: dict[Account, Account] = {}
        self.by_market: dict[OutcomeMarket, Book] = {}
        self.orders: dict[int, OutcomeOrder] = {}
        self.by_account: dict[Account, dict[int, OutcomeOrder]] = {}

    def open(self, market: OutcomeMarket) -> None:
        """Give a market an empty book."""
        if not self._spare:
            self._engine.open_book(_MARKET)
            self._spare.append(self._engine.books[-1])
        self.by_market[market] = self._spare.pop()

    def close(self, market: OutcomeMarket) -> None:
        """Take back the book of a market that has no orders."""
        self._spare.append(self.by_market.pop(market))

    def resting(self, market: OutcomeMarket) -> Iterator[OutcomeOrder]:
        """All orders of a market."""
        book = self.by_market[market]
        return (self.orders[one.number] for one in chain(book.bids.orders(), book.asks.orders()))

    def makers(self, order: OutcomeOrder) -> Iterator[OutcomeOrder]:
        """The resting orders within the price of a new one, as it would meet them."""
        book, (side, price) = self.by_market[order.market], order.in_book
        against, limit_key = (book.asks, -price) if side is Side.BUY else (book.bids, price)
        for maker in against.orders():
            if maker.level.key < limit_key:
                return
            yield self.orders[maker.number]

    def place(self, order: OutcomeOrder, size: int, lifetime: Lifetime) -> tuple[Event, ...]:
        """Match `size` contracts of a checked order. Call `forget` for each order that closes."""
        engine, book = self._engine, self.by_market[order.market]
        if order.account not in self._proxies:
            self._proxies[order.account] = proxy = Account(0, b"", 2)
            engine.money.give(proxy, book.base, _PROXY_UNITS)
            engine.money.give(proxy, book.quote, _PROXY_UNITS)
        self.orders[order.number] = order
        self.by_account.setdefault(order.account, {})[order.number] = order
        engine.placed = order.number - 1
        action = Place(book.market, *order.in_book, size, lifetime, SelfTrade.CANCEL_RESTING, "")
        engine.place(self._proxies[order.account], action, NO_SOURCE)
        return engine.drain()

    def remove(self, order: OutcomeOrder) -> None:
        """Take a resting order out of its book. Call `forget` for it, too."""
        action = Cancel(self.by_market[order.market].market, order.number)
        self._engine.cancel(self._proxies[order.account], action)
        self._engine.drain()

    def forget(self, order: OutcomeOrder) -> None:
        """Drop an order that is in no book."""
        del self.orders[order.number], self.by_account[order.account][order.number]
        if not self.by_account[order.account]:
            del self.by_account[order.account], self._proxies[order.account]
