"""Reviews stay sealed until nobody can pay them back, and weigh what their purchases have paid."""

from outcry.exchange import BlockInput
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.errors import ReviewRefused
from outcry.features.marketplace.types.reports import ReviewKeyReport
from tests.features.marketplace.rules.world import PRICE, file, review_key, sealed_review


def seal(world, author, stars, number=1):
    world.do(author, sealed_review(number, author.address, stars))


def report(world, author, number=1):
    """A validator publishes the key; the stars that are public then."""
    reports = ((0, ReviewKeyReport(number, review_key(author.address))),)
    at = world.exchange.height + 1, world.exchange.time_ms
    world.carry_out(BlockInput(*at, (), reports=reports))
    return [review.stars for review in world.purchase(number).reviews]


def rate(world, buyer, stars, quantity=1, *, is_refunded=False):
    """Buy, end and review; the seller's score then."""
    number = world.reach("paid" if is_refunded else "shipped", buyer, quantity=quantity)
    if is_refunded:
        world.do(world.seller, shop.CancelPurchase(number))
    else:
        world.do(buyer, shop.ConfirmPurchase(number))
    seal(world, buyer, stars, number)
    seal(world, world.seller, 5, number)
    report(world, buyer, number)
    return world.shop.members.score(seller(world), "seller")


def seller(world):
    return world.shop.members.by_address[world.seller.address]


def test_no_key_opens_a_review_before_the_other_is_sealed(world):
    world.do(world.buyer, shop.ConfirmPurchase(world.reach("shipped")))
    seal(world, world.buyer, 2)
    assert report(world, world.buyer) == [0]
    seal(world, world.seller, 4)
    assert report(world, world.first) == [0, 0]
    assert report(world, world.buyer) == report(world, world.buyer) == [2, 0]
    assert report(world, world.seller) == [2, 4]
    assert seller(world).as_seller.reviews == 1


def test_a_silent_seller_delays_a_review_by_30_days_and_can_then_only_answer(world):
    world.do(world.buyer, shop.ConfirmPurchase(world.reach("shipped")))
    seal(world, world.buyer, 1)
    answer = shop.AnswerReview(1, file("sorry"))
    opening = shop.OpenReview(1, review_key(world.buyer.address))
    assert world.refused(world.buyer, opening) == ReviewRefused.code
    assert world.refused(world.seller, answer) == ReviewRefused.code
    world.wait()
    world.do(world.buyer, opening)
    world.do(world.seller, answer)
    for action in answer, sealed_review(1, world.seller.address, 1):
        assert world.refused(world.seller, action) == ReviewRefused.code


def test_only_the_sides_of_an_ended_purchase_review_and_once(world):
    def refused(author, number=1):
        return world.refused(author, sealed_review(number, author.address, 1)) == ReviewRefused.code

    world.reach("ruled")
    assert refused(world.buyer)
    world.wait()
    seal(world, world.buyer, 1)
    assert all(map(refused, (world.buyer, world.first, world.second)))
    world.do(world.buyer, shop.CancelPurchase(world.reach("paid")))
    assert refused(world.buyer, 2)
    assert seller(world).as_seller.disputes_lost == 1


def test_a_purchase_without_commission_moves_no_score(world):
    assert rate(world, world.second, 5, is_refunded=True) is None
    assert rate(world, world.buyer, 4) == 400
    assert rate(world, world.second, 1, is_refunded=True) == 400


def test_a_faked_reputation_costs_what_is_shown_and_one_owner_has_a_cap(world):
    rate(world, world.buyer, 5, quantity=5)
    cents = -sum(world.gains())
    assert cents == 5 * PRICE * 2 // 100 == seller(world).as_seller.commission // 10_000
    assert rate(world, world.second, 1, quantity=5) == 300
    assert rate(world, world.buyer, 5, quantity=10) == 300
    assert len(seller(world).as_seller.partners) == 2


def test_a_score_starts_at_the_mean_of_the_network(world):
    rate(world, world.buyer, 1, quantity=3)
    world.seller = world.operators[0]
    world.do(world.seller, world.offer())
    assert rate(world, world.buyer, 5) == (200 + 500) // 2
