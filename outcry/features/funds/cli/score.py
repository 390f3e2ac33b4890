"""The lines in which commands show a privacy score."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from outcry.features.funds.lib.score import PrivacyScore


def score_lines(score: "PrivacyScore") -> list[str]:
    """The score, and a line for each way to raise it."""
    meaning = (
        f"you hide among {score.owners} owners"
        if score.owners > 1
        else "an observer can tell that it is you"
    )
    advice = [f"  to raise it: {text}" for text in score.advice]
    return [f"privacy score {score.owners}: {meaning}", *advice]
