"""Limits in docs/internals/linking.md."""

from outcry.devnet.lab.linking.people import SHIELDING_DAYS
from outcry.features.notes.lib import clues

_SPANS = {3_600_000: "hour"}

FIGURES = [
    f"shield once within {SHIELDING_DAYS} days",
    f"up to {clues.EQUAL_FEES_MAX} fees more",
    f"up to {clues.BURST_PARTS_MAX} parts, with the latest {clues.RELATED_WITHDRAWALS_MAX}",
    f"shielded within the last {_SPANS[clues.AT_ONCE_MS]}",
    f"up to {clues.SIMILAR_PERCENT_MAX}% more",
]
