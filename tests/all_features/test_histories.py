"""Seeded histories mix all features; each block is checked, and nothing is found."""

from collections import Counter
from itertools import count
from typing import get_args

import pytest

from outcry.exchange import EntryKind, Refused, Void
from outcry.exchange.envelope import Transaction
from outcry.exchange.protocol import FEATURE_OF
from tests.all_features.actions import ACTIONS
from tests.all_features.scenario import HISTORY_BLOCKS, LIMITS, TOPICS, scenario_of
from tests.all_features.search import run_seed, search
from tests.all_features.traffic import ENTRIES, TRANSACTIONS
from tests.all_features.work import exchange_modules
from tests.devnet.lab.simulation.time_to_search import new_seeds

# Histories for each topic. The rarest thing succeeds in about a quarter of those of its topic, so
# other rules, which give other histories, make the search longer or shorter but do not fail it.
ROUNDS_MAX = 60
LONG_FIRST_SEED = 1_000
KINDS_OF_TRANSACTIONS = {*get_args(Transaction), Refused, Void}
OUTFLOW = ("withdrawal held", "withdrawal released")
PROVEN = (
    "proven trades",
    "proven reverts",
    "proven successors",
    "provers' pay",
    "event ProvenConditionChanged",
)
PAY = ("event RewardsAccrued", "event FeesForfeited")
WANTED = {
    *(kind.__name__ for kind in (*FEATURE_OF, *KINDS_OF_TRANSACTIONS)),
    *(f"entry {kind.name}" for kind in EntryKind),
    *(f"event {name}" for name in ("Slashed", "Jailed", "Released", "Liquidating", "RollupCut")),
    "restore",
    "light withdrawal",
    "spread rollup",
    "allowance stated",
    "tree stated",
    "event TokenAdmitted",
    "event PerpetualListed",
    "event TicketFilled",
    "event TicketSponsored",
    *PROVEN,
    *OUTFLOW,
    *PAY,
    "event Paused",
    "event Resumed",
}


def test_the_tables_have_every_action_transaction_and_entry():
    assert ACTIONS.keys() == FEATURE_OF.keys()
    assert TRANSACTIONS.keys() == KINDS_OF_TRANSACTIONS
    assert ENTRIES.keys() == set(EntryKind)
    assert {row.topic for row in ACTIONS.values()} == set(TOPICS)


def test_no_check_fails_in_a_history_with_all_topics():
    scenarios = (one for one in map(scenario_of, count()) if set(one.topics) == set(TOPICS))
    outcome = run_seed(next(scenarios).seed)
    assert outcome.finding is None, outcome.finding.line
    assert outcome.blocks == HISTORY_BLOCKS


@pytest.mark.long
def test_everything_succeeds_in_some_history_and_no_check_fails():
    seen, topics = Counter(), {kind.__name__: row.topic for kind, row in ACTIONS.items()}
    topics |= dict.fromkeys(("event TicketFilled", "event TicketSponsored"), "funds")
    topics |= dict.fromkeys(PROVEN, "proven")
    topics |= dict.fromkeys(OUTFLOW, "money")
    topics |= dict.fromkeys(PAY, "staking")
    for seed in range(ROUNDS_MAX * len(TOPICS)):
        main = TOPICS[seed % len(TOPICS)]
        is_promising = any(topics.get(name, main) == main for name in WANTED - seen.keys())
        if seed >= len(TOPICS) and not is_promising:
            continue
        outcome = run_seed(seed)
        assert outcome.finding is None, outcome.finding.line
        seen += outcome.seen
    assert WANTED - seen.keys() == set()


@pytest.mark.long
def test_a_search_finds_no_history_that_fails():
    report = search(new_seeds(1, LONG_FIRST_SEED))
    assert not report.findings, "\n".join(finding.line for finding in report.findings)
    assert report.blocks > 0


def test_small_limits_are_restored():
    def limits():
        found = (vars(module).items() for module in exchange_modules())
        return [value for items in found for name, value in items if LIMITS.fullmatch(name)]

    before = limits()
    with next(one for one in map(scenario_of, range(100)) if one.has_small_limits).limits():
        assert max(limits()) <= 3 < min(before)
    assert limits() == before
