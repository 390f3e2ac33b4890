"""The service that takes up a node's duties when a resolution names a proven state."""

from importlib import import_module
from typing import TYPE_CHECKING, Final

import trio

from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.duties.health import RESTART_PAUSE_S, DutyHealth
from outcry.features.proven.service.duties.signatures import CommitSignatures
from outcry.node.service import Service
from outcry.primitives.runtime.threads import in_thread
from outcry.primitives.runtime.ticks import next_tick

if TYPE_CHECKING:
    from outcry.features.proven.service.duties.operation import StateOperation
    from outcry.node.node import Node

LOOK_S: Final = 1.0  # between two looks for a new resolution


class ProvenDuties(Service):
    """A node's part in operating the proven state. A gateway only serves the exit's key."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self._signatures, self._health = CommitSignatures(node.p2p, node.members), DutyHealth()
        self._operation: StateOperation | None = None

    @property
    def _ledger(self) -> ProvenLedger | None:
        proven = self._node.exchange.context.get(Proven)
        return proven.ledger if proven else None

    async def run(self) -> None:
        self._signatures.serve()
        while self._node.anchor is not None:
            async with trio.open_nursery() as nursery:
                if ledger := self._ledger:
                    nursery.start_soon(self._supervise, ledger)
                while self._ledger is ledger:
                    await next_tick(LOOK_S)
                nursery.cancel_scope.cancel()

    async def _supervise(self, ledger: ProvenLedger) -> None:
        """Begin again after any failure: the signed ledger must go on."""
        while True:
            try:
                await self._operate(ledger)
            except Exception as error:  # noqa: BLE001  # guard: the health logs and counts it
                self._health.fail(self, error)
            finally:
                self._operation = None
                self._signatures.withdraw()
            await trio.sleep(RESTART_PAUSE_S)

    async def _operate(self, ledger: ProvenLedger) -> None:
        module = await in_thread(import_module, f"{__package__}.operation")  # slow to import
        parts = self._node, ledger, self._signatures, self._health
        async with module.open_operation(*parts) as operation:
            self._operation = operation
            self._health.troubles.clear()
            if self._node.role == "validator":
                await operation.run()
            await trio.sleep_forever()


SERVICES = [ProvenDuties]
