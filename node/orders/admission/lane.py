"""Separate lanes of threads for checking envelopes, so that one source cannot delay another."""

from collections.abc import Callable, Collection
from functools import partial
from typing import TypeVar

import trio

from outcry.primitives.faults import RemoteFault

AT_ONCE_ITEMS_MAX = 2  # checked right here: with a thread they take twice the processor time, and
#                        of the event loop as much

Given = TypeVar("Given")
Result = TypeVar("Result")


class Lane:
    """Checks some batches at once in threads; further ones wait.

    A fault of a `fatal` kind ends its batch at once: the rest is not worth a look.
    """

    def __init__(self, batches_max: int, fatal: tuple[type[RemoteFault], ...] = ()) -> None:
        self._threads = trio.CapacityLimiter(batches_max)
        self._fatal = fatal

    async def run(
        self,
        check: Callable[[Given], Result],
        given: Collection[Given],
        at_once_max: int = AT_ONCE_ITEMS_MAX,
    ) -> list[Result | RemoteFault]:
        """What `check` says of each, or its fault; it takes as long as a signature or two.

        Errors: those that are fatal here.
        """
        return await self.run_batch(partial(self._verdicts, check), given, at_once_max)

    async def run_batch(
        self,
        work: Callable[[Collection[Given]], Result],
        given: Collection[Given],
        at_once_max: int = AT_ONCE_ITEMS_MAX,
    ) -> Result:
        """The result of `work` on all items together, from a thread unless they are few."""
        if len(given) <= at_once_max:
            return work(given)
        return await trio.to_thread.run_sync(work, given, limiter=self._threads)

    async def run_long(
        self, check: Callable[[Given], Result], given: Collection[Given]
    ) -> list[Result | RemoteFault]:
        """`run` for what takes milliseconds, or waits for others: always in a thread.

        Libsodium releases the GIL. Errors: those that are fatal here.
        """
        return await trio.to_thread.run_sync(self._verdicts, check, given, limiter=self._threads)

    def _verdicts(
        self, check: Callable[[Given], Result], given: Collection[Given]
    ) -> list[Result | RemoteFault]:
        out: list[Result | RemoteFault] = []
        for item in given:
            try:
                out.append(check(item))
            except self._fatal:
                raise
            except RemoteFault as fault:
                out.append(fault)
        return out
