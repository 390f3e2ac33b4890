"""Histories reach every state of feeds and outcome markets, and find mistakes in their rules."""

import re
from collections import Counter
from contextlib import contextmanager
from functools import partial
from itertools import chain
from unittest.mock import patch

import pytest
from msgspec.structs import replace

from outcry.exchange.work.allowance import Allowance
from outcry.features.feeds.rules import Feeds, counting
from outcry.features.feeds.rules.averages import Average
from outcry.features.outcomes.rules import Outcomes, halts
from outcry.features.outcomes.rules.lifecycle import OutcomeMarkets
from outcry.features.outcomes.rules.markets import OutcomeMarket
from tests.all_features.history import run_history
from tests.all_features.ledgers.feed_ledger import FeedLedger
from tests.all_features.ledgers.outcome_ledger import OutcomeLedger
from tests.all_features.profit import outcomes
from tests.all_features.profit.test_profit import beginning, first_finding
from tests.all_features.scenario import seeds_of
from tests.all_features.test_checks import changed
from tests.sizes import sized

pytestmark = pytest.mark.long

SEEDS_MAX = 3_000
RICH_SEEDS = 113, 170, 341  # these reach every state; after a change of rules the search goes on
ENDINGS = "filled", "cancelled", "unfilled", "self", "cap", "steps", "closed"
STATES = {
    *(f"{kind} decided" for kind in ("number", "choice", "average")),
    *(f"feed pending to {end}" for end in ("pending", "cancelled", "no quorum", "resolution")),
    *(f"feed decided to {end}" for end in ("final", "resolution")),
    "feed voided by different lists",
    *(f"outcome trade of {buyers} buyers" for buyers in range(3)),
    *(f"outcome order {reason}" for reason in ENDINGS),
    *(f"outcome payout for {reason}" for reason in ("pairs", "result", "void")),
    *(f"outcome ended at {ticks}" for ticks in (0, 50, 100)),
}


def seeds():
    return iter(seeds_of("outcomes", range(SEEDS_MAX)))


def test_histories_reach_every_state_and_no_check_fails():
    seen = Counter()
    for outcome in map(run_history, chain(RICH_SEEDS, seeds())):
        assert outcome.finding is None, outcome.finding.line
        seen += outcome.seen
        if seen.keys() >= STATES:
            return
    pytest.fail(f"never seen: {sorted(STATES - seen.keys())}")


def never_closes():
    return patch.object(halts, "is_trading", lambda feed, _: not feed.has_ended)


MISTAKES = {  # by their findings
    "ledger: .* the result is": changed(counting, "is_quorum", lambda _, power, __: power > 0),
    "ledger: .* the market has closed": never_closes,
    "ledger: .* beyond the .* cap": changed(Outcomes, "cap", lambda do, *given: do(*given) + 1),
    "ledger: .* should pay|rollup: it gives": partial(patch.object, OutcomeMarket, "yes_ticks", 50),
    "rollup|add_worth": changed(Outcomes, "revalued", lambda *_: ()),
    "twin|snapshot": changed(
        Feeds, "restore", lambda do, feeds, record: do(feeds, replace(record, hits=[]))
    ),
}


@pytest.mark.parametrize("expected", sized(list(MISTAKES)[:3], MISTAKES))
def test_a_mistake_in_the_rules_is_found(expected):
    findings = filter(None, (run_history(seed, MISTAKES[expected]).finding for seed in seeds()))
    assert re.search(expected, next(findings).line)


@contextmanager
def trading_until_the_payout():
    """A wrong rule, which the ledger shares."""
    keeps_orders = changed(OutcomeMarkets, "add", lambda add, *given: add(*given[:2], None))
    with never_closes(), keeps_orders(), patch.object(OutcomeLedger, "_require_open"):
        yield


@contextmanager
def settling_by_the_last_trade():
    """A wrong rule, which the ledger shares."""
    prices = {}

    def note_trades(_feeds, events):
        prices.update((one.market, one.price) for one in events if hasattr(one, "maker_fee"))

    with (
        patch.object(Feeds, "after_block", note_trades),
        patch.object(Average, "ticks", property(lambda average: prices.get(average.index, 1))),
        patch.object(FeedLedger, "_count"),
    ):
        yield


TRICKS = {
    outcomes.trade_on_the_result: (trading_until_the_payout, "profit: .* from the bookmaker"),
    outcomes.bang_the_close: (settling_by_the_last_trade, "profit: .* from the forecaster"),
    outcomes.walk_dust_orders: (changed(Allowance, "charge", lambda *_: None), "work: "),
}


@pytest.mark.parametrize("strategy", TRICKS)
def test_a_trick_pays_only_without_the_rule_that_stops_it(strategy):
    finding = beginning(first_finding(strategy, *TRICKS[strategy]).seed).finding
    assert finding is None, finding.line
