"""Limits in docs/operations/states.md."""

from outcry.features.states.operator import calls, operator, server, store
from outcry.features.states.rules import sequencer

FIGURES = [
    f"At most {operator.PENDING_BLOCKS_MAX} blocks",
    f"over {operator.BACKLOG_SLOTS_MAX:,} slots, or {operator.PROVER_SLOTS_MAX:,} for each",
    f"waited {operator.WAITING_S_MAX // 60} minutes",
    f"chain for {operator.UNREAD_S_MAX // 60} minutes",
    f"over {operator.AHEAD_S_MAX // 60} minutes ahead",
    f"within {calls.HANDOVER_BLOCKS} blocks",
    f"for {store.FILLS_KEPT_S // 86_400} days, and the last {store.PLACE_ORDERS_MAX} orders",
    f"{server.REQUESTS_PER_SECOND_MAX} requests a second",
    f"up to {server.BODY_BYTES_MAX:,} bytes",
    f"at most {sequencer.MAKERS_MAX:,} others",
]
