"""Tracks which validators send their decryption shares in time, for this validator's report.

The others' reports together decide how the duty "open" counts (docs/internals/participation.md).

    punctuality.expect(height, items, epoch, now_ms)      # a batch is final
    punctuality.heard(height, place, shares, now_ms)      # somebody's shares in it came
    punctuality.opened(height, now_ms)                    # it was opened, with whosesoever shares
    for counted in punctuality.judged(now_ms): ...        # once nobody can be in time any more

One thing that was sealed in the batch, chosen by chance, stands for all: a validator that wanted to
withhold only the others would have to know it. Only validators that said they can help owe shares.
"""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass

from outcry.consensus import SharesCounted
from outcry.node.orders.unsealing.groups import Locked
from outcry.primitives.sealing import Group, check_shares

GRACE_MS = 1_000  # after the opening here; shares that come later were withheld
STALLED_MS = 10_000  # after the block was final here; likewise, although nothing was opened before
EXPECTED_HEIGHTS_MAX = 1_024  # of more batches at once the oldest are not judged


@dataclass
class _Expected:
    """Shares in number `item` of what is sealed in a batch; `owed` and `gave` are bit masks."""

    item: int
    locked: Locked
    group: Group
    owed: int
    since_ms: int
    gave: int = 0
    due_ms: int | None = None


class Punctuality:
    """One node's record of which validators sent their decryption shares in time.

    Places are those of the epoch to whose validators the envelope was sealed.
    """

    def __init__(self) -> None:
        self._expected: dict[int, _Expected] = {}

    def __contains__(self, height: int) -> bool:
        return height in self._expected

    def expect(
        self,
        height: int,
        items: Sequence[tuple[Locked, Group | None, int]],
        epoch: int,
        now_ms: int,
    ) -> None:
        """Wait for shares in a final batch of `epoch`, if its own validators can open any of it.

        `items` are what is sealed in it, each with those who open it, None where nobody can, and a
        bit mask of those who have said that they will help.
        """
        own = [
            (number, locked, group, owed)
            for number, (locked, group, owed) in enumerate(items)
            if group is not None and group.epoch == epoch and owed
        ]
        if own and height not in self._expected:
            self._expected[height] = _Expected(*secrets.choice(own), now_ms)
            while len(self._expected) > EXPECTED_HEIGHTS_MAX:
                del self._expected[min(self._expected)]

    def heard(self, height: int, place: int, shares: Sequence[bytes], now_ms: int) -> None:
        """The validator at `place` sent these."""
        found = self._expected.get(height)
        if found is None or found.gave >> place & 1 or found.item >= len(shares):
            return
        locked, group = found.locked, found.group
        in_time = now_ms < found.since_ms + STALLED_MS
        if in_time and check_shares(
            locked.sealed, locked.context, group, place, shares[found.item]
        ):
            found.gave |= 1 << place

    def opened(self, height: int, now_ms: int) -> None:
        """The batch was opened here."""
        found = self._expected.get(height)
        if found is not None:
            found.due_ms = now_ms + GRACE_MS

    def judged(self, now_ms: int) -> list[SharesCounted]:
        """What is to be said of batches whose time is over."""
        over = [
            height
            for height, found in self._expected.items()
            if found.due_ms is not None and found.due_ms <= now_ms
        ]
        out = []
        for found in map(self._expected.pop, over):
            owed = found.owed & sum(1 << place for place in found.group.allocation.holders)
            out.append(SharesCounted(found.group.epoch, owed & found.gave, owed & ~found.gave))
        return out
