"""The service that connects the relay and the proofs of locks to a node."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from outcry.features.crosschain.rules import Locks
from outcry.features.crosschain.service.mailbox import SwapMailbox
from outcry.features.crosschain.service.relay import TOPIC, SwapRelay
from outcry.features.crosschain.service.tables import LockRow
from outcry.node.api.routes.signed_states import SignedStates
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.storage import ChainRecord

if TYPE_CHECKING:
    from outcry.node.node import Node

_SHOWN: Final = Shown(counters={"relayed", "refused"})


@dataclass(frozen=True)
class CrosschainStatistics:
    """Cross-chain swaps.

    solvers       solvers whose quotes have not expired
    open_locks    locks that no side has taken or returned
    relayed       requests and refusals that this node has passed on, since start
    refused       requests and refusals that were wrong or above a rate, since start
    """

    solvers: int
    open_locks: int
    relayed: int
    refused: int


class CrosschainService(Service):
    """A node's `relay` with its `mailbox`, and its `proofs` of locks."""

    def __init__(self, node: "Node") -> None:
        super().__init__(node)
        self.mailbox = SwapMailbox()
        self.proofs = SignedStates(node, lambda: node.exchange.context.the(Locks).table.tree.root)
        self.relay = SwapRelay(node, self.mailbox)

    async def run(self) -> None:
        self._node.p2p.subscribe(TOPIC, self.relay.hear)

    def at_checkpoint(self, record: ChainRecord) -> None:
        locks = self._node.exchange.context.get(Locks)
        if locks is not None and locks.solvers.records:
            self.proofs.keep_state()
        for row in record.rows_of(LockRow):
            self.mailbox.answer(row.lock)

    def statistics(self) -> CrosschainStatistics:
        """The numbers at this instant."""
        locks, now_ms = self._node.exchange.context.get(Locks), self._node.time_ms()
        sheets = list(locks.solvers.sheets.values()) if locks else []
        return CrosschainStatistics(
            solvers=sum(sheet.expires_ms > now_ms for sheet in sheets),
            open_locks=locks.table.open.total() if locks else 0,
            relayed=self.relay.relayed,
            refused=self.relay.refused,
        )

    def metrics(self) -> Iterator[Metric]:
        return from_statistics("outcry_crosschain", self.statistics(), _SHOWN)
