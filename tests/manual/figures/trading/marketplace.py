"""Limits and defaults in docs/trading/marketplace.md."""

from outcry.features.leases.types import LEASE_BYTES_MAX
from outcry.features.marketplace.lib.pictures import PICTURE_PIXELS, PIXELS_ITEMS_MAX
from outcry.features.marketplace.types import terms
from outcry.features.marketplace.types.actions import NAMED_ARBITERS_ITEMS_MAX, SHIPPING_ITEMS_MAX
from outcry.features.marketplace.types.documents import ATTACHMENTS_ITEMS_MAX
from outcry.features.marketplace.types.terms import DAY_MS

FIGURES = [
    f"a delivery for {terms.REVIEW_MS // DAY_MS} days",
    f"{terms.COMMISSION_PPM // 10_000}% of what you receive",
    f"days for sale | {terms.LISTING_DAYS_MAX} | {terms.PREMIUM_DAYS_MAX} |",
    f"variants | {terms.VARIANTS_ITEMS_MAX} | {terms.PREMIUM_VARIANTS_ITEMS_MAX} |",
    f"pictures | {terms.PICTURES_ITEMS_MAX} | {terms.PREMIUM_PICTURES_ITEMS_MAX} |",
    f"MiB | {terms.BUNDLE_BYTES_MAX >> 20} | {terms.PREMIUM_BUNDLE_BYTES_MAX >> 20} |",
    f"up to {SHIPPING_ITEMS_MAX} shipping options, {ATTACHMENTS_ITEMS_MAX} documents and "
    f"{NAMED_ARBITERS_ITEMS_MAX} arbiters",
    f"A delivery has up to {LEASE_BYTES_MAX >> 30} GiB",
    f"reduced to {PICTURE_PIXELS:,} pixels",
    f"more than {PIXELS_ITEMS_MAX // 10**6} million pixels",
    f"refunded after {terms.ACCEPT_MS // DAY_MS} days",
    f"handling time and {terms.SHIP_MS // DAY_MS} days",
    f"released after {terms.CONFIRM_MS // DAY_MS} days",
    f"digital goods after {terms.CONFIRM_DIGITAL_MS // DAY_MS} ",
    f"none for {terms.RULE_MS // DAY_MS} days",
    f"after {terms.RULE_MS // DAY_MS} days a second arbiter",
    f"as ruled after {terms.APPEAL_MS // DAY_MS} days",
    f"a deposit of {terms.ARBITER_FEE_PPM_MAX // 10_000}%",
    f"fee is at most {terms.ARBITER_FEE_PPM_MAX // 10_000}%",
    f"within {terms.REVIEW_MS // DAY_MS} days of the end",
]
