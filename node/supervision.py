"""Keeps the failure of one part of a node from stopping its blocks.

    with supervisor.containing("chat"):                 # a call on the way of a block
        chat.note(record)
    nursery.start_soon(supervisor.keep, "chat", chat.run)

All nodes execute the same blocks. So a defect that a block triggers in chat or in a feature's
service would stop them all, and again after each restart. Only a fault of the machine, or one that
the operator has to look at first, still ends the node.
"""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass
from typing import Final, TypeAlias

import structlog
import trio

from outcry.node.exits import STAYS_DOWN, exit_of, faults_in
from outcry.node.faults import AgreementLost, ClockStepped, ProcessStuck
from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import LocalFault
from outcry.storage import faults as storage

log = structlog.get_logger(__name__)

RESTART_PAUSE_S_MIN: Final = 1.0  # doubles with each failure in a row
RESTART_PAUSE_S_MAX: Final = 60.0  # stops growing here; a task that ran longer begins anew

_OF_THE_MACHINE: Final = (
    MemoryError,
    AgreementLost,
    ClockStepped,
    ProcessStuck,
    storage.BlockDamaged,
    storage.DiskFull,
    storage.IndexDamaged,
    storage.PagesDamaged,
    storage.SegmentDamaged,
    storage.StorageUnusable,
)

Containing: TypeAlias = Callable[[str], AbstractContextManager[object]]
"""`Supervisor.containing`, or `contextlib.nullcontext` where every failure is to be raised."""


@dataclass(frozen=True)
class SupervisorStatistics:
    """The parts of the node whose failure does not stop it.

    failures    times since start that one of them has failed
    """

    failures: int


class Supervisor:
    """Logs and counts the failures of a node's parts, and starts their tasks again."""

    def __init__(self) -> None:
        self._failures = 0
        self._failed = Repeated("part_failed", logger=log)

    @contextmanager
    def containing(self, part: str) -> Iterator[None]:
        """Leave the block if `part` fails in it, and go on after it."""
        try:
            yield
        except Exception as error:  # guard: a defect of one part must not stop all nodes
            if _ends_node(error):
                raise
            self._failures += 1
            self._failed.exception(part, part=part)

    async def keep(self, part: str, task: Callable[[], Awaitable[object]]) -> None:
        """Run `task` until it returns; after a failure, pause and start it again."""
        pause_s = RESTART_PAUSE_S_MIN
        while True:
            began_s = trio.current_time()
            with self.containing(part):
                await task()
                return
            if trio.current_time() - began_s > RESTART_PAUSE_S_MAX:
                pause_s = RESTART_PAUSE_S_MIN
            await trio.sleep(pause_s)
            pause_s = min(2 * pause_s, RESTART_PAUSE_S_MAX)

    def statistics(self) -> SupervisorStatistics:
        return SupervisorStatistics(self._failures)


def _ends_node(error: Exception) -> bool:
    errors = faults_in(error) if isinstance(error, ExceptionGroup) else [error]
    if any(isinstance(one, _OF_THE_MACHINE) for one in errors):
        return True
    return exit_of(one for one in errors if isinstance(one, LocalFault)) in STAYS_DOWN
