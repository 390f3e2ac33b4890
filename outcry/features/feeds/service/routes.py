"""Routes about feeds. A network without the feature has no feeds; that is no error."""

from itertools import islice

from outcry.answers.queries import Nothing
from outcry.exchange.types.genesis import PPM
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.service.history import stored_feed
from outcry.features.feeds.service.proofs import FeedProofs
from outcry.features.feeds.service.tables import ENDED_BY_NUMBER
from outcry.features.feeds.service.views import feed_view, value_text
from outcry.features.feeds.types import queries, responses
from outcry.features.feeds.types.errors import UnknownFeed
from outcry.features.feeds.types.records import FeedTerms
from outcry.features.staking.service.directory import Validators
from outcry.node.api.route import Call, Route, if_found
from outcry.node.api.texts import hexed


async def list_feeds(call: Call[queries.FeedsQuery, Nothing]) -> responses.FeedList:
    """A page of the feeds in the state."""
    query, exchange = call.parameters, call.node.exchange
    if (feeds := exchange.context.get(Feeds)) is None:
        return responses.FeedList([])
    async with call.services.allowance.computing_depth(call.client):
        found = (
            feed_view(exchange, feed)
            for feed in map(feeds.table.find, reversed(feeds.table.places))
            if (query.before is None or feed.number < query.before)
            and query.state in (None, feed.state)
            and (query.averages == "true" or isinstance(feed.terms, FeedTerms))
        )
        return responses.FeedList(list(islice(found, query.limit)))


async def read_feed(call: Call[queries.FeedQuery, Nothing]) -> responses.FeedView:
    """A feed from the state, or else from the index. Errors: `UnknownFeed`."""
    number, exchange, table = call.parameters.feed, call.node.exchange, _feeds(call).table
    if number in table.places:
        return feed_view(exchange, table.find(number))
    if (row := await call.services.read(call.node.index.find, ENDED_BY_NUMBER, (number,))) is None:
        raise UnknownFeed(f"feed {number} ended before this node's history; ask another node")
    return feed_view(exchange, stored_feed(row.record))


async def list_feed_reports(call: Call[queries.FeedQuery, Nothing]) -> responses.FeedReports:
    """The voters with their newest reports. Errors: `UnknownFeed`."""
    number, exchange, feeds = call.parameters.feed, call.node.exchange, _feeds(call)
    in_force = (await call.node.service(Validators).listing()).in_force
    if (values := feeds.reported.get(number)) is None:
        return responses.FeedReports([])
    names, terms = {one.place: one.name for one in in_force}, feeds.table.find(number).terms
    inbox, total = exchange.inbox, sum(exchange.inbox.powers)
    reports = [
        responses.FeedReportView(
            operator=hexed(operator),
            name=names.get(place, f"place {place}"),
            power_ppm=power * PPM // total,
            has_reported=operator in values,
            value=values.get(operator),
            value_text=value_text(exchange, terms, values.get(operator)),
        )
        for place, (operator, power) in enumerate(zip(inbox.holders, inbox.powers, strict=True))
        if power
    ]
    return responses.FeedReports(reports)


async def prove_feed(call: Call[queries.FeedQuery, Nothing]) -> responses.FeedProofView:
    """A feed in a signed state. Errors: `UnknownFeed`.

    If the node has no signed root with the feed yet, it wakes the network and waits, or fails with
    E491. A feed that has left the state has no proof (E314).
    """
    _feeds(call)
    return await call.node.service(FeedProofs).prove(call.parameters.feed)


def _feeds(call: Call[queries.FeedQuery, Nothing]) -> Feeds:
    """The feature, if it has ever had the requested feed. Errors: `UnknownFeed`."""
    number, feeds = call.parameters.feed, call.node.exchange.context.get(Feeds)
    if feeds is None or not 0 < number <= feeds.added:
        raise UnknownFeed(f"there is no feed {number}; {UnknownFeed.advice}")
    return feeds


ROUTES = [
    Route.of(queries.FEEDS, list_feeds),
    Route.of(queries.FEED, read_feed, history=["fills"], is_complete=if_found),
    Route.of(queries.REPORTS, list_feed_reports),
    Route.of(queries.PROOF, prove_feed),
]
