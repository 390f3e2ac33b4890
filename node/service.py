"""The base class of what a feature runs in a node: background tasks, metrics and status.

    ServicePart(services=lambda: [service.Pool])   # in the feature's declaration
    call.node.service(Pool).view()                 # in a route, or in a later feature's service

Every node has one of each, also a gateway, and one whose network lacks the feature. It calls them
in the order of `features.NAMES`.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING, TypeVar

from outcry.answers.node import Status
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.features.parts.service import ServicePart
from outcry.node.telemetry.metrics import Metric

if TYPE_CHECKING:
    from outcry.node.node import Node
    from outcry.storage import ChainRecord


class Service:
    """The part of a feature that runs inside a node. Every hook is optional.

    At startup, the node calls `check_machine`, the constructor, `prepare` and `run`, in that order.
    """

    @staticmethod
    def check_machine(_genesis: ExchangeGenesis, /) -> None:
        """Raise a `LocalFault` if this machine lacks something needed to follow the network.

        Called before the node opens any of its files.
        """

    def __init__(self, node: "Node") -> None:
        """Validate the service's settings. Called before the stored blocks are replayed."""
        self._node = node

    async def prepare(self) -> None:
        """Finish initializing the service.

        Called after the stored blocks are replayed, and before the node accepts orders or new
        blocks.
        """

    async def run(self) -> None:
        """Run the service's background tasks.

        After an unhandled exception it is called again (`node.supervision`), so register with the
        network in `prepare`.
        """

    def at_checkpoint(self, _record: "ChainRecord", /) -> None:
        """Inspect the exchange's state at a checkpoint.

        Called right after executing a new block whose state root the validators will sign.
        """

    def tick(self, _now_ms: int, /) -> None:
        """Perform the periodic work of `run` immediately.

        Called when a node with a virtual clock advances it to the given time.
        """

    def metrics(self) -> Iterable[Metric]:
        """Return the service's Prometheus metrics."""
        return ()

    def extend_status(self, status: Status) -> Status:
        """Return the node's status with this service's fields filled in."""
        return status


S = TypeVar("S", bound=Service)


def service_types() -> list[type[Service]]:
    """The services of all features."""
    return ServicePart.gather(lambda part: part.services)
