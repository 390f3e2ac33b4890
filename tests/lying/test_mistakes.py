"""The search finds mistakes that are planted in the SDK."""

import inspect

import pytest

from tests.lying.mistakes import MISTAKES
from tests.lying.scenarios import SCENARIOS
from tests.lying.search import Search

CALLS_MAX = 400
# The calls that found each mistake. They are tried first, because the search for them is long.
KNOWN_CALLS = {
    "new-nonce-after-e104": 34,
    "new-nonce-with-each-signature": 35,
    "repeated-payment-not-resumed": 12,
    "rejection-on-the-nodes-word": 23,
    "later-terms-trusted": 93,
    "market-order-without-limit": 0,
    "unsigned-marks": 13,
    "unproved-name": 40,
    "unpinned-network": 218,
    "scope-from-the-node-at-renewal": 104,
    "expiry-by-the-nodes-clock": 42,
    "revocation-on-the-nodes-word": 39,
}


@pytest.fixture(scope="module")
def scenarios():
    return {one.title: one for one in SCENARIOS}


@pytest.fixture(scope="module")
def search():
    with Search() as opened:
        yield opened


@pytest.mark.long
@pytest.mark.parametrize("name", MISTAKES)
def test_the_search_finds_a_planted_mistake(search, scenarios, name):
    mistake = MISTAKES[name]
    scenario = scenarios[mistake.scenario]
    search.rehearse(scenario)
    with mistake.planted():
        results = search.run([scenario], 0, [KNOWN_CALLS.get(name, 0), *range(CALLS_MAX)])
        found = next(
            (one for one in results if mistake.check in {it.check for it in one.findings}), None
        )
    assert found is not None
    assert search.play(scenario, 0, found.number).findings == []


def test_each_mistake_fits_the_source(scenarios):
    for mistake in MISTAKES.values():
        assert mistake.scenario in scenarios
        assert inspect.getsource(mistake.function).count(mistake.old) == 1
