"""The outgoing queues of WebSocket streams, and the limits at which a stream is too slow.

A small update is copied for each stream. A large one is split into parts and held once, in the
node's `LargeUpdates`; a stream has only its place in it. So one block, however large, closes no
stream, and a stream's own memory does not grow with it.
"""

from collections import Counter, deque
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

import trio

from outcry.node.api.faults import TooSlow
from outcry.node.api.shares import Held
from outcry.primitives.faults import RemoteFault

OUTGOING_BYTES_MAX: Final = 4 << 20  # of one stream, or its client's share; more: closed with 4008
MESSAGE_BYTES: Final = 64  # that a waiting message takes beside its text
LARGE_BYTES_MAX: Final = 64 << 20  # beside the largest block; more: 4008 for who is furthest behind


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
    """The messages of one stream, in order. Only `take` waits. `ending` says why it has ended."""

    def __init__(self, unread: Held, large: LargeUpdates) -> None:
        self._unread = unread
        self._large = large
        self._waiting: deque[bytes | tuple[LargeUpdate, Iterator[bytes]]] = deque()
        self._bytes = 0
        self._delay_bytes = 0  # of large updates since nothing waited: as much may pile up behind
        self._wake = trio.Event()
        self._wake.set()  # it is unset only while `take` waits
        self.ending: RemoteFault | None = None

    @property
    def is_idle(self) -> bool:
        """Whether the stream is open, and all its messages are written."""
        return not self._wake.is_set()

    def offer(self, payload: bytes) -> None:
        """Queue a message; if too much waits, the stream ends."""
        if self._has_taken(len(payload)):
            self._waiting.append(payload)

    def offer_large(self, update: LargeUpdate, payloads: Iterator[bytes]) -> None:
        """Queue the messages of a large update, each of which is made when it is due."""
        if self._has_taken(0):
            self._waiting.append((update, payloads))
            self._delay_bytes += update.size
            self._large.hold(update, self)

    def end(self, fault: RemoteFault) -> None:
        """End the stream for this reason; what has not been written yet is dropped."""
        self.ending = self.ending or fault
        self.clear()
        self._wake.set()

    def clear(self) -> None:
        """Drop all that waits."""
        while self._waiting:
            self._drop_first()

    async def take(self) -> bytes | None:
        """The next message; None if the stream has ended."""
        while self.ending is None:
            if not self._waiting:
                self._delay_bytes, self._wake = 0, trio.Event()
                await self._wake.wait()
            elif isinstance(first := self._waiting[0], bytes):
                self._drop_first()
                return first
            elif (payload := next(first[1], None)) is not None:
                return payload
            else:
                self._drop_first()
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
        self._wake.set()
        return True

    def _drop_first(self) -> None:
        first, size = self._waiting.popleft(), MESSAGE_BYTES
        if isinstance(first, bytes):
            size += len(first)
        else:
            self._large.release(first[0], self)
        self._bytes -= size
        self._unread.less(size)
