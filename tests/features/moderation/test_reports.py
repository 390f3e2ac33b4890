"""The queue of reports, and resolutions on the terms."""

import pytest

from outcry.features.marketplace.types.actions import CloseListing
from outcry.features.moderation.rules import Moderation, reports
from outcry.features.moderation.types import (
    DismissReports,
    NotReported,
    ReportListing,
    ReportRefused,
    SetShopTerms,
)
from tests.features.marketplace.rules.world import Shop

FIRST, SECOND = ReportListing(1, "fraud", "stolen"), ReportListing(2, "spam", "again")


@pytest.fixture
def world():
    """Two listings, of which the buyer has reported the first."""
    world = Shop()
    world.do(world.seller, world.offer())
    world.do(world.buyer, FIRST)
    return world


def entries(world):
    return world.exchange.context.the(Moderation).queue.entries


def test_an_owner_reports_each_revision_of_a_listing_once(world):
    assert world.refused(world.buyer, FIRST) == ReportRefused.code
    assert world.refused(world.buyer, ReportListing(3, "spam", "")) == "E361"
    world.do(world.seller, world.offer(1))
    world.do(world.buyer, FIRST)
    assert [one.revision for one in entries(world)[1].reports] == [1, 2]


@pytest.mark.parametrize("end", ["closed", "expired"])
def test_an_owner_gets_a_place_back_only_when_its_report_ends(world, monkeypatch, end):
    monkeypatch.setattr(reports, "OWNER_REPORTS_MAX", 1)
    world.do(world.operators[0], DismissReports(1))
    world.begin()
    assert world.refused(world.buyer, SECOND) == ReportRefused.code
    if end == "closed":
        world.do(world.seller, CloseListing(1))
    else:
        world.run(time_ms=entries(world)[1].reports[0].time_ms + reports.REPORT_MS)
    world.begin()
    world.do(world.buyer, SECOND)
    assert list(entries(world)) == [2]


def test_a_flood_keeps_no_listing_out_of_the_queue(world, monkeypatch):
    monkeypatch.setattr(reports, "REPORTS_MAX", 1)
    world.do(world.first, SECOND)
    assert world.refused(world.second, SECOND) == ReportRefused.code
    assert [(one.reason, one.remark) for one in entries(world)[2].reports] == [("spam", "")]


def test_a_seller_gains_nothing_by_filling_an_entry_and_having_it_dismissed(world, monkeypatch):
    monkeypatch.setattr(reports, "LISTING_REPORTS_MAX", 1)
    assert world.refused(world.first, FIRST) == ReportRefused.code
    world.do(world.operators[0], DismissReports(1))
    assert entries(world)[1].dismissed_by == [world.operators[0].address]
    world.do(world.first, FIRST)
    (report,) = entries(world)[1].reports
    assert (report.reporter, entries(world)[1].dismissed_by) == (world.first.address, [])


def test_only_operators_dismiss_and_only_what_is_reported(world):
    assert world.refused(world.seller, DismissReports(1)) == "E195"
    assert world.refused(world.operators[0], DismissReports(2)) == NotReported.code


def test_four_fifths_of_the_power_replace_the_terms(world):
    moderation = world.exchange.context.the(Moderation)
    assert world.refused(world.operators[0], SetShopTerms("é" * 6_001)) == "E196"
    for operator in world.operators:
        assert moderation.terms == ""
        world.do(operator, SetShopTerms("No ivory."))
    assert (moderation.terms, moderation.terms_revision) == ("No ivory.", 1)
