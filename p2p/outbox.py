"""The queue of messages to one validator, bounded in messages and bytes."""

from collections import deque
from dataclasses import dataclass

from outcry.p2p.frames import (
    FRAME_BYTES_MAX,
    FRAME_MESSAGES_MAX,
    LENGTH_BYTES,
    MESSAGE_HEADER_BYTES,
    Message,
)


@dataclass(frozen=True)
class OutboxStatistics:
    """Messages that wait to be sent to one validator.

    messages    messages that wait
    bytes       bytes that wait
    """

    messages: int
    bytes: int


class Outbox:
    """A queue whose writer takes everything that waits, as one frame's worth.

    It has one writer. At a bound `put` says so and keeps nothing new: the outbox's owner
    drops the stream and clears it.
    """

    def __init__(self, messages_max: int, bytes_max: int) -> None:
        self._messages_max = messages_max
        self._bytes_max = bytes_max
        self._waiting: deque[Message] = deque()
        self._bytes = 0

    def __len__(self) -> int:
        return len(self._waiting)

    @property
    def frame_bytes(self) -> int:
        """The size of a frame with all that waits."""
        return LENGTH_BYTES + self._bytes

    def put(self, kind: int, payload: bytes) -> bool:
        """Append one message; False when it does not fit."""
        size = self._bytes + MESSAGE_HEADER_BYTES + len(payload)
        if len(self._waiting) >= self._messages_max or size > self._bytes_max:
            return False
        self._waiting.append((kind, payload))
        self._bytes = size
        return True

    def take(self) -> list[Message]:
        """Remove the oldest messages, as many as one frame may hold; may be empty."""
        waiting = self._waiting
        if self._bytes <= FRAME_BYTES_MAX and len(waiting) <= FRAME_MESSAGES_MAX:
            taken = list(waiting)
            self.clear()
            return taken
        taken = []
        room = FRAME_BYTES_MAX
        while waiting and len(taken) < FRAME_MESSAGES_MAX:
            size = MESSAGE_HEADER_BYTES + len(waiting[0][1])
            if size > room:
                break
            room -= size
            taken.append(waiting.popleft())
        self._bytes -= FRAME_BYTES_MAX - room
        return taken

    def clear(self) -> int:
        """Forget everything; returns how many messages that were."""
        count = len(self._waiting)
        self._waiting.clear()
        self._bytes = 0
        return count

    def statistics(self) -> OutboxStatistics:
        """How much waits."""
        return OutboxStatistics(len(self._waiting), self._bytes)
