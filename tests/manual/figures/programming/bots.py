"""Limits and defaults of docs/programming/bots.md."""

from outcry.client.envelopes.joiner import WAIT_S_MAX
from outcry.client.envelopes.joining import JOIN_S, WAITING_CALLS_MAX
from outcry.client.envelopes.submission import LIFETIME_BLOCKS
from outcry.client.orders.outcomes import EXECUTED_DEADLINE_S
from outcry.client.transport.http import PATIENCE_S
from outcry.client.transport.websocket import HEARTBEAT_S

FIGURES = [
    f"by default up to {EXECUTED_DEADLINE_S:g} seconds",
    f"within {LIFETIME_BLOCKS:,} blocks or never",
    f"after {PATIENCE_S[0]:g} seconds without an answer",
    f"further rounds wait up to {PATIENCE_S[-1]:g} seconds",
    f"after two missed heartbeats, {2 * HEARTBEAT_S:g} seconds",
    f"leaves {JOIN_S * 1_000:g} ms after the last",
    f"has waited for {WAIT_S_MAX:g} seconds, {WAITING_CALLS_MAX:,} calls wait",
]
