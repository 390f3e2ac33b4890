"""Counts a program's requests on a simulated clock, while the chain makes empty blocks.

Run pytest with `-s` to see the figures.
"""

import threading
from functools import wraps

import trio
from trio.testing import wait_all_tasks_blocked

from outcry.devnet.outside.chain import DevChain
from tests.providers import Manners

REQUESTS_PER_DAY_MAX = 30_000
BLOCK_S, DAY_S = 12, 86_400


class Simulation:
    """A clock that skips the program's pauses, and an `endpoint` that counts calls.

    While the program works, the clock runs at `rate`. Use 1 if the work itself includes sleeping.
    """

    def __init__(self, clock, monkeypatch, rate=0):
        self._clock, self._patch, self._calls, self._elapsed_s = clock, monkeypatch, 0, 0
        self._rate, self.endpoint = rate, Manners()

    def wait_for(self, owner, name):
        """Skip no time while this thread is in a call of this coroutine function."""
        function, thread = getattr(owner, name), threading.current_thread()

        @wraps(function)
        async def counted(*arguments, **options):
            if threading.current_thread() is not thread:
                return await function(*arguments, **options)
            self._calls += 1
            try:
                return await function(*arguments, **options)
            finally:
                self._calls -= 1

        self._patch.setattr(owner, name, counted)

    async def run(self, url, seconds):
        """Let time pass, with a block on the chain at `url` every `BLOCK_S`."""
        with DevChain(url) as chain:
            await self._settle()
            self._clock.rate = self._rate
            for _ in range(seconds):
                self._elapsed_s += 1
                if self._elapsed_s % BLOCK_S == 0:
                    chain.rpc("evm_mine")
                self._clock.jump(1)
                await self._settle()
        self._clock.rate = 1

    async def requests_per_day(self, url, seconds):
        """Let time pass, and extrapolate the requests in that time to a day."""
        self.endpoint.asked.clear()
        began_s = trio.current_time()
        await self.run(url, seconds)
        seconds = int(trio.current_time() - began_s)
        daily = self.endpoint.asked.total() * DAY_S // seconds
        print(f"{daily:,} requests a day; in {seconds} s: {dict(self.endpoint.asked)}")
        return daily

    async def _settle(self):
        await wait_all_tasks_blocked()
        while self._calls:
            await wait_all_tasks_blocked(0.002)
