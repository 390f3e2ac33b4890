"""Starts local workers, or follows the workers of a Dask cluster as they come and go."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import partial
from typing import Final

import trio

from outcry.features.states.lib.faults import ProversUnreachable
from outcry.features.states.lib.keys import ensure_key
from outcry.features.states.lib.provers._pool import Provers
from outcry.features.states.types.keys import StateKeys
from outcry.primitives import codec
from outcry.primitives.runtime.calls import FAILURES, Child, WorkerFailed, open_child, reason_of
from outcry.primitives.runtime.processors import usable_processors
from outcry.primitives.text.human_text import harmless
from outcry.privacy.groth16.prover import OnProgress

DEFAULT_PROCESSES_MAX: Final = 4  # each holds the keys in its own memory
WORKER_THREADS_MAX: Final = 16  # further threads of a Dask worker get no pieces
SCHEDULER_S_MAX: Final = 30  # for an answer; longer: E775 at the start, later a new connection
SCHEDULER_POLL_S: Final = 1


@asynccontextmanager
async def open_provers(
    keys: StateKeys,
    *,
    processes: int | None = None,
    dask: str | None = None,
    on_key_progress: OnProgress | None = None,
) -> AsyncIterator[Provers]:
    """Provers in so many local `processes`, or on the cluster whose scheduler is at `dask`.

    It waits for missing development keys, but not for workers.
    Errors: those of `ensure_key`; `ProversUnreachable`.
    """
    for key in keys.pieces.values():
        await ensure_key(key, on_key_progress)
    provers = Provers(keys)
    try:
        async with trio.open_nursery() as nursery:
            if dask:
                cluster = _Cluster(provers, dask)
                nursery.start_soon(provers.supervise, dask, cluster.follow)
                await cluster.reached.wait()
            else:
                for number in range(processes or min(usable_processors(), DEFAULT_PROCESSES_MAX)):
                    run = partial(_use_process, provers)
                    nursery.start_soon(provers.supervise, f"process {number}", run)
            yield provers
            nursery.cancel_scope.cancel()
    except BaseExceptionGroup as group:
        if len(group.exceptions) > 1:
            raise
        raise group.exceptions[0] from group.exceptions[0].__cause__


async def _use_process(provers: Provers) -> None:
    async with open_child("outcry.features.states.lib.provers._worker") as child:
        await provers.use(child.call)


class _Cluster:
    """A Dask cluster. `reached` is set once its scheduler has answered."""

    def __init__(self, provers: Provers, address: str) -> None:
        self._provers, self._address, self.reached = provers, address, trio.Event()

    async def follow(self) -> None:
        """Use its workers. Errors: `ProversUnreachable` until it was reached, then `FAILURES`."""
        try:
            async with open_child(
                "outcry.features.states.lib.provers._dask", self._address
            ) as child:
                await self._follow(child)
        except ExceptionGroup as group:
            if self.reached.is_set() or not group.subgroup(FAILURES):
                raise
            sentence = f"the Dask cluster at {self._address} cannot be used ({reason_of(group)})"
            raise ProversUnreachable(f"{sentence}; {ProversUnreachable.advice}") from None

    async def _follow(self, child: Child) -> None:
        used: dict[str, trio.CancelScope] = {}

        async def use(name: str, threads: int, scope: trio.CancelScope) -> None:
            run = partial(self._provers.use, partial(child.call, name), threads)
            with scope:
                await self._provers.supervise(name, run)

        async with trio.open_nursery() as nursery:
            while True:
                present = await _workers(child)
                self.reached.set()
                for name in used.keys() - present.keys():
                    used.pop(name).cancel()
                for name in present.keys() - used.keys():
                    used[name] = trio.CancelScope()
                    nursery.start_soon(
                        use, name, min(present[name], WORKER_THREADS_MAX), used[name]
                    )
                await trio.sleep(SCHEDULER_POLL_S)


async def _workers(child: Child) -> dict[str, int]:
    """The threads of each worker, by its address."""
    with trio.fail_after(SCHEDULER_S_MAX):
        answer = await child.call()
    try:
        return codec.decode(dict[str, int], answer, bytes_max=len(answer))
    except codec.Malformed:
        raise WorkerFailed(harmless(answer.decode(errors="replace"))) from None
