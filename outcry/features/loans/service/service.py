"""Wires up one validator's services for private positions.

It does nothing until somebody has lent, and starts its provers with the first debt. It speaks
through the node's account, so a node whose EVM key is with a signer takes no part.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.features.loans.rules import Loans
from outcry.features.loans.service.blocks import Blocks
from outcry.features.notes.service.account import CarryingAccount
from outcry.features.notes.service.progress import LogProgress
from outcry.features.notes.service.relayer import open_pool
from outcry.features.notes.service.service import Pool
from outcry.features.notes.service.settings import PoolSection
from outcry.node.node import Node
from outcry.node.service import Service
from outcry.node.telemetry.metrics import Metric, Shown, from_statistics
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.processors import usable_processors

if TYPE_CHECKING:  # statements and prover: a node of a network without loans never loads them
    from outcry.features.loans.lib.keeper import Keeper
    from outcry.features.loans.service.proposing import Proposer

log = structlog.get_logger(__name__)

PROVERS_USUAL_ITEMS_MAX: Final = 4  # on a machine with more cores, unless node.toml asks for more
PROGRESS_FILE: Final = "watch.progress"
WATCH_SHOWN: Final = Shown(frozenset({"unreadable", "proposals"}))


@dataclass(frozen=True)
class WatchStatistics:
    """The private positions that this validator watches.

    lacks_key    1 while somebody has lent, and this validator cannot read positions
    positions    private positions that this validator reads
    weak         positions that can be liquidated at the present prices
    late         positions that have been weak for a minute
    unreadable   new positions that this validator could not read, since start
    proposals    liquidation rounds that this validator has sent, since start
    provers      processes that prove liquidations for this validator at present
    """

    lacks_key: bool = False
    positions: int = 0
    weak: int = 0
    late: int = 0
    unreadable: int = 0
    proposals: int = 0
    provers: int = 0


class LoansService(Service):
    """One validator's service for private positions, with all its parts."""

    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self._account = node.service(Pool).account
        self._settings = node.config.section(PoolSection)
        self._blocks = Blocks(node.feed)
        self._at_work: tuple[Loans, Keeper, Proposer] | None = None

    async def run(self) -> None:
        """Until cancelled."""
        if not self._is_called_for():
            return
        loans = self._node.exchange.context.the(Loans)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._blocks.run)
            while not loans.lenders.supply:
                await self._blocks.next()
            if self._account is None:
                meaning = "its EVM key is with a signer, so it neither vouches nor liquidates"
                log.warning("not_watching", meaning=meaning)
                nursery.cancel_scope.cancel()
            else:
                await self._watch(nursery, loans, self._account)

    async def _watch(self, nursery: trio.Nursery, loans: Loans, account: CarryingAccount) -> None:
        from outcry.features.loans.lib.keeper import Keeper
        from outcry.features.loans.lib.watcher import WatcherRecord
        from outcry.features.loans.service.keeping import keep, kept_at, mailbox_of
        from outcry.features.loans.service.proposing import Proposer
        from outcry.features.loans.service.reporting import report

        network, blocks = self._node.exchange.network, self._blocks
        mailbox, keys_file = mailbox_of(network, self._node.keys), kept_at(self._node.config)
        keeper = Keeper(account.address, mailbox)
        nursery.start_soon(keep, keys_file, network, keeper, loans, blocks)
        progress = LogProgress(keys_file.with_name(PROGRESS_FILE), WatcherRecord, network, mailbox)
        proposer = Proposer(self._node.exchange, loans, keeper, account, progress)
        self._at_work = loans, keeper, proposer
        nursery.start_soon(proposer.run, blocks, self._is_ready)
        arguments = blocks, lambda: proposer.overdue, self._is_ready
        nursery.start_soon(report, loans, keeper, account, *arguments)
        if self._settings.liquidate:
            while not loans.lenders.owed:
                await blocks.next()
            await self._prove_for(proposer)

    async def _prove_for(self, proposer: "Proposer") -> None:
        from outcry.features.loans.lib.proving import Setup
        from outcry.features.loans.service.provers import Provers

        settings, (_, terms) = self._settings, open_pool(self._node.exchange)
        shared = self._node.service(Pool).keys
        while proposer.provers is None:
            file = shared.find(terms.keys)
            setup = Setup(terms.keys, str(file.path) if file else "")
            try:
                proposer.provers = Provers(setup, await trio.to_thread.run_sync(setup.load))
            except Fault as fault:
                log.warning("not_liquidating", code=fault.code, reason=fault.sentence)
                while shared.find(terms.keys) is file:
                    await self._blocks.next()
        usual = min(usable_processors(), PROVERS_USUAL_ITEMS_MAX)
        await proposer.provers.run(usual if settings.provers is None else settings.provers)

    def _is_called_for(self) -> bool:
        node = self._node
        return node.config.node.role == "validator" and Loans.is_in(node.exchange.genesis)

    def _is_ready(self) -> bool:
        return self._node.closed() is None

    def statistics(self) -> WatchStatistics:
        if self._at_work is None:
            return WatchStatistics()
        loans, keeper, proposer = self._at_work
        return WatchStatistics(
            not keeper.holds_key(loans.watch),
            len(proposer.watcher.positions.by_nullifier),
            len(proposer.discovery.weak),
            proposer.late,
            keeper.unreadable,
            proposer.proposals,
            0 if proposer.provers is None else proposer.provers.running,
        )

    def metrics(self) -> Iterator[Metric]:
        if self._is_called_for():
            yield from from_statistics("outcry_watch", self.statistics(), WATCH_SHOWN)
