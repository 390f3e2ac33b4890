"""The messages with shares of recent batches, which a node repeats on request."""

from heapq import heappop, heappush

RELEASED_HEIGHTS_MAX = 1_024  # shares are repeated for so many of the last blocks
KEPT_BYTES_MAX = 32 << 20  # of own shares, and again of everybody's; more: the oldest are dropped


class KeptShares(dict[int, bytes]):
    """Messages by height. If there is no room, the lowest heights are dropped."""

    def __init__(self) -> None:
        super().__init__()
        self._heights: list[int] = []  # a heap
        self._bytes = 0

    def keep(self, height: int, message: bytes) -> None:
        if height not in self:
            heappush(self._heights, height)
        self._bytes += len(message) - len(self.get(height, b""))
        self[height] = message
        while len(self) > RELEASED_HEIGHTS_MAX or self._bytes > KEPT_BYTES_MAX:
            self._bytes -= len(self.pop(heappop(self._heights)))
