"""Makes the batches of final blocks ready for execution: gathers their envelopes, and opens them.

    nursery.start_soon(batches.follow, seeds)
    for ready in await batches.take():
        ...                                          # execute and record it
        batches.executed(height, ready.commit.batch)

Envelopes come from the mempool, or from a peer that has executed them. Own shares are released
while earlier blocks are still executed.
"""

from collections.abc import Awaitable, Callable, Collection, Mapping
from typing import NamedTuple, Protocol

import trio

from outcry.consensus import Finalized
from outcry.node.agreement.driver import Driver
from outcry.node.execution.contents import Verdicts, gather, missing, sealed_in
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.validators.beacon import Seeds
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.sealing import Opening

UNOPENED_BATCHES_MAX = 64  # more final blocks wait before the shares in them are released
TURN_ITEMS_MAX = 1_000  # envelopes; if one `take` has so many, further blocks wait for the next

FetchBatch = Callable[[int, set[bytes]], Awaitable[dict[bytes, bytes]]]


class ReadyBatch(NamedTuple):
    """A final block with its envelopes, of which `fetched` had to be fetched.

    `openings` is None if something is sealed to a set that the agreement does not know. Only
    execution can tell whether that is void: it asks `BatchSource.openings`, before the next `take`.
    """

    commit: Finalized
    wires: tuple[bytes, ...]
    verdicts: Verdicts
    fetched: int
    openings: Mapping[bytes, Opening] | None = None


class BatchSource(Protocol):
    """Where a ledger gets what it executes."""

    async def follow(self, seeds: Seeds | None) -> None:
        """Prepare final blocks until they end; `seeds` are as of the newest executed one."""

    async def take(self) -> list[ReadyBatch]:
        """The next batch, and those after it that are ready, too; none if blocks have ended."""

    async def openings(self, height: int, groups: Groups) -> Mapping[bytes, Opening]:
        """See `Unsealing.openings`."""

    def executed(self, height: int, batch: Collection[bytes]) -> None:
        """Note that a block is executed and recorded."""


class Batches:
    """The `BatchSource` for the final blocks in `commits`."""

    commits: trio.abc.ReceiveChannel[Finalized]

    def __init__(self, mempool: Mempool, unsealing: Unsealing, domain: Domain) -> None:
        self._mempool = mempool
        self._unsealing = unsealing
        self._domain = domain
        self._gathered, self._ready = trio.open_memory_channel[ReadyBatch | None](
            UNOPENED_BATCHES_MAX
        )
        self._put_back: list[ReadyBatch | None] = []
        self.driver: Driver | None = None
        self.fetch: FetchBatch | None = None
        self.on_executed: Callable[[int], None] = lambda _height: None
        self.unknown_from: int | None = None
        """The first epoch whose rules this program does not know: it releases no shares there."""

    async def follow(self, seeds: Seeds | None) -> None:
        async for commit in self.commits:
            block, gathered = commit.block, await self._gather(commit)
            due = () if seeds is None else seeds.see(block)
            if self.unknown_from is None or block.epoch < self.unknown_from:
                sealed = sealed_in(gathered.verdicts, due)
                self._unsealing.release(block.height, block.epoch, sealed, commit.openers)
            await self._gathered.send(gathered)
        await self._gathered.send(None)

    async def _gather(self, commit: Finalized) -> ReadyBatch:
        wanted = missing(self._mempool, commit.batch)
        fetched: dict[bytes, bytes] = {}
        if wanted and self.fetch is not None:
            fetched = await self.fetch(commit.block.height, wanted)
        wires, verdicts = gather(self._mempool, commit.batch, fetched, self._domain)
        return ReadyBatch(commit, wires, verdicts, len(fetched))

    async def take(self) -> list[ReadyBatch]:
        taken: list[ReadyBatch] = []
        room = TURN_ITEMS_MAX
        item = self._put_back.pop() if self._put_back else await self._ready.receive()
        while item is not None:
            height = item.commit.block.height
            if taken and (room <= 0 or not self._unsealing.is_open(height)):
                break
            if not self._unsealing.knows_groups(height):
                return [*taken, item]
            openings = await self.openings(height, self._unsealing.groups)
            taken.append(item._replace(openings=openings))
            room -= len(item.wires)
            try:
                item = self._ready.receive_nowait()
            except trio.WouldBlock:
                return taken
        if taken:
            self._put_back.append(item)
        return taken

    async def openings(self, height: int, groups: Groups) -> Mapping[bytes, Opening]:
        return await self._unsealing.openings(height, groups)

    def executed(self, height: int, batch: Collection[bytes]) -> None:
        finished = self._mempool.executed(batch, height)
        self.on_executed(height)
        if self.driver is not None:
            self.driver.envelopes_finished(finished)
            for counted in self._unsealing.judged():
                self.driver.post(counted)
