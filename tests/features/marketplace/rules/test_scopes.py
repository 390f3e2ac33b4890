"""A key that may not withdraw gives nothing to another account."""

from outcry.exchange.types.scopes import Scope
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.types import actions as shop

WITHOUT_PAYEE = {
    *(shop.SetListing, shop.CloseListing, shop.Delist, shop.SetProfile, shop.RetireArbiter),
    *(shop.AcceptPurchase, shop.ShipPurchase, shop.DisputePurchase),
    shop.CancelPurchase,  # the money is still the buyer's
    *(shop.SealReview, shop.OpenReview, shop.AnswerReview),
}


def test_every_action_that_can_pay_another_account_needs_the_scope_withdraw():
    assert {one for one in Marketplace.actions if Scope.WITHDRAW not in one.scope} == WITHOUT_PAYEE


def test_a_sellers_everyday_key_cannot_refund_a_shipped_purchase(world):
    world.reach("shipped")
    world.run(world.seller.authorize(~Scope.WITHDRAW))
    world.refused(world.seller, shop.RefundPurchase(1, 1))
    assert world.purchase().refunded == 0
