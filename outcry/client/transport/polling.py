"""Polls until there is a result."""

from collections.abc import Awaitable, Callable
from typing import TypeVar

import trio

from outcry.client.faults import NodeUnreachable, RefusedByNode
from outcry.client.logs import get_logger

log = get_logger(__name__)

POLL_S_MIN = 0.03
POLL_S_MAX = 0.5
OUTAGE_PAUSE_S_MAX = 3.0  # between two requests to a node that is away

PASSING = frozenset(  # the node is busy, slow or starting: asking again helps
    {"E412", "E429", "E483", "E484", "E485", "E487", "E491", "E494", "E605", "E643", "E644"}
)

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


async def patiently(read: Callable[[], Awaitable[T]]) -> T:
    """Make a request on behalf of a stream: like the stream, it waits for a node that is away."""
    pause = POLL_S_MIN
    while True:
        try:
            return await read()
        except (NodeUnreachable, RefusedByNode) as fault:
            if isinstance(fault, RefusedByNode) and fault.code not in PASSING:
                raise
            log.info("read_repeated", code=fault.code, reason=fault.sentence)
        await trio.sleep(pause)
        pause = min(pause * 2, OUTAGE_PAUSE_S_MAX)
