"""Generators for reports and terms, and validators' declines of leases. None moves money."""

from outcry.exchange.types.actions import Action
from outcry.features.moderation import types
from outcry.features.moderation.rules import Moderation
from tests.all_features.actions import generates
from tests.all_features.generators.shop_actions import any_listing
from tests.all_features.values import Draw


@generates(types.ReportListing, "shop", 0.3)
def _report(draw: Draw) -> Action:
    return types.ReportListing(any_listing(draw).number, "fraud", draw.one("", "\u202e<b>"))


@generates(types.DismissReports, "shop", 0.2, "validators")
def _dismiss(draw: Draw) -> Action:
    found = draw.exchange.context.get(Moderation)
    reported = list(found.queue.entries) if found else []
    return types.DismissReports(draw.one(*reported)) if reported else _report(draw)


@generates(types.SetShopTerms, "shop", 0.1, "validators")
def _set_terms(draw: Draw) -> Action:
    return types.SetShopTerms(draw.one("No ivory.", "No weapons."))


def declines(draw: Draw, places: list[int]) -> tuple[tuple[int, types.DeclineReport], ...]:
    """Now and then a report that declines some leases, and withdraws from others."""
    leases = draw.exchange.leases
    if not leases or not leases.context.get(Moderation) or not places or not draw.chance(0.1):
        return ()
    declined, withdrawn = (draw.sample([0, *sorted(leases.by_number)], 2) for _ in range(2))
    return ((draw.one(*places), types.DeclineReport(declined, withdrawn)),)
