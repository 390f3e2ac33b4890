"""The newest blocks as the state root binds them, from which a node proves their events.

The history is a chain of digests. So the blocks from one height up to a state that the validators
have signed prove all that has happened in them.
"""

from collections import deque
from itertools import islice
from typing import Final, NamedTuple

from outcry.exchange import BlockResult

RECENT_BLOCKS_MAX: Final = 4_096  # older ones are dropped
RECENT_BYTES_MAX: Final = 16 << 20  # likewise


class Checkpointed(NamedTuple):
    """The state root after the block at `height`, and the parts that it is the digest of."""

    height: int
    root: bytes
    accounts_root: bytes
    history: bytes
    counters: bytes


class RecentBlock(NamedTuple):
    """A block's part in the history, and the state after it if validators sign that."""

    height: int
    history_before: bytes
    encoded: bytes
    checkpointed: Checkpointed | None

    @property
    def size(self) -> int:
        """About how many bytes it takes."""
        return len(self.encoded) + (len(self.checkpointed.counters) if self.checkpointed else 0)


class RecentBlocks:
    """Consecutive blocks up to the newest. `checkpointed` is the last state that validators sign,
    or None before the first since the start."""

    def __init__(self) -> None:
        self._blocks: deque[RecentBlock] = deque()
        self._bytes = 0
        self.checkpointed: Checkpointed | None = None

    def add(self, result: BlockResult, checkpointed: Checkpointed | None) -> None:
        """Take the next block."""
        block = RecentBlock(result.height, result.history_before, result.encoded, checkpointed)
        self.checkpointed = checkpointed or self.checkpointed
        self._blocks.append(block)
        self._bytes += block.size
        while len(self._blocks) > RECENT_BLOCKS_MAX or self._bytes > RECENT_BYTES_MAX:
            self._bytes -= self._blocks.popleft().size

    def since(self, height: int) -> list[RecentBlock]:
        """The block at `height` and all later ones; none if that one is not kept."""
        if not self._blocks or not self._blocks[0].height <= height <= self._blocks[-1].height:
            return []
        return list(islice(self._blocks, height - self._blocks[0].height, None))
