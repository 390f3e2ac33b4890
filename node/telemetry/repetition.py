"""Log lines for what may happen thousands of times a second.

    refusals = Repeated("refused")
    refusals.log("E304", validator=2, reason="...")

The first of a kind is logged at once. Those that follow within `SUMMARY_S_MIN` are only counted;
the first one after that is logged with `more`, how many were left out. Calling `flush_due` now and
then also logs what was counted of a kind that has stopped; `flush` is for the end.
"""

import time
from collections.abc import Callable, Hashable, Iterable
from dataclasses import dataclass
from typing import Any

import structlog

from outcry.primitives.runtime.ticks import next_tick

log = structlog.get_logger(__name__)

SUMMARY_S_MIN = 10.0  # between two lines of one kind
DUE_S_MIN = 1.0  # between two looks for what is due
KINDS_ITEMS_MAX = 256  # further kinds are counted together, as one


@dataclass(frozen=True)
class RepeatedStatistics:
    """Repeated events: how many there were, how many were logged, and how many wait for the next
    line."""

    seen: int
    told: int
    waiting: int


@dataclass(slots=True)
class _Kind:
    logged_s: float
    more: int = 0


class Repeated:
    """One repeated log event, written as a warning; `kind` distinguishes its lines."""

    def __init__(
        self,
        event: str,
        *,
        logger: Any = log,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._event = event
        self._log = logger
        self._clock = clock
        self._kinds: dict[Hashable, _Kind] = {}
        self._seen = self._logged = 0
        self._looked_s = clock()

    def log(self, kind: Hashable, **details: Any) -> None:
        """Say it now, or count it; `details` are those of this time."""
        self._count(self._log.warning, kind, details)

    def exception(self, kind: Hashable, **details: Any) -> None:
        """As `log`, for the exception that is being handled: as an error, with its traceback."""
        self._count(self._log.exception, kind, details)

    def _count(self, say: Callable[..., None], kind: Hashable, details: dict[str, Any]) -> None:
        self._seen += 1
        now = self._clock()
        if kind not in self._kinds and len(self._kinds) >= KINDS_ITEMS_MAX:
            kind = None
        found = self._kinds.get(kind)
        if found is None:
            self._kinds[kind] = _Kind(now)
            self._say(say, details)
        elif now - found.logged_s < SUMMARY_S_MIN:
            found.more += 1
        else:
            more, found.more, found.logged_s = found.more, 0, now
            self._say(say, {**details, "more": more} if more else details)

    def flush_due(self) -> None:
        """Say how many were counted of kinds whose last line is old enough; cheap to call often."""
        now = self._clock()
        if now - self._looked_s >= DUE_S_MIN:
            self._looked_s = now
            self._log_counts(now - SUMMARY_S_MIN, now)

    def flush(self) -> None:
        """Log how many were counted and not logged yet."""
        now = self._clock()
        self._log_counts(now, now)

    def _log_counts(self, until_s: float, now: float) -> None:
        for kind, found in self._kinds.items():
            if found.more and found.logged_s <= until_s:
                self._say(self._log.warning, {"kind": kind, "more": found.more})
                found.more, found.logged_s = 0, now

    def _say(self, say: Callable[..., None], details: dict[str, Any]) -> None:
        self._logged += 1
        say(self._event, **details)

    def statistics(self) -> RepeatedStatistics:
        waiting = sum(found.more for found in self._kinds.values())
        return RepeatedStatistics(self._seen, self._logged, waiting)


async def flush_repeated(logs: Iterable[Repeated]) -> None:
    """Have these tell what was only counted, once it has stopped; until cancelled."""
    while True:
        await next_tick(DUE_S_MIN)
        for repeated in logs:
            repeated.flush_due()
