"""The route that searches listings."""

from copy import copy

import trio

from outcry.answers.queries import Nothing
from outcry.exchange.types.faults import UnknownToken
from outcry.features.marketplace.rules import Marketplace
from outcry.features.marketplace.service.catalog import SLICE_ITEMS_MAX, Catalog, slices
from outcry.features.marketplace.service.faults import CatalogBehind
from outcry.features.marketplace.service.references import of_listing
from outcry.features.marketplace.service.service import CatalogService, marketplace_of
from outcry.features.marketplace.service.table import Selection
from outcry.features.marketplace.service.views import ShopViews, featured
from outcry.features.marketplace.types.queries import OFFSET_ITEMS_MAX, ListingSearch
from outcry.features.marketplace.types.responses import ListingCards
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call
from outcry.node.api.texts import unhexed, unknown_symbol
from outcry.node.faults import BadRequest
from outcry.primitives.text.wording import suggestion


async def search_listings(call: Call[ListingSearch, Nothing]) -> ListingCards:
    """Return a page of matching listings.

    Each of the first 12 `words` must be in title, tags or description. Case and accents do not
    matter, and no sign is an operator. A term of 3 or more letters also finds words that begin with
    it, and an English noun is found in singular and plural. Chinese, Japanese, Korean and Thai are
    found anywhere in a text.

    The bounds of the price are for the cheapest variant in stock. `destination` is a country that a
    shipping option serves; a listing without options serves all. A seller without a score fails
    `stars_min`. With `seller` you get all open listings of that owner, with an empty `title` if the
    node cannot get a document; other searches leave such listings out.

    The `order` best has those in stock first, then those with the words in the title, then the
    newest. Featured listings that match come first, except in a seller's list.

    Errors: `NoMarketplace`, `BadRequest`, `UnknownToken`, `ShareUsed`, `CatalogBehind`.
    """
    node, search, service = call.node, call.parameters, call.node.service(CatalogService)
    market, token = marketplace_of(node), _token(node, search)
    with service.searches.hold(call.client) as held:
        if not held.more():
            raise service.searches.refusal(call.client)
        catalog = await service.catalog()
        if search.seller:  # an import would publish again what it does not find
            own = market.listings.by_seller.get(unhexed(search.seller), {}).values()
            if not await catalog.await_bundles(one.terms.bundle.cid for one in own):
                raise CatalogBehind
        sellers = await _sellers(market, catalog, search)
        first = [] if search.seller else featured(node, search.category)
        return await _page(node, catalog, Selection(search, token, sellers, first))


def _token(node: NodeInterface, search: ListingSearch) -> int | None:
    if search.token is None:
        is_bounded = search.price_min is not None or search.price_max is not None
        if is_bounded or search.order in ("cheapest", "dearest"):
            raise BadRequest("prices in different tokens cannot be compared; name a token as well")
        return None
    tokens = {token.symbol: number for number, token in node.exchange.context.tokens.items()}
    if search.token not in tokens:
        sentence = f"there is no token {search.token}{suggestion(search.token, tokens)}"
        raise unknown_symbol(UnknownToken, search.token, f"{sentence}; see /v1/tokens")
    return tokens[search.token]


async def _sellers(
    market: Marketplace, catalog: Catalog, search: ListingSearch
) -> list[int] | None:
    """The ids of the sellers that pass. Any review moves all scores, so none is kept."""
    if search.seller is None and search.stars_min is None:
        return None
    ids, members, found = catalog.table.sellers, market.members, []
    for part in slices(ids.keys() & [unhexed(search.seller)] if search.seller else list(ids)):
        for address in part:
            score = members.score(members.by_address[address], "seller") or 0
            if score >= 100 * (search.stars_min or 0):
                found.append(ids[address])
        await trio.lowlevel.checkpoint()
    return found


async def _page(node: NodeInterface, catalog: Catalog, chosen: Selection) -> ListingCards:
    """The deny list is applied to results, so a change of it counts at once, and costs no scan."""
    search, by_number = chosen.search, marketplace_of(node).listings.by_number
    end = most = search.offset + search.limit
    while True:
        denied = catalog.denied()
        numbers = await catalog.select(chosen, most + 1)
        # Copies, because a block can revise a listing while its document is read.
        listings = [copy(by_number[one]) for one in numbers[search.offset :] if one in by_number]
        documents = await catalog.documents(list(map(of_listing, listings)))
        refused = [one.listing for one, found in documents.items() if found.is_denied]
        if not refused:
            break
        denied.update(refused)
        most = end + SLICE_ITEMS_MAX
    shown = numbers[search.offset : end]
    cards = map(ShopViews(node, documents).card, (one for one in listings if one.number in shown))
    return ListingCards(list(cards), end if end < min(len(numbers), OFFSET_ITEMS_MAX + 1) else None)
