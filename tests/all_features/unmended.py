"""Faults that the newest version still has: a history that meets one is ended and counted.

Remove a row with its fault, and this module with the last one.
"""

import re
from collections.abc import Callable
from unittest.mock import patch

from tests.all_features import released_faults
from tests.all_features.findings import Outcome

UNMENDED = {
    "an exit falls due in a closed market": r"UnknownMarket.* > trade > cut_to_free",
    "a market ends while a liquidation rests": r"Endless.* > _end > end",
}


def masked(run: Callable[[int], Outcome], seed: int) -> Outcome:
    """The outcome of a seed, with `UNMENDED` and the faults of released versions as known ones."""
    with patch.object(released_faults, "FIXED_VERSION", released_faults.FIXED_VERSION + 1):
        outcome = run(seed)
    for fault, pattern in UNMENDED.items():
        if outcome.finding is not None and re.search(pattern, outcome.finding.sentence):
            outcome.known, outcome.finding = fault, None
    return outcome
