"""Updates that are encoded once for all streams, and their numbering for each subscription.

A subscription joins its topic first and gets a snapshot then. What is published meanwhile
waits in it; once the snapshot is there, whatever the snapshot covers is dropped, and the rest
follows it. So nothing is missing between a snapshot and its updates, and nothing comes twice.
"""

from collections.abc import Collection, Iterator
from typing import Final, NamedTuple, Protocol

from outcry.node.api.faults import TooSlow
from outcry.node.api.integers import Integers, written
from outcry.node.api.outbox import LargeUpdate, Part
from outcry.primitives.faults import RemoteFault

WAITING_ITEMS_MAX: Final = 512  # changes held back for one snapshot; more: the stream is cut off
COPIED_BYTES_MAX: Final = 32 << 10  # of a change; a larger one is held once for all streams


class Covered(NamedTuple):
    """The changes that a snapshot has: these `names`, and those without one up to `height`."""

    height: int
    names: Collection[object] = ()


class Updates:
    """The messages of one change. Each is `head`, a sequence number, and one of the tails.

    If they are too much to be copied for each stream, they are `large`.
    """

    def __init__(self, head: bytes, tails: list[bytes], height: int, name: object) -> None:
        self.head, self.height, self.name = head, height, name
        self._tails: dict[Integers, list[bytes]] = {"numbers": tails}
        size = sum(map(len, tails))
        self.large = LargeUpdate(name or height, size) if size > COPIED_BYTES_MAX else None

    def tails(self, integers: Integers) -> list[bytes]:
        """The tails with their integers in this form; each form is made once."""
        if integers not in self._tails:
            self._tails[integers] = [written(tail, integers) for tail in self._tails["numbers"]]
        return self._tails[integers]


class Listener(Protocol):
    """A stream, as its subscriptions see it; no call waits."""

    def offer(self, payload: bytes) -> None: ...

    def offer_large(self, update: LargeUpdate, parts: Iterator[Part]) -> None: ...

    def end(self, fault: RemoteFault) -> None: ...


class Subscription:
    """One topic of one stream, with the numbers of its messages."""

    __slots__ = ("_covered", "_integers", "_listener", "_sequence", "_template", "_waiting")

    def __init__(self, head: bytes, listener: Listener, integers: Integers) -> None:
        number = b'"%d"' if integers == "strings" else b"%d"
        self._template = written(head, integers).replace(b"%", b"%%") + number
        self._listener = listener
        self._integers = integers
        self._sequence = 0
        self._covered: Covered | None = None
        self._waiting: list[Updates] = []

    def begin(self, snapshot: bytes, covered: Covered) -> None:
        """Send the snapshot, then what has waited and is not part of it."""
        self._covered = covered
        self._listener.offer(written(snapshot, self._integers))
        waiting, self._waiting = self._waiting, []
        for change in waiting:
            self.take(change)

    def take(self, change: Updates) -> None:
        """Hand a change on, or keep it until the snapshot is there."""
        if (covered := self._covered) is None:
            if len(self._waiting) < WAITING_ITEMS_MAX:
                self._waiting.append(change)
            else:
                self._listener.end(TooSlow())
            return
        if change.name in covered.names if change.name else change.height <= covered.height:
            return
        tails, first = change.tails(self._integers), self._sequence + 1
        self._sequence += len(tails)
        if change.large is None:
            self._listener.offer(self._template % first + tails[0])
        else:
            self._listener.offer_large(change.large, _parts(self._template, tails, first))


def _parts(template: bytes, tails: list[bytes], first: int) -> Iterator[Part]:
    return (Part(template % number, tail) for number, tail in enumerate(tails, first))
