"""What nodes, chains and their peers write to the log while they are measured."""

import logging

import structlog

from outcry.p2p import quiet_libp2p


def quiet_logs() -> None:
    """Let only warnings through, so that a benchmark shows its table and little else.

    Some peers from PyPI turn on everybody's log when they are imported; so call this after that.
    """
    logging.basicConfig(level=logging.WARNING, force=True)
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.WARNING))
    quiet_libp2p()
