"""Featured places: a second-price auction for each one, as soon as it is free.

The highest bid of a category wins, among equal ones the oldest. It pays the highest bid that gets
no place, or else the least price. If a listing ends or changes its category, its bid is returned,
and its place is lost without a refund: or a seller could block places at no cost.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.events import NO_SOURCE, Event
from outcry.features.marketplace.rules.feature import Marketplace
from outcry.features.marketplace.rules.state import ShopListing
from outcry.features.marketplace.types.events import ListingEnded, ListingSet
from outcry.features.marketplace.types.featured import (
    BID_MS,
    PLACES,
    WEEK_MS,
    BidForPlacement,
    CancelPlacementBid,
    PlacementChanged,
    PlacementRefused,
)
from outcry.features.marketplace.types.terms import Category
from outcry.features.pricing.rules import Pricing
from outcry.features.pricing.types.terms import dollars
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.liquidity.arithmetic import ceil_div
from outcry.primitives.sections import Form

BIDS_ITEMS_MAX: Final = 16  # that wait in a category; a higher one returns the lowest


class Placement(Record):
    """A bid that reserves `units` for its `cost`, or a place that has paid them."""

    listing: Unsigned
    seller: Bytes20
    category: Category
    cost: Unsigned
    units: Unsigned
    until_ms: Unsigned


class PlacementsRecord(Record):
    """The stored state of `Placements`."""

    due_ms: int
    places: list[Placement]
    bids: list[Placement]


class Placements(StakedFeature):
    """The featured `places` and the `bids` for them, by listing, the oldest first."""

    actions = (BidForPlacement, CancelPlacementBid)
    exits = (CancelPlacementBid,)
    needs = ("marketplace",)
    form = Form("placements", 1, PlacementsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._listings, self._pricing = context.the(Marketplace).listings, context.the(Pricing)
        self.places: dict[int, Placement] = {}
        self.bids: dict[int, Placement] = {}
        self._due_ms = NEVER

    def featured(self, category: str | None) -> list[int]:
        """The featured listings of one category or of all, the dearest first."""
        return [place.listing for place in self.ranked(self.places.values(), category)]

    def ranked(self, found: Iterable[Placement], category: str | None) -> list[Placement]:
        """Those places or bids that are in force in one category or in any, the highest first."""
        chosen = (one for one in found if category in (None, one.category) and self._holds(one))
        return sorted(chosen, key=lambda one: -one.cost)

    def _holds(self, placement: Placement) -> bool:
        listing = self._listings.by_number.get(placement.listing)
        return (
            listing is not None
            and (listing.state, listing.terms.category) == ("open", placement.category)
            and self.context.time_ms < min(placement.until_ms, listing.expires_ms)
        )

    # ---- bids ---------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Make or cancel a bid for a listing of the account.

        Effects: `PlacementChanged`; `ServicePaid` if a place is free.
        Errors: `UnknownListing`, `PlacementRefused`, those of `Pricing.check`.
        """
        action = request.action
        assert isinstance(action, BidForPlacement | CancelPlacementBid)
        listing = self._listings.find(action.listing, request.account)
        if isinstance(action, BidForPlacement):
            self._bid(request, action, listing)
        elif listing.number in self.bids:
            self._end_bid(self.bids[listing.number], "returned", request.source)
        else:
            raise PlacementRefused(f"no bid of this listing waits; {PlacementRefused.advice}")

    def _bid(self, request: ActionContext, action: BidForPlacement, listing: ShopListing) -> None:
        pricing, category, source = self._pricing, listing.terms.category, request.source
        units = pricing.units(action.bid)
        until_ms = min(self.context.time_ms + BID_MS, listing.expires_ms - WEEK_MS + 1)
        earlier = self.bids.get(listing.number)
        self.context.engine.meter.look(len(self.bids))
        rivals = [one for one in self.ranked(self.bids.values(), category) if one is not earlier]
        outbid = rivals[BIDS_ITEMS_MAX - 1 :]
        self._check(action.bid, listing, outbid)
        pricing.check(request.account, units, action.fee_max, -earlier.units if earlier else 0)
        for old in filter(None, (earlier, *outbid)):
            self._end_bid(old, "returned", source)
        bid = Placement(listing.number, listing.seller, category, action.bid, units, until_ms)
        self.context.money.reserve(request.account, pricing.token, units)
        self.bids[listing.number] = bid
        self._emit(bid, "waiting", source)
        self._award(category, source)
        self._due_ms = min(self._due_ms, until_ms, self.context.time_ms + WEEK_MS)

    def _check(self, bid: int, listing: ShopListing, outbid: Sequence[Placement]) -> None:
        """Check a bid's amount and listing. Errors: `PlacementRefused`."""
        least, most = self._pricing.table.featured_min, self._pricing.table.featured_max
        if not least <= bid <= most:
            raise PlacementRefused(
                f"the bid is out of range; bid {dollars(least)} to {dollars(most)} dollars"
            )
        if outbid and bid <= outbid[0].cost:
            raise PlacementRefused(
                f"{BIDS_ITEMS_MAX} bids of {dollars(outbid[0].cost)} dollars or more wait in this "
                "category; bid more, or later"
            )
        if listing.expires_ms < self.context.time_ms + WEEK_MS:
            raise PlacementRefused("the listing ends within a week; renew it first")

    def _end_bid(self, bid: Placement, change: str, source: bytes) -> None:
        del self.bids[bid.listing]
        seller = self.context.accounts.known(bid.seller)
        self.context.money.release(seller, self._pricing.token, bid.units)
        self._emit(bid, change, source)

    def _emit(self, placement: Placement, change: str, source: bytes) -> None:
        event = PlacementChanged(source, placement.seller, placement.listing, change)
        self.context.engine.emit(event)

    def _award(self, category: Category, source: bytes) -> None:
        """Sell the free places of a category. A listing has one place at a time."""
        free = PLACES - sum(place.category == category for place in self.places.values())
        waiting = (bid for bid in self.bids.values() if bid.listing not in self.places)
        bids, until_ms = self.ranked(waiting, category), self.context.time_ms + WEEK_MS
        price = bids[free].cost if len(bids) > free else self._pricing.table.featured_min
        for bid in bids[:free]:
            cost = min(price, bid.cost)  # the lowest bid may have been raised since
            units = ceil_div(bid.units * cost, bid.cost)
            self._end_bid(bid, "won", source)
            self._pricing.pay(self.context.accounts.known(bid.seller), "featured", units, source)
            self.places[bid.listing] = replace(bid, cost=cost, units=units, until_ms=until_ms)

    # ---- blocks -------------------------------------------------------------------------------

    def due_ms(self) -> int:
        return self._due_ms

    def begin_block(self) -> None:
        """End the places and bids that are over, and sell what has become free."""
        if self.context.time_ms < self._due_ms:
            return
        for place in [one for one in self.places.values() if not self._holds(one)]:
            self._emit(self.places.pop(place.listing), "ended", NO_SOURCE)
        for bid in [one for one in self.bids.values() if not self._holds(one)]:
            self._end_bid(bid, "returned", NO_SOURCE)
        for category in sorted({bid.category for bid in self.bids.values()}):
            self._award(category, NO_SOURCE)
        ends = (one.until_ms for one in (*self.places.values(), *self.bids.values()))
        self._due_ms = min(ends, default=NEVER)

    def after_block(self, events: Sequence[Event]) -> None:
        """Ask for a block if a listing with a place or a bid has changed."""
        for event in events if self.places else ():
            if (type(event) is ListingEnded or type(event) is ListingSet) and (
                event.listing in self.places or event.listing in self.bids
            ):
                self._due_ms = NOW

    def leave(self, account: Account, source: bytes) -> None:
        self.context.engine.meter.look(len(self.bids))
        for bid in [one for one in self.bids.values() if one.seller == account.address]:
            self._end_bid(bid, "returned", source)

    def bonds(self) -> Counter[tuple[Account, int]]:
        found: Counter[tuple[Account, int]] = Counter()
        for bid in self.bids.values():
            found[self.context.accounts.known(bid.seller), self._pricing.token] += bid.units
        return found

    def record(self) -> PlacementsRecord:
        return PlacementsRecord(self._due_ms, [*self.places.values()], [*self.bids.values()])

    def restore(self, record: PlacementsRecord) -> None:
        self._due_ms = record.due_ms
        self.places = {place.listing: place for place in record.places}
        self.bids = {bid.listing: bid for bid in record.bids}
