"""Offers the state's snapshot as a pinned file, which the API, Bitswap and IPFS then serve."""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

import structlog
import trio

from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.calls import FAILURES, reason_of
from outcry.storage import StorageFault, import_file

if TYPE_CHECKING:
    from outcry.node.node import Node

log = structlog.get_logger(__name__)

FIRST_PIN_S: Final = 900  # after a start
PIN_INTERVAL_S: Final = 3_600
SNAPSHOT_PIN: Final = "proven-snapshot"

_FAILURES: tuple[type[Exception], ...] = (*FAILURES, RemoteFault, StorageFault)


async def share_snapshot(node: "Node", update: Callable[[], Awaitable[Path]]) -> None:
    """Pin the file that `update` returns, now and then. A failure is only logged."""
    await trio.sleep(FIRST_PIN_S)
    while node.config.evm.balance_table != "off":
        try:
            await trio.to_thread.run_sync(_pin, node, await update())
            node.pruning.request()
        except* _FAILURES as errors:
            advice = "if this repeats, check the disk, and that the endpoint has the state's logs"
            log.warning("proven_snapshot_failed", reason=reason_of(errors), next=advice)
        await trio.sleep(PIN_INTERVAL_S)


def _pin(node: "Node", path: Path) -> None:
    """Pin the file, which a young state does not have yet."""
    with suppress(FileNotFoundError), path.open("rb") as file, node.index.pins.draft() as draft:
        draft.keep(SNAPSHOT_PIN, import_file(file, draft))
