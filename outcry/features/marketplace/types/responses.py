"""The responses about the marketplace. Amounts are in units, times are block times."""

from typing import Annotated

from msgspec import Struct

from outcry.answers.texts import Cid, Hex20, Hex32, Number, one_of
from outcry.features.credentials.types.requirements import ClaimRequirementView
from outcry.features.marketplace.types.terms import ListingKind, ListingState, PurchaseState, Role


class ShopView(Struct, frozen=True):
    """The marketplace's open `listings` by category, and its bonds in the stake token.

    A file above 32 KiB pays for `storage_factor` times its size, up to 1 GiB.
    """

    listings: dict[str, Number]
    listing_bond: Number
    arbiter_bond_min: Number
    commission_ppm: Number
    prices_min: dict[str, Number]
    storage_factor: Number


class ReputationView(Struct, frozen=True):
    """An owner's record in one role. `score` is in hundredths of a star; null without a review that
    counts. `partners` are the owners whose purchases with it paid `commission_cents` together."""

    score: Number | None
    reviews: Number
    partners: Number
    commission_cents: Number
    disputes_lost: Number


class ShopMemberView(Struct, frozen=True):
    """An owner that has used the marketplace since `since_ms`. `profile` is the CID of a bundle."""

    address: Hex20
    name: str
    since_ms: Number | None
    profile: Cid | None
    as_seller: ReputationView
    as_buyer: ReputationView


class ArbiterView(Struct, frozen=True):
    """An arbiter with its open `cases`, its `rulings`, and the deadlines that it has `missed`.

    If it has retired and has no cases, its bond becomes free at block time `free_ms`.
    """

    address: Hex20
    name: str
    bond: Number
    fee_ppm: Number
    languages: list[str]
    is_active: bool
    cases: Number
    rulings: Number
    missed: Number
    free_ms: Number | None = None


class ArbiterList(Struct, frozen=True):
    """All arbiters, the largest bond first."""

    arbiters: list[ArbiterView]


class ListingCard(Struct, frozen=True):
    """A search result with its lowest `price`. If it `has_thumbnail`, that is file 0 of `bundle`.

    If it `is_featured`, the seller has paid for its place.
    """

    number: Number
    title: str
    handle: str
    kind: Annotated[str, one_of(ListingKind)]
    category: str
    token: str
    price: Number
    stock: Number
    bundle: Cid
    has_thumbnail: bool
    is_featured: bool
    expires_ms: Number
    seller: Hex20
    seller_name: str
    reputation: ReputationView


class ListingCards(Struct, frozen=True):
    """A page of results. If `next` is not null, there are more: ask again with it as `offset`."""

    listings: list[ListingCard]
    next: Number | None


class VariantView(Struct, frozen=True):
    """A variant with the stock that is left."""

    id: Number
    price: Number
    stock: Number


class ShopListingView(Struct, frozen=True):
    """A listing. `text` is the line of JSON whose CID is `document`; null if the node lacks it.

    `arbiters` are those that it names and that are active. `delisting_ppm` of the power have voted
    against it.
    """

    number: Number
    revision: Number
    changes: Number
    state: Annotated[str, one_of(ListingState)]
    seller: ShopMemberView
    document: Cid
    text: str | None
    bundle: Cid
    bundle_size: Number
    bundle_pieces: Hex32
    kind: Annotated[str, one_of(ListingKind)]
    category: str
    token: str
    variants: list[VariantView]
    shipping: list[Number]
    handling_days: Number
    arbiters: list[ArbiterView]
    requirement: ClaimRequirementView | None
    expires_ms: Number
    premium_until_ms: Number
    is_featured: bool
    delisting_ppm: Number


class ReviewView(Struct, frozen=True):
    """The review by one side of a purchase. While it is sealed, `stars` is null.

    `text` and `answer` are empty if there is none, or the node lacks it.
    """

    purchase: Number
    listing: Number
    title: str
    outcome: Annotated[str, one_of(PurchaseState)]
    role: Annotated[str, one_of(Role)]
    author: Hex20
    author_name: str
    time_ms: Number
    stars: Number | None
    text: str
    answer: str


class ReviewList(Struct, frozen=True):
    """Published reviews, newest purchase first. For more, ask again with `next` as `before`."""

    reviews: list[ReviewView]
    next: Number | None


class PurchasePartyView(Struct, frozen=True):
    """A party of a purchase, the `steps` that it can take now, and the refund that it has offered.

    Steps: accept, cancel, ship, confirm, refund, split, dispute, rule, appeal, review, open_review,
    answer.
    """

    address: Hex20
    name: str
    steps: list[str]
    has_turn: bool
    offer: Number | None


class PurchaseView(Struct, frozen=True):
    """A purchase, with the `bundle` of the revision that was bought. Names are empty if the node
    lacks it. `note` and `delivery` are sealed bundles.

    Of the `total`, the buyer has got `refunded`, the seller `proceeds`, the network `commission`,
    and an arbiter `arbiter_fee`. `ruling` is the refund that was ruled. After the end,
    `deadline_ms` is that of reviews.
    """

    number: Number
    state: Annotated[str, one_of(PurchaseState)]
    listing: Number
    revision: Number
    bundle: Cid
    has_thumbnail: bool
    title: str
    kind: Annotated[str, one_of(ListingKind)]
    variant: str
    shipping: str
    quantity: Number
    buyer: PurchasePartyView
    seller: PurchasePartyView
    arbiter: PurchasePartyView | None
    arbiter_fee_ppm: Number
    is_last_hearing: bool
    token: str
    total: Number
    refunded: Number
    proceeds: Number
    commission: Number
    arbiter_fee: Number
    ruling: Number | None
    appeal_deposit: Number
    note: Cid | None
    delivery: Cid | None
    paid_ms: Number
    changed_ms: Number
    deadline_ms: Number
    reviews: list[ReviewView]


class PurchaseList(Struct, frozen=True):
    """Purchases, newest first. For more, ask again with `next` as `before`.

    The network no longer stores `forgotten` of the account's ended purchases and sales.
    """

    purchases: list[PurchaseView]
    next: Number | None
    forgotten: Number
