"""The node's clock: wall-clock milliseconds that never step back while the process lives.

When the machine's clock is set back, this one goes on, a tenth slower, until the other has caught
up: timers keep running, and the time in reports comes back to the truth by itself.
"""

import time
from collections.abc import Callable

import trio

_NS_PER_MS = 1_000_000
_SLOWER = 10  # while ahead of the machine's clock, 1/N is left out


class Clock:
    """A wall clock that never steps back.

    `wall_ns` reads the machine's clock, `steady_ns` a monotonic one.
    """

    is_virtual = False
    """Whether it moves only when it is advanced; then no pause between blocks would ever end."""

    def __init__(
        self,
        wall_ns: Callable[[], int] = time.time_ns,
        steady_ns: Callable[[], int] = time.monotonic_ns,
    ) -> None:
        self._wall_ns = wall_ns
        self._steady_ns = steady_ns
        self._read_ns = steady_ns()
        self._now_ns = wall_ns()

    def now_ms(self) -> int:
        """Milliseconds since 1970, as far as this machine knows."""
        steady, wall = self._steady_ns(), self._wall_ns()
        elapsed, self._read_ns = steady - self._read_ns, steady
        self._now_ns = max(wall, self._now_ns + elapsed - elapsed // _SLOWER)
        return self._now_ns // _NS_PER_MS

    async def wait(self, woken: trio.Event, pause_ms: int) -> None:
        """Until `woken` is set, or this clock is so much later."""
        with trio.move_on_after(max(0, pause_ms) / 1_000):
            await woken.wait()
