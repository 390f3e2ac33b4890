"""Generators for the marketplace, and validators' reports of review keys."""

from collections.abc import Callable
from functools import partial

from outcry.exchange.types.actions import Action
from outcry.features.credentials.types.requirements import ClaimRequirement
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.rules.state import ShopListing, ShopPurchase
from outcry.features.marketplace.types import actions as shop
from outcry.features.marketplace.types.reports import ReviewKeyReport
from outcry.primitives.codec import AMOUNT_MAX
from tests.all_features.actions import generates
from tests.all_features.scenario import OWNERS, USD, XOM
from tests.all_features.values import Draw
from tests.features.marketplace.rules.world import file, order, review_key, sealed_review, terms

RECENT_ITEMS_MAX = 12  # of the purchases, so that some go a long way


def any_listing(draw: Draw) -> ShopListing:
    """An open listing, or one that does not exist."""
    found = draw.exchange.context.get(Marketplace)
    listings = [] if found is None else found.listings.by_number.values()
    offered = [one for one in listings if one.state == "open"]
    return draw.one(*offered) if offered else ShopListing(0, OWNERS[0], terms())


def _own_listing(draw: Draw) -> ShopListing:
    listing = any_listing(draw)
    draw.account = draw.exchange.accounts.known(listing.seller)
    return listing


def _file(draw: Draw):
    return file(draw.one("a", "b", "c"), draw.one(1, 100, 100, 8_000, 20_000))


@generates(shop.SetListing, "shop", 1, "owner")
def _set_listing(draw: Draw) -> Action:
    found, token = draw.exchange.context.get(Marketplace), draw.one(USD, XOM, draw.token())
    before = _own_listing(draw) if draw.chance(0.3) else ShopListing(0, OWNERS[0], terms())
    arbiters = sorted(found.arbiters.active.keys() - {draw.account.address}) if found else []
    size = draw.exchange.context.size_units(token)
    prices = [draw.one(50 * size, 777 * size + 1, draw.units(token)) for _ in range(2)]
    offered = terms(
        bundle=_file(draw),
        kind=draw.one("goods", "digital"),
        token=token,
        variants=[shop.Variant(at, price, draw.one(1, 99)) for at, price in enumerate(prices)],
        shipping=draw.one([], [size]),
        arbiters=draw.sample(arbiters, min(2, len(arbiters))),
        requirement=ClaimRequirement(18, [], []) if draw.chance(0.1) else None,
    )
    rest = draw.one(1, 90, 90), draw.chance(0.1), AMOUNT_MAX
    return shop.SetListing(before.number, before.changes, offered, *rest)


generates(shop.CloseListing, "shop", 0.2)(lambda draw: shop.CloseListing(_own_listing(draw).number))
generates(shop.Delist, "shop", 0.1, "validators")(
    lambda draw: shop.Delist(any_listing(draw).number)
)
generates(shop.SetProfile, "shop", 0.2)(lambda draw: shop.SetProfile(draw.one(None, _file(draw))))
generates(shop.RetireArbiter, "shop", 0.2, "owner")(lambda _: shop.RetireArbiter())


@generates(shop.SetArbiter, "shop", 1, "owner")
def _set_arbiter(draw: Draw) -> Action:
    return shop.SetArbiter(draw.one(100, draw.units(XOM)), draw.one(0, 1, 50_000), ["en"])


@generates(shop.BuyItem, "shop", 2, "owner")
def _buy(draw: Draw) -> Action:
    listing = any_listing(draw)
    other = XOM if listing.terms.token == USD else USD
    route = shop.PaymentRoute(other, [0], draw.units(other)) if draw.chance(0.3) else None
    return order(listing, variant=draw.one(0, 1), quantity=draw.one(1, 1, 3), route=route)


def _step(verb: str, make: Callable[[Draw, ShopPurchase], Action], draw: Draw) -> Action:
    """A step by a party that can take it, at times by one that cannot; or else a purchase."""
    found = draw.exchange.context.get(Marketplace)
    recent = [] if found is None else [*found.purchases.by_number.values()][-RECENT_ITEMS_MAX:]
    is_careless = draw.chance(0.1)
    able = [
        (purchase, address)
        for purchase in recent
        for address, role in purchase.parties().items()
        if is_careless
        or verb in found.reviews.steps(purchase, role)
        or verb in (step.verb for step in found.escrows.steps(purchase, role))
    ]
    if not able:
        return _buy(draw) if len(recent) < 3 else shop.AcceptPurchase(draw.one(0, AMOUNT_MAX))
    purchase, address = draw.one(*able)
    draw.account = draw.exchange.accounts.known(address)
    return make(draw, purchase)


def _with_refund(kind: type, draw: Draw, purchase: ShopPurchase) -> Action:
    total, offers = purchase.total, filter(None, purchase.offers.values())
    return kind(purchase.number, draw.one(1, total // 2, total - 1, total, *offers))


def _plain(kind: type, _draw: Draw, purchase: ShopPurchase) -> Action:
    return kind(purchase.number)


def _ship(draw: Draw, purchase: ShopPurchase) -> Action:
    return shop.ShipPurchase(purchase.number, draw.one(None, _file(draw)), AMOUNT_MAX)


def _seal(draw: Draw, purchase: ShopPurchase) -> Action:
    return sealed_review(purchase.number, draw.account.address, draw.randint(1, 6))


def _open(draw: Draw, purchase: ShopPurchase) -> Action:
    return shop.OpenReview(purchase.number, review_key(draw.account.address))


def _answer(draw: Draw, purchase: ShopPurchase) -> Action:
    return shop.AnswerReview(purchase.number, _file(draw))


for _kind in shop.STEPS:
    _make = partial(_with_refund if "refund" in _kind.__struct_fields__ else _plain, _kind)
    _weight = 0.5 if _kind.verb in ("cancel", "confirm", "refund", "split") else 2
    generates(_kind, "shop", _weight)(
        partial(_step, _kind.verb, _ship if _kind is shop.ShipPurchase else _make)
    )
generates(shop.SealReview, "shop", 2)(partial(_step, "review", _seal))
generates(shop.OpenReview, "shop")(partial(_step, "open_review", _open))
generates(shop.AnswerReview, "shop")(partial(_step, "answer", _answer))


def review_keys(draw: Draw) -> tuple[tuple[int, ReviewKeyReport], ...]:
    """Now and then the key of a buyer's review that may be due."""
    found = draw.exchange.context.get(Marketplace)
    if found is None or not found.purchases.with_due_reviews or draw.chance(0.9):
        return ()
    purchase = found.purchases.find(draw.one(*sorted(found.purchases.with_due_reviews)))
    return ((0, ReviewKeyReport(purchase.number, review_key(purchase.buyer))),)
