"""The blocks that this node keeps, for any peer that speaks Bitswap.

Everything in the store may be read by anybody: the chain, its batches, snapshots and chat are
public. Only what the operator denies is left out.
"""

from collections.abc import Awaitable, Callable
from typing import Final

import structlog
import trio

from outcry.node.files.deny_list import DenyList
from outcry.storage import BlockDamaged, Blockstore, SnapshotFolder

READING_THREADS_MAX: Final = 1  # blocks read at once for strangers; other reads do not wait

log = structlog.get_logger(__name__)


def reader_of(
    blocks: Blockstore, snapshots: SnapshotFolder, deny_list: DenyList | None = None
) -> Callable[[bytes], Awaitable[bytes | None]]:
    """What `Network.serve_blocks` takes: it reads in a worker thread; what is damaged lacks."""
    limiter = trio.CapacityLimiter(READING_THREADS_MAX)

    def find(cid: bytes) -> bytes | None:
        if deny_list is not None and deny_list.denies_cid(cid):
            return None
        try:
            return snapshots.get(cid) or blocks.get(cid)
        except BlockDamaged as fault:
            log.error("block_damaged", code=fault.code, reason=fault.sentence)
            return None

    async def read(cid: bytes) -> bytes | None:
        return await trio.to_thread.run_sync(find, cid, limiter=limiter)

    return read
