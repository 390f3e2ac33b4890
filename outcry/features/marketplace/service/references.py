"""Which bundles the state names, and for what."""

from heapq import heappop, heappush
from typing import Any, Final, Literal, NamedTuple

from outcry.exchange import Event
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.rules.state import Review, ShopListing, ShopPurchase
from outcry.features.marketplace.types import events
from outcry.features.marketplace.types.documents import (
    ListingDocument,
    ProfileDocument,
    ReviewDocument,
    ShopDocument,
)

FORGOTTEN_ITEMS_MAX: Final = 1_000  # purchases that have left the state; then they are looked for

Holder = tuple[Literal["listing", "purchase", "profile"], Any]
"""A listing or a purchase by its number, or a profile by its address."""

_LISTING_EVENTS: Final = {events.ListingSet, events.ListingEnded, events.PurchaseChanged}
_PURCHASE_EVENTS: Final = {events.PurchaseChanged, events.ReviewChanged}
_EVENTS: Final = {*_LISTING_EVENTS, *_PURCHASE_EVENTS, events.ProfileSet}


class Reference(NamedTuple):
    """One use of a bundle. Anybody can name any bundle, so uses of one CID can disagree.

    kind      of its document; None while it is sealed
    document  the CID that the document of a `listing` must have
    key       opens the text of a published review
    is_held   whether validators still have to store it
    """

    file: FileToLease
    author: bytes
    kind: type[ShopDocument] | None
    listing: int = 0
    document: bytes = b""
    key: bytes = b""
    is_held: bool = True


def of_listing(listing: ShopListing) -> Reference:
    """The bundle of a listing's newest revision."""
    terms = listing.terms
    fields = terms.bundle, listing.seller, ListingDocument, listing.number, terms.document
    return Reference(*fields, is_held=listing.state == "open")


def of_item(purchase: ShopPurchase) -> Reference:
    """The bundle of the revision that was bought."""
    item = purchase.item
    fields = item.bundle, purchase.seller, ListingDocument, item.listing, item.document
    return Reference(*fields, is_held=not purchase.is_archived)


def of_review(purchase: ShopPurchase, review: Review) -> tuple[Reference | None, Reference | None]:
    """The bundles of a review's text and of its answer."""
    text, kind = review.sealed.text, ReviewDocument if review.key else None
    return (
        Reference(text, purchase.author_of(review), kind, key=review.key) if text else None,
        Reference(review.answer, purchase.seller, ReviewDocument) if review.answer else None,
    )


def of_purchase(purchase: ShopPurchase) -> list[Reference]:
    """All bundles of a purchase."""
    found = [of_item(purchase)]
    if purchase.is_open:
        found.append(Reference(purchase.note, purchase.buyer, None))
    if purchase.delivery and not purchase.is_archived:
        found.append(Reference(purchase.delivery, purchase.seller, None))
    for review in purchase.reviews:
        found += filter(None, of_review(purchase, review))
    return found


def of_profile(market: Marketplace, address: bytes) -> list[Reference]:
    """The bundle of an owner's profile, if it has one."""
    profile = market.members.profile(address)
    return [Reference(profile, address, ProfileDocument)] if profile else []


class References:
    """The state's references by CID, as of each holder's last `update`."""

    def __init__(self, market: Marketplace) -> None:
        self._market = market
        self._by_holder: dict[Holder, list[Reference]] = {}
        self._by_cid: dict[bytes, dict[Reference, int]] = {}  # with the number of holders
        self._purchases: set[int] = set()
        self._archiving: list[tuple[int, int]] = []  # a heap of ended purchases by deadline

    def to(self, cid: bytes) -> list[Reference]:
        """The different references to a bundle."""
        return list(self._by_cid.get(cid, ()))

    def holders(self) -> list[Holder]:
        """Everything in the state that can name a bundle."""
        market = self._market
        found: list[Holder] = [("listing", number) for number in market.listings.by_number]
        found += [("purchase", number) for number in market.purchases.by_number]
        found += [("profile", address) for address in market.members.by_address]
        return found

    def changed(self, block: tuple[Event, ...]) -> set[Holder]:
        """The holders that a block has changed. No event tells of archived or forgotten ones."""
        found: set[Holder] = set()
        own: list[Any] = [event for event in block if type(event) in _EVENTS]
        for event in own:
            if type(event) in _LISTING_EVENTS:
                found.add(("listing", event.listing))
            if type(event) in _PURCHASE_EVENTS:
                found.add(("purchase", event.purchase))
            if type(event) is events.ProfileSet:
                found.add(("profile", event.account))
        purchases, heap = self._market.purchases.by_number, self._archiving
        while heap and (heap[0][1] not in purchases or purchases[heap[0][1]].is_archived):
            found.add(("purchase", heappop(heap)[1]))
        if len(self._purchases) > len(purchases) + FORGOTTEN_ITEMS_MAX:
            forgotten = self._purchases.difference(purchases)
            self._purchases -= forgotten
            found.update(("purchase", number) for number in forgotten)
        return found

    def update(self, holder: Holder) -> set[bytes]:
        """Read a holder from the state again; the CIDs that it named before, or names now."""
        before, now = self._by_holder.pop(holder, []), self._read(holder)
        if now:
            self._by_holder[holder] = now
        for reference in now:
            counts = self._by_cid.setdefault(reference.file.cid, {})
            counts[reference] = counts.get(reference, 0) + 1
        for reference in before:
            counts = self._by_cid[reference.file.cid]
            counts[reference] -= 1
            if not counts[reference]:
                del counts[reference]
            if not counts:
                del self._by_cid[reference.file.cid]
        return {reference.file.cid for reference in before + now}

    def _read(self, holder: Holder) -> list[Reference]:
        (kind, key), market = holder, self._market
        if kind == "profile":
            return of_profile(market, key)
        if kind == "listing":
            listing = market.listings.by_number.get(key)
            return [of_listing(listing)] if listing and listing.state != "delisted" else []
        purchase = market.purchases.by_number.get(key)
        if purchase is None:
            return []
        self._purchases.add(key)
        if not purchase.is_open and not purchase.is_archived:
            heappush(self._archiving, (purchase.deadline_ms, key))
        return of_purchase(purchase)
