"""The agreement in the same process as execution: the halves call each other directly."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager

from outcry.exchange import Admitted, Exchange, Refused
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.agreement import Agreement
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.interface import ExecutionInterface, Transport
from outcry.node.agreement.resources import Resources, open_resources
from outcry.node.config import Config
from outcry.node.keys import NodeKeys
from outcry.node.orders.admission_state import Checks, LocalState
from outcry.node.orders.mempool.batches import Batches
from outcry.storage import IndexView


class _Direct:
    _exchange: Exchange

    def __init__(self, resources: Resources, clock: Clock) -> None:
        self._resources = resources
        self._clock = clock
        self.network = resources.network
        self.discard_frames = resources.discard_frames

    def connect(
        self, execution: ExecutionInterface, exchange: Exchange
    ) -> tuple[Agreement, Batches]:
        self._exchange = exchange
        agreement = Agreement(self._resources, execution, LocalState(exchange), self._clock)
        return agreement, agreement.batches

    async def checks(self, _wires: Sequence[bytes]) -> Checks:
        return self._exchange

    def state_changed(self, _batch: Sequence[Admitted | Refused]) -> None:
        """Nothing to do: admission reads the exchange itself."""


@asynccontextmanager
async def open_direct(
    config: Config, genesis: NetworkGenesis, keys: NodeKeys, index: IndexView, clock: Clock
) -> AsyncIterator[Transport]:
    """Open the agreement in this process. Errors: those of `open_resources`."""
    async with open_resources(config, genesis, keys, index) as resources:
        yield _Direct(resources, clock)
