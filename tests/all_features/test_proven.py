"""The real circuit takes the blocks of proven markets, and mistakes in their rules are found."""

import re
from unittest.mock import patch

import pytest

from outcry.exchange.types.actions import CancelAll
from outcry.features.proven.rules import Proven
from outcry.features.proven.rules.pending_reports import PendingReports
from outcry.features.proven.rules.rewards import ProverRewards
from outcry.features.states.rules.netting import Netting
from outcry.features.states.rules.sequencer import Sequencer
from outcry.features.states.types.slots import Source
from tests.all_features.history import run_history
from tests.all_features.proven_blocks import CircuitBlocks
from tests.all_features.scenario import seeds_of
from tests.all_features.search import Report, run_with_circuit
from tests.all_features.test_checks import changed
from tests.sizes import sized

pytestmark = pytest.mark.long

SEEDS_MAX = 2_000


def seeds():
    return iter(seeds_of("proven", range(SEEDS_MAX)))


def test_the_real_circuit_takes_every_block_also_after_a_revert():
    report, each = Report(), seeds()
    while report.seen["proven trades"] < sized(10, 300) or not report.seen["proven reverts"]:
        report.add(run_with_circuit(next(each)))
        assert not report.findings, report.findings[0].line


def spares(reason):
    """A plant that cancels no orders for this reason."""
    return changed(Sequencer, "_remove_all", lambda do, *given: given[2] == reason or do(*given))


def keeps_deposits(undo, sequencer, slot):
    if slot.source != Source.INBOX:
        undo(sequencer, slot)


def believes_the_first(take, tally, subject, powers):
    return take(tally, subject, {next(iter(powers)): 1})


def cancels_signed_orders(follow, proven, ledger, powers):
    before = ledger.backlog.open
    follow(proven, ledger, powers)
    if ledger.backlog.open is not before:
        for account in proven.context.accounts.by_index:
            proven.context.touched.add(account)
            proven.context.engine.cancel_all(account, CancelAll(0))


def pays_for_commits_only(count, rewards, block):
    with patch.object(block, "senders", (block.senders[0], bytes(20))):
        count(rewards, block)


def first_finding(plant):
    findings = filter(None, (run_history(seed, plant).finding for seed in seeds()))
    return next(one for one in findings if one.check == "proven")


MISTAKES = {  # by their findings
    "other balances than its events": changed(Sequencer, "undo", keeps_deposits),
    "the chain has not|not the next entry|another owner|other balances|block . follows": changed(
        PendingReports, "take", believes_the_first
    ),
    "a revert has changed": changed(Proven, "_follow_blocks", cancels_signed_orders),
    "provers are not paid": changed(ProverRewards, "count", pays_for_commits_only),
}
UNPROVABLE = {  # by the circuit's guards; the last two take several histories
    "the key is the account's": spares("new key"),
    "the order has not expired": changed(
        Sequencer, "advance", lambda _, self, now_s: setattr(self.netting, "time_s", now_s)
    ),
    "the order is not behind the fence": spares("fence"),
    "a forced withdrawal takes all": changed(Netting, "separate", lambda *_: None),
}


@pytest.mark.parametrize("expected", sized(["other balances than its events"], MISTAKES))
def test_a_mistake_in_following_the_chain_is_found(expected):
    assert re.search(expected, first_finding(MISTAKES[expected]).sentence)


@pytest.mark.parametrize("guard", sized(["a forced withdrawal takes all"], UNPROVABLE))
def test_the_restated_circuit_and_the_real_one_refuse_the_same_block(guard):
    restated = first_finding(UNPROVABLE[guard])
    real = run_history(restated.seed, UNPROVABLE[guard], CircuitBlocks).finding
    assert guard in restated.sentence
    assert guard in real.sentence
    assert real.height == restated.height
