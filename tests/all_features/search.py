"""Many histories: here, in several processes, or on a Dask cluster.

    report = search(range(100), workers=2)
    assert [finding.line for finding in report.findings] == []

Histories are independent, so the same seeds give the same outcomes however they are spread.
"""

import multiprocessing
import pickle
import signal
import threading
import time
from collections import Counter
from collections.abc import Callable, Generator, Iterable, Iterator
from concurrent.futures import FIRST_COMPLETED, ProcessPoolExecutor, wait
from contextlib import closing, suppress
from dataclasses import dataclass, field, replace
from itertools import islice
from math import inf

import tests.pure  # noqa: F401  # compiled modules count no steps, and keep their limits
from tests.all_features.findings import Finding, Outcome
from tests.all_features.history import run_history
from tests.all_features.profit.history import run_for_profit
from tests.all_features.proven_blocks import CircuitBlocks

SEEDS_AHEAD_MAX = 2  # for each process; further ones are not handed out yet

Run = Callable[[int], Outcome]
Outcomes = Generator[Outcome, None, None]
_alone = threading.Lock()  # a history changes the modules of its process


@dataclass
class Report:
    """The sums of a search."""

    histories: int = 0
    blocks: int = 0
    seconds: float = 0
    findings: list[Finding] = field(default_factory=list)
    seen: Counter[str] = field(default_factory=Counter)

    def add(self, outcome: Outcome) -> None:
        """Count one more history."""
        self.histories += 1
        self.blocks += outcome.blocks
        self.seen += outcome.seen
        if outcome.finding is not None:
            self.findings.append(outcome.finding)


def run_seed(seed: int) -> Outcome:
    """The outcome of one history; what other processes are given."""
    with _alone:
        return run_history(seed)


def run_with_circuit(seed: int) -> Outcome:
    """`run_seed` with the real circuit for the blocks of the proven ledger."""
    with _alone:
        outcome = run_history(seed, proven=CircuitBlocks)
    outcome.finding = outcome.finding and replace(outcome.finding, options=" --circuit")
    return outcome


def run_profit_seed(seed: int) -> Outcome:
    """`run_seed` for a history that looks for profit."""
    with _alone:
        return run_for_profit(seed)


def search(
    seeds: Iterable[int],
    *,
    run: Run = run_seed,
    blocks: float = inf,
    seconds: float = inf,
    workers: int = 1,
    dask: str | None = None,
    progress: Callable[[Outcome], object] = lambda _: None,
) -> Report:
    """Run histories until the `seeds`, the `blocks` or the `seconds` are used up, or until Ctrl-C.

    Errors: those of `devnet.lab.simulation.dask_cluster`.
    """
    began, report = time.monotonic(), Report()
    if dask is not None:
        outcomes = _on_dask(run, seeds, dask)
    elif workers > 1:
        outcomes = _on_processes(run, iter(seeds), workers)
    else:
        outcomes = (run(seed) for seed in seeds)
    with closing(outcomes), suppress(KeyboardInterrupt):
        for outcome in outcomes:
            report.add(outcome)
            progress(outcome)
            report.seconds = round(time.monotonic() - began, 1)
            if report.blocks >= blocks or report.seconds >= seconds:
                break
    return report


def _on_processes(run: Run, seeds: Iterator[int], workers: int) -> Outcomes:
    spawn, ignored = multiprocessing.get_context("spawn"), (signal.SIGINT, signal.SIG_IGN)
    pool = ProcessPoolExecutor(workers, spawn, signal.signal, ignored)  # the parent ends them
    try:
        pending = {pool.submit(run, seed) for seed in islice(seeds, workers * SEEDS_AHEAD_MAX)}
        while pending:
            done, pending = wait(pending, return_when=FIRST_COMPLETED)
            pending |= {pool.submit(run, seed) for seed in islice(seeds, len(done))}
            yield from (future.result() for future in done)
    finally:
        pool.shutdown(cancel_futures=True)


def _on_dask(run: Run, seeds: Iterable[int], address: str) -> Outcomes:
    """As `outcry devnet simulate --dask`; the workers need this checkout on their path."""
    from outcry.devnet.lab.simulation import dask_cluster  # slow to import

    unfit, pickled = dask_cluster.UNFIT, pickle.dumps(run)

    def over_there(chunk: tuple[int, ...]) -> list[Outcome]:  # sent as code, with what it encloses
        try:
            run = pickle.loads(pickled)  # noqa: S301  # made above
        except ImportError as error:
            raise RuntimeError(f"{unfit}{error}; put this checkout on its PYTHONPATH") from None
        return [run(seed) for seed in chunk]

    distributed, chunks = dask_cluster._distributed(), ((seed,) for seed in seeds)
    with closing(dask_cluster._connect(distributed, address)) as client:
        yield from dask_cluster._spread(distributed, client, chunks, over_there, address)
