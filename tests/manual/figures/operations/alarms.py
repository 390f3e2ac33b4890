"""Figures in docs/operations/alarms.md."""

from outcry.node.alarms.raising import LEADS_PER_DAY_MAX, TURN_S_MAX
from outcry.node.alarms.watchdog import IDLE_PAUSE_S

FIGURES = [
    f"every {IDLE_PAUSE_S // 60} minutes",
    f"up to {TURN_S_MAX} seconds",
    f"{LEADS_PER_DAY_MAX} alarms",
]
