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


async def envelope_status(
    index: Index, mempool: Mempool, settled: Settled, name: bytes
) -> EnvelopeStatus | None:
    """That of the envelope `name`, None for one that this node has not seen."""
    row = await trio.to_thread.run_sync(index.transaction, name)
    if row is None:
        held = mempool.get(name)
        if held is None:
            return None
        return EnvelopeStatus("0x" + name.hex(), "accepted", None, None, "", [], _last_valid(held))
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
