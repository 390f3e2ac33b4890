"""Generators for issuers, showings and restrictions, and the validators' reports on showings."""

from typing import get_args

from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.types.actions import Action
from outcry.features.amm.types.actions import OpenMarketWithPoolFee
from outcry.features.credentials.rules import Credentials
from outcry.features.credentials.types import actions
from outcry.features.credentials.types.reports import ShowingReport, ShowingVerdict
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.listings.types import OpenMarket
from outcry.features.rooms.types import SetRoom
from outcry.primitives.ipfs.cid import CID_BYTES
from tests.all_features.actions import ACTIONS, generates
from tests.all_features.values import Draw


def _issuer(draw: Draw) -> int:
    credentials = draw.exchange.context.get(Credentials)
    return draw.one(*credentials.issuers) if credentials and credentials.issuers else 1


def _requirement(draw: Draw) -> ClaimRequirement:
    return ClaimRequirement(draw.one(0, 18), draw.one([], ["DE"]), draw.one([], [], [1]))


@generates(actions.AdmitIssuer, "people", 0.5, "validators")
def _admit(draw: Draw) -> Action:
    name = draw.one("A", "B", "C")
    return actions.AdmitIssuer(actions.Issuer(name, ["DE"], name.encode() * actions.KEY_BYTES))


@generates(actions.RemoveIssuer, "people", 0.2, "validators")
def _remove(draw: Draw) -> Action:
    return actions.RemoveIssuer(_issuer(draw))


@generates(actions.ShowCredential, "people")
def _show(draw: Draw) -> Action:
    day = min(draw.exchange.time_ms // DAY_MS, actions.CALENDAR_DAYS_MAX)
    claim = actions.Claim(_issuer(draw), draw.one(0, 18, 21), draw.one(None, "DE", "DE", "FR"), day)
    return actions.ShowCredential(claim, bytes(CID_BYTES), draw.one(0, 10**12, 10**12))


@generates(actions.OpenRestrictedMarket, "people", 0.3, "owner")
def _open_market(draw: Draw) -> Action:
    opening = ACTIONS[draw.one(OpenMarket, OpenMarketWithPoolFee)].generate(draw)
    return actions.OpenRestrictedMarket(opening, _requirement(draw))


@generates(actions.OpenRestrictedRoom, "people", 0.5, "owner")
def _open_room(draw: Draw) -> Action:
    return actions.OpenRestrictedRoom(ACTIONS[SetRoom].generate(draw), _requirement(draw))


def showing_reports(draw: Draw, places: list[int]) -> tuple[tuple[int, ShowingReport], ...]:
    """Now and then the reports on a showing, most of which find it valid."""
    credentials = draw.exchange.context.get(Credentials)
    if credentials is None or not credentials.waiting() or draw.chance(0.5):
        return ()
    number, odd = draw.one(*sorted(credentials.waiting())), draw.one(*get_args(ShowingVerdict))
    return tuple((at, ShowingReport(number, odd if draw.chance(0.2) else "valid")) for at in places)
