"""Loggers of the SDK: a library prints nothing by itself.

Messages go through Python's own `logging`, under the name of the module. By default warnings go to
standard error, and all others are dropped.
"""

import logging
from functools import cache
from typing import Any


class _Logger:
    """Loads its library when there is something to say: that takes longer than most answers."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, method: str) -> Any:
        return getattr(_made(self._name), method)


def get_logger(name: str) -> Any:
    """The logger of a module; it takes an event and its fields."""
    return _Logger(name)


@cache
def _made(name: str) -> Any:
    import structlog

    return structlog.wrap_logger(
        logging.getLogger(name),
        processors=[
            structlog.stdlib.filter_by_level,
            structlog.processors.format_exc_info,
            structlog.processors.KeyValueRenderer(key_order=["event"]),
        ],
        wrapper_class=structlog.stdlib.BoundLogger,
    )
