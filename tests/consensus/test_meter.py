"""What operators are told of each validator's votes: by who holds a place, not by the place."""

import pytest

from outcry.consensus.certificate import QuorumCertificate, VoteSignature
from outcry.consensus.committee import Committee
from outcry.consensus.replica.meter import Meter
from outcry.primitives.validator_set import Member, ValidatorSet
from tests.consensus.world import NETWORK


def committee(epoch, holders):
    """A committee with these operators on places 0, 1, ...; None leaves one vacant."""
    members = [
        Member(bytes([who]) * 20, place, bytes([who]) * 32, 1, 0, b"")
        for place, who in enumerate(holders)
        if who is not None
    ]
    return Committee.of(NETWORK, ValidatorSet(epoch, members))


@pytest.fixture
def meter():
    made = Meter(committee(1, [1, None, 3]))
    for round_ in range(1, 31):
        made.certified(QuorumCertificate(1, round_, b"", [VoteSignature(0, b"")]), round_)
    return made


def test_a_vacant_place_misses_nothing(meter):
    told = meter.statistics()
    assert told.missed_votes.keys() == told.rounds_behind.keys() == {"0", "2"}
    assert told.missed_votes["0"] == 0 < told.missed_votes["2"]


def test_what_was_missed_goes_with_the_validator_and_not_with_its_place(meter):
    before = meter.statistics().missed_votes["2"]
    meter.start_epoch(committee(2, [1, 3, 4]))
    assert meter.statistics().missed_votes == {"0": 0, "1": before, "2": 0}
