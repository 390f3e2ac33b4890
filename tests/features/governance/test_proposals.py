"""Who proposes and votes, and when a proposal applies."""

import pytest

from outcry.exchange.money import conservation, daily_limits
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.types.actions import Withdraw
from outcry.exchange.types.genesis import seats_max
from outcry.exchange.types.resolutions import NoVote, Suspend
from outcry.features.governance import rules
from outcry.features.governance.types.actions import (
    AcceptProposal,
    CancelProposal,
    ProposeChanges,
    WithdrawProposal,
)
from outcry.features.governance.types.errors import InvalidChange, ProposalNotOpen, TooManyProposals
from tests.exchange.world import QUOTE, codes, restored
from tests.features.governance.world import DAY_MS, NOTICE_MS, Governed, proposal

SEATS = {"seats": 9}


@pytest.fixture
def world():
    return Governed()


def test_a_proposal_applies_with_the_first_epoch_after_four_fifths_and_the_notice(world):
    world.send(proposal(SEATS), [0])
    world.send(AcceptProposal(1), range(3))
    assert world.states() == {1: "voting"}
    world.exchange = restored(world.exchange)
    world.send(AcceptProposal(1), [3])
    world.begin(after_ms=NOTICE_MS - 1)
    world.run()
    assert (world.states(), world.value("seats")) == ({1: "scheduled"}, 32)
    world.begin()
    assert (world.states(), world.value("seats")) == ({1: "applied"}, 9)


def test_a_proposal_needs_an_operator_and_known_parameters_within_their_bounds(world):
    assert codes(world.ask(world.outsiders[0], proposal(SEATS))) == [NoVote.code]
    too_many = seats_max(world.exchange.genesis) + 1
    wrong = map(proposal, ({"seats": 3}, {"seats": too_many}, {"sofas": 9}, {"taker_fee": 500}))
    twice = ProposeChanges("Twice", 2 * proposal(SEATS).changes)
    assert codes(world.ask(world.operators[0], *wrong, twice)) == [InvalidChange.code] * 5
    assert world.states() == {}


def test_an_operator_has_one_open_proposal_and_makes_one_a_day(world):
    world.send(proposal(SEATS), [0])
    assert world.send(WithdrawProposal(1), [1, 0]) == [ProposalNotOpen.code]
    assert world.send(proposal(SEATS), [0]) == [TooManyProposals.code]
    for expected in [], [TooManyProposals.code]:
        world.begin(after_ms=DAY_MS)
        assert world.send(proposal(SEATS), [0]) == expected
    assert world.states() == {1: "withdrawn", 2: "voting"}


def test_a_proposal_expires_with_its_votes_in_time_or_with_the_seat_of_its_proposer(world):
    world.send(proposal(SEATS), [0, 3])
    world.send(AcceptProposal(1), [0])
    world.begin(holders=[one.address for one in world.operators[:3]])
    assert world.states() == {1: "voting", 2: "expired"}
    world.begin(after_ms=rules.VOTING_DAYS * conservation.DAY_MS)
    assert world.governance.record().votes == []
    assert world.send(AcceptProposal(1), [1]) == [ProposalNotOpen.code]


def test_only_a_vote_ends_an_accepted_proposal(world):
    world.schedule(SEATS)
    assert world.send(WithdrawProposal(1), [0]) == [ProposalNotOpen.code]
    world.send(CancelProposal(1))
    world.begin(after_ms=NOTICE_MS)
    assert (world.states(), world.value("seats")) == ({1: "cancelled"}, 32)


def test_the_proposal_that_was_accepted_last_wins(world):
    world.send(proposal(SEATS), [1])
    world.schedule({"seats": 5})
    world.send(AcceptProposal(1))
    world.begin(after_ms=NOTICE_MS)
    assert world.value("seats") == 9


def test_scheduled_and_ended_proposals_are_bounded(world, monkeypatch):
    monkeypatch.setattr(rules, "SCHEDULED_ITEMS_MAX", 1)
    monkeypatch.setattr(rules, "ENDED_ITEMS_MAX", 1)
    world.schedule(SEATS)
    world.send(proposal(SEATS), [1])
    assert world.send(AcceptProposal(2), [0]) == [TooManyProposals.code]
    world.send(WithdrawProposal(2), [1])
    world.begin(after_ms=NOTICE_MS)
    assert (world.states(), world.governance.remembered) == ({1: "applied"}, {1})


def test_held_withdrawals_delay_a_change_but_not_for_ever(monkeypatch):
    monkeypatch.setattr(daily_limits, "DEVELOPMENT_FLOOR_SIZES", 0)
    world = Governed()
    world.begin(after_ms=2 * conservation.DAY_MS)
    world.schedule(SEATS)
    leaver = world.outsiders[0]
    world.ask(leaver, Withdraw(QUOTE, world.balance(leaver, QUOTE)[0], leaver.address))
    world.begin(after_ms=NOTICE_MS)
    assert world.states() == {1: "scheduled"}
    world.begin(after_ms=rules.DELAY_DAYS_MAX * DAY_MS)
    assert (world.states(), world.exchange.context.the(OutflowLimits).count) == ({1: "applied"}, 1)


def test_operators_cannot_apply_a_change_while_they_pause_a_market(world):
    world.schedule(SEATS)
    assert world.send(Suspend("market", world.exchange.markets[0].symbol, 1)) == []
    world.begin(after_ms=NOTICE_MS + rules.DELAY_DAYS_MAX * DAY_MS)
    assert world.states() == {1: "scheduled"}


def test_an_outage_does_not_count_as_notice(world):
    world.schedule(SEATS)
    world.begin(after_ms=rules.OUTAGE_MS_MIN)
    world.begin(after_ms=NOTICE_MS - 1)
    assert world.states() == {1: "scheduled"}
    world.begin(after_ms=1)
    assert world.states() == {1: "applied"}
