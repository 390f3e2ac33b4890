"""Decides whether a node has to execute every block, or may go on from a snapshot."""

import structlog

from outcry.node.config import Config
from outcry.node.tables import feature_tables
from outcry.storage import StorageFault
from outcry.storage.faults import QueryTooSlow

log = structlog.get_logger(__name__)


def needs_all_blocks(config: Config, height: int) -> bool:
    """Whether skipping the blocks above `height` would leave a gap in an archive.

    A node with a PostgreSQL history may skip them if another node fills that database. If the
    server cannot say so, nothing is skipped. This call blocks.
    """
    if config.storage.keep == "all":
        return True
    if (url := config.history_url) is None:
        return False
    from outcry.storage.history.postgresql.database import PostgresHistory

    try:
        with PostgresHistory(config.index_path, feature_tables(), url) as database:
            status = database.status()
    except (QueryTooSlow, StorageFault) as fault:
        log.warning("history_unknown", code=fault.code, reason=fault.sentence)
        return True
    return not status.is_read_only and status.height <= height
