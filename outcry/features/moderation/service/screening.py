"""Applies the deny list to the marketplace's bundles, and to the files that accounts have stored.

A bundle is denied with its author, its words or one of its files. Anybody can name any CID in a
listing, so that holds only if the bundle really has such a document. An author takes no bundle
along that another may show.
"""

from collections.abc import Iterable
from contextlib import suppress
from typing import Final

import structlog
import trio

from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.service.catalog import Catalog, slices
from outcry.features.marketplace.service.faults import CatalogBehind
from outcry.features.marketplace.service.references import Reference
from outcry.features.marketplace.service.service import CatalogService
from outcry.features.marketplace.types.documents import (
    ProfileDocument,
    ReviewDocument,
    ShopDocument,
)
from outcry.node.files.deny_list import DenyList
from outcry.node.files.uploads import FILE_PINS
from outcry.node.node import Node
from outcry.node.reading import read
from outcry.node.service import Service
from outcry.primitives.ipfs.cid import CID_BYTES
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import Pin
from outcry.storage.faults import PinUnknown

VERDICTS_NAME: Final = "denied.cids"  # in the data directory: a restart must not serve them again
LOOK_S: Final = 0.5  # between two looks at the deny list and the catalog
LOOK_BUNDLES_MAX: Final = 2_000  # more wait for the next look

log = structlog.get_logger(__name__)


class ListingScreen(Service):
    """The service that keeps `DenyList.bundles` up to date, and deletes denied uploads."""

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self._deny_list = node.deny_list
        self._path = node.config.index_path.with_name(VERDICTS_NAME)
        self._screened: tuple[Catalog, int] | None = None  # with the revision of the rules
        self._pending: set[bytes] = set()
        if self._deny_list.rules.count:
            with suppress(OSError):
                data = self._path.read_bytes()
                starts = range(0, len(data), CID_BYTES)
                self._deny_list.bundles = {data[at : at + CID_BYTES] for at in starts}

    async def run(self) -> None:
        deny_list, pins, revision = self._deny_list, self._node.index.pins, 0
        while True:
            if revision != (revision := deny_list.revision):
                await self._delete_denied(await read(pins.all, FILE_PINS))
            if revision and self._node.exchange.context.get(Marketplace):
                with suppress(CatalogBehind):
                    await self._screen(await self._node.service(CatalogService).catalog())
            await next_tick(LOOK_S)

    async def _screen(self, catalog: Catalog) -> None:
        """Judge some changed bundles; new rules change all. Errors: `CatalogBehind`."""
        if self._screened != (now := (catalog, self._deny_list.revision)):
            self._screened, self._pending = now, catalog.watch()
            self._pending.update(self._deny_list.bundles)
        cids = [self._pending.pop() for _ in range(min(len(self._pending), LOOK_BUNDLES_MAX))]
        denied: set[bytes] = set()
        for part in slices(cids):
            denied |= await self._judge(catalog, part)
        before = self._deny_list.bundles
        if flipped := {cid for cid in cids if (cid in denied) != (cid in before)}:
            self._deny_list.bundles = before ^ flipped
            await trio.to_thread.run_sync(self._save)
            for cid in flipped & denied:
                await self._delete_denied(await read(self._node.index.pins.of_root, cid))

    async def _judge(self, catalog: Catalog, cids: list[bytes]) -> set[bytes]:
        """The denied ones among some bundles. Errors: `CatalogBehind`."""
        if not self._deny_list.rules.count:
            return set()
        rules_alone = DenyList()
        rules_alone.rules = self._deny_list.rules
        uses = [one for cid in cids for one in self._uses(catalog, cid)]
        judged = await catalog.documents(uses, rules_alone)
        shown = {one.file.cid for one in uses if judged[one].document}
        refused = await catalog.documents(
            [one for one in uses if judged[one].is_denied], DenyList()
        )
        return {
            one.file.cid
            for one, found in refused.items()
            if _has_content(found.document)
            and not (one.file.cid in shown and self._deny_list.denies_seller(one.author))
        }

    def _uses(self, catalog: Catalog, cid: bytes) -> Iterable[Reference]:
        """One use of a bundle for each way to read it, by an allowed author if there is one."""
        reviews = [one for one in catalog.references.to(cid) if one.kind is ReviewDocument]
        uses = catalog.public(cid) + reviews
        uses.sort(key=lambda one: not self._deny_list.denies_seller(one.author))
        return {(one.kind, one.file.size, one.key): one for one in uses}.values()

    def _save(self) -> None:
        try:
            replace_file(self._path, b"".join(self._deny_list.bundles))
        except OSError as error:
            log.warning("denied_bundles_unsaved", path=str(self._path), reason=error.strerror)

    async def _delete_denied(self, pins: list[Pin]) -> None:
        """Remove the denied uploads among some pins, so that no block of them is served."""
        for part in slices(pins):
            for pin in part:
                if pin.name.startswith(FILE_PINS) and self._deny_list.denies_cid(pin.root):
                    with suppress(PinUnknown):
                        await read(self._node.index.pins.unpin, pin.name)
                    self._node.pruning.request()
                    log.info("denied_file_deleted", name=pin.name)
            await trio.lowlevel.checkpoint()


def _has_content(document: ShopDocument | None) -> bool:
    """Whether a file is a bundle at all: any object of JSON reads as an empty profile."""
    return document is not None and document != ProfileDocument(version=document.version)
