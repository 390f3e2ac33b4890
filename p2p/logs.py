"""Restrains the log output of libp2p, and the warnings that peers can cause."""

import logging
import time
from typing import Any, Final

from outcry.primitives.rates import RateTable

WARNING_PAUSE_S: Final = 10  # between two warnings of one kind; those between are for debugging
KINDS_MAX: Final = 256  # whose last warning is remembered

# Their errors are about single peers; this package counts and logs those by itself.
_NOISY = (
    "libp2p.host.basic_host",
    "libp2p.identity",
    "libp2p.network",
    "libp2p.pubsub",
    "libp2p.stream_muxer",
    "libp2p.protocol_muxer",
    "libp2p.transport",
)


def quiet_libp2p(level: int = logging.ERROR) -> None:
    """Send libp2p's records from `level` up to the root logger, and silence its noise.

    libp2p cuts itself off from the root logger when it is imported, and then prints warnings
    to stderr. Handlers and formats stay the caller's business; call this once at start.
    """
    libp2p = logging.getLogger("libp2p")
    libp2p.propagate = True
    libp2p.setLevel(level)
    if not logging.getLogger().handlers:
        # Without any handler `logging` would install one of its own at the first message.
        logging.getLogger().addHandler(logging.NullHandler())
    for name, logger in logging.Logger.manager.loggerDict.items():
        if name.startswith("libp2p.") and isinstance(logger, logging.Logger):
            logger.setLevel(logging.NOTSET)  # some modules set levels of their own
    for name in _NOISY:
        logging.getLogger(name).setLevel(max(level, logging.CRITICAL))


_warning_rates = RateTable(1 / WARNING_PAUSE_S, KINDS_MAX)


def warn(log: Any, event: str, kind: str = "", **details: Any) -> None:
    """Warn of what a peer can cause a thousand times a second; it is counted elsewhere."""
    is_due = _warning_rates.take((event, kind), time.monotonic())
    (log.warning if is_due else log.debug)(event, **details)
