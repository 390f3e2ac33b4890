"""The status of an envelope, as this node knows it."""

import trio

from outcry.answers.orders import EnvelopeStatus
from outcry.exchange import Refused
from outcry.exchange.envelope import Authorization
from outcry.node.execution.recording import EXECUTED
from outcry.node.orders.mempool.mempool import Held, Mempool
from outcry.node.telemetry.status import Settled
from outcry.storage import Index
from outcry.storage.faults import HISTORY_FAILURES, HistoryBehind
from outcry.storage.history.recent import Outcome

REJECTIONS_SHOWN_ITEMS_MAX = 64  # refused actions of one envelope
LOOKUP_THREADS_MAX = 8  # read the history at once; they are not those that blocks are written by
LOOKUP_WAIT_S_MAX = 1.0  # for one of them; then E605

_threads: "trio.lowlevel.RunVar[trio.CapacityLimiter]" = trio.lowlevel.RunVar("lookup_threads")


def held_status(mempool: Mempool, envelope_id: bytes) -> EnvelopeStatus | None:
    """The status of an envelope that is not recorded; None if it is not at hand."""
    held = mempool.get(envelope_id)
    if held is None:
        return None
    return EnvelopeStatus(
        "0x" + envelope_id.hex(), "accepted", None, None, "", [], _last_valid(held)
    )


async def recorded_status(
    index: Index, settled: Settled, envelope_id: bytes
) -> EnvelopeStatus | None:
    """The status of an envelope by the index; None if that lacks it. Errors: `HISTORY_FAILURES`."""
    if (outcome := await _outcome(index, envelope_id)) is None:
        return None
    row, rejections = outcome
    first_codes = {item.action: item.code for item in reversed(rejections)}
    state = row.status
    if state == EXECUTED and row.ended <= settled.committed:
        state = "final" if row.ended <= settled.final else "committed"
    return EnvelopeStatus(
        "0x" + envelope_id.hex(),
        state,
        row.height,
        row.position,
        row.code,
        sorted(first_codes.items())[:REJECTIONS_SHOWN_ITEMS_MAX],
    )


async def _outcome(index: Index, envelope_id: bytes) -> Outcome | None:
    """Find an outcome. A recent one is found whatever the state of the history is."""
    if (recent := index.history.recent.certain(envelope_id)) is not None:
        await trio.lowlevel.checkpoint()
        return recent
    try:
        with trio.move_on_after(LOOKUP_WAIT_S_MAX):
            return await trio.to_thread.run_sync(_stored, index, envelope_id, limiter=_limiter())
        raise HistoryBehind("too many requests wait for it")
    except HISTORY_FAILURES:
        if (recent := index.history.recent.get(envelope_id)) is None:
            raise
        return recent


def _stored(index: Index, envelope_id: bytes) -> Outcome | None:
    row = index.transaction(envelope_id)
    return None if row is None else (row, index.rejections(envelope_id, REJECTIONS_SHOWN_ITEMS_MAX))


def _limiter() -> trio.CapacityLimiter:
    try:
        return _threads.get()
    except LookupError:
        _threads.set(trio.CapacityLimiter(LOOKUP_THREADS_MAX))
        return _threads.get()


def _last_valid(held: Held) -> int | None:
    """Up to which height an envelope can be executed; None for an authorization, which always can
    be."""
    if isinstance(held.verdict, Refused) or isinstance(held.verdict.transaction, Authorization):
        return None
    return held.verdict.transaction.last_valid
