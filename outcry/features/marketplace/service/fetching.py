"""Gets the heads of bundles from this node's blocks, or from its peers.

Authors take turns, and retries have a queue of their own. So bundles that nobody has delay a new
one by a batch, however many there are.

Validators store a bundle only from the next epoch on. Until then, a listing shows only on the node
that took its upload, and on that node's peers.
"""

import math
from collections import OrderedDict
from collections.abc import Awaitable, Callable
from contextlib import suppress
from dataclasses import dataclass
from heapq import heappop, heappush
from typing import Final

import trio

from outcry.features.marketplace.lib.bundles import first_line
from outcry.features.marketplace.service.store import Head
from outcry.features.marketplace.types.terms import NOTE_BYTES_MAX
from outcry.node.files.downloads import Downloads
from outcry.node.reading import read
from outcry.primitives.ipfs.cid import is_cid
from outcry.storage import BlockDamaged, Blockstore, FileInvalid, FileReader

BATCH_ITEMS_MAX: Final = 32  # bundles that are asked for together
LEVELS_MAX: Final = 3  # from a root to the first bytes; a deeper bundle has no document
RETRY_S: Final = 1  # before the second attempt; doubled each time
RETRY_S_MAX: Final = 3_600


class _Descent:
    """The way from a bundle's root to its `head`. `following` is the block that it needs next."""

    def __init__(self, cid: bytes) -> None:
        self.cid = self.following = cid
        self.head = None if is_cid(cid) else Head(cid, 0, b"")
        self._reader, self._levels = FileReader(cid, range(1)), 0

    def take(self, block: bytes) -> None:
        """Go down by the `following` block. What is no file gets an empty head."""
        try:
            data, below = self._reader.take(block), self._reader.following(1)
        except FileInvalid:
            data, below = b"", []
        size, self._levels = self._reader.size or 0, self._levels + 1
        if below and self._levels < LEVELS_MAX:
            self.following = below[0]
        else:
            self.head = Head(self.cid, size, data if size <= NOTE_BYTES_MAX else first_line(data))


def local_heads(blocks: Blockstore, cids: list[bytes]) -> list[Head]:
    """The heads of those bundles that begin in this node's blocks. Blocks: call it in a thread."""
    descents = list(map(_Descent, cids))
    for descent in descents:
        with suppress(BlockDamaged):
            while descent.head is None and (block := blocks.get(descent.following)) is not None:
                descent.take(block)
    return [descent.head for descent in descents if descent.head]


class _FairQueue:
    """CIDs whose authors take turns."""

    def __init__(self) -> None:
        self._by_author: OrderedDict[bytes, dict[bytes, None]] = OrderedDict()
        self.woken = trio.Event()

    def put(self, author: bytes, cid: bytes) -> None:
        self._by_author.setdefault(author, {})[cid] = None
        self.woken.set()

    def discard(self, author: bytes, cid: bytes) -> None:
        self._by_author.get(author, {}).pop(cid, None)

    def take(self) -> list[bytes]:
        """The next batch, with each author's newest first."""
        batch: list[bytes] = []
        self.woken = trio.Event()
        while self._by_author and len(batch) < BATCH_ITEMS_MAX:
            author, cids = self._by_author.popitem(last=False)
            if cids:
                batch.append(cids.popitem()[0])
                self._by_author[author] = cids
        return batch


@dataclass(slots=True)
class _Missing:
    """A bundle that is wanted. After its last attempt it rests for `rest_s`, until `due_s`."""

    author: bytes
    is_held: bool
    rest_s: float = 0
    due_s: float = 0


class HeadFetcher:
    """Gives the heads that are `missing` to `deliver`, until it is told to `forget` them."""

    def __init__(
        self, downloads: Downloads, deliver: Callable[[list[Head]], Awaitable[None]]
    ) -> None:
        self._downloads, self._deliver = downloads, deliver
        self.missing: dict[bytes, _Missing] = {}
        self.fetched = self.failed = 0
        self._new, self._again = _FairQueue(), _FairQueue()
        self._resting: list[tuple[float, bytes]] = []  # a heap

    def want(self, cid: bytes, author: bytes, *, is_held: bool) -> None:
        """Ask for a bundle. One that nobody has to store any more is tried only for an hour."""
        if cid not in self.missing or is_held != self.missing[cid].is_held:
            self.forget(cid)
            self.missing[cid] = _Missing(author, is_held)
            (self._new if is_held else self._again).put(author, cid)

    def forget(self, cid: bytes) -> None:
        """Stop asking for a bundle."""
        if found := self.missing.pop(cid, None):
            self._new.discard(found.author, cid)
            self._again.discard(found.author, cid)

    def is_coming(self, cid: bytes) -> bool:
        """Whether the first attempt at a held bundle has not ended yet."""
        found = self.missing.get(cid)
        return found is not None and found.is_held and not found.rest_s

    async def run(self) -> None:
        """Work until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._work, self._new, [])
            nursery.start_soon(self._work, self._again, self._resting)

    async def _work(self, queue: _FairQueue, resting: list[tuple[float, bytes]]) -> None:
        while True:
            while resting and resting[0][0] <= trio.current_time():
                due_s, cid = heappop(resting)
                if (found := self.missing.get(cid)) and found.due_s == due_s:
                    queue.put(found.author, cid)
            if batch := queue.take():
                await self._attempt(batch)
            else:
                with trio.move_on_at(resting[0][0] if resting else math.inf):
                    await queue.woken.wait()

    async def _attempt(self, batch: list[bytes]) -> None:
        await self._deliver(await read(local_heads, self._downloads.blocks, batch))
        descents = [_Descent(cid) for cid in batch if cid in self.missing]
        while descents := await self._descend([one for one in descents if not one.head]):
            await self._deliver([one.head for one in descents if one.head])
        for cid in self.missing.keys() & batch:
            self.failed += 1
            found = self.missing[cid]
            found.rest_s = min(2 * found.rest_s or RETRY_S, RETRY_S_MAX)
            if found.is_held or found.rest_s < RETRY_S_MAX:
                found.due_s = trio.current_time() + found.rest_s
                heappush(self._resting, (found.due_s, cid))
                self._again.woken.set()

    async def _descend(self, descents: list[_Descent]) -> list[_Descent]:
        """Ask peers for the next block of each bundle; those that have got it."""
        if not descents:
            return []
        _, blocks = await self._downloads.locate({one.following for one in descents})
        self.fetched += len(blocks)
        advanced = [one for one in descents if one.following in blocks]
        for descent in advanced:
            await trio.to_thread.run_sync(descent.take, blocks[descent.following])
        return advanced
