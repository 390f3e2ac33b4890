"""A log handler that rate-limits each kind of line.

    handler = SparingHandler(sys.stdout)
    logging.getLogger().addHandler(handler)

What others can cause comes again and again, from our own modules or from a library: a refused
message, an endpoint that is away. The first line of a kind is written; those that follow within
`SUMMARY_S_MIN` are only counted, and the next one says in `more` how many they were. Lines of kinds
that have stopped are reported with whatever is written next, or at the end.

What a node says of its own life (an epoch has begun, a rollup block is on the chain) is always
written, and so is what `Repeated` tells: that is counted already.
"""

import copy
import logging
import time
from collections.abc import Callable, Hashable
from typing import IO, Any, Final

from outcry.node.telemetry import repetition
from outcry.node.telemetry.repetition import KINDS_ITEMS_MAX, SUMMARY_S_MIN

_ALWAYS_WRITTEN: Final = (
    "block_failed",  # each names another defect
    "block_recovered",
    "signer_away",  # once per absence; if held back, it would follow its `signer_is_back`
)


class _Kind:
    """The last line of a kind that was not written, and how many there were."""

    def __init__(self, logged_s: float) -> None:
        self.logged_s = logged_s
        self.more = 0
        self.last: logging.LogRecord | None = None


class SparingHandler(logging.StreamHandler[IO[str]]):
    """Writes to a stream as `StreamHandler` does, each kind of line now and then."""

    def __init__(self, stream: IO[str], clock: Callable[[], float] = time.monotonic) -> None:
        super().__init__(stream)
        self._clock = clock
        self._kinds: dict[Hashable, _Kind] = {}

    def emit(self, record: logging.LogRecord) -> None:
        """Write a line, or count it. Called under the handler's lock."""
        kind, now = kind_of(record), self._clock()
        if kind is None:
            self._write_due(now)
            super().emit(record)
            return
        if kind not in self._kinds and len(self._kinds) >= KINDS_ITEMS_MAX:
            kind = "others"
        found = self._kinds.get(kind)
        if found is not None and now - found.logged_s < SUMMARY_S_MIN:
            found.more += 1
            found.last = record
            return
        more = 0 if found is None else found.more
        self._kinds[kind] = _Kind(now)
        self._write_due(now)
        super().emit(with_more(record, more))

    def _write_due(self, now: float, waited_s: float = SUMMARY_S_MIN) -> None:
        """Tell how many lines were counted of kinds whose last one was written long ago."""
        for found in self._kinds.values():
            if found.last is not None and now - found.logged_s >= waited_s:
                super().emit(with_more(found.last, found.more - 1))
                found.logged_s, found.more, found.last = now, 0, None

    def close(self) -> None:
        """Write what was only counted."""
        self.acquire()
        try:
            self._write_due(self._clock(), 0)
        finally:
            self.release()
        super().close()


def kind_of(record: logging.LogRecord) -> Hashable | None:
    """What tells a line from others that may be left out; None for one that always counts."""
    if record.pathname == repetition.__file__:
        return None
    if isinstance(record.msg, dict):  # one of structlog's, which our modules use
        event, code = record.msg.get("event"), record.msg.get("code")
        if event in _ALWAYS_WRITTEN or (record.levelno < logging.WARNING and code is None):
            return None
        return record.name, event, code
    return record.name, record.pathname, record.lineno


def with_more(record: logging.LogRecord, more: int) -> logging.LogRecord:
    """The line with the number of those that were left out before it, if there were any."""
    if not more:
        return record
    annotated = copy.copy(record)
    if isinstance(record.msg, dict):
        fields: dict[str, Any] = record.msg
        annotated.msg = {**fields, "more": more}
    else:
        annotated.msg, annotated.args = f"{record.getMessage()} (more: {more})", ()
    return annotated
