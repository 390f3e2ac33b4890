"""Throttling: a peer that exceeds its rate is delayed instead of refused."""

from collections.abc import Hashable
from typing import Final

import trio

BURST_S: Final = 1.0  # so many seconds' worth may go at once after a pause
LITTLE_SHARE: Final = 10  # up to this part of what all may spend is little
BEHIND_S_MAX: Final = 3.0  # with more, those who want little wait, too


class Pace:
    """A throttle that lets `per_second` units through a second."""

    def __init__(self, per_second: float) -> None:
        self._per_second = per_second
        self._due_s = float("-inf")  # when all that was spent will be paid for

    async def spend(self, units: float) -> None:
        """Take `units`, then wait until they were to be had."""
        now_s = trio.current_time()
        self._due_s = max(self._due_s, now_s - BURST_S) + units / self._per_second
        await trio.sleep(max(0.0, self._due_s - now_s))


class SharedPace:
    """A shared throttle that lets `per_second` units through a second, for all together.

    If that is too little, those wait who take more than an equal part. Others do not, unless all
    together are `BEHIND_S_MAX` behind.
    """

    def __init__(self, per_second: float) -> None:
        self._per_second = per_second
        # When what was spent will be paid for: by all, and by each at two rates. At the first, the
        # same for everybody, it shows who takes much; those share, and the second is their part.
        self._all_s = float("-inf")
        self._due_s: dict[Hashable, tuple[float, float]] = {}

    async def spend(self, who: Hashable, units: float) -> None:
        """Take `units`, then wait until `who` had that many to take."""
        now_s = trio.current_time()
        idle_s, cost_s = now_s - BURST_S, units / self._per_second
        self._all_s = max(self._all_s, idle_s) + cost_s
        self._due_s = {each: due for each, due in self._due_s.items() if max(due) > idle_s}
        little_s, part_s = self._due_s.pop(who, (idle_s, idle_s))
        sharing = 1 + sum(other_s > now_s for other_s, _ in self._due_s.values())
        self._due_s[who] = (
            max(little_s, idle_s) + cost_s * LITTLE_SHARE,
            max(part_s, idle_s) + cost_s * sharing,
        )
        await trio.sleep(self.owed_s(who))

    def owed_s(self, who: Hashable) -> float:
        """How long `who` has to wait now."""
        now_s = trio.current_time()
        _, part_s = self._due_s.get(who, (now_s, now_s))
        due_s = self._all_s if part_s > now_s else self._all_s - BEHIND_S_MAX
        return max(0.0, due_s - now_s)
