"""Limits and defaults in docs/operations/postgresql.md."""

from outcry.node.history.service import QUERY_WAIT_S_MAX, RETRY_PAUSE_S
from outcry.storage._reading import QUERY_READERS

WRITERS = 2  # the node, and its indexer's process

FIGURES = [
    f"opens up to {QUERY_READERS + WRITERS} connections",
    f"waits up to {QUERY_WAIT_S_MAX} s",
    f"tries again every {RETRY_PAUSE_S} s",
    "limits each table to 32 TB",
]
