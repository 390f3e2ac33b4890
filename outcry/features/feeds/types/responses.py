"""The API's responses about feeds."""

from typing import Annotated

import msgspec

from outcry.answers.accounts import SignedProofView
from outcry.answers.texts import Hex, Hex20, Hex32, Number, one_of
from outcry.features.feeds.types.records import FeedState


class FeedView(msgspec.Struct, frozen=True):
    """A feed. The average of an index has the `kind` "index", and its market's symbol as `index`.

    With `choices`, a value is a position among them. Otherwise it counts steps of the decimal
    `step` in the `unit`. `value_text` has it for people. `next_ms` is the deadline of a pending
    feed, and the time at which a decided one becomes final. `reason` says why a feed is void.
    `contracts_max` is the cap on the open interest that its resolution has set.
    """

    feed: Number
    title: str
    kind: str
    arguments: dict[str, str]
    index: str | None
    choices: list[str]
    step: str
    unit: str
    closes_ms: Number
    at_ms: Number
    state: Annotated[str, one_of(FeedState)]
    value: int | None
    value_text: str
    next_ms: Number
    extensions: Number
    reason: str
    contracts_max: Number | None = None


class FeedList(msgspec.Struct, frozen=True):
    """A page of feeds, newest first. For the next page, give the last number as `before`."""

    feeds: list[FeedView]


class FeedReportView(msgspec.Struct, frozen=True):
    """A voter's report, if it `has_reported`. Without a `value`, the event was cancelled."""

    operator: Hex20
    name: str
    power_ppm: Number
    has_reported: bool
    value: int | None
    value_text: str


class FeedReports(msgspec.Struct, frozen=True):
    """All voters, with their reports on a feed; empty unless the feed waits for reports."""

    reports: list[FeedReportView]


class FeedProofView(msgspec.Struct, frozen=True):
    """A proof that the `Feed` with the msgpack `record` is in a signed `state`.

    The state's counters have ["feeds", root]. The record's digest is leaf `index` below that root,
    by `path`.
    """

    state: SignedProofView
    record: Hex
    index: Number
    path: list[list[Hex32]]
