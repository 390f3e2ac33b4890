"""Searches the logs of the EVM chain, in ranges of blocks as large as the endpoints allow."""

from typing import Any

import trio

from outcry.client.evm.rpc import Rpc
from outcry.client.faults import ChainRefused
from outcry.evm.log_spans import LogSpans
from outcry.evm.logs import LogScan
from outcry.evm.responses import LOGS

LOGS_S_MAX = 60.0  # of looking; what was not found by then is said to be too old
SPAN_BLOCKS_NEWEST = 64  # looked through first; then more and more


async def newest_log(rpc: Rpc, where: dict[str, Any], first: int, last: int) -> Any | None:
    """The newest log that fits `where`, in the blocks from `last` back to `first`.

    Errors: `ChainRefused` where endpoints give none, or too few at once; `ChainUnreachable`.
    """
    scan = LogScan([where], first, last, LogSpans(SPAN_BLOCKS_NEWEST), newest_first=True)
    with trio.move_on_after(LOGS_S_MAX):
        while not scan.is_done:
            if found := await rpc.next_logs(scan):
                return found[-1]
        return None
    raise ChainRefused(
        f"{LOGS}: nothing was found back to block {scan.last} in {LOGS_S_MAX:g} s; use an "
        "endpoint that answers faster, or a block explorer"
    )
