"""The proofs of a round, made in worker processes, one core each.

    nursery.start_soon(provers.run, 4)
    proofs = await provers.prove(proposal.tasks)

What workers (`node.worker_pool`) leave unanswered is proved in a thread, one after the other.
"""

from collections.abc import Sequence
from functools import partial
from typing import Final

import trio

from outcry.features.loans.lib import proving
from outcry.features.loans.lib.proposals import Task
from outcry.node.worker_pool import Job, WorkerPool
from outcry.privacy.keys import ProvingKeys

PROOF_S_MAX: Final = 10.0  # a worker that takes longer for one is replaced
LIQUIDATIONS: Final = Job(proving.__name__, "liquidations", 1, PROOF_S_MAX)


class Provers:
    """The worker processes that prove a node's rounds, with `keys` that the `setup` has loaded."""

    def __init__(self, setup: proving.Setup, keys: ProvingKeys) -> None:
        self._setup = setup
        self._keys = keys
        self._workers = WorkerPool(LIQUIDATIONS)

    @property
    def running(self) -> int:
        """How many workers answer."""
        return self._workers.running

    async def run(self, workers: int) -> None:
        """Run the worker processes, until cancelled."""
        async with trio.open_nursery() as nursery:
            for _ in range(workers):
                nursery.start_soon(self._workers.keep_one, self._setup)

    async def prove(self, tasks: Sequence[Task]) -> list[bytes]:
        """One for each task. Errors: `Untrue`."""
        questions = [proving.question_of(task) for task in tasks]
        proofs: list[bytes] = []
        for question, found in zip(questions, await self._workers.ask(questions), strict=True):
            alone = partial(proving.answer, self._keys, question)
            proofs.append(found if found is not None else await trio.to_thread.run_sync(alone))
        return proofs
