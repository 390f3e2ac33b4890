"""Runs a background task for the duration of an `async with` block."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager

import trio


@asynccontextmanager
async def beside(work: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
    """Run `work`, which raises nothing of its own, beside the body, and end it with that."""
    try:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(work)
            yield
            nursery.cancel_scope.cancel()
    except BaseExceptionGroup as group:
        # The body's exception, which the nursery wrapped.
        if len(group.exceptions) == 1:
            raise group.exceptions[0] from None
        raise


@asynccontextmanager
async def shielded_beside(work: Callable[[], Awaitable[None]]) -> AsyncIterator[None]:
    """`beside`, for work that the body needs to clean up after a cancellation or Ctrl-C."""
    scope = trio.CancelScope(shield=True)

    @trio.lowlevel.enable_ki_protection
    async def run() -> None:
        with scope:
            await work()

    async with beside(run):
        try:
            yield
        finally:
            scope.cancel()
