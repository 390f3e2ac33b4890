"""The state of the marketplace, as it is used and stored. Accounts are given by their address."""

from typing import Annotated, Final

from msgspec import Meta, Struct, field

from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.types.actions import ListingTerms, SealReview
from outcry.features.marketplace.types.terms import (
    ARBITER_FEE_PPM_MAX,
    OPEN,
    STARS_MAX,
    UNSHIPPED,
    ListingKind,
    ListingState,
    PurchaseState,
    Role,
    review_commitment,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.secp256k1 import ADDRESS_BYTES
from outcry.primitives.sections import Form, joined

OptionalAddress = Annotated[bytes, Meta(max_length=ADDRESS_BYTES)]  # empty for nobody


class MutableRecord(Struct, array_like=True, forbid_unknown_fields=True, gc=False):
    """The base of state that changes in place. It forms no cycles."""


class ShopListing(MutableRecord):
    """A listing with the `stock` that is left of each variant, and operators' `votes` against it.

    `changes` counts revisions and changes of stock.
    """

    number: Unsigned
    seller: Bytes20
    terms: ListingTerms
    stock: list[Unsigned] = []
    revision: Unsigned = 0
    changes: Unsigned = 0
    expires_ms: Unsigned = 0
    premium_until_ms: Unsigned = 0
    state: ListingState = "open"
    votes: list[Bytes20] = []


class Review(MutableRecord):
    """A review. Until it is published, it has no `stars` and no `key`."""

    role: Role
    time_ms: Unsigned
    sealed: SealReview
    stars: Unsigned = 0
    key: bytes = b""
    answer: FileToLease | None = None


class PurchasedItem(Record):
    """What was bought. `variant` and `shipping` are places in the revision's `document`."""

    listing: Unsigned
    revision: Unsigned
    document: bytes
    bundle: FileToLease
    kind: ListingKind
    variant: Unsigned
    variant_id: Unsigned
    shipping: Unsigned
    quantity: Unsigned
    handling_days: Unsigned


class Dispute(MutableRecord):
    """The arbitration of a purchase.

    chosen   the arbiter whom the buyer picked
    arbiter  who has the case, at the rate `fee_ppm`
    first    who had it before; then this hearing is the last
    ruling   the refund that `ruled_by` has ruled, for a `fee` out of the escrow
    """

    chosen: OptionalAddress
    fee_ppm: Unsigned
    arbiter: OptionalAddress = b""
    first: OptionalAddress = b""
    ruling: Unsigned | None = None
    ruled_by: OptionalAddress = b""
    fee: Unsigned = 0
    appellant: OptionalAddress = b""
    deposit: Unsigned = 0


class ShopPurchase(MutableRecord):
    """A purchase. After its end, `deadline_ms` is that of reviews; then it `is_archived`.

    `offers` are the refunds with which each side would end it.
    """

    number: Unsigned
    buyer: Bytes20
    seller: Bytes20
    item: PurchasedItem
    token: Unsigned
    total: Unsigned
    dispute: Dispute
    note: FileToLease
    paid_ms: Unsigned
    changed_ms: Unsigned
    deadline_ms: Unsigned
    state: PurchaseState = "paid"
    delivery: FileToLease | None = None
    offers: dict[Role, Unsigned | None] = {}
    refunded: Unsigned = 0
    proceeds: Unsigned = 0
    commission: Unsigned = 0
    is_reviewable: bool = True
    is_archived: bool = False
    reviews: list[Review] = []

    @property
    def is_open(self) -> bool:
        return self.state in OPEN

    @property
    def held(self) -> int:
        """The units of its price that are in escrow."""
        return self.total - self.refunded if self.is_open else 0

    @property
    def appeal_deposit(self) -> int:
        """The most that an arbiter could charge for it."""
        return self.held * ARBITER_FEE_PPM_MAX // PPM

    @property
    def half_refund(self) -> int:
        """The refund with which each side gets half of the escrow, and the buyer an odd unit."""
        return self.total - self.held // 2

    def parties(self) -> dict[bytes, Role]:
        """The roles by address. An arbiter has one only with the case."""
        found: dict[bytes, Role] = {self.buyer: "buyer", self.seller: "seller"}
        if self.dispute.arbiter:
            found[self.dispute.arbiter] = "arbiter"
        return found

    def has_turn(self, role: Role) -> bool:
        """Whether a role has something to lose by letting the deadline pass."""
        if self.state in UNSHIPPED:
            return role == "seller"
        if self.state == "ruled" and (ruling := self.dispute.ruling) is not None:
            return {"buyer": ruling < self.total, "seller": ruling > self.refunded}.get(role, False)
        return (self.state, role) in (("shipped", "buyer"), ("disputed", "arbiter"))

    def shares(self) -> dict[bytes, int]:
        """Who gets how much of its escrow if the network ends now."""
        if self.state in UNSHIPPED:
            to_seller = 0
        else:
            to_seller = self.held if self.state == "shipped" else self.held // 2
        found = {self.buyer: self.held - to_seller, self.seller: to_seller}
        if self.dispute.deposit:
            found[self.dispute.appellant] += self.dispute.deposit
        return found

    def files(self) -> list[FileToLease]:
        """The files that validators store for it."""
        found = [self.note] if self.is_open else []
        if not self.is_archived:
            found += filter(None, (self.item.bundle, self.delivery))
        for review in self.reviews:
            found += filter(None, (review.sealed.text, review.answer))
        return found

    def review_by(self, role: Role) -> Review | None:
        """The review that a side has written."""
        return next((review for review in self.reviews if review.role == role), None)

    def author_of(self, review: Review) -> bytes:
        """The address of a review's author."""
        return self.buyer if review.role == "buyer" else self.seller

    def stars_of(self, review: Review, network: bytes, key: bytes) -> int:
        """The stars that a review has committed to; 0 for a wrong key."""
        for stars in range(1, STARS_MAX + 1):
            found = review_commitment(network, self.number, self.author_of(review), stars, key)
            if found == review.sealed.commitment:
                return stars
        return 0

    def due_reviews(self) -> list[Review]:
        """The sealed reviews that the other side can no longer react to."""
        is_due = self.is_archived or len(self.reviews) > 1
        return [review for review in self.reviews if is_due and not review.stars]


class Arbiter(MutableRecord):
    """A registered arbiter. One that is not active stays until its last case has ended."""

    address: Bytes20
    bond: Unsigned = 0
    fee_ppm: Unsigned = 0
    languages: list[str] = []
    is_active: bool = True


class Reputation(MutableRecord):
    """An owner's record in one role. Commission and weights are in millionths of a dollar.

    `partners` has each owner's commission with this one, and the stars of its newest review.
    """

    partners: dict[Bytes20, tuple[int, Unsigned]] = {}
    commission: int = 0
    weight: int = 0
    weighted_stars: int = 0
    reviews: Unsigned = 0
    disputes_lost: Unsigned = 0


class ShopMember(MutableRecord):
    """An owner that has used the marketplace. `rulings` and `missed` count its cases as arbiter,
    and `forgotten` its purchases and sales that had to make room."""

    address: Bytes20
    since_ms: Unsigned
    profile: FileToLease | None = None
    as_seller: Reputation = field(default_factory=Reputation)
    as_buyer: Reputation = field(default_factory=Reputation)
    rulings: Unsigned = 0
    missed: Unsigned = 0
    forgotten: Unsigned = 0

    def reputation(self, role: Role) -> Reputation:
        """Its record as seller or as buyer."""
        return self.as_seller if role == "seller" else self.as_buyer


class MarketplaceRecord(Record):
    """The stored `Marketplace`. `listed` and `purchased` are the highest numbers so far.

    `raises` and `free_ms` are those of `Arbiters`.
    """

    height: Unsigned
    grace_until_ms: Unsigned
    listed: Unsigned
    purchased: Unsigned
    members: list[ShopMember]
    arbiters: list[Arbiter]
    listings: list[ShopListing]
    purchases: list[ShopPurchase]
    raises: dict[Bytes20, list[tuple[Unsigned, Unsigned]]]
    free_ms: list[tuple[Bytes20, Unsigned]]


MARKETPLACE: Final = Form(
    "marketplace",
    2,
    MarketplaceRecord,
    older={1: joined(MarketplaceRecord, "marketplace", "shop_safeguards")},
)
