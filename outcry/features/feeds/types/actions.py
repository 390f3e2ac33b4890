"""The motions that add and void feeds, and the voters' report."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.resolutions import Motion
from outcry.features.feeds.types.records import FeedTerms, FeedValue
from outcry.primitives.codec import Unsigned

MOTION_FEEDS_ITEMS_MAX: Final = 32  # more in one motion are refused with E101
REPORTED_ITEMS_MAX: Final = 48  # so that a report fits a link; one with more says nothing

WITHDRAWN: Final = "withdraw"

ReportedValue = FeedValue | Literal["withdraw"] | None
"""A value, the withdrawal of the last one, or None for a cancelled or postponed event."""

_Some: Final = msgspec.Meta(min_length=1, max_length=MOTION_FEEDS_ITEMS_MAX)


class AddFeeds(Motion, tag=230):
    """Add these feeds, such as the matches of a weekend."""

    kind = "feeds"
    weight = 20
    fits_seal = False

    feeds: Annotated[list[FeedTerms], _Some]

    def text(self) -> str:
        return "add " + ", ".join(f'"{terms.title}"' for terms in self.feeds)


class VoidFeeds(Motion, tag=231):
    """Void these feeds, and so all markets on them, as far as their results are not final."""

    kind = "void_feeds"
    weight = 10

    feeds: Annotated[list[Unsigned], _Some]

    def text(self) -> str:
        return "void feed " + ", ".join(map(str, self.feeds))


class FeedReport(ValidatorReport, tag="outcry/feeds/1"):
    """A voter's values by feed."""

    values: Annotated[
        list[tuple[Unsigned, ReportedValue]], msgspec.Meta(max_length=REPORTED_ITEMS_MAX)
    ]
