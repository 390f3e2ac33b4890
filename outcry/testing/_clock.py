"""A clock that stands still until it is moved, and the timing with which a replica follows it."""

import trio

from outcry.consensus import Timing
from outcry.node.agreement.clock import Clock
from outcry.node.config import TimingSection


class OnDemand(TimingSection, frozen=True):
    """The timing of a replica that makes blocks on demand.

    Work waits for no time, so an envelope gets its block while the clock stands. Without work, each
    move of the clock brings one block.
    """

    def timing(self) -> Timing:
        return Timing(
            block_interval_ms=0,
            report_interval_ms=0,
            ride_ms=0,
            idle_interval_ms=1,
            report_idle_ms=1,
            rest_ms=0,
        )


class VirtualClock(Clock):
    """The time of one replica, in milliseconds since 1970."""

    is_virtual = True

    def __init__(self, now_ms: int) -> None:
        self._now_ms = now_ms
        self._woken = trio.Event()
        self._idle = trio.Event()
        self.checkpoint_wanted = trio.Event()

    def want_checkpoint(self) -> None:
        self.checkpoint_wanted.set()

    def now_ms(self) -> int:
        return self._now_ms

    def skip_to(self, time_ms: int) -> None:
        """Go forward before the replica runs."""
        self._now_ms = max(self._now_ms, time_ms)

    async def wait(self, woken: trio.Event, pause_ms: int) -> None:
        if pause_ms <= 0:
            await trio.lowlevel.checkpoint()
            return
        self._woken = woken
        self._idle.set()
        await woken.wait()

    async def wait_idle(self) -> None:
        """Wait until the replica has handled all events, at the present time."""
        while self._woken.is_set():
            await self.move(0)

    async def move(self, ms: int) -> None:
        """Go forward, and wait until the replica has done all that is due then."""
        self._now_ms += ms
        self._idle = trio.Event()
        self._woken.set()
        await self._idle.wait()
