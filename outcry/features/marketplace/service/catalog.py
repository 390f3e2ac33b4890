"""A node's catalog: the marketplace's state joined with the documents that it names.

It reads the whole state once, and then only what the events of each block name.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from itertools import islice
from typing import Final, TypeVar

import trio

from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.service.documents import Resolved, resolve
from outcry.features.marketplace.service.faults import CatalogBehind
from outcry.features.marketplace.service.fetching import HeadFetcher, local_heads
from outcry.features.marketplace.service.references import Holder, Reference, References
from outcry.features.marketplace.service.reviews import ReviewOpener
from outcry.features.marketplace.service.store import Head, HeadStore, Summary
from outcry.features.marketplace.service.table import ListingTable, Selection
from outcry.features.marketplace.service.uploads import ShopUploads
from outcry.features.marketplace.types.documents import ProfileDocument
from outcry.node.execution.feed import BlockUpdate
from outcry.node.files.deny_list import DenyList
from outcry.node.files.uploads import disk_room
from outcry.node.node import Node
from outcry.node.reading import read
from outcry.storage import StorageFault

SLICE_ITEMS_MAX: Final = 200  # are handled before other tasks get a turn
WAIT_S_MAX: Final = 3  # of a request for the newest block, and again for documents on their way
LOOK_S: Final = 0.01  # between two looks of such a request
THREADS_MAX: Final = 2  # that search at once; as many read documents

T = TypeVar("T")


@dataclass(frozen=True)
class CatalogStatistics:
    """The marketplace's catalog.

    listings           open listings that a search can find
    documents          bundles whose beginning is stored
    missing            bundles whose beginning has not come yet
    fetched            blocks of bundles that came from peers, since start
    failed             times since start that no peer sent a bundle
    uploads_held       uploads that stay while the marketplace needs them
    uploads_waiting    uploads that no action has named yet
    """

    listings: int
    documents: int
    missing: int
    fetched: int
    failed: int
    uploads_held: int
    uploads_waiting: int


def slices(items: Iterable[T]) -> Iterator[list[T]]:
    """The items in lists of `SLICE_ITEMS_MAX`."""
    rest = iter(items)
    return iter(lambda: list(islice(rest, SLICE_ITEMS_MAX)), [])


class Catalog:
    """The listings' `table` and the state's `references`, with the documents in a store."""

    def __init__(self, node: Node, market: Marketplace, store: HeadStore) -> None:
        self._node, self._market, self._store = node, market, store
        self.table, self.references = ListingTable(), References(market)
        self._fetcher = HeadFetcher(node.downloads, self._add)
        self._uploads = ShopUploads(node, self.references)
        self._opener = ReviewOpener(node, market)
        self._stored: dict[bytes, Summary] = {}
        self._changed: set[Holder] = set()
        self._seen = self._height = -1  # of the newest block that was noted, and that was applied
        self._woken, self._writing = trio.Event(), trio.Lock()
        self._searching = trio.CapacityLimiter(THREADS_MAX)
        self._reading = trio.CapacityLimiter(THREADS_MAX)
        self._fault: StorageFault | None = None
        self._denied: set[int] = set()
        self._denied_by: object = None
        self._watched: set[bytes] | None = None

    def statistics(self) -> CatalogStatistics:
        fetcher, uploads = self._fetcher, self._uploads
        return CatalogStatistics(
            listings=sum(self.table.counts().values()),
            documents=len(self._stored),
            missing=len(fetcher.missing),
            fetched=fetcher.fetched,
            failed=fetcher.failed,
            uploads_held=len(uploads.held),
            uploads_waiting=len(uploads.waiting),
        )

    # ---- following the state ------------------------------------------------------------------

    async def run(self) -> None:
        """Follow the state until the feed cuts it off. Errors: `StorageFault`, in a group."""
        node = self._node
        node.files.on_kept, self._seen = self._uploads.note, node.exchange.height
        with node.feed.subscribe() as updates:
            async with trio.open_nursery() as nursery:
                nursery.start_soon(self._work, nursery)
                async for update in updates:
                    if isinstance(update, BlockUpdate):
                        self._changed |= self.references.changed(update.events)
                        self._seen = max(self._seen, update.height)
                        self._woken.set()
                nursery.cancel_scope.cancel()

    def watch(self) -> set[bytes]:
        """A new set of all stored bundles, to take from. A bundle enters it again when its head
        comes or its uses change."""
        self._watched = set(self._stored)
        return self._watched

    def _touch(self, cids: Iterable[bytes]) -> None:
        if self._watched is not None:
            self._watched.update(cids)

    async def _work(self, nursery: trio.Nursery) -> None:
        await self._load()
        nursery.start_soon(self._fetcher.run)
        nursery.start_soon(self._opener.run)
        while self._fault is None:
            changed, height = self._changed, self._seen
            self._changed, self._woken = set(), trio.Event()
            cids = await self._update(changed)
            for part in slices(cids):
                if new := await self._reconcile(part):
                    await self._add(await read(local_heads, self._node.downloads.blocks, new))
            await self._uploads.settle([*cids, *self._uploads.overdue()])
            self._height = height
            await self._woken.wait()
        raise self._fault

    async def _load(self) -> None:
        self._stored = await read(self._store.summaries)
        await self._uploads.load()
        cids = await self._update(self.references.holders())
        for part in slices(cids.union(self._stored)):
            await self._reconcile(part)
        await self._uploads.settle(list(self._uploads.waiting))

    async def _update(self, holders: Iterable[Holder]) -> set[bytes]:
        """Read holders from the state; the bundles that this concerns."""
        cids: set[bytes] = set()
        for part in slices(holders):
            for kind, key in part:
                cids |= self.references.update((kind, key))
                if kind == "listing":
                    self._list(key)
                elif kind == "purchase" and self._node.role == "validator":
                    self._opener.note(key)
            await trio.lowlevel.checkpoint()
        self._touch(cids)
        return cids

    def _list(self, number: int) -> None:
        listing = self._market.listings.by_number.get(number)
        self._denied.discard(number)
        if listing is None or listing.state != "open":
            self.table.discard(number)
            return
        terms = listing.terms
        head, *found = self._stored.get(terms.bundle.cid, (0,))
        self.table.put(listing, head if found == [terms.bundle.size, terms.document] else 0)

    async def _reconcile(self, cids: list[bytes]) -> list[bytes]:
        """Remove the heads that nothing needs, and ask for the missing ones; which those are."""
        missing, unused = [], []
        async with self._writing:
            for cid in cids:
                uses = [one for one in self.references.to(cid) if one.kind]
                if not uses:
                    self._fetcher.forget(cid)
                    if cid in self._stored:
                        unused.append(self._stored.pop(cid))
                elif cid not in self._stored:
                    is_held = any(one.is_held for one in uses)
                    self._fetcher.want(cid, uses[0].author, is_held=is_held)
                    missing.append(cid)
            if unused:
                await read(self._store.remove, unused)
        return missing

    async def _add(self, heads: list[Head]) -> None:
        """Store heads that are still wanted. On a disk that is nearly full they stay missing."""
        node = self._node
        async with self._writing:
            heads = [head for head in heads if head.cid in self._fetcher.missing]
            if heads and await read(disk_room, node.index, node.config.index_path.parent) > 0:
                self._stored |= await read(self._store.add, heads)
                self._touch(head.cid for head in heads)
                for part in slices(one for head in heads for one in self.references.to(head.cid)):
                    for reference in part:
                        self._list(reference.listing)
                    await trio.lowlevel.checkpoint()
                for head in heads:
                    self._fetcher.forget(head.cid)

    # ---- requests -----------------------------------------------------------------------------

    async def catch_up(self) -> bool:
        """Wait a moment for the blocks that the state has now; whether they are applied."""
        height = self._node.exchange.height
        with trio.move_on_after(WAIT_S_MAX):
            while self._height < height:
                await trio.sleep(LOOK_S)
        return self._height >= height

    async def await_bundles(self, cids: Iterable[bytes]) -> bool:
        """Wait a moment for the first attempt to get these bundles; whether it has ended."""
        with trio.move_on_after(WAIT_S_MAX) as waiting:
            for cid in list(cids):
                while self._fetcher.is_coming(cid):
                    await trio.sleep(LOOK_S)
        return not waiting.cancelled_caught

    def public(self, cid: bytes) -> list[Reference]:
        """The references of listings or profiles to a bundle that say the truth about it.

        So nobody can hide or change another's files by naming them wrongly.
        """
        _, size, listing = self._stored.get(cid, (0, 0, None))
        uses = [one for one in self.references.to(cid) if one.file.size == size]
        if listing:
            return [one for one in uses if one.document == listing]
        return [one for one in uses if one.kind is ProfileDocument]

    async def documents(
        self, references: list[Reference], deny_list: DenyList | None = None
    ) -> defaultdict[Reference, Resolved]:
        """The documents behind references, by default under the node's deny list.

        Errors: `CatalogBehind`.
        """

        def work() -> defaultdict[Reference, Resolved]:
            found = defaultdict[Reference, Resolved](Resolved)
            for reference in set(references):
                head = self._store.get(reference.file.cid, reference.file.size)
                found[reference] = resolve(reference, head, deny_list or self._node.deny_list)
            return found

        return await self._in_thread(work, self._reading)

    def denied(self) -> set[int]:
        """The listings that searches have found denied since the deny list last changed."""
        rules = self._node.deny_list.revision, self._node.deny_list.bundles
        if rules != self._denied_by:
            self._denied = set()
        self._denied_by = rules
        return self._denied

    async def select(self, chosen: Selection, most: int) -> list[int]:
        """The first results that are not known as `denied`. Errors: `CatalogBehind`."""
        arguments = self._store, chosen, self.denied(), most
        return await self._in_thread(lambda: self.table.select(*arguments), self._searching)

    async def _in_thread(self, work: Callable[[], T], limiter: trio.CapacityLimiter) -> T:
        try:
            return await trio.to_thread.run_sync(work, limiter=limiter)
        except StorageFault as fault:
            self._fault = fault
            self._woken.set()
            raise CatalogBehind from None
