"""Polls until there is a result."""

from collections.abc import Awaitable, Callable
from typing import TypeVar

import trio

POLL_S_MIN = 0.03
POLL_S_MAX = 0.5

T = TypeVar("T")


async def poll(ask: Callable[[], Awaitable[T | None]], deadline_s: float) -> T | None:
    """Ask again and again until there is an answer; None after `deadline_s` seconds."""
    pause = POLL_S_MIN
    with trio.move_on_after(deadline_s):
        while True:
            found = await ask()
            if found is not None:
                return found
            await trio.sleep(pause)
            pause = min(pause * 1.5, POLL_S_MAX)
    return None
