"""The API's queries about feeds."""

from typing import Literal

import msgspec

from outcry.answers.parameters import ROWS_DEFAULT, GivenNumber, Limit
from outcry.answers.queries import Query
from outcry.features.feeds.types import responses
from outcry.features.feeds.types.records import FeedState


class FeedsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects among the feeds in the state. `averages=false` leaves out those of indexes."""

    state: FeedState | None = None
    averages: Literal["true", "false"] = "true"
    before: GivenNumber | None = None
    limit: Limit = ROWS_DEFAULT


class FeedQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    feed: GivenNumber


FEEDS = Query("/v1/feeds", "Pending and recent feeds", responses.FeedList, FeedsQuery)
FEED = Query("/v1/feeds/{feed}", "A feed, also an old one", responses.FeedView, FeedQuery)
REPORTS = Query(
    "/v1/feeds/{feed}/reports", "The voters' reports on a feed", responses.FeedReports, FeedQuery
)
PROOF = Query(
    "/v1/feeds/{feed}/signed-proof",
    "A feed in a state that the validators have signed",
    responses.FeedProofView,
    FeedQuery,
)
