"""Carries out a validator's jobs. Each waits for its turn, and ends when the chain shows it done.

A transaction that is under way is seen through even then, so that it leaves no gap in the nonces.
"""

import math
from collections.abc import Awaitable, Callable, Collection
from functools import partial
from typing import Final, TypeVar

import structlog
import trio

from outcry.exchange.types.network import decode_node_record
from outcry.features.proven.rules import Proven
from outcry.features.proven.service.duties import jobs
from outcry.features.proven.service.duties.calls import ValidatorCalls
from outcry.features.proven.service.duties.faults import CommitUnsigned, GasReserved
from outcry.features.proven.service.duties.health import DutyHealth
from outcry.features.proven.service.duties.proving import ValidatorProvers
from outcry.features.proven.service.duties.signatures import CommitSignatures
from outcry.features.proven.service.duties.views import BuiltHeader
from outcry.features.proven.service.duties.worker import MirrorWorker, StateMirror
from outcry.features.proven.service.settings import ProvenSection
from outcry.features.states.settlement.faults import StateBlockOutdated, StateCallEarly
from outcry.features.states.types.blocks import StateBlock
from outcry.node.node import Node
from outcry.primitives.faults import Fault
from outcry.primitives.runtime.threads import in_thread

log = structlog.get_logger(__name__)

RETRY_S_MIN: Final = 0.25  # the pause after a failure grows by this much each time
RETRY_S_MAX: Final = 30
QUIET_ATTEMPTS_MAX: Final = 8  # fail unlogged: other validators or the chain's clock may be behind
RESEND_S: Final = 60  # if a job is still due then, a reorganisation has undone its transaction
FORWARD_S_MIN: Final = 3_600  # between two times that one validator forwards fees
RESERVED_ROLLUPS_MIN: Final = 100  # with gas for fewer, commits and payouts wait: E888

_PASSING: Final = CommitUnsigned, StateBlockOutdated, StateCallEarly

T = TypeVar("T")


class JobRunner:
    """A task in the `nursery` for each job that is due. Turns last `turn_s` or `takeover_s`."""

    def __init__(
        self,
        node: Node,
        calls: ValidatorCalls,
        worker: MirrorWorker,
        provers: ValidatorProvers,
        signatures: CommitSignatures,
        health: DutyHealth,
        nursery: trio.Nursery,
    ) -> None:
        self._node, self._calls, self._worker, self._provers = node, calls, worker, provers
        self._signatures, self._health, self._nursery = signatures, health, nursery
        settings = node.config.section(ProvenSection)
        self.turn_s = (settings.turn_ms or node.config.evm.turn_ms) / 1_000
        self.takeover_s = settings.takeover_ms / 1_000
        self._running: dict[jobs.ChainJob, trio.CancelScope] = {}
        self._checked, self._checking = dict[BuiltHeader, StateBlock](), trio.Lock()
        self._proofs: dict[BuiltHeader, Callable[[], None]] = {}  # the calls that send them
        self._paying, self._forwarded_s = trio.Lock(), -math.inf

    def assign(self, due: Collection[jobs.ChainJob], chain_time_s: int) -> None:
        """Start the jobs that are new, and cancel those that are no longer due."""
        for job in self._running.keys() - due:
            self._running.pop(job).cancel()
        for job in due:
            if job not in self._running:
                self._running[job] = trio.CancelScope()
                self._nursery.start_soon(self._run, job, chain_time_s, self._running[job])

    def retain(self, built: Collection[BuiltHeader]) -> None:
        """Forget the checks and proofs of all other blocks, which are confirmed or void."""
        self._checked = {block: self._checked[block] for block in built if block in self._checked}
        self._proofs = {block: self._proofs[block] for block in built if block in self._proofs}

    async def _run(self, job: jobs.ChainJob, chain_time_s: int, scope: trio.CancelScope) -> None:
        with scope:
            match job:
                case jobs.CheckJob(block):
                    await self._check_ahead(block)
                case jobs.CommitJob():
                    await self._commit(job)
                case jobs.ProveJob():
                    await self._prove(job, chain_time_s)
                case jobs.AnnounceJob(number) | jobs.RevertJob(number):
                    await trio.sleep(self.turn_s)  # after an outage, a late proof goes first
                    await self._wait_turn(self.senders(), number)
                    call = "revert" if isinstance(job, jobs.RevertJob) else "announce"
                    step = partial(self._calls.revert_overdue, number, chain_time_s)
                    await self._repeat(partial(self._send, call, number, step))
                case jobs.PayJob(number):
                    await self._wait_turn(self.senders(), number)
                    await self._retry(partial(self._claim, number))
                    await self._retry(partial(self._forward, trio.current_time()))
                case jobs.CloseJob():
                    await self._wait_turn(self.senders(), 0)
                    await self._repeat(partial(in_thread, self._calls.close_state))

    async def _check_ahead(self, header: BuiltHeader) -> None:
        """Check a block at which this validator has the first turn."""
        bonded = await self._retry(partial(in_thread, self._calls.bonded, self.senders()))
        if not jobs.turn_wait_s(bonded, self._calls.address, header.number, self.turn_s):
            await self._retry(partial(self._check, header))

    async def _check(self, header: BuiltHeader) -> StateBlock:
        """The block, checked only once. Errors: those of `StateMirror.checked`."""
        if header not in self._checked:
            async with self._checking:
                if header not in self._checked:
                    block, _ = await self._worker.call(StateMirror.checked, header)
                    self._checked[header] = block
        return self._checked[header]

    async def _commit(self, job: jobs.CommitJob) -> None:
        calls, rollups = self._calls, self._node.rollups
        bonded = await self._retry(partial(in_thread, calls.bonded, self.senders()))
        await self._wait_turn(bonded, job.block.number)
        self._provers.wanted.set()
        block = await self._retry(partial(self._check, job.block))
        digest = calls.digest(job.commits, job.block.hash)

        async def attempt() -> None:
            await self._provers.ready()
            await self._check_gas()
            signers = await rollups.signers_after(rollups.settled)
            absent, signature = await self._signatures.collect(digest, signers)
            commit = partial(calls.commit, block, signers, absent, signature)
            await self._send("commit", job.block.number, commit)

        await self._repeat(attempt)

    async def _prove(self, job: jobs.ProveJob, chain_time_s: int) -> None:
        """Prove a block. If a reorganisation has undone that, send the same proofs at once."""
        prove = self._proofs.get(job.block) or await self._make_proofs(job, chain_time_s)
        self._proofs[job.block] = prove
        await self._repeat(partial(self._send, "prove", job.block.number, prove))

    async def _make_proofs(self, job: jobs.ProveJob, chain_time_s: int) -> Callable[[], None]:
        turns = self.senders(), self._calls.address, job.commit, self.takeover_s
        await trio.sleep(jobs.takeover_wait_s(*turns, chain_time_s))
        provers, number = await self._retry(self._provers.ready), job.block.number
        block, pieces = await self._retry(partial(self._worker.call, StateMirror.built, job.block))
        proofs = await self._retry(partial(provers.prove, await in_thread(block.claims), pieces))
        return partial(self._calls.prove, number, block, proofs)

    async def _claim(self, number: int) -> None:
        async with self._paying:
            await self._check_gas()
            payouts = await self._worker.call(StateMirror.payouts, number)
            await in_thread(self._calls.claim, number, payouts)

    async def _forward(self, claimed_s: float) -> None:
        await trio.sleep_until(self._forwarded_s + FORWARD_S_MIN)
        async with self._paying:
            if self._forwarded_s < claimed_s:
                tokens = self._node.exchange.context.the(Proven).operated().terms.tokens
                await in_thread(self._calls.forward_fees, [one.token for one in tokens])
                self._forwarded_s = trio.current_time()

    async def _check_gas(self) -> None:
        """Proven markets must not use up what the signed ledger needs. Errors: `GasReserved`."""
        account = self._node.gas_account
        assert account is not None, "a validator has one"
        if (rollups := (await account.look()).rollups) < RESERVED_ROLLUPS_MIN:
            raise GasReserved(f"its gas pays for only {rollups} rollup blocks")

    async def _send(self, call: str, number: int, send: Callable[[], None]) -> None:
        def count_sent() -> None:
            send()
            self._health.sent[call] += 1
            log.info("proven_call_sent", call=call, block=number)

        await in_thread(count_sent)

    def senders(self) -> list[bytes]:
        """The gas accounts of the validators."""
        return gas_accounts(self._node)

    async def _wait_turn(self, senders: list[bytes], number: int) -> None:
        await trio.sleep(jobs.turn_wait_s(senders, self._calls.address, number, self.turn_s))

    async def _repeat(self, send: Callable[[], Awaitable[None]]) -> None:
        while True:
            await self._retry(send)
            await trio.sleep(RESEND_S)

    async def _retry(self, work: Callable[[], Awaitable[T]]) -> T:
        failures = 0
        try:
            while True:
                try:
                    return await work()
                except Fault as fault:
                    failures += 1
                    if failures > QUIET_ATTEMPTS_MAX or not isinstance(fault, _PASSING):
                        self._health.fail(work, fault)
                await trio.sleep(min(failures * RETRY_S_MIN, RETRY_S_MAX))
        finally:
            self._health.clear(work)


def gas_accounts(node: Node) -> list[bytes]:
    """The addresses from which the validators of the present set send."""
    found = node.members.set
    return [decode_node_record(one.node).evm for one in found.members] if found else []
