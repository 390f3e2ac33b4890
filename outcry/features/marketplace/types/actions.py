"""The actions of sellers, buyers, arbiters and operators. All come from main accounts."""

from typing import Annotated, ClassVar, Final

from msgspec import Meta

from outcry.exchange.types.actions import Action, TokenId
from outcry.exchange.types.genesis import Units
from outcry.exchange.types.scopes import Scope
from outcry.features.amm.types.actions import Route
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.leases.types import BinaryCid, FileToLease
from outcry.features.marketplace.types.errors import ListingRefused
from outcry.features.marketplace.types.terms import (
    ARBITER_FEE_PPM_MAX,
    BUNDLE_BYTES_MAX,
    LISTING_DAYS_MAX,
    OPEN,
    PREMIUM_DAYS_MAX,
    PREMIUM_VARIANTS_ITEMS_MAX,
    SIDES,
    VARIANTS_ITEMS_MAX,
    Category,
    ListingKind,
    PurchaseState,
    Role,
)
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned

SHIPPING_ITEMS_MAX: Final = 8  # more options in a listing: refused with E101, as are the following
NAMED_ARBITERS_ITEMS_MAX: Final = 3
HANDLING_DAYS_MAX: Final = 60
STOCK_ITEMS_MAX: Final = 1_000_000
LANGUAGES_ITEMS_MAX: Final = 8
REVIEW_BOXES_ITEMS_MAX: Final = 3
REVIEW_BOX_BYTES_MAX: Final = 80

_PAYING: Final = Scope.TRANSFER | Scope.WITHDRAW  # of actions by which another account can gain

Language = Annotated[str, Meta(pattern=r"^[a-z]{2,3}\Z", description="a code of ISO 639")]
ReviewBox = Annotated[bytes, Meta(max_length=REVIEW_BOX_BYTES_MAX)]


class ShopAction(Action):
    """The base of the marketplace's actions."""

    scope = Scope.TRANSFER | Scope.CHAT


# ---- listings and profiles --------------------------------------------------------------------


class Variant(Record):
    """One form of an item. Its `id` stays through revisions, so that a refund finds its stock."""

    id: Annotated[int, Meta(ge=0, lt=2**32)]
    price: Units
    stock: Annotated[int, Meta(ge=0, le=STOCK_ITEMS_MAX)]


class ListingTerms(Record):
    """One revision of a listing. `document` is the CID of the first line of its `bundle`.

    `shipping` has the price of each option, for a whole purchase.
    """

    document: BinaryCid
    bundle: FileToLease
    kind: ListingKind
    category: Category
    token: TokenId
    variants: Annotated[list[Variant], Meta(min_length=1, max_length=PREMIUM_VARIANTS_ITEMS_MAX)]
    shipping: Annotated[list[Unsigned], Meta(max_length=SHIPPING_ITEMS_MAX)]
    handling_days: Annotated[int, Meta(ge=0, le=HANDLING_DAYS_MAX)]
    arbiters: Annotated[list[Bytes20], Meta(max_length=NAMED_ARBITERS_ITEMS_MAX)]
    requirement: ClaimRequirement | None


class SetListing(ShopAction, tag=100):
    """Offer something for `days` from now: as a new revision of `listing`, or with 0 as a new one.

    A revision names the listing's count of `changes`, so it cannot bring back stock that was sold
    meanwhile. Storage and premium cost at most `fee_max` units of the stake token.
    """

    weight = 20

    listing: Unsigned
    changes: Unsigned
    terms: ListingTerms
    days: Annotated[int, Meta(ge=1, le=PREMIUM_DAYS_MAX)]
    is_premium: bool
    fee_max: Unsigned

    def check_limits(self) -> None:
        """Check what needs no state. Errors: `ListingRefused`."""
        variants = self.terms.variants
        for amount, most, what in (
            (self.days, LISTING_DAYS_MAX, "days"),
            (len(variants), VARIANTS_ITEMS_MAX, "variants"),
            (self.terms.bundle.size, BUNDLE_BYTES_MAX, "bytes"),
        ):
            if amount > most and not self.is_premium:
                raise ListingRefused(f"the listing has {amount} {what}; take {most}, or premium")
        if len({variant.id for variant in variants}) < len(variants):
            raise ListingRefused("two variants are the same; give each a name of its own")


class CloseListing(ShopAction, tag=101):
    """Stop selling. The bond is free when the listing's last purchase has ended."""

    weight = 3

    listing: Unsigned


class Delist(ShopAction, tag=102):
    """An operator's vote to take a listing off the network; a third of the power does that."""

    scope = Scope.STAKE
    weight = 15

    listing: Unsigned


class SetProfile(ShopAction, tag=103):
    """Publish a profile for the bond of a listing, or with None remove it."""

    weight = 5

    bundle: FileToLease | None


class SetArbiter(ShopAction, tag=104):
    """Take disputes, with `bond` units of the stake token. A bond can only grow."""

    scope = _PAYING  # the parties get a part of the bond if a ruling is late
    weight = 3

    bond: Units
    fee_ppm: Annotated[int, Meta(ge=0, le=ARBITER_FEE_PPM_MAX)]
    languages: Annotated[list[Language], Meta(min_length=1, max_length=LANGUAGES_ITEMS_MAX)]


class RetireArbiter(ShopAction, tag=105):
    """Take no more disputes. The bond is free 30 days after the last one has ended."""

    weight = 2


# ---- purchases --------------------------------------------------------------------------------


class PaymentRoute(Record):
    """A conversion of at most `give` units of `token` through `markets`, to the exact price."""

    token: TokenId
    markets: Route
    give: Units


class BuyItem(ShopAction, tag=106):
    """Pay at most `total_max` units of `token` into escrow, for a listing as the buyer saw it.

    `variant` and `shipping` are places in its lists; without options `shipping` is 0. `arbiter` is
    one that it names, or None to have one drawn. `note` has the address, sealed to the seller.
    """

    scope = Scope.TRADE | _PAYING
    weight = 30

    listing: Unsigned
    revision: Unsigned
    seller: Bytes20
    document: BinaryCid
    variant: Unsigned
    quantity: Annotated[int, Meta(ge=1, le=STOCK_ITEMS_MAX)]
    shipping: Unsigned
    token: TokenId
    total_max: Units
    arbiter: Bytes20 | None
    note: FileToLease
    route: PaymentRoute | None


class PurchaseStep(ShopAction):
    """An action that one of `roles` can take while a purchase is in one of `states`.

    A field `refund` is what the buyer gets back in all, earlier refunds included. So a step that
    is sent twice, or crosses another, pays nothing twice.
    """

    verb: ClassVar[str]
    roles: ClassVar[tuple[Role, ...]]
    states: ClassVar[tuple[PurchaseState, ...]]

    purchase: Unsigned


class AcceptPurchase(PurchaseStep, tag=107):
    """Promise to ship. The buyer can no longer cancel."""

    verb, roles, states = "accept", ("seller",), ("paid",)
    weight = 30


class CancelPurchase(PurchaseStep, tag=108):
    """Give all money back to the buyer."""

    verb, roles, states = "cancel", SIDES, ("paid",)
    weight = 30


class ShipPurchase(PurchaseStep, tag=109):
    """Say that the item is on its way. `delivery` has tracking or digital goods, sealed to the
    buyer; if it is larger than a note, it costs at most `fee_max` units of the stake token."""

    verb, roles, states = "ship", ("seller",), ("accepted",)
    weight = 30

    delivery: FileToLease | None
    fee_max: Unsigned


class ConfirmPurchase(PurchaseStep, tag=110):
    """Release the money to the seller. The item must have been shipped."""

    scope = _PAYING
    weight = 30
    verb, roles, states = "confirm", ("buyer",), OPEN


class RefundPurchase(PurchaseStep, tag=111):
    """Give back a part, or with the total all."""

    scope = _PAYING
    weight = 30
    verb, roles, states = "refund", ("seller",), OPEN

    refund: Units


class ProposeSplit(PurchaseStep, tag=112):
    """Offer to end the purchase with this refund, until its state changes; None takes the offer
    back. If the other side has offered the same, the purchase ends. The item
    must have been shipped."""

    scope = _PAYING
    weight = 30
    verb, roles, states = "split", SIDES, OPEN

    refund: Unsigned | None


class DisputePurchase(PurchaseStep, tag=113):
    """Ask the arbiter for a ruling."""

    verb, roles, states = "dispute", SIDES, ("shipped",)
    weight = 30


class RuleDispute(PurchaseStep, tag=114):
    """Decide what the buyer gets back. The ruling of a second arbiter is final."""

    scope = _PAYING
    weight = 30
    verb, roles, states = "rule", ("arbiter",), ("disputed",)

    refund: Unsigned


class AppealRuling(PurchaseStep, tag=115):
    """Ask a drawn arbiter, for a deposit that pays this arbiter if the appeal fails."""

    scope = _PAYING
    weight = 30
    verb, roles, states = "appeal", SIDES, ("ruled",)


STEPS: Final = (
    AcceptPurchase,
    CancelPurchase,
    ShipPurchase,
    ConfirmPurchase,
    RefundPurchase,
    ProposeSplit,
    DisputePurchase,
    RuleDispute,
    AppealRuling,
)

# ---- reviews ----------------------------------------------------------------------------------


class SealReview(ShopAction, tag=116):
    """Review an ended purchase. One key opens the `review_commitment` and decrypts the `text`.

    Each of the `boxes` has that key for one validator, which publishes it when it is due.
    """

    weight = 30

    purchase: Unsigned
    commitment: Bytes32
    text: FileToLease | None
    boxes: Annotated[list[ReviewBox], Meta(max_length=REVIEW_BOXES_ITEMS_MAX)]


class OpenReview(ShopAction, tag=117):
    """Publish the key of a review that is due, if its validators have not."""

    weight = 30

    purchase: Unsigned
    key: Bytes32


class AnswerReview(ShopAction, tag=118):
    """Answer a buyer's published review, once."""

    weight = 30

    purchase: Unsigned
    text: FileToLease
