"""A pool of worker processes that run one kind of computation for a node, on other cores.

    workers = WorkerPool(Job("outcry.privacy.checks", "proofs", turn_items_max=8))
    nursery.start_soon(workers.keep_one, setup)       # once for each process
    found = await workers.ask(items)

Items that come while all workers are busy leave together, from any caller. Workers only save
time: the node does by itself whatever they leave unanswered, and everything while none runs. A
worker that ends or hangs is replaced. `primitives.runtime.worker` is their side.
"""

from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field

import msgspec
import structlog
import trio

from outcry.primitives.runtime.calls import FAILURES, Child, WorkerFailed, open_child, reason_of
from outcry.primitives.runtime.worker import Findings

log = structlog.get_logger(__name__)

START_S_MAX = 60.0  # a worker that takes longer to start is replaced
ANSWER_S_MAX = 2.0  # so is one that takes longer for its turn, unless its job allows more
RESTART_PAUSE_S = 5.0  # before a worker is replaced
_FINDINGS = msgspec.msgpack.Decoder(Findings)


@dataclass(frozen=True)
class Job:
    """A worker pool's job: the `module` that workers run, and the log's name for its `items`.

    It gets `turn_items_max` of them at a time; more are shared with the others, or wait. A worker
    that takes longer than `answer_s_max` for its turn is replaced.
    """

    module: str
    items: str
    turn_items_max: int
    answer_s_max: float | None = None


@dataclass(slots=True)
class _Part:
    """Items of one caller for one turn, and what was found of them."""

    items: Sequence[bytes]
    found: Findings
    done: trio.Event = field(default_factory=trio.Event)


class WorkerPool:
    """The workers for one job; `running` of them answer.

    How much waits for them is bounded by those who ask: each waits for its answer.
    """

    def __init__(self, job: Job) -> None:
        self._job = job
        self._waiting: deque[_Part] = deque()
        self._idle = trio.lowlevel.ParkingLot()
        self.running = 0

    async def ask(self, items: Sequence[bytes]) -> Findings:
        """What the workers have found of each item."""
        if not self.running:
            return [None] * len(items)
        size = self._job.turn_items_max
        turns = [items[start : start + size] for start in range(0, len(items), size)]
        parts = [_Part(turn, [None] * len(turn)) for turn in turns]
        self._waiting += parts
        self._idle.unpark(count=len(parts))
        for part in parts:
            await part.done.wait()
        return [finding for part in parts for finding in part.found]

    async def keep_one(self, setup: object) -> None:
        """Have one worker run until cancelled, and another one after it if it fails."""
        while True:
            try:
                async with open_child(self._job.module) as child:
                    with trio.fail_after(START_S_MAX):
                        await _ask(child, msgspec.msgpack.encode(setup))
                    await self._employ(child)
            except* FAILURES as group:
                log.warning(
                    "worker_failed",
                    reason=reason_of(group),
                    meaning=f"the node sees to {self._job.items} by itself until a new worker has "
                    "started",
                )
            await trio.sleep(RESTART_PAUSE_S)

    async def _employ(self, child: Child) -> None:
        """Give a worker its turns. If it fails, nobody is left waiting for it."""
        turn: list[_Part] = []
        self.running += 1
        try:
            while True:
                while not self._waiting:
                    await self._idle.park()
                turn = self._next_turn()
                items = [item for part in turn for item in part.items]
                with trio.fail_after(self._job.answer_s_max or ANSWER_S_MAX):
                    found = iter(await _ask(child, items))
                for part in turn:
                    part.found = [next(found, None) for _ in part.items]
                    part.done.set()
        finally:
            self.running -= 1
            if not self.running:
                turn += self._waiting
                self._waiting.clear()
            for part in turn:
                part.done.set()

    def _next_turn(self) -> list[_Part]:
        turn = [self._waiting.popleft()]
        room = self._job.turn_items_max - len(turn[0].items)
        while self._waiting and len(self._waiting[0].items) <= room:
            turn.append(self._waiting.popleft())
            room -= len(turn[-1].items)
        return turn


async def _ask(child: Child, question: object) -> Findings:
    """Call a worker. Raises `WorkerFailed` if it answers with the text of an exception."""
    answer = await child.call(question)
    try:
        return _FINDINGS.decode(answer)
    except msgspec.DecodeError:
        raise WorkerFailed(answer.decode(errors="replace")) from None
