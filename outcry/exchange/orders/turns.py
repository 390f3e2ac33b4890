"""A round-robin queue over markets, for work of which a block may do only so much.

    turns.add(market, item)
    turns.take()               # the next item of the market whose turn it is

In a market who comes first is first. Another one's are never behind all of them: or somebody could
fill a market that is of no use to anybody, for nothing, and hold up the stop-losses of all others.
"""

from collections import deque
from collections.abc import Iterator
from typing import Generic, TypeVar

T = TypeVar("T")


class Turns(Generic[T]):
    """A round-robin queue of items by market; markets are in turn order, and each has an item."""

    def __init__(self) -> None:
        self._markets: dict[int, deque[T]] = {}

    def __bool__(self) -> bool:
        """Whether anything is left."""
        return bool(self._markets)

    def __iter__(self) -> Iterator[T]:
        """All items, market by market."""
        for items in self._markets.values():
            yield from items

    def by_market(self) -> Iterator[tuple[int, list[T]]]:
        """Markets with their items, the one whose turn is next first."""
        for market, items in self._markets.items():
            yield market, list(items)

    def add(self, market: int, item: T) -> None:
        """Let an item be the last one of its market."""
        self._markets.setdefault(market, deque()).append(item)

    def take(self) -> T:
        """Take out the next item; its market's turn comes again after those of all others."""
        market, items = next(iter(self._markets.items()))
        item = items.popleft()
        if not items:
            del self._markets[market]
        elif len(self._markets) > 1:
            self._markets[market] = self._markets.pop(market)
        return item
