"""Limits and defaults in docs/operations/archives.md."""

from outcry.node.sync.progress import REPORT_INTERVAL_S
from outcry.node.sync.requests import SOURCES_PAUSE_S

FIGURES = [
    f"Every {REPORT_INTERVAL_S} seconds it logs",
    f"tries again after {SOURCES_PAUSE_S} seconds",
]
