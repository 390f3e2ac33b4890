"""The driver finds known faults by itself if they are planted again."""

import re
import warnings

import pytest

from tests.all_features import planted
from tests.all_features.history import run_history
from tests.all_features.scenario import TOPICS

HISTORIES_MAX = 300  # of the fault's main topic; more than ten times as many as it takes on average

FAULTS = [  # the mistake, its main topic, the finding, and the seed that has found it last
    (planted.negative_child, "parents", r"cannot trade -|Expected `int` >= 0", 2),
    (planted.exit_in_closed_market, "listings", r"execution: UnknownMarket.* cut_to_free", 6),
    (planted.endless_market_end, "margin", r"execution: Endless.* > _end", 5),
    (planted.idle_orders_counted, "margin", r"proportion: ", 5),
]


@pytest.mark.parametrize(
    ("plant", "topic", "expected", "last"), FAULTS, ids=[row[0].__name__ for row in FAULTS]
)
def test_a_planted_fault_is_found(plant, topic, expected, last):
    """Any change of the rules changes the histories, so the search goes on behind the last seed."""
    assert TOPICS[last % len(TOPICS)] == topic
    for seed in range(last, last + HISTORIES_MAX * len(TOPICS), len(TOPICS)):
        finding = run_history(seed, plant).finding
        if finding is not None and re.search(expected, finding.line):
            break
    else:
        pytest.fail(f"{HISTORIES_MAX} histories have not found it")
    assert finding.line.startswith(f"python -m tests.all_features --seeds {seed}  # ")
    if seed != last:
        warnings.warn(f"to save the search, replace seed {last} by {seed} in FAULTS", stacklevel=1)
