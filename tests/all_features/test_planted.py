"""The driver finds known faults by itself if they are planted again."""

import re
from itertools import chain, count, islice

import pytest

from tests.all_features import planted
from tests.all_features.history import run_history
from tests.all_features.scenario import scenario_of
from tests.sizes import sized

HISTORIES_MAX = 200  # usually it takes fewer than twenty
# Tried first: the search for them is long.
KNOWN_SEEDS = sized(
    {
        planted.negative_child: [192],
        planted.exit_in_closed_market: [291],
        planted.endless_market_end: [404],
    },
    {},
)


def has_parent_orders(scenario):
    return scenario.topics[0] == "parents"


def lists_markets_with_bands(scenario):
    rules = scenario.genesis.markets[0].rules
    return scenario.topics[0] == "listings" and rules.band_ppm and not rules.cancels_first


def has_crashes(scenario):
    return scenario.topics[0] == "margin" and scenario.rates.crash > 0.01


def has_floods(scenario):
    return scenario.focus == "one" and scenario.rates.flood > 0.001


FAULTS = [  # the mistake, the scenarios in which it can show, and its finding
    (planted.negative_child, has_parent_orders, r"cannot trade -|Expected `int` >= 0"),
    (planted.exit_in_closed_market, lists_markets_with_bands, r"UnknownMarket.* cut_to_free"),
    (planted.parents_never_due, has_parent_orders, r"rest: "),
    (planted.endless_market_end, has_crashes, r"Endless.* > _end"),
    (planted.idle_orders_counted, has_floods, r"proportion: "),
]


@pytest.mark.parametrize(
    ("plant", "fits", "expected"),
    [pytest.param(*fault, id=fault[0].__name__) for fault in sized(FAULTS[:3], FAULTS)],
)
@pytest.mark.long
def test_a_planted_fault_is_found(plant, fits, expected):
    """The histories are those of every search; to save time, others are left out."""
    fitting = (one.seed for one in map(scenario_of, count()) if fits(one))
    seeds = chain(KNOWN_SEEDS.get(plant, ()), islice(fitting, HISTORIES_MAX))
    findings = filter(None, (run_history(seed, plant).finding for seed in seeds))
    assert any(re.search(expected, finding.line) for finding in findings)
