"""The steps of a node under one resolution: read the chain, report, sign, and assign jobs."""

import math
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Final

import trio

from outcry.evm.polling import POLL_S, IdleBackoff
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.abandonment import ProvenAbandonment
from outcry.features.proven.rules.head import ProvenHead
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.service.duties import jobs
from outcry.features.proven.service.duties.calls import ValidatorCalls
from outcry.features.proven.service.duties.faults import FinalBlockMissing
from outcry.features.proven.service.duties.files import state_file
from outcry.features.proven.service.duties.health import DutyHealth
from outcry.features.proven.service.duties.proving import ValidatorProvers
from outcry.features.proven.service.duties.reports import head_reports_due, reports_due
from outcry.features.proven.service.duties.sending import JobRunner
from outcry.features.proven.service.duties.signatures import CommitSignatures
from outcry.features.proven.service.duties.turns import TurnWitness
from outcry.features.proven.service.duties.views import ConfirmedView, HeadView, LedgerPosition
from outcry.features.proven.service.duties.worker import (
    MirrorSetup,
    MirrorWorker,
    StateMirror,
    open_worker,
)
from outcry.features.proven.service.retirement.closing import StateClosing
from outcry.features.proven.service.retirement.divergence import DivergenceWatch
from outcry.features.proven.types.terms import ProvenLocation, provers_address
from outcry.features.states.settlement.chain import StatesChain
from outcry.features.states.settlement.connection import EvmConnection
from outcry.features.states.settlement.deployment import verify_states
from outcry.features.states.settlement.faults import QuorumTermsUnfit
from outcry.features.states.settlement.quorum import QuorumContract
from outcry.features.states.settlement.state import StateContract
from outcry.node.node import Node
from outcry.node.reading import read
from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.threads import in_thread
from outcry.primitives.runtime.ticks import next_tick
from outcry.settlement.faults import ChainFault

IDLE_S: Final = 60  # between two reads of the chain while nothing is under way
IDLE_POLLS: Final = 8  # the same as a multiple of `poll_ms`, if `[evm]` has a fixed one
LOGS_S_MAX: Final = 600  # the logs are read this often even without news
MISSING_S_MAX: Final = 60  # for which the confirmed chain may lack a final block; then E892
RECORDED_POLL_S: Final = 0.02


class StateOperation:
    """A node's `provers`, and the chain's `head` and `confirmed` part as last read."""

    def __init__(
        self,
        node: Node,
        ledger: ProvenLedger,
        quorum: QuorumContract,
        signatures: CommitSignatures,
        health: DutyHealth,
    ) -> None:
        self._node, self._ledger, self._quorum = node, ledger, quorum
        self._signatures, self._health = signatures, health
        self._poll_s, self._backoff = POLL_S, IdleBackoff(IDLE_S)
        if fixed_ms := node.config.evm.fixed_poll_ms:
            self._poll_s = fixed_ms / 1_000
            self._backoff = IdleBackoff(IDLE_POLLS * self._poll_s, active_s=0)
        self.confirmed: ConfirmedView | None = None
        self._handed: tuple[int, ...] = ()  # the serials whose drafts the worker has
        self._logs_s = -math.inf
        self._missing_s = math.inf  # since when the chain lacks a final block
        self._divergence = DivergenceWatch()
        self.provers = ValidatorProvers(node.config, quorum.chain.plan.keys, health)
        self.needs_exit_key = quorum.chain.deployment.needs_exit_key
        self.head: HeadView | None = None
        self.has_fit_terms = False

    async def check_terms(self) -> None:
        """Compare the terms with the chain, until they fit. Errors: `ChainFault`."""
        if not self.has_fit_terms:
            terms = self._ledger.terms
            tokens = [one.token for one in terms.tokens]
            await in_thread(self._quorum.check, terms.location.blocks, tokens, terms.block_slots)
            self.has_fit_terms = True

    async def run(self) -> None:
        """Do a validator's duties until cancelled. Errors: those of the worker's process."""
        node, chain, location = self._node, self._quorum.chain, self._ledger.terms.location
        assert node.anchor is not None, "the service runs only with a chain"
        chain.share_sender(node.anchor.chain.sender)
        if self.needs_exit_key and not chain.plan.has_development_keys:
            with suppress(LocalFault):  # cache it now: a successor's keys may replace the file
                await self.provers.exit_key()
        if self._ledger.is_abandoned:
            await StateClosing(node, self._quorum.state).run(location)
            return
        calls, setup = ValidatorCalls(self._quorum), mirror_setup(node, self._quorum, location)
        async with open_worker(setup) as worker, trio.open_nursery() as nursery:
            nursery.start_soon(self.provers.run)
            parts = calls, worker, self.provers, self._signatures, self._health
            runner = JobRunner(node, *parts, nursery)
            witness = TurnWitness(runner.turn_s, runner.takeover_s, self._poll_s)
            while True:
                try:
                    if not node.is_behind and self._is_step_due():
                        await self._step(calls, worker, runner, witness)
                        await self.check_terms()
                        self._health.clear(self)
                except (ChainFault, FinalBlockMissing) as fault:
                    self._health.fail(self, fault)
                await next_tick(self._poll_s)

    async def updated_snapshot(self) -> Path:
        """The snapshot's file, which a validator's duties update. Errors: those of the worker."""
        setup = mirror_setup(self._node, self._quorum, self._ledger.terms.location)
        if self._node.role != "validator":
            async with open_worker(setup) as worker:
                await worker.call(StateMirror.update_snapshot)
        return setup.snapshot

    async def _step(
        self, calls: ValidatorCalls, worker: MirrorWorker, runner: JobRunner, witness: TurnWitness
    ) -> None:
        node = self._node
        self._backoff.note_poll(trio.current_time())
        head = self.head = await in_thread(calls.head)
        read_s = trio.current_time()
        if head.has_bond and not self._quorum.chain.plan.has_development_keys:
            self.provers.wanted.set()  # large keys take longer to load than a turn lasts
        if self._has_news(head):
            self.confirmed, self._logs_s = await self._look(worker), trio.current_time()
        self._report_divergence(head)
        self._check_final()
        proven = node.exchange.context.the(Proven)
        if (confirmed := self.confirmed) is None or proven.ledger is not self._ledger:
            return
        runner.retain(confirmed.built)
        if not self.has_fit_terms:  # bonds still depend on the proofs
            proofs = jobs.proofs_due(head, confirmed.built) if self.provers.is_enabled else ()
            runner.assign([*proofs], head.time_s)
            return
        cut = LedgerPosition.of(self._ledger).serials
        built = [block for block in confirmed.built if block.serial in cut]
        rules = node.exchange.context.the(ProvenHead)
        turns = witness.observe(head, built, read_s)
        if operator := node.reports.operator:
            at_head = head_reports_due(rules, operator, head, built, turns)
            for report in at_head + reports_due(proven, operator, confirmed):
                node.reports.send(report)
        if commit := jobs.next_commit(head, built):
            digest = calls.digest(commit.commits, commit.block.hash)
            await self._signatures.sign(digest, node.rollups.keys)
        else:
            self._signatures.withdraw()
        due = [*jobs.upkeep_jobs(head, confirmed)]
        if self.provers.is_enabled:
            due += jobs.proving_jobs(head, built, calls.address)
            due += jobs.checks_due(head, built)
        if node.anchor and node.anchor.is_stopped and not head.outline.is_closed:
            due.append(jobs.CloseJob())
        if not node.members.is_member:
            due = [job for job in due if jobs.is_own_proof(job, calls.address)]
        runner.assign(due, head.time_s)
        if witness.is_new_call:
            senders = runner.senders()
            bonded = await in_thread(calls.bonded, senders)
            witness.schedule(head, senders, bonded, trio.current_time())

    def _report_divergence(self, head: HeadView) -> None:
        node, context = self._node, self._node.exchange.context
        rule, operator = context.the(ProvenAbandonment), node.reports.operator
        is_current = context.the(Proven).ledger is self._ledger
        if not (operator and is_current and self.has_fit_terms):
            return
        seen = LedgerPosition.of(self._ledger), node.time_ms() // 1_000, head, self.confirmed
        if self._divergence.has_diverged(*seen) and (report := rule.report_due(operator)):
            node.reports.send(report)

    def _check_final(self) -> None:
        """Check that the chain lacks no final block for long. Errors: `FinalBlockMissing`."""
        self._missing_s = math.inf if self.confirmed else min(self._missing_s, self._logs_s)
        if self._logs_s > self._missing_s + MISSING_S_MAX:
            raise FinalBlockMissing(
                f"the chain has not confirmed block {self._ledger.backlog.final}"
            )

    def _is_step_due(self) -> bool:
        """Whether something is under way, or the chain has not been read for a while."""
        now_s = trio.current_time()
        if self._ledger.backlog.cut:
            self._backoff.note_activity(now_s)
        return self._backoff.is_due(now_s) or self.head is None or self._has_news(self.head)

    def _has_news(self, head: HeadView) -> bool:
        """Whether the worker may find anything else than the last time."""
        known = self.confirmed
        return (
            known is None
            or (known.position, known.outline) != (LedgerPosition.of(self._ledger), head.outline)
            or any(block.is_too_old(head.time_s) for block in known.built)
            or trio.current_time() > self._logs_s + LOGS_S_MAX
        )

    async def _look(self, worker: MirrorWorker) -> ConfirmedView | None:
        """Ask the worker. It gets a draft only when the block that has cut it is recorded."""
        position, height = LedgerPosition.of(self._ledger), self._node.ledger.height
        cut = self._ledger.backlog.cut
        new = {block.serial: block.draft for block in cut if block.serial not in self._handed}
        while new and await self._recorded_height() < height:
            await trio.sleep(RECORDED_POLL_S)
        self._handed = position.serials
        return await worker.look(position, new)

    async def _recorded_height(self) -> int:
        newest = await read(self._node.index.newest)
        return newest.height if newest else 0


def mirror_setup(node: Node, quorum: QuorumContract, location: ProvenLocation) -> MirrorSetup:
    """What a worker needs to follow one of the network's states."""
    evm, deployment = node.config.evm, quorum.chain.deployment
    files = state_file(node, location, "logs"), state_file(node, location, "snapshot")
    return MirrorSetup(evm.endpoints, deployment, location.state, evm.confirmations, *files)


@asynccontextmanager
async def open_quorum(node: Node, location: ProvenLocation) -> AsyncIterator[QuorumContract]:
    """Connect to a state, and check its code. Errors: `ChainFault`."""
    endpoints, provers = node.config.evm.endpoints, provers_address(node.network)
    with EvmConnection(endpoints, chain_id=node.genesis.exchange.chain_id) as plain:
        deployment = await in_thread(verify_states, plain, location.contract)
    with StatesChain(endpoints, deployment) as chain:
        state = StateContract(chain, location.state)
        yield await in_thread(QuorumContract.verified, state, node.genesis.vault, provers)


@asynccontextmanager
async def open_operation(
    node: Node, ledger: ProvenLedger, signatures: CommitSignatures, health: DutyHealth
) -> AsyncIterator[StateOperation]:
    """Connect to the ledger's state, and check its code and its terms. Errors: `ChainFault`."""
    async with open_quorum(node, ledger.terms.location) as quorum:
        operation = StateOperation(node, ledger, quorum, signatures, health)
        try:
            await operation.check_terms()
        except QuorumTermsUnfit:
            if node.role != "validator":  # a validator checks again after each step
                raise
        yield operation
