"""The log of a node that shares its process: it goes to a file, not into the output of the test."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import TextIO

import structlog
from structlog.typing import EventDict, Processor, WrappedLogger

_FILE: ContextVar[TextIO | None] = ContextVar("outcry_testing_log", default=None)
_FORMAT: tuple[Processor, ...] = (
    structlog.processors.add_log_level,
    structlog.processors.TimeStamper(fmt="iso"),
    structlog.processors.format_exc_info,
)
_RENDER = structlog.processors.JSONRenderer()


@contextmanager
def logging_to(path: Path) -> Iterator[None]:
    """Append to a file what is logged in this context, also by the tasks that start in it."""
    processors = structlog.get_config()["processors"]
    with path.open("a", buffering=1) as file:
        token = _FILE.set(file)
        processors.insert(0, _divert)
        try:
            yield
        finally:
            if _divert in processors:
                processors.remove(_divert)
            _FILE.reset(token)


def _divert(logger: WrappedLogger, method: str, event: EventDict) -> EventDict:
    file = _FILE.get()
    if file is None:
        return event
    if logging.getLevelNamesMapping().get(method.upper(), logging.ERROR) >= logging.INFO:
        for process in _FORMAT:
            event = process(logger, method, event)  # type: ignore[assignment]
        file.write(f"{_RENDER(logger, method, event)!s}\n")
    raise structlog.DropEvent
