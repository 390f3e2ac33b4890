"""The retention rule of a room: a function of the set of all messages it ever saw, in any order.

Three nested bounds hold: messages of an author in one minute of their own clock, of an author,
of the room. Where one is exceeded, the oldest message inside it leaves, by (time, CID) as signed.
Nested bounds with one strict order over all elements are a laminar matroid: what leaves such a
selection never belongs to the selection from a larger set, so it does not matter in which order
nodes learn of messages, or whether they hear again of one that has left.
"""

from bisect import bisect_left, insort
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final, NamedTuple

from outcry.chat.sealed import LANES

MINUTE_MS: Final = 60_000


class Bounds(NamedTuple):
    """A room's retention limits, in messages; one more, and the oldest leaves.

    per_minute   of one author, with times in one minute
    per_author   of one author
    in_room      of all
    """

    per_minute: int
    per_author: int
    in_room: int


MESSAGE_BOUNDS: Final = Bounds(30, 2_500, 10_000)
DECISIONS: Final = Bounds(30, 500, 1_000)  # of moderators: talk cannot push them out
LANE: Final = Bounds(120, 2_500, 20_000)  # of private rooms that are kept together


def bounds_of(room: str, history: int = 1) -> Bounds:
    """How much talk a room keeps, if its history is so many times as long as usual."""
    per_minute, per_author, in_room = LANE if room in LANES else MESSAGE_BOUNDS
    return Bounds(per_minute, history * per_author, history * in_room)


Key = tuple[int, bytes]  # (time in ms as signed, CID): the order in which messages leave


class Retention:
    """The kept keys of one room, sorted, and how many each author has."""

    def __init__(self, bounds: Bounds) -> None:
        self.bounds = bounds
        self.keys: list[Key] = []
        self._authors: dict[bytes, list[Key]] = {}
        self._minutes: dict[tuple[bytes, int], list[Key]] = {}

    def offer(self, author: bytes, key: Key) -> Key | None:
        """Keep `key`, which is not kept yet; returns the key that leaves for it, if one does.

        That may be `key` itself: then nothing has changed.
        """
        groups = (
            self._minutes.get((author, key[0] // MINUTE_MS)),
            self._authors.get(author),
            self.keys,
        )
        leaving = None
        # From the innermost outwards: one removal heals all.
        for kept, items_max in zip(groups, self.bounds, strict=True):
            if kept is not None and len(kept) >= items_max:
                leaving = self._displaced(author, key) if kept is self.keys else min(kept[0], key)
                break
        if leaving != key:
            insort(self.keys, key)
            insort(self._authors.setdefault(author, []), key)
            insort(self._minutes.setdefault((author, key[0] // MINUTE_MS), []), key)
        return leaving

    def _displaced(self, _author: bytes, key: Key, /) -> Key:
        """The key that leaves a full room for a new one."""
        return min(self.keys[0], key)

    def remove(self, author: bytes, key: Key) -> None:
        """Forget a key that is kept."""
        _remove(self.keys, key)
        minute = (author, key[0] // MINUTE_MS)
        _remove(self._authors[author], key)
        _remove(self._minutes[minute], key)
        if not self._authors[author]:
            del self._authors[author]
        if not self._minutes[minute]:
            del self._minutes[minute]

    def of_author(self, author: bytes, since_ms: int = 0) -> list[Key]:
        """The author's own from a time on, ascending."""
        kept = self._authors.get(author, [])
        return kept[bisect_left(kept, (since_ms, b"")) :]

    def in_minute(self, author: bytes, time_ms: int) -> int:
        """How many messages of the author lie in the minute of `time_ms`."""
        return len(self._minutes.get((author, time_ms // MINUTE_MS), ()))


class FairRetention(Retention):
    """A retention in which a full room loses the oldest message of the author who has most.

    A message's place among its author's only gets worse, so here too the order does not matter.
    """

    def __init__(self, bounds: Bounds) -> None:
        super().__init__(bounds)
        self._ranks: list[tuple[int, Key]] = []  # each author's negative count and oldest key

    def offer(self, author: bytes, key: Key) -> Key | None:
        with self._ranking(author):
            return super().offer(author, key)

    def remove(self, author: bytes, key: Key) -> None:
        with self._ranking(author):
            super().remove(author, key)

    def _displaced(self, author: bytes, key: Key, /) -> Key:
        own = self._authors.get(author, [])
        return min([(-len(own) - 1, min([key, *own[:1]])), *self._ranks[:1]])[1]

    @contextmanager
    def _ranking(self, author: bytes) -> Iterator[None]:
        """Take an author out of the ranks while its keys change."""
        if own := self._authors.get(author):
            del self._ranks[bisect_left(self._ranks, (-len(own), own[0]))]
        yield
        if own := self._authors.get(author):
            insort(self._ranks, (-len(own), own[0]))


def _remove(keys: list[Key], key: Key) -> None:
    position = bisect_left(keys, key)
    assert keys[position] == key, "a key that is not kept"
    del keys[position]
