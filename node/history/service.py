"""Keeps a node's history up to date, away from the path of orders.

The indexer commits once a second, or sooner if a query waits for it. It gets a process of its own
as soon as the node is busy. Until then, and while a failed process is replaced, a thread does its
work. No failure of the history stops the node: queries are refused, and the indexer tries again.
"""

from collections.abc import Callable
from dataclasses import astuple, dataclass
from typing import Final, TypeVar

import msgspec
import structlog
import trio

from outcry.node.worker_pool import RESTART_PAUSE_S, START_S_MAX
from outcry.primitives.runtime.calls import FAILURES, BlockingChild, WorkerFailed, reason_of
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import Index, StorageFault
from outcry.storage.faults import QueriesBusy, QueryTooSlow
from outcry.storage.history.store import History

COMMIT_INTERVAL_S: Final = 1
QUERY_WAIT_S_MAX: Final = 2  # a query that waits longer for the indexer is refused with E605
BUSY_ROWS: Final = 250  # between two commits start the indexer's process
IDLE_HEIGHTS_MAX: Final = 500  # without any rows are left for later
STEP_S_MAX: Final = 60  # a process that takes longer for one step is replaced
RETRY_PAUSE_S: Final = 5  # after the history has failed
_WORKER: Final = "outcry.node.history.worker"

log = structlog.get_logger(__name__)

T = TypeVar("T")


@dataclass(frozen=True)
class IndexerStatistics:
    """The indexer, which writes the history of orders and trades.

    behind       blocks that have to be indexed before a query of the history is answered
    processes    1 while the indexer has a process of its own
    failures     times since start that the history could not be written
    """

    behind: int
    processes: int
    failures: int


class _Worker:
    """The indexer's process. If it fails, the calling thread takes the step instead."""

    def __init__(self, history: History, *arguments: str) -> None:
        self._history = history
        self._child = BlockingChild(_WORKER, *arguments)
        self._is_stopped = False

    def start(self) -> None:
        url = () if self._history.url is None else astuple(self._history.url)
        if self._call("start", START_S_MAX, *url) is not None:
            self._history.worker = self

    def index(self) -> int:
        height = self._call("index", STEP_S_MAX)
        return self._history.indexer.index() if height is None else height

    def compact(self) -> bool:
        return self._call("compact", STEP_S_MAX) != 0

    def stop(self) -> None:
        self._is_stopped = True
        self._child.kill()
        self._history.worker = None

    def _call(self, step: str, timeout_s: float, *arguments: object) -> int | None:
        try:
            return _number(self._child.call(step, *arguments, timeout_s=timeout_s))
        except FAILURES as error:
            if not self._is_stopped:
                _log_failure(error)
            self.stop()
            return None


class IndexerService:
    """Drives the indexer of `index` while its node runs."""

    def __init__(self, index: Index, network: bytes) -> None:
        self._index = index
        self._history = index.history
        self._network = network
        self._is_busy = trio.Event()
        self._failures = 0
        self._is_failing = False

    async def run(self) -> None:
        """Follow the recorded blocks until cancelled."""
        self._history.wait_s_max = QUERY_WAIT_S_MAX
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._keep_worker)
            while True:
                try:
                    await self._follow()
                except (StorageFault, QueriesBusy, QueryTooSlow) as fault:
                    self._failures, self._is_failing = self._failures + 1, True
                    log.error("indexer_failed", code=fault.code, reason=fault.sentence)
                await trio.sleep(RETRY_PAUSE_S)

    async def _follow(self) -> None:
        history, rows, compacted_at = self._history, self._history.rows, None
        while True:
            if history.rows - rows >= BUSY_ROWS:
                self._is_busy.set()
            rows, goal = history.rows, history.height + history.behind
            goal = max(goal, history.newest_height - IDLE_HEIGHTS_MAX)
            if history.height < goal:
                newest = await _in_thread(self._index.newest)  # later ones are still being flushed
                goal = min(goal, newest.height if newest else history.height)
                await _in_thread(history.index)
            deadline = trio.current_time() + COMMIT_INTERVAL_S / 2
            while compacted_at != history.height and trio.current_time() < deadline:
                if not await _in_thread(history.compact):
                    compacted_at = history.height
            if history.height < goal:
                self._is_busy.set()
                continue
            if self._is_failing:
                self._is_failing = False
                log.info("indexer_caught_up", height=history.height)
            await next_tick(COMMIT_INTERVAL_S)

    async def _keep_worker(self) -> None:
        while True:
            await self._is_busy.wait()
            try:
                await self._employ(
                    _Worker(self._history, str(self._index.path), self._network.hex())
                )
            except OSError as error:
                _log_failure(error)
            self._is_busy = trio.Event()
            await trio.sleep(RESTART_PAUSE_S)

    async def _employ(self, worker: _Worker) -> None:
        try:
            await _in_thread(worker.start)
            while self._history.worker is worker:
                await next_tick(COMMIT_INTERVAL_S)
        finally:
            worker.stop()

    def statistics(self) -> IndexerStatistics:
        history = self._history
        return IndexerStatistics(history.behind, int(history.worker is not None), self._failures)


async def _in_thread(work: Callable[[], T]) -> T:
    """Run `work` in a thread, for which a node that stops does not wait."""
    return await trio.to_thread.run_sync(work, abandon_on_cancel=True)  # type: ignore[call-arg]


def _number(answer: bytes) -> int:
    """Decode an answer. Raises `WorkerFailed` if it is the text of an exception."""
    try:
        return msgspec.msgpack.decode(answer, type=int)
    except msgspec.DecodeError:
        raise WorkerFailed(answer.decode(errors="replace")) from None


def _log_failure(error: BaseException) -> None:
    log.warning(
        "worker_failed",
        reason=reason_of(error),
        meaning="the node indexes its history by itself until a new worker has started",
    )
