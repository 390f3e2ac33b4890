"""Issuers, showings and claims in the state machine."""

from datetime import date

import pytest
from msgspec.structs import replace

from outcry.exchange.types.resolutions import MotionRefused
from outcry.features.credentials.rules import Credentials, feature
from outcry.features.credentials.types.actions import (
    CALENDAR_DAYS_MAX,
    AdmitIssuer,
    Claim,
    RemoveIssuer,
)
from outcry.features.credentials.types.errors import ShowingRefused, ShowingsFull, UnknownIssuer
from outcry.features.credentials.types.reports import ShowingReport
from outcry.features.credentials.types.requirements import ClaimRequirement
from tests.exchange.world import BASE, codes, restored
from tests.features.credentials.world import ISSUER, IssuerWorld


@pytest.fixture
def world():
    return IssuerWorld()


@pytest.mark.parametrize(
    ("verdicts", "state"),
    [
        ("valid valid", "waiting"),
        ("valid invalid valid valid", "accepted"),
        ("valid valid unchecked unchecked", "waiting"),
        ("invalid missing valid valid", "refused"),
    ],
)
def test_a_claim_takes_more_than_two_thirds(world, verdicts, state):
    world.show(world.alice)
    for _ in range(2):
        assert world.judge(world.alice, *verdicts.split()) == state
    assert bool(world.claims(world.alice)) == (state == "accepted")


def test_exactly_two_thirds_are_not_enough(world):
    world.show(world.alice)
    assert (
        world.credentials.waiting()[1].after(b"a", "valid", {b"a": 2, b"b": 1}).state == "waiting"
    )


def test_validators_that_could_not_check_can_do_so_later(world):
    world.show(world.alice)
    world.judge(world.alice, *["unchecked"] * 4)
    assert world.judge(world.alice, *["valid"] * 3) == "accepted"


def test_reports_on_a_replaced_showing_do_not_count_for_the_new_one(world):
    world.show(world.alice)
    world.show(world.alice, age=65)
    world.report(*[ShowingReport(1, "valid")] * 4)
    assert world.claims(world.alice) == []


def test_only_a_showing_that_is_taken_costs_the_fee(world):
    before = world.balance(world.alice, BASE)
    assert codes(world.show(world.alice, issuer=2)) == [UnknownIssuer.code]
    assert codes(world.show(world.alice, country="FR")) == [ShowingRefused.code]
    assert codes(world.show(world.alice, day=CALENDAR_DAYS_MAX)) == [ShowingRefused.code]
    assert codes(world.show(world.alice, fee_max=0)) == ["E340"]
    assert world.balance(world.alice, BASE) == before
    world.show(world.alice)
    assert world.balance(world.alice, BASE) < before


def test_an_expired_showing_makes_room_and_becomes_no_claim(world, monkeypatch):
    monkeypatch.setattr(feature, "SHOWINGS_ITEMS_MAX", 1)
    world.show(world.alice)
    assert codes(world.show(world.bob)) == [ShowingsFull.code]
    world.move_to(world.exchange.time_ms + feature.SHOWING_MS_MAX)
    assert world.judge(world.alice, *["valid"] * 4) != "accepted"
    assert codes(world.show(world.bob)) == []


def test_all_claims_of_a_month_end_together():
    ends = [Claim(1, 0, None, day).last_date for day in range(3 * 365)]
    assert set(ends[:31]) == {date(1970, 2, 28)}
    assert len(set(ends)) == 36


def test_a_claim_expires(world):
    world.grant(world.alice)
    (claim,) = world.claims(world.alice)
    world.move_to(claim.until_ms - 1)
    assert world.claims(world.alice)
    world.move_to(claim.until_ms)
    assert not world.claims(world.alice)


def test_a_claim_has_to_meet_every_term():
    claim, required = Claim(1, 18, "DE", 0), ClaimRequirement(18, ["AT", "DE"], [1])
    assert claim.meets(required)
    for change in ({"age": 17}, {"country": None}, {"country": "FR"}, {"issuer": 2}):
        assert not replace(claim, **change).meets(required)


def test_an_owner_keeps_few_claims(world):
    for age in (1, 2, 3, 4, 5, 5):
        world.grant(world.alice, age=age)
    assert [claim.age for claim in world.claims(world.alice)] == [2, 3, 4, 5]


def test_the_removal_of_an_issuer_ends_its_claims_and_showings_for_good(world):
    world.grant(world.alice)
    world.show(world.bob)
    world.vote(RemoveIssuer(1), range(3))
    assert world.claims(world.alice)
    world.vote(RemoveIssuer(1), [3])
    world.vote(AdmitIssuer(ISSUER))
    assert world.credentials.issuers == {2: ISSUER}
    assert (world.claims(world.alice), world.credentials.waiting()) == ([], {})


def test_no_two_issuers_have_one_name_or_key(world):
    for change in ({"name": "Other"}, {"key": ISSUER.key[::-1]}):
        motion = AdmitIssuer(replace(ISSUER, **change))
        assert codes(world.vote(motion, [0])) == [MotionRefused.code]


def test_a_snapshot_has_claims_reports_and_votes(world):
    world.grant(world.alice)
    world.show(world.bob)
    world.judge(world.bob, "valid")
    world.vote(RemoveIssuer(1), [0])
    twin = restored(world.exchange).context.the(Credentials)
    assert twin.record() == world.credentials.record()
    assert twin.waiting() == world.credentials.waiting()
