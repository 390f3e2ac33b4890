"""Searches the logs of the EVM chain, in ranges of blocks as large as the endpoints allow."""

from typing import Any

import trio

from outcry.client.evm.rpc import LOGS, Rpc
from outcry.client.faults import ChainRefused
from outcry.evm.log_spans import LogSpans

LOGS_S_MAX = 60.0  # of looking; what was not found by then is said to be too old
SPAN_BLOCKS_NEWEST = 64  # looked through first; then more and more


async def newest_log(rpc: Rpc, where: dict[str, Any], first: int, last: int) -> Any | None:
    """The newest log that fits `where`, in the blocks from `last` back to `first`.

    Errors: `ChainRefused` where endpoints give none, or too few at once; `ChainUnreachable`.
    """
    spans = LogSpans(SPAN_BLOCKS_NEWEST)
    with trio.move_on_after(LOGS_S_MAX):
        while last >= first:
            begin = max(first, last - spans.blocks + 1)
            span = last - begin + 1
            try:
                found = await rpc.call(
                    LOGS, {**where, "fromBlock": hex(begin), "toBlock": hex(last)}
                )
            except ChainRefused:
                if not spans.refused(span):
                    raise
                continue
            if found:
                return found[-1]
            spans.answered(span, few=True)
            last = begin - 1
        return None
    raise ChainRefused(
        f"{LOGS}: nothing was found back to block {last} in {LOGS_S_MAX:g} s; use an endpoint that "
        "answers faster, or a block explorer"
    )
