"""How the rehearsal checks, waits and fails."""

import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor, as_completed
from typing import TypeVar

WAIT_S_MAX = 300  # for a command or a condition; it only ends a rehearsal that has failed
POLL_S = 0.5
PARALLEL_THREADS_MAX = 16

Item = TypeVar("Item")
Result = TypeVar("Result")


class Failure(Exception):
    """The program or the manual did not do what an operator expects."""


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failure(complaint)


def wait_for(what: str, find: Callable[[], Result | None]) -> Result:
    """Return the first true result of `find`."""
    deadline = time.monotonic() + WAIT_S_MAX
    while not (found := find()):
        require(time.monotonic() < deadline, f"waited {WAIT_S_MAX} s in vain for {what}")
        time.sleep(POLL_S)
    return found


def in_parallel(work: Callable[[Item], Result], items: Iterable[Item]) -> list[Result]:
    """Do the work for all items at once. The first failure is raised without waiting for others."""
    pool = ThreadPoolExecutor(PARALLEL_THREADS_MAX)
    futures = [pool.submit(work, item) for item in items]
    pool.shutdown(wait=False)
    for future in as_completed(futures):
        future.result()
    return [future.result() for future in futures]
