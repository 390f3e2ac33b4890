"""All feeds in the state, with their deadlines and the Merkle tree that proves each."""

from collections.abc import Iterator
from heapq import heappop, heappush

from outcry.exchange.deadlines import Deadlines
from outcry.features.feeds.types.errors import UnknownFeed
from outcry.features.feeds.types.records import AverageTerms, Feed, FeedTerms
from outcry.primitives.merkle import MerkleTree


class FeedTable:
    """The feeds in `slots`, which are the leaves of `tree`. A new one takes the lowest free slot.

    places     the slot of each feed, by ascending number
    numbers    the number of each feed, by its terms
    deadlines  the numbers by `Feed.next_ms`
    """

    def __init__(self, network: bytes, slots: list[Feed | None]) -> None:
        self._network, self.slots = network, slots
        self._free = [slot for slot, feed in enumerate(slots) if feed is None]
        self.places = dict(sorted((feed.number, at) for at, feed in enumerate(slots) if feed))
        self.numbers: dict[FeedTerms | AverageTerms, int] = {one.terms: one.number for one in self}
        self.deadlines, self.tree = Deadlines(), MerkleTree()
        self.deadlines.entries.update((feed.next_ms, feed.number) for feed in self)
        self.tree.update(dict(enumerate(map(self._leaf, slots))))

    def __iter__(self) -> Iterator[Feed]:
        return map(self.find, self.places)

    def find(self, number: int) -> Feed:
        """The feed with this number. Errors: `UnknownFeed`."""
        feed = self.slots[self.places[number]] if number in self.places else None
        if feed is None:
            raise UnknownFeed(f"there is no feed {number}; {UnknownFeed.advice}")
        return feed

    def put(self, feed: Feed) -> None:
        """Add a feed, or replace the one with its number."""
        if feed.number not in self.places:
            if not self._free:
                self._free.append(len(self.slots))
                self.slots.append(None)
            self.places[feed.number], self.numbers[feed.terms] = heappop(self._free), feed.number
        self._set(self.places[feed.number], feed)

    def remove(self, feed: Feed) -> None:
        """Free the slot of a feed."""
        slot = self.places.pop(feed.number)
        del self.numbers[feed.terms]
        self._set(slot, None)
        heappush(self._free, slot)

    def _set(self, slot: int, feed: Feed | None) -> None:
        if (before := self.slots[slot]) is not None:
            self.deadlines.entries.remove((before.next_ms, before.number))
        if feed is not None:
            self.deadlines.entries.add((feed.next_ms, feed.number))
        self.slots[slot] = feed
        self.tree.update({slot: self._leaf(feed)})

    def _leaf(self, feed: Feed | None) -> bytes:
        return bytes(32) if feed is None else feed.leaf(self._network)
