"""The routes of the marketplace. Errors of all: `NoMarketplace`."""

from collections.abc import Callable, Iterable
from contextlib import suppress
from copy import copy
from typing import Final

from outcry.answers.parameters import AccountQuery
from outcry.answers.queries import Nothing
from outcry.features.marketplace.rules.purchases import Purchases
from outcry.features.marketplace.rules.state import Review, ShopPurchase
from outcry.features.marketplace.service.faults import CatalogBehind
from outcry.features.marketplace.service.featured import PLACEMENTS_ROUTE
from outcry.features.marketplace.service.files import FILE_ROUTES
from outcry.features.marketplace.service.references import of_listing, of_profile, of_purchase
from outcry.features.marketplace.service.search import search_listings
from outcry.features.marketplace.service.service import CatalogService, marketplace_of
from outcry.features.marketplace.service.views import ShopViews
from outcry.features.marketplace.types import queries, responses
from outcry.features.marketplace.types.errors import UnknownListing
from outcry.features.marketplace.types.queries import PurchasesQuery, ReviewsQuery, ShopNumberQuery
from outcry.features.marketplace.types.terms import COMMISSION_PPM
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import unhexed
from outcry.node.faults import Denied

SHOWN_ARBITERS_MAX: Final = 1_000  # the active ones, then retired ones that still have a bond
SCANNED_ITEMS_MAX: Final = 5_000  # purchases for one page; then it is short, and has a `next`


async def read_shop(call: Call[Nothing, Nothing]) -> responses.ShopView:
    """Return the categories, bonds and prices. Shipping needs these, also without a catalog.

    Without a marketplace, its routes answer E393. While a node reads its catalog, searches and
    files answer E394, and listings and purchases come without texts. The operator's deny list takes
    a listing out of searches, and its page and files answer E841. Denied titles of purchases and
    texts of reviews are empty, and a denied profile is null.
    """
    market, tokens = marketplace_of(call.node), call.node.exchange.context.tokens
    counts: dict[str, int] = {}
    with suppress(CatalogBehind):
        counts = (await call.node.service(CatalogService).catalog()).table.counts()
    return responses.ShopView(
        listings=counts,
        listing_bond=market.custody.listing_bond,
        arbiter_bond_min=market.custody.arbiter_bond_min,
        commission_ppm=COMMISSION_PPM,
        prices_min={tokens[token].symbol: market.listings.price_min(token) for token in tokens},
        storage_factor=market.custody.storage_factor,
    )


async def read_listing(call: Call[ShopNumberQuery, Nothing]) -> responses.ShopListingView:
    """Return one listing. Errors: `UnknownListing`, `Denied`."""
    market, number = marketplace_of(call.node), call.parameters.number
    listing = copy(market.listings.by_number.get(number))  # a block may revise it meanwhile
    if listing is None:
        raise UnknownListing(f"there is no listing {number}; {UnknownListing.advice}")
    bundle = of_listing(listing)
    views = await ShopViews.load(call.node, [bundle, *of_profile(market, listing.seller)])
    if views.documents[bundle].is_denied:
        raise Denied("this listing")
    return views.listing(listing)


async def list_arbiters(call: Call[Nothing, Nothing]) -> responses.ArbiterList:
    views = await ShopViews.load(call.node, [])
    arbiters = marketplace_of(call.node).arbiters.by_address.values()
    ranked = sorted(arbiters, key=lambda one: (not one.is_active, -one.bond, one.address))
    return responses.ArbiterList(list(map(views.arbiter, ranked[:SHOWN_ARBITERS_MAX])))


async def read_member(call: Call[AccountQuery, Nothing]) -> responses.ShopMemberView:
    """An owner that has never used the marketplace has an empty record; that is no error."""
    address = unhexed(call.parameters.address)
    views = await ShopViews.load(call.node, of_profile(marketplace_of(call.node), address))
    return views.member(address)


async def read_purchase(call: Call[ShopNumberQuery, Nothing]) -> responses.PurchaseView:
    """Return one purchase. Errors: `UnknownPurchase`."""
    purchase = marketplace_of(call.node).purchases.find(call.parameters.number)
    return (await _views(call.node, [purchase])).purchase(purchase)


async def list_purchases(call: Call[PurchasesQuery, Nothing]) -> responses.PurchaseList:
    """An owner's purchases, sales and cases.

    Set `before` to the answer's `next` until that is null, also after an empty page.
    """
    market, query = marketplace_of(call.node), call.parameters
    address = unhexed(query.address)

    def is_wanted(purchase: ShopPurchase) -> bool:
        role = purchase.parties()[address]
        return query.role in (None, role) and (query.only != "turn" or purchase.has_turn(role))

    if query.only == "all":
        numbers = _newest(market.purchases, address, query.before)
    else:
        unended = sorted(market.purchases.open_by_party.get(address, ()), reverse=True)
        numbers = (one for one in unended if query.before is None or one < query.before)
    page, following = _page(map(market.purchases.find, numbers), is_wanted, query.limit)
    views, member = await _views(call.node, page), market.members.by_address.get(address)
    forgotten = member.forgotten if member else 0
    return responses.PurchaseList(list(map(views.purchase, page)), following, forgotten)


async def list_reviews(call: Call[ReviewsQuery, Nothing]) -> responses.ReviewList:
    """The reviews that an owner has got.

    Set `before` to the answer's `next` until that is null, also after an empty page.
    """
    purchases, query = marketplace_of(call.node).purchases, call.parameters
    address = unhexed(query.address)

    def received(purchase: ShopPurchase) -> list[Review]:
        if query.listing not in (None, purchase.item.listing):
            return []
        author = {purchase.buyer: "seller", purchase.seller: "buyer"}.get(address)
        return [review for review in purchase.reviews if review.role == author and review.stars]

    numbers = _newest(purchases, address, query.before)
    page, following = _page(map(purchases.find, numbers), received, query.limit)
    views = await _views(call.node, page)
    reviews = [views.review(purchase, one) for purchase in page for one in received(purchase)]
    return responses.ReviewList(reviews, following)


def _newest(purchases: Purchases, party: bytes, before: int | None) -> Iterable[int]:
    numbers = purchases.by_party.get(party)
    return numbers.irange(None, before, (True, False), reverse=True) if numbers else ()


def _page(
    purchases: Iterable[ShopPurchase], is_wanted: Callable[[ShopPurchase], object], limit: int
) -> tuple[list[ShopPurchase], int | None]:
    """The first purchases that are wanted, and the `before` of the next page."""
    page: list[ShopPurchase] = []
    for scanned, purchase in enumerate(purchases, 1):
        if is_wanted(purchase):
            if len(page) == limit:
                return page, page[-1].number
            page.append(purchase)
        if scanned == SCANNED_ITEMS_MAX:
            return page, purchase.number
    return page, None


async def _views(node: NodeInterface, purchases: list[ShopPurchase]) -> ShopViews:
    wanted = [one for purchase in purchases for one in of_purchase(purchase) if one.kind]
    return await ShopViews.load(node, wanted)


ROUTES = [
    Route.of(queries.SHOP, read_shop),
    Route.of(queries.SEARCH, search_listings),
    Route.of(queries.LISTING, read_listing),
    Route.of(queries.ARBITERS, list_arbiters),
    Route.of(queries.MEMBER, read_member),
    Route.of(queries.PURCHASE, read_purchase),
    Route.of(queries.PURCHASES, list_purchases),
    Route.of(queries.REVIEWS, list_reviews),
    PLACEMENTS_ROUTE,
    *FILE_ROUTES,
]
