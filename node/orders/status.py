"""The status of an envelope, as this node knows it."""

import trio

from outcry.answers.orders import EnvelopeStatus
from outcry.exchange import Refused
from outcry.exchange.envelope import Authorization
from outcry.node.execution.recording import EXECUTED
from outcry.node.orders.mempool import Held, Mempool
from outcry.node.telemetry.status import Settled
from outcry.storage import Index

REJECTIONS_SHOWN_ITEMS_MAX = 64  # refused actions of one envelope


def held_status(mempool: Mempool, name: bytes) -> EnvelopeStatus | None:
    """The status of an envelope that is not recorded; None if it is not at hand."""
    held = mempool.get(name)
    if held is None:
        return None
    return EnvelopeStatus("0x" + name.hex(), "accepted", None, None, "", [], _last_valid(held))


async def recorded_status(index: Index, settled: Settled, name: bytes) -> EnvelopeStatus | None:
    """The status of an envelope by the index; None if that lacks it."""
    row = await trio.to_thread.run_sync(index.transaction, name)
    if row is None:
        return None
    rejections = await trio.to_thread.run_sync(index.rejections, name, REJECTIONS_SHOWN_ITEMS_MAX)
    state = row.status
    if state == EXECUTED and row.ended <= settled.committed:
        state = "final" if row.ended <= settled.final else "committed"
    return EnvelopeStatus(
        "0x" + name.hex(),
        state,
        row.height,
        row.position,
        row.code,
        [(item.action, item.code) for item in rejections],
    )


def _last_valid(held: Held) -> int | None:
    """Up to which height an envelope can be executed; None for an authorization, which always can
    be."""
    if isinstance(held.verdict, Refused) or isinstance(held.verdict.transaction, Authorization):
        return None
    return held.verdict.transaction.last_valid
