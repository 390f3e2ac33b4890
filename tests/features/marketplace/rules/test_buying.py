"""A purchase gets what the buyer saw, for no more than the buyer signed, or changes nothing."""

from msgspec.structs import replace

from outcry.exchange.types.actions import Transfer
from outcry.exchange.types.faults import InsufficientFunds
from outcry.features.amm.types.errors import InvalidRoute, SlippageExceeded
from outcry.features.credentials.types.errors import ClaimMissing
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.marketplace.rules import purchases
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types import errors
from outcry.features.names.types import NotMainAccount
from outcry.primitives.codec import AMOUNT_MAX
from tests.exchange.world import buy, codes, sell
from tests.features.marketplace.rules.world import PRICE, USD, XOM, file, order


def test_a_purchase_of_anything_but_the_listing_is_refused(world):
    for changes, error in (
        ({"revision": 2}, errors.ListingChanged),
        ({"document": file("other").cid}, errors.ListingChanged),
        ({"seller": world.first.address}, errors.ListingChanged),
        ({"token": XOM}, errors.ListingChanged),
        ({"total_max": PRICE - 1}, errors.ListingChanged),
        ({"quantity": 21}, errors.OutOfStock),
        ({"variant": 1}, errors.PurchaseRefused),
        ({"shipping": 1}, errors.PurchaseRefused),
        ({"arbiter": world.second.address}, errors.PurchaseRefused),
        ({"note": file("long", 8_193)}, errors.ListingRefused),
        ({"listing": 2}, errors.UnknownListing),
    ):
        assert world.refused(world.buyer, replace(order(world.listing()), **changes)) == error.code
    assert world.refused(world.buyer, shop.ConfirmPurchase(1)) == errors.UnknownPurchase.code


def test_shipping_is_paid_once_for_all_pieces(world):
    world.do(world.seller, world.offer(1, shipping=[AMOUNT_MAX // 2, 500]))
    assert world.refused(world.buyer, order(world.listing())) == InsufficientFunds.code
    world.reach("paid", quantity=3, shipping=1)
    assert world.gains()[0] == -3 * PRICE - 500


def test_the_last_piece_is_sold_once(world):
    world.do(world.seller, world.offer(1, variants=[shop.Variant(7, PRICE, 1)]))
    result = world.run(*(one.envelope(order(world.listing())) for one in world.operators))
    assert codes(result) == [errors.OutOfStock.code] * 3
    assert world.purchase().buyer == world.operators[0].address


def test_no_owner_buys_from_itself_or_arbitrates_its_own_purchase(world):
    for owner in world.seller, world.first:
        assert world.refused(owner, order(world.listing())) == errors.PurchaseRefused.code
    world.do(world.seller, Transfer(USD, PRICE, 1))
    hidden = world.seller.envelope(order(world.listing()), subaccount=1)
    assert codes(world.run(hidden)) == [NotMainAccount.code]


def test_a_listing_can_require_a_claim(world):
    world.do(world.seller, world.offer(1, requirement=ClaimRequirement(18, [], [])))
    assert world.refused(world.buyer, order(world.listing())) == ClaimMissing.code


def test_another_token_pays_within_its_bound_and_the_refund_is_in_the_listings(world):
    world.do(world.second, buy(5, 5_000), sell(6, 5_000))

    def paying(token, give, **changes):
        return order(world.listing(), route=shop.PaymentRoute(token, [0], give), **changes)

    assert world.refused(world.buyer, paying(XOM, 10_019)) == SlippageExceeded.code
    assert world.refused(world.buyer, paying(USD, 20_000)) == InvalidRoute.code
    assert world.refused(world.buyer, paying(XOM, 10**6, quantity=21)) == errors.OutOfStock.code
    world.do(world.buyer, paying(XOM, 10_020), shop.CancelPurchase(1))
    assert (world.gains(XOM)[0], world.gains(USD)[0]) == (-10_020, PRICE)


def test_free_purchases_are_limited_for_each_buyer(world, monkeypatch):
    monkeypatch.setattr(purchases, "BUYER_PURCHASES_ITEMS_MAX", 1)
    world.do(world.buyer, order(world.listing()), shop.CancelPurchase(1))
    assert world.refused(world.buyer, order(world.listing())) == errors.MarketplaceFull.code
    world.wait()
    world.reach("paid")


def test_a_full_register_forgets_free_purchases_first_and_never_an_open_one(world, monkeypatch):
    monkeypatch.setattr(purchases, "PURCHASES_ITEMS_MAX", 2)
    one = order(world.listing())
    world.reach("shipped")
    world.do(world.buyer, shop.ConfirmPurchase(1), one, shop.CancelPurchase(2), one)
    assert list(world.shop.purchases.by_number) == [1, 3]
    world.do(world.buyer, one)
    assert world.refused(world.buyer, one) == errors.MarketplaceFull.code
    assert world.shop.members.by_address[world.seller.address].forgotten == 2
