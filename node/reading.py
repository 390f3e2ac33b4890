"""Reading the index from a task that has to go on, however busy the index is.

    row = await read(index.block, height)

Where a request would be refused, and retried by its client, these tasks ask again.
"""

from collections.abc import Callable
from typing import ParamSpec, TypeVar

import structlog
import trio

from outcry.storage.faults import QueriesBusy, QueryTooSlow

log = structlog.get_logger(__name__)

BUSY_PAUSE_MS = 500

T = TypeVar("T")
P = ParamSpec("P")


async def read(query: Callable[P, T], *arguments: P.args, **named: P.kwargs) -> T:
    """The answer of `query`, asked in a thread until there is one."""
    while True:
        try:
            return await trio.to_thread.run_sync(lambda: query(*arguments, **named))
        except (QueriesBusy, QueryTooSlow) as fault:
            log.warning("index_busy", code=fault.code, reason=fault.sentence)
            await trio.sleep(BUSY_PAUSE_MS / 1_000)
