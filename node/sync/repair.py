"""Finds damage in a node's segments, and mends it in place with blocks from peers.

Damage shows when a section is read, or in the scrub, which slowly reads all of them. No peer is
trusted, because the index has the CID of every block and batch. `node.history.rebuilding` restores
the rows.
"""

import random
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from itertools import chain
from typing import Final

import structlog
import trio

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.history.rebuilding import mend_from_batches, mend_ids, rebuild_rows
from outcry.node.sync.wire import (
    CHAIN_BLOCKS_ITEMS_MAX,
    PROTOCOL_BATCHES,
    RESPONSE_BYTES_MAX,
    BatchesAnswer,
    BatchesWanted,
)
from outcry.primitives import codec
from outcry.primitives.faults import Fault, RemoteFault
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import Index, SnapshotFolder
from outcry.storage.faults import RowsLost, SegmentUnrepaired
from outcry.storage.segments.files import Damage

CHECK_INTERVAL_S: Final = 5  # between two looks at what reads have found
SCRUB_BYTES_PER_S: Final = 1_000_000
SCRUB_DELAY_S: Final = 600  # after a start
SCRUB_PAUSE_S: Final = 86_400  # between two passes
RETRY_PAUSE_S: Final = 60  # after a repair has failed
START_WAIT_S_MAX: Final = 60  # a start that needs blocks waits so long for a peer; then E607
START_PAUSE_S: Final = 1  # between its attempts
ANSWER_MS_MAX: Final = 5_000  # a slower peer is passed over
PAGE_HEIGHTS: Final = CHAIN_BLOCKS_ITEMS_MAX  # are checked and fetched together

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class RepairStatistics:
    """Damage in the segment files, and its repair.

    damaged           heights at which a repair waits or has failed
    mended            damaged heights that were mended, since start
    scrubbed_bytes    bytes that were read to find damage, since start
    """

    damaged: int
    mended: int
    scrubbed_bytes: int


class Repair:
    """Mends the segments of `index`. `folder` has the node's signed snapshots."""

    def __init__(
        self, index: Index, network: PeerNetwork, folder: SnapshotFolder, genesis: NetworkGenesis
    ) -> None:
        self._index = index
        self._network = network
        self._folder = folder
        self._genesis = genesis
        self._network_id = genesis.network_id()
        self._lost_height: int | None = None
        self._mended = 0
        self._scrubbed_bytes = 0

    async def run(self) -> None:
        """Scrub and mend until cancelled. No failure of either stops the node."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._keep_scrubbing)
            while True:
                await next_tick(CHECK_INTERVAL_S)
                try:
                    await self.mend_known()
                except Fault as fault:
                    log.error("repair_failed", code=fault.code, reason=fault.sentence)
                    await trio.sleep(RETRY_PAUSE_S)

    async def mend_known(self) -> None:
        """Mend the damage that reads have met, and restore the rows that the indexer waits for.

        Errors: `SegmentUnrepaired`, and those of `rebuild_rows` and of storage.
        """
        segments, checked = self._index.segments, -1
        left: list[int] = []
        for height in sorted(segments.damaged):
            if height > checked:
                checked, failed = await self._mend_from(height)
                left += failed
            segments.damaged.discard(height)
        for height in left:
            segments.note_damage(height)
        await self._rebuild_rows()
        if left:
            raise SegmentUnrepaired(left[0])

    async def mend_for_start(self, height: int) -> None:
        """Mend the damage at `height`, while peers connect. Errors: `SegmentUnrepaired`."""
        deadline = trio.current_time() + START_WAIT_S_MAX
        while height in (await self._mend_from(height))[1]:
            if trio.current_time() >= deadline:
                raise SegmentUnrepaired(height)
            await trio.sleep(START_PAUSE_S)

    async def _mend_from(self, height: int) -> tuple[int, list[int]]:
        """Mend the pages around `height`, in both directions as long as that succeeds.

        Returns the last height that was checked, and the first that is still damaged in each page
        from `height` on.
        """
        left: list[int] = []
        for first, step in (height - PAGE_HEIGHTS, -PAGE_HEIGHTS), (height, PAGE_HEIGHTS):
            page = first
            while found := await self._inspect(page):
                rest = await self._mend_page(page, found)
                left += [damage.row.height for damage in rest[:1] if page >= height]
                if len(rest) == len(found):
                    break
                self._mended += len(found) - len(rest)
                log.warning(
                    "segment_mended",
                    height=found[0].row.height,
                    heights=len(found) - len(rest),
                    next="check the disk",
                )
                page += step
        return page + PAGE_HEIGHTS - 1, left

    async def _mend_page(self, first: int, found: list[Damage]) -> list[Damage]:
        """Ask each peer for as long as it helps; return what is still damaged."""
        peers = [peer.peer_id for peer in self._network.peers() if peer.connected]
        for peer in random.sample(peers, len(peers)):
            before: list[Damage] = []
            while found != before and any(damage.cids for damage in found):
                with suppress(RemoteFault):
                    await self._fetch(peer, found)
                before, found = found, await self._inspect(first)
        for height in (damage.row.height for damage in found if damage.has_bad_rows):
            await trio.to_thread.run_sync(mend_ids, self._index, self._network_id, height)
        return await self._inspect(first)

    async def _fetch(self, peer: str, found: list[Damage]) -> None:
        """Fetch by CID, and by height those batches that the peer has under another CID."""
        cids = [cid for damage in found for cid in damage.cids]
        blocks = await self._network.request_blocks(peer, cids, deadline_ms=ANSWER_MS_MAX)
        for cid, data in blocks.items():
            await trio.to_thread.run_sync(self._index.mend_block, cid, data)
        missing = set(cids).difference(blocks)
        if heights := [damage.row.height for damage in found if damage.row.batch in missing]:
            answer = await self._network.request(
                peer,
                PROTOCOL_BATCHES,
                codec.encode(BatchesWanted(heights[0], heights[-1] - heights[0] + 1)),
                deadline_ms=ANSWER_MS_MAX,
                response_bytes_max=RESPONSE_BYTES_MAX,
            )
            wires = codec.decode(BatchesAnswer, answer, bytes_max=RESPONSE_BYTES_MAX).batches
            await trio.to_thread.run_sync(mend_from_batches, self._index, self._network_id, wires)

    async def _rebuild_rows(self) -> None:
        height = self._index.rows_wanted_at
        if height is None or height == self._lost_height:
            return
        log.warning("rebuilding_rows", height=height)
        steps = rebuild_rows(self._index, self._folder, self._genesis, height)
        try:
            while await trio.to_thread.run_sync(_advance, steps):
                pass
        except RowsLost:
            self._lost_height = height
            raise
        self._index.rows_wanted_at = None

    async def _keep_scrubbing(self) -> None:
        await trio.sleep(SCRUB_DELAY_S)
        while True:
            try:
                await self.scrub()
            except Fault as fault:
                log.error("scrub_failed", code=fault.code, reason=fault.sentence)
            await trio.sleep(SCRUB_PAUSE_S)

    async def scrub(self) -> None:
        """Slowly read all segments once, and note their damage for `mend_known`.

        It begins at a random height, so that frequent restarts leave no part unread.
        """
        oldest = await trio.to_thread.run_sync(self._index.oldest)
        newest = await trio.to_thread.run_sync(self._index.newest)
        if oldest is None or newest is None:
            return
        pages = range(oldest.height, newest.height + 1, PAGE_HEIGHTS)
        start = random.randrange(len(pages))  # no secret
        for first in chain(pages[start:], pages[:start]):
            found, size = await trio.to_thread.run_sync(self._index.inspect, first, PAGE_HEIGHTS)
            self._scrubbed_bytes += size
            if found:
                self._index.segments.note_damage(found[0].row.height)
            await trio.sleep(size / SCRUB_BYTES_PER_S)

    async def _inspect(self, first: int) -> list[Damage]:
        return (await trio.to_thread.run_sync(self._index.inspect, first, PAGE_HEIGHTS))[0]

    def statistics(self) -> RepairStatistics:
        damaged = len(self._index.segments.damaged) + (self._index.rows_wanted_at is not None)
        return RepairStatistics(damaged, self._mended, self._scrubbed_bytes)


def _advance(steps: Iterator[int]) -> bool:
    return next(steps, None) is not None
