"""Logs how far a node has come while it executes old blocks, which can take an archive days."""

from datetime import UTC, datetime
from typing import Final

import structlog

from outcry.node.execution.ledger import Ledger
from outcry.primitives.runtime.ticks import next_tick

REPORT_INTERVAL_S: Final = 30

log = structlog.get_logger(__name__)


async def report_catching_up(ledger: Ledger, started_ms: int) -> None:
    """Log the progress until `ledger` has a block from after the node's start."""
    while True:
        height = ledger.height
        await next_tick(REPORT_INTERVAL_S)
        if ledger.time_ms >= started_ms:
            return
        if ledger.height > height:
            reached = datetime.fromtimestamp(ledger.time_ms // 1_000, UTC)
            log.info("catching_up", height=ledger.height, block_time=reached.isoformat())
