"""What goes wrong with a validator's duties, for its log, status and metrics."""

from collections import Counter
from collections.abc import Hashable
from typing import Final

import structlog

from outcry.node.telemetry.repetition import Repeated
from outcry.primitives.faults import Fault

log = structlog.get_logger(__name__)

RESTART_PAUSE_S: Final = 10  # before duties or provers that have failed begin again


class DutyHealth:
    """The present `troubles` by task; the `failures` and the calls `sent` since the start.

    A trouble is only a code, because anybody can read it: sentences name paths and Dask's address.
    """

    def __init__(self) -> None:
        self.troubles: dict[Hashable, str] = {}
        self.failures, self.sent = 0, Counter(commit=0, prove=0, revert=0)
        self._lines = Repeated("proven_duty_failed", logger=log)

    def fail(self, task: Hashable, error: BaseException) -> None:
        """Note the exception that is being handled."""
        while isinstance(error, BaseExceptionGroup):
            error = error.exceptions[0]
        self.failures += 1
        if isinstance(error, Fault):
            reason, step = error.told()
            self.troubles[task] = error.code
            self._lines.log(error.code, code=error.code, reason=reason, next=step)
        else:
            self.troubles[task] = type(error).__name__
            self._lines.exception(self.troubles[task])

    def clear(self, task: Hashable) -> None:
        """Note that a task works, or has ended."""
        self.troubles.pop(task, None)
