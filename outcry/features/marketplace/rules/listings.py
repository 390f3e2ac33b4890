"""Listings: their revisions, stock and end.

One that has ended stays, with its bond, until its last purchase has. So a seller cannot escape a
delisting by closing it.
"""

from collections import defaultdict
from typing import Final

from outcry.exchange.deadlines import Deadlines
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.resolutions import NoVote
from outcry.features.marketplace.rules.arbiters import Arbiters
from outcry.features.marketplace.rules.custody import ShopCustody, check_size
from outcry.features.marketplace.rules.state import PurchasedItem, ShopListing
from outcry.features.marketplace.types import terms as limits
from outcry.features.marketplace.types.actions import STOCK_ITEMS_MAX, SetListing
from outcry.features.marketplace.types.errors import (
    ListingChanged,
    ListingRefused,
    MarketplaceFull,
    UnknownListing,
)
from outcry.features.marketplace.types.events import DelistingVoted, ListingEnded, ListingSet
from outcry.features.marketplace.types.terms import DAY_MS, ListingState
from outcry.primitives.liquidity.arithmetic import PPM, ceil_div

LISTINGS_ITEMS_MAX: Final = 200_000  # one more: E370
SELLER_LISTINGS_ITEMS_MAX: Final = 5_000  # likewise
PREMIUM_MS: Final = limits.PREMIUM_DAYS_MAX * DAY_MS


class ShopListings:
    """All listings `by_number` and `by_seller`, and the numbers of each one's `open_purchases`."""

    def __init__(self, custody: ShopCustody, arbiters: Arbiters) -> None:
        self._custody, self._context, self._arbiters = custody, custody.context, arbiters
        self.listed = 0
        self.by_number: dict[int, ShopListing] = {}
        self.by_seller: defaultdict[bytes, dict[int, ShopListing]] = defaultdict(dict)
        self.open_purchases: defaultdict[int, set[int]] = defaultdict(set)
        self.expiries = Deadlines()

    def restore(self, listing: ShopListing) -> None:
        """Add a stored listing."""
        self._insert(listing)
        if listing.state != "delisted":
            self._custody.count_bond(listing.seller, self._custody.listing_bond)

    def _insert(self, listing: ShopListing) -> None:
        self.by_number[listing.number] = self.by_seller[listing.seller][listing.number] = listing
        if listing.state == "open":
            self.expiries.entries.add((listing.expires_ms, listing.number))
            self._custody.replace_files([], [listing.terms.bundle])

    def find(self, number: int, seller: Account | None = None) -> ShopListing:
        """A listing that is for sale, by this seller if one is named. Errors: `UnknownListing`."""
        found = self.by_number.get(number)
        if found is None or found.state != "open" or found.expires_ms <= self._context.time_ms:
            raise UnknownListing(f"listing {number} is not for sale; {UnknownListing.advice}")
        if seller is not None and found.seller != seller.address:
            raise UnknownListing(f"listing {number} is not yours; {UnknownListing.advice}")
        return found

    # ---- revisions ----------------------------------------------------------------------------

    def publish(self, request: ActionContext, action: SetListing) -> None:
        """Open a listing, or revise one.

        Checks: its limits and arbiters; no sale came in between; room; the bond and the fee.
        Effects: those of the fee; `ListingSet`.
        Errors: `UnknownListing`, `ListingChanged`, `MarketplaceFull`, `LeasesFull`, those of
            `_check_terms` and of `Pricing.charge`.
        """
        custody, seller, terms = self._custody, request.account, action.terms
        listing = self._revised(seller, action) if action.listing else self._new(seller, action)
        self._check_terms(seller, action)
        expires_ms = self._context.time_ms + action.days * DAY_MS
        self._charge(request, action, listing, expires_ms)
        before = listing.terms.bundle if action.listing else None
        if action.listing:
            self.expiries.entries.remove((listing.expires_ms, listing.number))
        else:
            self.listed = listing.number
            custody.change_bond(seller.address, custody.listing_bond)
        listing.terms, listing.expires_ms = terms, expires_ms
        listing.stock = [variant.stock for variant in terms.variants]
        listing.revision += 1
        listing.changes += 1
        self._insert(listing)
        custody.replace_files([before], [])
        event = ListingSet(request.source, seller.address, listing.number, listing.revision)
        self._context.engine.emit(event)

    def _revised(self, seller: Account, action: SetListing) -> ShopListing:
        listing = self.find(action.listing, seller)
        if action.changes != listing.changes:
            raise ListingChanged(
                f"stock or terms of listing {listing.number} have changed; {ListingChanged.advice}"
            )
        return listing

    def _new(self, seller: Account, action: SetListing) -> ShopListing:
        own = len(self.by_seller.get(seller.address, ()))
        if own >= SELLER_LISTINGS_ITEMS_MAX or len(self.by_number) >= LISTINGS_ITEMS_MAX:
            raise MarketplaceFull(
                f"you have {own} listings of {SELLER_LISTINGS_ITEMS_MAX}, and the network "
                f"{len(self.by_number)} of {LISTINGS_ITEMS_MAX}; close one first"
            )
        return ShopListing(self.listed + 1, seller.address, action.terms)

    def _check_terms(self, seller: Account, action: SetListing) -> None:
        """Check a revision by itself.

        Errors: `UnknownToken`, `ListingRefused`, `ArbiterRefused`.
        """
        terms = action.terms
        self._context.check_token(terms.token)
        check_size(terms.bundle, limits.PREMIUM_BUNDLE_BYTES_MAX, "the listing with its files")
        action.check_limits()
        self._context.engine.meter.look(len(terms.variants))
        least = self.price_min(terms.token)
        if min(variant.price for variant in terms.variants) < least:
            raise ListingRefused(f"a price is too low; ask {least} units of token {terms.token}")
        if seller.address in terms.arbiters:
            raise ListingRefused("you cannot arbitrate your own sales; name another arbiter")
        for address in terms.arbiters:
            self._arbiters.find(address)

    def price_min(self, token: int) -> int:
        """The least units that a variant can cost."""
        return limits.PRICE_SIZES_MIN * self._context.size_units(token)

    def _charge(
        self, request: ActionContext, action: SetListing, listing: ShopListing, expires_ms: int
    ) -> None:
        """Charge for the time of storage and of premium that was not paid before."""
        pricing, now_ms, bundle = self._custody.pricing, self._context.time_ms, action.terms.bundle
        if action.listing and bundle == listing.terms.bundle:
            stored_ms = max(0, expires_ms - listing.expires_ms)
        else:
            stored_ms = max(action.days, limits.STORAGE_DAYS_MIN) * DAY_MS
        paid_ms, added_ms = max(now_ms, listing.premium_until_ms), 0
        if action.is_premium:
            added_ms = max(0, expires_ms - paid_ms) if paid_ms > now_ms else PREMIUM_MS
        storage = self._custody.storage_cost(bundle, stored_ms)
        premium = ceil_div(pricing.table.premium_listing * added_ms, PREMIUM_MS)
        bond = 0 if action.listing else self._custody.listing_bond
        pricing.charge(
            request, {"storage": storage, "premium_listing": premium}, action.fee_max, bond
        )
        if added_ms:
            listing.premium_until_ms = paid_ms + added_ms

    def change_stock(self, item: PurchasedItem, pieces: int) -> None:
        """Add to the stock of a variant, if the listing still has it."""
        listing = self.by_number[item.listing]
        for place, variant in enumerate(listing.terms.variants):
            if variant.id == item.variant_id:
                listing.stock[place] = min(STOCK_ITEMS_MAX, listing.stock[place] + pieces)
                listing.changes += 1

    # ---- the end ------------------------------------------------------------------------------

    def vote(self, operator: bytes, number: int, source: bytes) -> bool:
        """Count a vote against a listing; whether that has delisted it.

        Effects: `DelistingVoted`; with a third of the power the bond goes to the fee account, and
            `ListingEnded`.
        Errors: `NoVote`, `UnknownListing`.
        """
        custody, inbox = self._custody, self._context.the(Inbox)
        if operator not in inbox.holders:
            raise NoVote(f"0x{operator.hex()} operates no validator of this epoch; {NoVote.advice}")
        listing = self.by_number.get(number)
        if listing is None or listing.state == "delisted":
            raise UnknownListing(f"listing {number} is gone; {UnknownListing.advice}")
        listing.votes = [one for one in inbox.holders if one == operator or one in listing.votes]
        ppm = self.delisting_ppm(listing)
        self._context.engine.emit(DelistingVoted(source, operator, number, ppm))
        if ppm < PPM // 3:
            return False
        company = self._context.accounts.fees.address
        custody.change_bond(listing.seller, -custody.listing_bond)
        custody.pay(listing.seller, company, custody.stake_token, custody.listing_bond, source)
        custody.note(listing.seller, "bond_lost", custody.stake_token, custody.listing_bond, source)
        self.end(listing, "delisted", source)
        return True

    def delisting_ppm(self, listing: ShopListing) -> int:
        """The part of the present power that has voted against a listing, rounded down."""
        inbox = self._context.the(Inbox)
        powers = inbox.powers_by_operator()
        return PPM * sum(powers.get(one, 0) for one in listing.votes) // sum(inbox.powers)

    def end(self, listing: ShopListing, state: ListingState, source: bytes) -> None:
        """Take a listing off sale. Effects: `ListingEnded`."""
        if listing.state == "open":
            self.expiries.entries.remove((listing.expires_ms, listing.number))
            self._custody.replace_files([listing.terms.bundle], [])
        listing.state = state
        self._context.engine.emit(ListingEnded(source, listing.seller, listing.number, state))
        self.tidy(listing.number)

    def tidy(self, number: int) -> None:
        """Forget an ended listing and free its bond, if its last purchase has ended."""
        if self.open_purchases.get(number):
            return
        self.open_purchases.pop(number, None)
        listing = self.by_number.get(number)
        if listing is not None and listing.state != "open":
            del self.by_number[number], self.by_seller[listing.seller][number]
            if listing.state == "closed":
                self._custody.change_bond(listing.seller, -self._custody.listing_bond)
