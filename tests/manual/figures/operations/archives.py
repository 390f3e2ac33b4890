"""Limits and defaults in docs/operations/archives.md."""

from outcry.node.sync.progress import REPORT_INTERVAL_S

FIGURES = [f"Every {REPORT_INTERVAL_S} seconds it logs"]
