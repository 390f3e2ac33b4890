"""The events from which the tax export has all payments beside the price."""

import pytest

from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.events import SIDE_PAYMENT_SIGNS, SidePaymentMade
from tests.features.marketplace.rules.world import PRICE, RULING, USD, XOM, Shop


class NotingShop(Shop):
    noted = ()

    def run(self, *items, **options):
        result = super().run(*items, **options)
        self.noted += tuple(one for one in result.events if type(one) is SidePaymentMade)
        return result

    def side_payments(self, token):
        gains = {one.address: 0 for one in (self.buyer, self.seller, self.first, self.second)}
        for one in self.noted:
            gains[one.account] += SIDE_PAYMENT_SIGNS[one.reason] * one.units * (one.token == token)
        return list(gains.values())


@pytest.mark.parametrize("second_ruling", [0, RULING, PRICE, None])
def test_side_payments_explain_the_rest_of_a_dispute_that_is_heard_twice(second_ruling):
    world = NotingShop()
    world.reach("heard again")
    before = world.gains(XOM)
    if second_ruling is None:
        world.wait()
    else:
        world.do(world.second, shop.RuleDispute(1, second_ruling))
    ended, (buyer, seller, *arbiters) = world.purchase(), world.side_payments(USD)
    assert world.gains() == (buyer + ended.refunded - PRICE, seller + ended.proceeds, *arbiters)
    lost = [now - then for now, then in zip(world.gains(XOM), before, strict=True)]
    assert world.side_payments(XOM) == lost
