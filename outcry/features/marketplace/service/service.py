"""The service that runs a node's catalog, and begins it again if it fails."""

from collections import OrderedDict, defaultdict
from collections.abc import Iterator
from contextlib import suppress
from typing import Final

import structlog
import trio

from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.service.catalog import WAIT_S_MAX, Catalog
from outcry.features.marketplace.service.documents import Resolved
from outcry.features.marketplace.service.faults import CatalogBehind, CatalogDamaged, NoMarketplace
from outcry.features.marketplace.service.references import Reference
from outcry.features.marketplace.service.store import CATALOG_NAME, HeadStore
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.sending import ResponseSlots
from outcry.node.api.shares import Shares
from outcry.node.exits import faults_in
from outcry.node.node import Node
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.storage import SQLITE_SUFFIXES

log = structlog.get_logger(__name__)

RESTART_S: Final = 1  # after the catalog has failed; doubled each time
RESTART_S_MAX: Final = 600
SEARCHES_MAX: Final = 64  # at once; one more: E494
SEARCHES_PER_CLIENT_MAX: Final = 8  # one more: E412
FILES_MAX: Final = 192  # of bundles at once; one more: E494
FILES_PER_CLIENT_MAX: Final = 64  # one more: E429
CATALOG_SHOWN: Final = Shown(frozenset({"fetched", "failed"}))


def marketplace_of(node: NodeInterface) -> Marketplace:
    """The state of the marketplace. Errors: `NoMarketplace`."""
    market = node.exchange.context.get(Marketplace)
    if market is None:
        raise NoMarketplace
    return market


class CatalogService(Service):
    """The catalog, clients' shares of `searches` and `files`, and recent `small_files` by CID."""

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self.searches = Shares("searches", SEARCHES_MAX, SEARCHES_PER_CLIENT_MAX)
        self.files = ResponseSlots(FILES_MAX, FILES_PER_CLIENT_MAX)
        self.small_files: OrderedDict[str, bytes] = OrderedDict()
        self._catalog: Catalog | None = None
        self._opened = trio.Event()
        self._failures = 0

    async def run(self) -> None:
        node, pause_s = self._node, RESTART_S
        path = node.config.index_path.with_name(CATALOG_NAME)
        if (market := node.exchange.context.get(Marketplace)) is None:
            await trio.sleep_forever()
        while True:
            try:
                with await trio.to_thread.run_sync(HeadStore, path) as store:
                    self._catalog = Catalog(node, market, store)
                    self._opened.set()
                    await self._catalog.run()
            except* Exception as faults:  # guard: no seller's document may end all nodes
                self._failures += 1
                log.exception("catalog_failed", reason=str(faults_in(faults)[0]), again_s=pause_s)
                for suffix in SQLITE_SUFFIXES if faults.subgroup(CatalogDamaged) else ():
                    with suppress(OSError):
                        path.with_name(CATALOG_NAME + suffix).unlink()
            if self._catalog is not None:
                self._catalog, self._opened = None, trio.Event()
            await trio.sleep(pause_s)
            pause_s = min(2 * pause_s, RESTART_S_MAX)

    async def catalog(self) -> Catalog:
        """The catalog, with all blocks that the state has now. Errors: `CatalogBehind`."""
        with trio.move_on_after(WAIT_S_MAX):
            await self._opened.wait()
        catalog = self._catalog
        if catalog is None or not await catalog.catch_up():
            raise CatalogBehind
        return catalog

    async def documents(self, references: list[Reference]) -> defaultdict[Reference, Resolved]:
        """The documents that can be had in a moment. Escrows must be usable without any."""
        if references:
            with suppress(CatalogBehind):
                catalog = await self.catalog()
                await catalog.await_bundles(one.file.cid for one in references)
                return await catalog.documents(references)
        return defaultdict(Resolved)

    def metrics(self) -> Iterator[Metric]:
        meaning = "times since start that the catalog has failed, and has begun again"
        yield Metric("outcry_catalog_restarts_total", meaning, self._failures, grows=True)
        if self._catalog is not None:
            yield from from_statistics("outcry_catalog", self._catalog.statistics(), CATALOG_SHOWN)
