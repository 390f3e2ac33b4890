"""Runs a node up to its successor's upgrade epoch, and saves the state for that release."""

from dataclasses import replace
from functools import partial
from typing import Any, Final

import structlog
import trio

from outcry.consensus.upgrades import first_unknown
from outcry.node.faults import HandoverUnusable, VersionUnknown
from outcry.node.node import Node
from outcry.node.upgrade.versions import KNOWN, check_known, handover_mark, newest_of

LOOK_INTERVAL_S: Final = 0.05  # between two looks at whether the last epoch is over

log = structlog.get_logger(__name__)


async def run_to_upgrade_epoch(node: Node, task_status: Any) -> None:
    """Like `Node.run`, but return once the next block is one for the successor."""
    try:
        await node.run(partial(_stop_after_last_block, node), task_status=task_status)
    except* VersionUnknown:
        starts = node.ledger.upgrades.starts
        if first_unknown(starts, node.ledger.known) == first_unknown(starts, KNOWN):
            raise  # the successor has other rules for that version than the network


async def _stop_after_last_block(node: Node) -> None:
    """Raise `VersionUnknown` once the last block before an unknown version is executed.

    The ledger raises it only at the next block, which no silent validator would propose.
    """
    while True:
        start = node.replica.epoch_start
        if start is not None and start.height == node.ledger.height:
            check_known(node.ledger.upgrades, KNOWN, start.epoch)
        await trio.sleep(LOOK_INTERVAL_S)


async def hand_over(node: Node) -> None:
    """Save the state of a node that has stopped at the upgrade epoch. Errors: `HandoverUnusable`.

    The mark comes last: a node that is killed before that hands over again at its next start.
    """
    version = newest_of(node.ledger.known)
    if (state := await node.ledger.final_state()) is None:
        raise HandoverUnusable
    await node.local_snapshots.take_for_successor(replace(state, successor_version=version))
    await trio.to_thread.run_sync(node.index.record_marks, [handover_mark(version)])
    log.info("handed_over", version=version, height=node.ledger.height)
