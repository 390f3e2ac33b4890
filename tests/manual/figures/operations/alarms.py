"""Figures in docs/operations/alarms.md."""

from outcry.node.alarms.comparison import AHEAD_HOURS_MAX
from outcry.node.alarms.raising import TURN_S_MAX
from outcry.node.alarms.watchdog import IDLE_PAUSE_S

FIGURES = [
    f"every {IDLE_PAUSE_S // 60} minutes",
    f"up to {TURN_S_MAX} seconds",
    f"{AHEAD_HOURS_MAX} hours",
]
