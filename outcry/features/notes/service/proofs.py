"""Verifies proofs outside the event loop.

    nursery.start_soon(proofs.run, 2)
    verdicts = await proofs.of_block(exchange, transactions, time_ms)

Workers (`node.worker_pool`) start with the first proof, so a node that sees none has none. What
they do not answer is checked in a thread by the same function: no verdict depends on who has
reached it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import trio

from outcry.exchange import Admitted, Exchange, Refused
from outcry.node.execution.rehearsal import is_failure_of_block
from outcry.node.worker_pool import Job, WorkerPool
from outcry.privacy import checks

TURN_ITEMS_MAX: Final = 8  # proofs for one worker at a time; more are shared with others, or wait
OFFERED_ITEMS_MAX: Final = 4  # proofs of clients that a block may have to wait for; more wait
PROOFS: Final = Job(checks.__name__, "proofs", TURN_ITEMS_MAX)


@dataclass(frozen=True)
class ProofStatistics:
    """Proofs of private payments, in blocks and from clients.

    checked      proofs that were checked, since start
    delegated    proofs that worker processes have checked, since start
    workers      processes that check proofs for this node at present
    """

    checked: int
    delegated: int
    workers: int


class Proofs:
    """One node's proof verifier. Without `run` it has only threads."""

    def __init__(self) -> None:
        self._workers = WorkerPool(PROOFS)
        self._needed = trio.Event()
        self._offered = trio.Semaphore(OFFERED_ITEMS_MAX)
        self._checked = 0
        self._delegated = 0

    async def run(self, workers: int) -> None:
        """Run the worker processes from the first proof on, until cancelled."""
        await self._needed.wait()
        async with trio.open_nursery() as nursery:
            for _ in range(workers):
                nursery.start_soon(self._workers.keep_one, checks.SETUP)

    async def of_block(
        self, exchange: Exchange, transactions: Sequence[Admitted | Refused], time_ms: int
    ) -> dict[bytes, bool]:
        """The verdicts that the exchange will ask for in its next block, by name."""
        notes = exchange.notes
        if notes is None or notes.terms is None:
            return {}
        try:
            claims = notes.claims(transactions, time_ms)
        except Exception as error:  # guard: the block meets the same defect, and is recovered
            if not is_failure_of_block(error):
                raise
            return {}
        if not claims:
            return {}
        questions = {one.name: checks.question_of(one.key, one.proof, one.inputs) for one in claims}
        return dict(zip(questions, await self._verdicts([*questions.values()]), strict=True))

    async def is_right(self, key: bytes, proof: bytes, inputs: Sequence[int]) -> bool:
        """The verdict on a proof that a client offers."""
        async with self._offered:
            (verdict,) = await self._verdicts([checks.question_of(key, proof, inputs)])
        return verdict

    async def _verdicts(self, questions: list[bytes]) -> list[bool]:
        self._needed.set()
        verdicts = []
        for question, finding in zip(questions, await self._workers.ask(questions), strict=True):
            answer = finding or await trio.to_thread.run_sync(checks.answer, question)
            verdicts.append(answer == checks.RIGHT)
            self._checked += 1
            self._delegated += finding is not None
        return verdicts

    def statistics(self) -> ProofStatistics:
        return ProofStatistics(self._checked, self._delegated, self._workers.running)
