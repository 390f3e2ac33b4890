"""The actions, events, errors and query of featured places."""

from typing import Final

import msgspec

from outcry.answers.queries import Query
from outcry.answers.texts import Number
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults import ActionFault
from outcry.features.marketplace.types.actions import ShopAction
from outcry.features.marketplace.types.terms import DAY_MS, Category
from outcry.primitives.codec import Unsigned

PLACES: Final = 8  # in each category
WEEK_MS: Final = 7 * DAY_MS
BID_MS: Final = 8 * DAY_MS  # then a bid is returned; it has outlasted every place before it


class BidForPlacement(ShopAction, tag=126):
    """Bid millionths of a dollar for a featured week, in place of the listing's earlier bid.

    It reserves their worth in the stake token, which is at most `fee_max` units.
    """

    weight = 10

    listing: Unsigned
    bid: Unsigned
    fee_max: Unsigned


class CancelPlacementBid(ShopAction, tag=127):
    """Take back a bid that still waits."""

    weight = 2

    listing: Unsigned


class PlacementChanged(AccountEvent, tag=212):
    """A listing's bid is waiting, was returned or has won, or its place has ended."""

    listing: Unsigned
    change: str


class PlacementRefused(ActionFault, code="E343"):
    """A bid for a featured place is too low or too high, or its listing cannot have one."""

    advice = "see the places and bids with outcry shop featured"


class PlacementView(msgspec.Struct, frozen=True):
    """A place or a bid, until block time `until_ms`. `cost` is in millionths of a dollar."""

    listing: Number
    category: str
    cost: Number
    until_ms: Number


class PlacementAuctions(msgspec.Struct, frozen=True):
    """The featured `places`, and the `bids` that wait for one; the highest first."""

    places: list[PlacementView]
    bids: list[PlacementView]


class PlacementsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    category: Category | None = None


PLACEMENTS = Query(
    "/v1/shop/placements", "Featured places, and bids for them", PlacementAuctions, PlacementsQuery
)
