"""Measuring a node's memory, and giving it back to the system after a load.

    nursery.start_soon(give_memory_back)

The C library keeps what a process has freed for its next wishes, up to all of it: after a minute of
large requests, a node would look as large as it was then, for ever.
"""

import ctypes
import gc
import time
from functools import cache, lru_cache
from typing import Any, Final

import psutil
import structlog
import trio

from outcry.primitives.runtime.footprint import descendants_bytes

log = structlog.get_logger(__name__)

LOOK_S_MIN: Final = 10.0  # between two looks,
LOOK_S_MAX: Final = 60.0  # twice as long each time as long as nothing can be given back
GROWN_BYTES_MIN: Final = 32 << 20  # above the least that it had; less is not worth the work
YOUNG_GENERATIONS: Final = 1  # looked through first: old objects are many, and take long
ALL_GENERATIONS: Final = 2
CHILDREN_S: Final = 5  # the memory of child processes is measured at most once in so long


def resident_bytes() -> int:
    """The memory of this process and of all that it has started."""
    own: int = psutil.Process().memory_info().rss
    return own + _children_bytes(time.monotonic() // CHILDREN_S)


@lru_cache(maxsize=1)
def _children_bytes(_period: float) -> int:
    return descendants_bytes(psutil.Process())


@cache
def _trim() -> Any:
    """`malloc_trim` of the C library; None where there is none."""
    return getattr(ctypes.CDLL(None), "malloc_trim", None)


async def give_memory_back() -> None:
    """Look now and then whether the process has grown; until cancelled.

    During a load little can be given back, and some growth is there to stay: then it is tried more
    rarely. These collections keep Python from starting its own, so old objects are collected here,
    too, whenever the process has grown since they last were.
    """
    process = psutil.Process()
    least = collected = process.memory_info().rss
    pause_s = LOOK_S_MIN
    while True:
        await trio.sleep(pause_s)
        size = process.memory_info().rss
        least, collected = min(least, size), min(collected, size)
        if size - least < GROWN_BYTES_MIN:
            pause_s = LOOK_S_MIN
            continue
        kept = await _collect(process, YOUNG_GENERATIONS)
        if kept - collected >= GROWN_BYTES_MIN:
            kept = collected = await _collect(process, ALL_GENERATIONS)
        log.debug("memory_given_back", bytes=size - kept, kept=kept)
        pause_s = LOOK_S_MIN if size - kept >= GROWN_BYTES_MIN else min(2 * pause_s, LOOK_S_MAX)


async def _collect(process: psutil.Process, generations: int) -> int:
    """Collect garbage, give the free memory back, and return the resident bytes."""
    gc.collect(generations)
    if (trim := _trim()) is not None:
        await trio.to_thread.run_sync(trim, 0)
    return int(process.memory_info().rss)
