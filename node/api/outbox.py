"""The outgoing queues of WebSocket streams, and the limits at which a stream is too slow.

A small update is copied for each stream. A large one is split into parts and held once, in the
host's `LargeUpdates`; a stream has only its place in it. So one block, however large, closes no
stream, and a stream's own memory does not grow with it.
"""

from collections import Counter, deque
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final, NamedTuple

from outcry.node.api.faults import TooSlow
from outcry.node.api.shares import Held
from outcry.primitives.faults import RemoteFault

SEND_TIMEOUT_S: Final = 10.0  # one write that takes longer: the connection is dropped
UNREAD_BYTES_MAX: Final = 64 << 20  # that wait for all clients of one process: see `Shares`
OUTGOING_BYTES_MAX: Final = 4 << 20  # of one stream, or its client's share; more: closed with 4008
MESSAGE_BYTES: Final = 64  # that a waiting message takes beside its text
LARGE_BYTES_MAX: Final = 64 << 20  # beside the largest block; more: 4008 for who is furthest behind


class Part(NamedTuple):
    """A message: the bytes that are a stream's `own`, then those that all streams share."""

    own: bytes
    shared: bytes = b""


@dataclass(frozen=True, eq=False, slots=True)
class LargeUpdate:
    """An update of `size` bytes that streams share. Those of one block have one `cause`."""

    cause: object
    size: int


class LargeUpdates:
    """The large updates that streams have not read yet, oldest first, and those streams."""

    def __init__(self) -> None:
        self._readers: dict[LargeUpdate, set[Outbox]] = {}
        self._by_cause: Counter[object] = Counter()

    def hold(self, update: LargeUpdate, reader: "Outbox") -> None:
        """Keep an update for one more stream; that may end the streams that are furthest behind."""
        if update in self._readers:
            self._readers[update].add(reader)
            return
        self._readers[update] = {reader}
        self._by_cause[update.cause] += update.size
        while self._by_cause.total() - max(self._by_cause.values(), default=0) > LARGE_BYTES_MAX:
            for slow in list(next(iter(self._readers.values()))):
                slow.end(TooSlow())

    def release(self, update: LargeUpdate, reader: "Outbox") -> None:
        """A stream needs an update no more."""
        self._readers[update].remove(reader)
        if not self._readers[update]:
            del self._readers[update]
            self._by_cause -= Counter({update.cause: update.size})


class Outbox:
    """The messages that wait for one stream, in order. `ending` says why it has ended."""

    def __init__(self, unread: Held, large: LargeUpdates) -> None:
        self._unread = unread
        self._large = large
        self._waiting: deque[bytes | tuple[LargeUpdate, Iterator[Part]]] = deque()
        self._bytes = 0
        self._delay_bytes = 0  # of large updates since nothing waited: as much may pile up behind
        self.ending: RemoteFault | None = None

    def offer(self, payload: bytes) -> None:
        """Queue a message; if too much waits, the stream ends."""
        if self._has_taken(len(payload)):
            self._waiting.append(payload)

    def offer_large(self, update: LargeUpdate, parts: Iterator[Part]) -> None:
        """Queue the messages of a large update, each of which is made when it is due."""
        if self._has_taken(0):
            self._waiting.append((update, parts))
            self._delay_bytes += update.size
            self._large.hold(update, self)

    def end(self, fault: RemoteFault) -> None:
        """End the stream for this reason; what has not been written yet is dropped."""
        self.ending = self.ending or fault
        self.clear()

    def clear(self) -> None:
        """Drop all that waits."""
        while self._waiting:
            self._drop_first()

    def take(self) -> Part | None:
        """The next message, if one waits."""
        while self._waiting:
            if isinstance(first := self._waiting[0], bytes):
                self._drop_first()
                return Part(first)
            if (part := next(first[1], None)) is not None:
                return part
            self._drop_first()
        self._delay_bytes = 0
        return None

    def _has_taken(self, size: int) -> bool:
        """Count one more message of `size` bytes, unless the stream has ended or is too slow."""
        if self.ending is not None:
            return False
        size += MESSAGE_BYTES
        is_behind = self._bytes + size > OUTGOING_BYTES_MAX + self._delay_bytes
        if is_behind or not self._unread.more(size):
            self.end(TooSlow())
            return False
        self._bytes += size
        return True

    def _drop_first(self) -> None:
        first, size = self._waiting.popleft(), MESSAGE_BYTES
        if isinstance(first, bytes):
            size += len(first)
        else:
            self._large.release(first[0], self)
        self._bytes -= size
        self._unread.less(size)
