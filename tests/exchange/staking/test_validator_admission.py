"""Operators admit candidates for the validator set, and decide whether that is required."""

import pytest

from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.types.resolutions import MotionRefused, NoVote
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.types.actions import Join, Leave
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from tests.exchange.staking.staking_world import OPERATORS, STAKE_MIN, StakingWorld, make_keys
from tests.exchange.world import codes, restored


class Admitting(StakingWorld):
    """Four operators of equal power, and the candidates `eve` and `fay`."""

    def __init__(self, **changes):
        super().__init__(**changes)
        self.eve, self.fay = self.join(0), self.join(1)

    def join(self, number):
        trader = self.outsiders[number]
        assert not codes(self.ask(trader, Join(make_keys(10 + number, trader), STAKE_MIN)))
        return trader.address

    def vote(self, motion, operators=range(3)):
        for number in operators:
            assert not codes(self.ask(self.operators[number], motion))

    def waiting(self):
        admission = self.exchange.context.the(ValidatorAdmission)
        return set(filter(admission.is_awaited_by, self.exchange.staking.registry.operators()))

    def motions(self):
        return [one.motion for one in self.exchange.context.the(Resolutions).support()]


@pytest.fixture
def world():
    return Admitting(admission=True)


def test_admission_takes_more_than_two_thirds_of_the_power(world):
    world.begin(powers=[2, 2, 1, 1])
    world.vote(AdmitValidator(world.eve), [0, 1])
    assert world.waiting() == {world.eve, world.fay}
    world.begin(powers=[34, 33, 17, 16])
    world.vote(AdmitValidator(world.eve), [0])
    assert world.waiting() == {world.fay}


def test_only_an_admitted_candidate_is_elected(world):
    world.vote(AdmitValidator(world.eve))
    world.begin()
    assert {one.operator for one in world.exchange.roster()} == {*OPERATORS, world.eve}


def test_an_operator_votes_for_several_candidates_at_a_time(world):
    for number in range(3):
        world.vote(AdmitValidator(world.eve), [number])
        world.vote(AdmitValidator(world.fay), [number])
    assert (world.waiting(), world.motions()) == (set(), [])


def test_four_fifths_of_the_power_end_the_requirement(world):
    world.vote(AdmitValidator(world.eve), [0])
    world.vote(SetAdmission(is_required=False))
    assert world.waiting() == {world.eve, world.fay}
    world.vote(SetAdmission(is_required=False), [3])
    assert (world.waiting(), world.motions()) == (set(), [])


def test_a_jailed_member_needs_no_admission_to_return():
    world = Admitting()
    world.begin(holders=[*OPERATORS, world.eve])
    world.begin(jailed=(world.eve,))
    world.vote(SetAdmission(is_required=True), range(4))
    assert world.waiting() == {world.fay}


def test_admissions_and_votes_end_with_the_registration(world):
    world.vote(AdmitValidator(world.eve))
    world.vote(AdmitValidator(world.fay), [0])
    for trader in world.outsiders[:2]:
        world.ask(trader, Leave())
    world.begin()
    world.join(0)
    assert (world.waiting(), world.motions()) == ({world.eve}, [])


@pytest.mark.parametrize(
    "motion",
    [AdmitValidator(bytes(20)), AdmitValidator(OPERATORS[1]), SetAdmission(is_required=True)],
)
def test_a_motion_that_would_change_nothing_is_refused(world, motion):
    assert codes(world.ask(world.operators[0], motion)) == [MotionRefused.code]


def test_a_candidate_has_no_vote(world):
    assert codes(world.ask(world.outsiders[0], AdmitValidator(world.eve))) == [NoVote.code]


def test_a_snapshot_keeps_the_requirement_the_admissions_and_the_votes():
    world = Admitting()
    world.vote(SetAdmission(is_required=True), range(4))
    world.vote(AdmitValidator(world.eve))
    world.vote(AdmitValidator(world.fay), [0, 1])
    world.vote(SetAdmission(is_required=False), [0])
    world.exchange = restored(world.exchange)
    assert world.waiting() == {world.fay}
    world.vote(AdmitValidator(world.fay), [2])
    assert (world.waiting(), world.motions()) == (set(), [SetAdmission(is_required=False)])
