"""The marketplace's keys, bundles and actions as Python has them, for web/protocol/test/shop."""

from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.leases.types import FileToLease
from outcry.features.marketplace.client.drafts import variant_id
from outcry.features.marketplace.lib import bundles, sealing
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.documents import DeliveryNote
from outcry.features.marketplace.types.featured import BidForPlacement, CancelPlacementBid
from outcry.features.marketplace.types.terms import review_commitment
from outcry.features.moderation.types import ReportListing
from outcry.features.pricing.types.actions import BuyDownloads, BuyLease, BuySubscription
from outcry.primitives import codec
from tests.page.vectors import CID, HASH, LARGE, OWNER, OWNER_SECRET, SOMEBODY, shown

SIZES = (0, 1, 2_048, 2_049, 32_768, 32_769, 262_144, 524_289)  # at the ends of pieces and levels
FILE, ADULT = FileToLease(CID, 4_096, HASH), ClaimRequirement(18, ["DE"], [1])
VARIANTS, ROUTE = [shop.Variant(2**32 - 1, LARGE, 3)], shop.PaymentRoute(1, [0, 3], LARGE)
TERMS = shop.ListingTerms(CID, FILE, "goods", "art", 2, VARIANTS, [0, 500], 3, [SOMEBODY], ADULT)
# These have only their generated encoders.
ACTIONS = [
    shop.SetListing(7, 1, TERMS, 90, False, LARGE),
    shop.CloseListing(7),
    shop.SetProfile(None),
    shop.SetArbiter(LARGE, 20_000, ["de", "en"]),
    shop.RetireArbiter(),
    shop.BuyItem(7, 2, SOMEBODY, CID, 0, 3, 1, 4, LARGE, None, FILE, ROUTE),
    shop.AcceptPurchase(300),
    shop.CancelPurchase(300),
    shop.ShipPurchase(300, FILE, 5),
    shop.ConfirmPurchase(300),
    shop.RefundPurchase(300, LARGE),
    shop.ProposeSplit(300, None),
    shop.DisputePurchase(300),
    shop.RuleDispute(300, 0),
    shop.AppealRuling(300),
    shop.SealReview(300, HASH, FILE, [bytes(80)]),
    shop.OpenReview(300, HASH),
    shop.AnswerReview(300, FILE),
    ReportListing(7, "fraud", "Grüße"),
    BidForPlacement(7, 50_000_000, LARGE),
    CancelPlacementBid(7),
    BuySubscription("group_video", 2, LARGE),
    BuyLease(FILE, 30, LARGE),
    BuyDownloads(SOMEBODY, 1_000, LARGE),
]


def keys():
    secret = sealing.shop_secret(HASH, OWNER)
    review = sealing.review_key(HASH, secret, 300)
    return {
        "network": shown(HASH),
        "wallet": shown(OWNER_SECRET),
        "author": shown(SOMEBODY),
        "shop": shown(sealing.public_key(secret)),
        "review": shown(review),
        "commitment": shown(review_commitment(HASH, 300, SOMEBODY, 4, review)),
    }


def bundle():
    goods = [bundles.describe("a.txt", [b"one\n"]), bundles.describe("b.txt", [b"two"])]
    line = bundles.document_line(DeliveryNote(message="Grüße\n🌍", goods=goods))
    return {"text": line.decode() + "one\ntwo", "document": shown(bundles.document_cid(line))}


def vectors():
    pattern = bytes(range(251)) * (max(SIZES) // 251 + 1)
    return {
        "keys": keys(),
        "bundle": bundle(),
        "variant": variant_id("Größe L"),
        "pieces": {size: shown(bundles.measure([pattern[:size]]).pieces) for size in SIZES},
        "actions": {type(action).__name__: shown(codec.encode(action)) for action in ACTIONS},
    }
