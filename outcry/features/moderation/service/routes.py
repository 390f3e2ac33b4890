"""The routes about reported listings and the terms of the marketplace."""

from itertools import islice
from typing import Final

from outcry.answers.queries import Nothing
from outcry.exchange.governance.resolutions import Resolutions
from outcry.features.marketplace.rules.state import ShopListing
from outcry.features.marketplace.service.service import marketplace_of
from outcry.features.moderation import types
from outcry.features.moderation.rules import Moderation
from outcry.features.moderation.rules.reports import ReportedListing
from outcry.features.moderation.service.default_terms import DEFAULT_TERMS
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed, unhexed
from outcry.primitives.ipfs.cid import to_text

QUEUE_PAGE_ITEMS_MAX: Final = 100  # entries that one page looks at


async def list_reports(call: Call[types.ReportQueueQuery, Nothing]) -> types.ReportQueuePage:
    """Return a page of the queue. Errors: `NoMarketplace`."""
    queue, asked = _moderation(call.node).queue, call.parameters
    operator = None if asked.operator is None else unhexed(asked.operator)
    numbers = list(islice(queue.entries.irange((asked.after or 0) + 1), QUEUE_PAGE_ITEMS_MAX))
    views = []
    for number in numbers:
        entry, listing = queue.entries[number], queue.listing(number)
        if listing is not None and operator not in (*entry.dismissed_by, *listing.votes):
            views.append(_view(entry, listing, queue.listings.delisting_ppm(listing)))
    is_full = len(numbers) == QUEUE_PAGE_ITEMS_MAX
    return types.ReportQueuePage(views, numbers[-1] if is_full else None)


async def read_shop_terms(call: Call[Nothing, Nothing]) -> types.ShopTermsView:
    """Return the terms in force. Errors: `NoMarketplace`."""
    moderation = _moderation(call.node)
    return types.ShopTermsView(moderation.terms or DEFAULT_TERMS, moderation.terms_revision)


async def list_proposed_terms(call: Call[Nothing, Nothing]) -> types.ProposedTermsList:
    """Return the terms that operators vote for. Errors: `NoMarketplace`."""
    proposals = [
        types.ProposedTerms(one.motion.terms, list(map(hexed, one.operators)), one.ppm)
        for one in _moderation(call.node).context.the(Resolutions).support()
        if isinstance(one.motion, types.SetShopTerms)
    ]
    return types.ProposedTermsList(proposals)


def _moderation(node: NodeInterface) -> Moderation:
    """The feature, which every network with a marketplace has. Errors: `NoMarketplace`."""
    return marketplace_of(node).context.the(Moderation)


def _view(entry: ReportedListing, listing: ShopListing, ppm: int) -> types.ReportedListingView:
    reports = [
        types.ListingReportView(hexed(it.reporter), it.revision, it.reason, it.remark, it.time_ms)
        for it in entry.reports
    ]
    return types.ReportedListingView(
        listing=listing.number,
        revision=listing.revision,
        seller=hexed(listing.seller),
        bundle=to_text(listing.terms.bundle.cid),
        reports=reports,
        dismissed_by=list(map(hexed, entry.dismissed_by)),
        delisting_ppm=ppm,
    )


ROUTES = [
    Route.of(types.REPORTS, list_reports),
    Route.of(types.TERMS, read_shop_terms),
    Route.of(types.PROPOSED_TERMS, list_proposed_terms),
]
