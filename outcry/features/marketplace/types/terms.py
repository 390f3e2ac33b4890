"""The terms of the marketplace, which validators enforce and clients plan with."""

from typing import Final, Literal

from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.primitives.hashing import digest

DAY_MS: Final = 86_400_000
COMMISSION_PPM: Final = 20_000  # of what the seller receives
ARBITER_FEE_PPM_MAX: Final = 50_000  # more: E101. Also the deposit of an appeal
PRICE_SIZES_MIN: Final = 50  # multiples of a token's `size_units`; a cheaper variant: E362
STARS_MAX: Final = 5

LISTING_DAYS_MAX: Final = 90  # longer: E362
VARIANTS_ITEMS_MAX: Final = 32  # more: E362
PICTURES_ITEMS_MAX: Final = 12  # nodes show no more
BUNDLE_BYTES_MAX: Final = 16 * 2**20  # of a listing's files together; more: E362
PREMIUM_DAYS_MAX: Final = 365  # these four likewise, for a premium listing
PREMIUM_VARIANTS_ITEMS_MAX: Final = 100
PREMIUM_PICTURES_ITEMS_MAX: Final = 48
PREMIUM_BUNDLE_BYTES_MAX: Final = 64 * 2**20
NOTE_BYTES_MAX: Final = 8_192  # of an order note, a review or an answer; more: E362
PROFILE_BYTES_MAX: Final = 32_768  # with its picture; more: E362
SMALL_FILE_BYTES_MAX: Final = 32_768  # a larger one costs more if storage is scarce
STORAGE_DAYS_MIN: Final = 60  # are paid for a new bundle, and for a delivery larger than a note

ACCEPT_MS: Final = 3 * DAY_MS
SHIP_MS: Final = 7 * DAY_MS  # beyond the listing's handling time
CONFIRM_MS: Final = 30 * DAY_MS
CONFIRM_DIGITAL_MS: Final = 3 * DAY_MS
RULE_MS: Final = 14 * DAY_MS
APPEAL_MS: Final = 3 * DAY_MS
REVIEW_MS: Final = 30 * DAY_MS
UNBONDING_MS: Final = 30 * DAY_MS  # of a retired arbiter, after its last case

ListingKind = Literal["goods", "digital", "service"]
Category = Literal[
    "art",
    "books",
    "clothing",
    "collectibles",
    "electronics",
    "food",
    "health",
    "home",
    "media",
    "services",
    "software",
    "sports",
    "toys",
    "vehicles",
    "other",
]
ListingState = Literal["open", "closed", "delisted"]
PurchaseState = Literal[
    "paid", "accepted", "shipped", "drawing", "disputed", "ruled", "released", "refunded", "split"
]
Role = Literal["buyer", "seller", "arbiter"]

UNSHIPPED: Final[tuple[PurchaseState, ...]] = ("paid", "accepted")
OPEN: Final[tuple[PurchaseState, ...]] = (*UNSHIPPED, "shipped", "drawing", "disputed", "ruled")
SIDES: Final[tuple[Role, ...]] = ("buyer", "seller")


def billed_bytes(size: int, storage_factor: int) -> int:
    """The bytes for which a file pays: never more than those of the largest file."""
    return size if size <= SMALL_FILE_BYTES_MAX else min(size * storage_factor, LEASE_BYTES_MAX)


def escrow_address(network: bytes) -> bytes:
    """The account that holds the money of all open purchases. Nobody has its key."""
    return digest("outcry/escrow/1", network)[:20]


def review_commitment(
    network: bytes, purchase: int, author: bytes, stars: int, key: bytes
) -> bytes:
    """The hash that fixes a review's stars, and hides them until its `key` is public."""
    number = purchase.to_bytes(8, "big")
    return digest("outcry/review/1", network, number, author, bytes([stars]), key)
