"""The service by which a validator stores its share of the leased files."""

from collections.abc import Iterator
from typing import Final

from outcry.features.leases.rules import Leases
from outcry.features.leases.service.keeping import Keeping
from outcry.node.files.downloads import Downloads
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics

KEEPING_SHOWN: Final = Shown(frozenset({"fetched", "failed", "answered"}))


class LeasesService(Service):
    """Runs `Keeping` on a validator whose network has leases."""

    _keeping: Keeping | None = None

    async def run(self) -> None:
        node = self._node
        leases = node.exchange.context.get(Leases)
        if node.role == "validator" and node.participation is not None and leases is not None:
            self._keeping = Keeping(
                node.participation,
                leases,
                node.index,
                Downloads(node.index.blocks, node.p2p),
                node.keys.signing().public,
                node.config.index_path.parent,
                node.pruning.litter,
            )
            await self._keeping.run(node.post)

    def metrics(self) -> Iterator[Metric]:
        if self._keeping is not None:
            yield from from_statistics("outcry_keeping", self._keeping.statistics(), KEEPING_SHOWN)


SERVICES = [LeasesService]
