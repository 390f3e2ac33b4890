"""The node's clock: the machine's wall clock, without its small steps back.

If the machine's clock is set back a little, this one goes on, a tenth slower, until the other has
caught up, so timers keep running. A large step in either direction is followed at once. The driver
learns of it through `take_step_ms`, and decides whether its replica can go on.
"""

import time
from collections.abc import Callable

import trio

SMALL_STEP_MS_MAX = 5_000  # a larger step of the machine's clock is followed at once, and reported
_NS_PER_MS = 1_000_000
_SLOWER = 10  # while ahead of the machine's clock, 1/N is left out


class Clock:
    """A wall clock that steps back only if it is more than `small_step_ms_max` ahead.

    `wall_ns` reads the machine's clock, `steady_ns` a monotonic one.
    """

    is_virtual = False
    """Whether it moves only when it is advanced; then no pause between blocks would ever end."""
    _step_ns = 0

    def __init__(
        self,
        wall_ns: Callable[[], int] = time.time_ns,
        steady_ns: Callable[[], int] = time.monotonic_ns,
        small_step_ms_max: float = SMALL_STEP_MS_MAX,
    ) -> None:
        self._wall_ns = wall_ns
        self._steady_ns = steady_ns
        self._small_step_ns_max = small_step_ms_max * _NS_PER_MS
        self._read_ns = steady_ns()
        self._now_ns = wall_ns()

    def now_ms(self) -> int:
        """Milliseconds since 1970, as far as this machine knows."""
        for _ in range(2):  # a pause of the process between the two readings looks like a step
            steady, wall = self._steady_ns(), self._wall_ns()
            elapsed = steady - self._read_ns
            step = wall - self._now_ns - elapsed
            if abs(step) <= self._small_step_ns_max:
                self._now_ns = max(wall, self._now_ns + elapsed - elapsed // _SLOWER)
                break
        else:
            self._now_ns, self._step_ns = wall, min(step, self._step_ns or step)
        self._read_ns = steady
        return self._now_ns // _NS_PER_MS

    def take_step_ms(self) -> int:
        """The large step since the last call, or 0. Of several, it is the one furthest back."""
        step_ns, self._step_ns = self._step_ns, 0
        return step_ns // _NS_PER_MS

    def want_checkpoint(self) -> None:
        """Hear that a client waits for a signed state. Passing time brings one by itself."""

    async def wait(self, woken: trio.Event, pause_ms: int) -> None:
        """Wait until `woken` is set, or this clock is so much later."""
        with trio.move_on_after(max(0, pause_ms) / 1_000):
            await woken.wait()
