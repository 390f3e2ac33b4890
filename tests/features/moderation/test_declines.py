"""What validators may decline, and who is challenged for the marketplace's leases."""

from dataclasses import replace

import pytest

from outcry.exchange.protocol import decode_report
from outcry.features.leases.types import FileToLease
from outcry.features.moderation.rules import declines
from outcry.features.moderation.types import REPORTED_LEASES_MAX, DeclineReport
from outcry.node.validators.challenges import Answer
from outcry.primitives import codec
from tests.consensus.participation.registry import operator
from tests.exchange.lease_world import LeaseWorld, file
from tests.node.files.keeping_world import pieces_of, root_of
from tests.node.validators.test_challenges import block, drawn

CONTENT = b"note"


class Holding(LeaseWorld):
    reports = ()

    def carry_out(self, block):
        reports, self.reports = self.reports, ()
        return super().carry_out(replace(block, reports=reports))

    def hold(self, count, size=4):
        for _ in range(count):
            held = FileToLease(file(len(self.leases)), size, root_of(CONTENT))
            self.leases.hold(self.exchange.accounts.fees, held)
        self.leases.give_keys(bytes(32))

    def tell(self, declined=(), withdrawn=()):
        """Have the first validator report; the leases that are declined then."""
        self.reports = ((0, DeclineReport(list(declined), list(withdrawn))),)
        self.run()
        return [number for number in self.leases.by_number if self.leases.decliners(number)]


@pytest.fixture
def world(monkeypatch):
    monkeypatch.setattr(declines, "DECLINED_FILES_MIN", 2)
    world = Holding()
    monkeypatch.setattr(world.exchange, "audit", lambda: None)  # no listing needs these files
    return world


def test_a_validator_declines_a_tenth_of_its_share_also_when_that_shrinks(world):
    world.hold(100)
    assert world.tell([1, 1, *range(40)]) == [1, 2, 3, 4, 5, 6, 7]  # three of four store each
    for lease in [world.leases.at(0), *world.leases.all()[51:]]:
        world.leases.release(lease.file)
    world.begin()
    assert world.tell() == [2, 3, 4]


def test_a_validator_can_decline_one_large_file_but_not_all(world):
    world.hold(3, size=2**30)
    assert world.tell([1, 2, 3]) == [1]


def test_a_decline_can_be_withdrawn_in_a_later_epoch(world):
    world.hold(3)
    assert world.tell([1, 2]) == world.tell([3], withdrawn=[1]) == [1, 2]
    world.begin()
    assert world.tell([3], withdrawn=[1]) == [2, 3]


def test_the_longest_report_fits_a_link():
    report = DeclineReport(*[[2**62] * REPORTED_LEASES_MAX] * 2)
    assert decode_report(codec.encode(report)) == report


def asked(world):
    return {question.place for question in drawn(world.leases).questions}


def test_a_decliner_is_not_asked_and_its_successor_only_after_a_whole_epoch(world):
    world.hold(1)
    decliner, *others = asked(world)
    world.leases.decline(1, operator(decliner), world.leases.epoch)
    for _ in range(2):
        assert asked(world) == set(others)
        world.begin()
    assert len(asked(world) - {decliner}) == 3


def test_nobody_is_asked_for_what_all_have_declined(world):
    world.hold(1)
    for place in range(5):
        world.leases.decline(1, operator(place), 0)
    assert asked(world) == set()


@pytest.mark.parametrize(("then", "is_blamed"), [("ends", False), ("declines", True)])
def test_the_end_of_a_lease_excuses_a_miss_and_a_late_decline_does_not(world, then, is_blamed):
    world.hold(1)
    challenges = drawn(world.leases)
    idle, proof = challenges.questions[0].place, pieces_of(CONTENT).proof(0)
    for number, question in list(enumerate(challenges.questions))[1:]:
        challenges.take(question.place, codec.encode(Answer(number, CONTENT, proof)))
    if then == "ends":
        world.leases.release(world.leases.at(0).file)
    else:
        world.leases.decline(1, operator(idle), world.leases.epoch)
    shown = challenges.see(block(9, 3_000), world.leases)
    assert shown.asked & ~shown.answered == is_blamed << idle


def test_a_large_file_is_asked_for_among_many_small_ones():
    world = Holding()
    world.hold(300)
    world.hold(1, size=2**20)
    draws = [drawn(world.leases, bytes([seed]) * 32).questions for seed in range(4)]
    assert {one.size for found in draws for one in found} == {4, 2**20}
