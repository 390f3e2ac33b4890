"""The queries of the marketplace."""

from typing import Annotated, Final, Literal

from msgspec import Meta, Struct

from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, GivenSymbol
from outcry.answers.queries import Query
from outcry.features.marketplace.types import responses
from outcry.features.marketplace.types.terms import STARS_MAX, Category, ListingKind, Role

SEARCH_CHARS_MAX: Final = 200  # more: refused with E401
PAGE_ITEMS_MAX: Final = 100  # likewise
OFFSET_ITEMS_MAX: Final = 10_000  # likewise

PageLimit = Annotated[int, Meta(ge=1, le=PAGE_ITEMS_MAX)]
GivenCountry = Annotated[str, Meta(pattern="^[A-Za-z]{2}$", description="a country, such as DE")]


class ListingSearch(Struct, frozen=True, forbid_unknown_fields=True):
    """Prices are in units, so their bounds and their order need a `token`."""

    words: Annotated[str, Meta(max_length=SEARCH_CHARS_MAX)] = ""
    category: Category | None = None
    kind: ListingKind | None = None
    token: GivenSymbol | None = None
    price_min: GivenNumber | None = None
    price_max: GivenNumber | None = None
    destination: GivenCountry | None = None
    stars_min: Annotated[int, Meta(ge=1, le=STARS_MAX)] | None = None
    seller: GivenHex20 | None = None
    order: Literal["best", "newest", "cheapest", "dearest"] = "best"
    offset: Annotated[int, Meta(ge=0, le=OFFSET_ITEMS_MAX)] = 0
    limit: PageLimit = 24


class ShopNumberQuery(Struct, frozen=True, forbid_unknown_fields=True):
    number: GivenNumber


class PurchasesQuery(Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    role: Role | None = None
    only: Literal["all", "open", "turn"] = "all"
    before: GivenNumber | None = None
    limit: PageLimit = 50


class ReviewsQuery(Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    listing: GivenNumber | None = None
    before: GivenNumber | None = None
    limit: PageLimit = 20


SHOP = Query("/v1/shop", "The marketplace's categories and bonds", responses.ShopView)
SEARCH = Query("/v1/shop/listings", "Search listings", responses.ListingCards, ListingSearch)
LISTING = Query(
    "/v1/shop/listings/{number}", "One listing", responses.ShopListingView, ShopNumberQuery
)
PURCHASE = Query(
    "/v1/shop/purchases/{number}", "One purchase", responses.PurchaseView, ShopNumberQuery
)
ARBITERS = Query("/v1/shop/arbiters", "The arbiters of disputes", responses.ArbiterList)
MEMBER = Query(
    "/v1/shop/members/{address}",
    "An owner's profile and reputation",
    responses.ShopMemberView,
    AccountQuery,
)
PURCHASES = Query(
    "/v1/shop/members/{address}/purchases",
    "An owner's purchases, sales and cases",
    responses.PurchaseList,
    PurchasesQuery,
)
REVIEWS = Query(
    "/v1/shop/members/{address}/reviews",
    "The reviews that an owner has got",
    responses.ReviewList,
    ReviewsQuery,
)
