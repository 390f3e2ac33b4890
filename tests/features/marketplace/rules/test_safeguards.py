"""Bonds and reviews cost something, and an unshipped purchase stays open."""

from hashlib import sha256
from statistics import mean

import pytest

from outcry.exchange.types.actions import CloseAccount, Withdraw
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.terms import UNBONDING_MS, UNSHIPPED
from tests.exchange.world import restored
from tests.features.marketplace.rules.world import (
    BOND,
    PRICE,
    USD,
    XOM,
    file,
    review_key,
    sealed_review,
)

LARGE_BOND = shop.SetArbiter(400 * BOND, 0, ["en"])


@pytest.mark.parametrize("is_raised", [False, True])
def test_no_bond_is_drawn_that_is_younger_than_the_purchase(world, is_raised):
    late = world.operators[0]
    if is_raised:
        world.do(late, shop.SetArbiter(BOND, 0, ["en"]))
    world.reach("appealed")
    world.do(late, LARGE_BOND)
    world.reach("appealed")
    world.exchange = restored(world.exchange)
    seeds = [sha256(bytes(number)).digest() for number in range(400)]
    chances = [
        mean(draw.pick(seed, {world.first.address}).address == late.address for seed in seeds)
        for _, draw in world.shop.arbiters.draws(map(world.purchase, (1, 2)))
    ]
    assert chances == pytest.approx([is_raised / 2, 1], abs=0.07)


def test_a_bond_is_free_thirty_days_after_the_last_case(world):
    world.reach("disputed")
    world.do(world.first, shop.RetireArbiter())
    world.do(world.first, shop.RuleDispute(1, 0))
    free_ms = world.exchange.time_ms + UNBONDING_MS
    world.wait()
    assert world.refused(world.first, CloseAccount())
    world.exchange = restored(world.exchange)
    assert world.shop.due_ms() == free_ms
    world.run(time_ms=free_ms - 1)
    assert world.balance(world.first, XOM)[1] == BOND
    world.run()
    assert world.balance(world.first, XOM)[1] == 0


def test_a_bond_keeps_its_age_if_its_arbiter_returns_or_raises_it(world):
    world.reach("appealed")
    world.do(world.second, shop.RetireArbiter(), shop.SetArbiter(BOND + 1, 0, ["de"]))
    world.draw()
    world.do(world.second, shop.RuleDispute(1, 0))
    world.unbond()
    assert world.balance(world.second, XOM)[1] == BOND + 1


@pytest.mark.parametrize(("refund", "fee"), [(PRICE, 1), (PRICE - 49, 1), (PRICE - 50, 0)])
def test_reviews_and_answers_pay_the_commission_that_their_purchase_has_not(world, refund, fee):
    buyer, seller = world.buyer, world.seller
    world.reach("shipped")
    for side in buyer, seller:
        world.do(side, shop.ProposeSplit(1, refund))
    before = world.gains()
    for side in buyer, seller:
        world.do(side, sealed_review(1, side.address, 5))
    world.do(seller, shop.OpenReview(1, review_key(buyer.address)), shop.AnswerReview(1, file("a")))
    assert world.gains()[:2] == (before[0] - fee, before[1] - 2 * fee)


def test_a_review_that_cannot_be_paid_is_not_stored(world):
    buyer = world.buyer
    world.do(world.seller, shop.CancelPurchase(world.reach("paid")))
    world.do(buyer, Withdraw(USD, world.balance(buyer, USD)[0], buyer.address))
    assert world.refused(buyer, sealed_review(1, buyer.address, 1))
    assert world.purchase().reviews == []


@pytest.mark.parametrize("state", UNSHIPPED)
@pytest.mark.parametrize("step", [shop.ConfirmPurchase(1), shop.ProposeSplit(1, 5)], ids=repr)
def test_an_unshipped_purchase_keeps_its_note_and_is_refunded(world, state, step):
    assert world.refused(world.seller, shop.ProposeSplit(world.reach(state), 5))
    assert world.refused(world.buyer, step)
    assert file("note") in world.purchase().files()
    world.wait()
    assert (world.purchase().state, world.gains()) == ("refunded", (0, 0, 0, 0))
