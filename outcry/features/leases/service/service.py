"""The service by which a validator stores its share of the leased files."""

from collections.abc import Iterator
from typing import Final

from outcry.features.leases.rules import Leases
from outcry.features.leases.service.keeping import LeaseStorage
from outcry.node.files.downloads import Downloads
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics

STORAGE_SHOWN: Final = Shown(frozenset({"fetched", "failed", "answered"}))


class LeasesService(Service):
    """The service that runs `LeaseStorage` on a validator whose network has leases."""

    storage: LeaseStorage | None = None

    async def prepare(self) -> None:
        node = self._node
        leases = node.exchange.context.get(Leases)
        if node.role == "validator" and node.participation is not None and leases is not None:
            self.storage = LeaseStorage(
                node.participation,
                leases,
                node.index,
                Downloads(node.index.blocks, node.p2p, node.deny_list),
                node.keys.signing().public,
                node.config.index_path.parent,
                node.pruning.request,
            )

    async def run(self) -> None:
        if self.storage is not None:
            await self.storage.run(self._node.post)

    def metrics(self) -> Iterator[Metric]:
        if self.storage is not None:
            yield from from_statistics("outcry_keeping", self.storage.statistics(), STORAGE_SHOWN)
