"""Limits in docs/operations/provers.md."""

from outcry.features.states.lib.provers import _pool, _starting

FIGURES = [
    f"for each core, up to {_starting.DEFAULT_PROCESSES_MAX}.",
    f"at most {_starting.WORKER_THREADS_MAX} threads",
    f"{_pool.ANSWER_S_MAX} seconds plus {_pool.SLOT_S_MAX} for each slot",
    f"pauses for {_pool.PAUSE_S_MIN} seconds",
    f"twice as long, up to {_pool.PAUSE_S_MAX}.",
    f"does not answer for {_starting.SCHEDULER_S_MAX} seconds",
    f"no valid proof comes for {_pool.STALLED_S_MAX} seconds",
]
