"""The base class of what a feature runs in a node: background tasks, metrics and status.

    SERVICES = [Pool]                # in the feature's `service`
    call.node.service(Pool).view()   # in a route, or in the service of a later feature

Every node has one of each, also a gateway, and one whose network lacks the feature. It calls them
in the order of `features.NAMES`.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING, TypeVar

from outcry import features
from outcry.answers.node import Status
from outcry.exchange.types.genesis import ExchangeGenesis
from outcry.node.telemetry.metrics import Metric

if TYPE_CHECKING:
    from outcry.node.node import Node
    from outcry.storage import ChainRecord


class Service:
    """A feature's component of one node. Every method is optional.

    A node starts it with `check_machine`, the constructor, `prepare` and `run`, in this order.
    """

    @staticmethod
    def check_machine(_genesis: ExchangeGenesis, /) -> None:
        """Raise a `LocalFault` if this machine cannot follow the network; no file is open yet."""

    def __init__(self, node: "Node") -> None:
        """Check the settings. The stored blocks have not been replayed yet."""
        self._node = node

    async def prepare(self) -> None:
        """Finish starting: after the replay, and before the node takes orders or new blocks."""

    async def run(self) -> None:
        """Work in the background. An exception ends the node."""

    def at_checkpoint(self, _record: "ChainRecord", /) -> None:
        """Look at the exchange right after a new block whose root the validators will sign."""

    def tick(self, _now_ms: int, /) -> None:
        """Do the periodic work of `run` at once, because a virtual clock moves to this time."""

    def metrics(self) -> Iterable[Metric]:
        """The service's numbers for Prometheus."""
        return ()

    def extend_status(self, status: Status) -> Status:
        """The node's status with this service's fields filled in."""
        return status


S = TypeVar("S", bound=Service)


def service_types() -> list[type[Service]]:
    """The `SERVICES` of all features."""
    return features.declared("service", "SERVICES")
