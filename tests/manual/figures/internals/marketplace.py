"""Limits in docs/internals/marketplace.md."""

from outcry.exchange import deadlines
from outcry.features.marketplace.rules import arbiters, listings, members, purchases
from outcry.features.marketplace.rules.custody import ROOM_PARTS
from outcry.features.marketplace.rules.feature import GRACE_MS
from outcry.features.marketplace.types import terms
from outcry.features.marketplace.types.terms import DAY_MS

FIGURES = [
    f"deliveries of up to {terms.SMALL_FILE_BYTES_MAX // 1024} KiB",
    f"Bundles above {terms.SMALL_FILE_BYTES_MAX // 1024} KiB",
    f"each further {ROOM_PARTS}nd",
    f"after {terms.ACCEPT_MS // DAY_MS} days: refunded",
    f"handling time and {terms.SHIP_MS // DAY_MS} days",
    f"after {terms.CONFIRM_MS // DAY_MS} days (digital: {terms.CONFIRM_DIGITAL_MS // DAY_MS})",
    f"after {terms.RULE_MS // DAY_MS} days: drawing",
    f"after {terms.APPEAL_MS // DAY_MS} days: as ruled",
    f"at most {deadlines.DUE_PER_BLOCK_ITEMS_MAX} deadlines",
    f"no deadline passes for {GRACE_MS // DAY_MS} days",
    f"no more than {terms.ARBITER_FEE_PPM_MAX // 10_000}% of",
    f"up to {members.WEIGHT_UNITS_MAX // 10**6} dollars",
    f"counts with {members.PRIOR_WEIGHT // 10**6} dollars",
    f"listings | {listings.LISTINGS_ITEMS_MAX:,}; {listings.SELLER_LISTINGS_ITEMS_MAX:,} for",
    f"purchases | {purchases.PURCHASES_ITEMS_MAX:,};",
    f"one buyer | {purchases.BUYER_PURCHASES_ITEMS_MAX:,} that",
    f"active arbiters | {arbiters.ARBITERS_ITEMS_MAX};",
]
