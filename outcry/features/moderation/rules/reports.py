"""The queue of reported listings.

A flood can crowd out remarks, but cannot keep a listing out of the queue. Each operator dismisses
entries only for itself, so none can hide a report from the others.
"""

from collections import Counter
from typing import Final

from sortedcontainers import SortedDict

from outcry.exchange.counting import count
from outcry.features.marketplace.rules.listings import ShopListings
from outcry.features.marketplace.rules.state import ShopListing
from outcry.features.marketplace.types.errors import UnknownListing
from outcry.features.marketplace.types.terms import DAY_MS
from outcry.features.moderation.types import NotReported, ReportListing, ReportReason, ReportRefused
from outcry.primitives.codec import Bytes20, Record, Unsigned

OWNER_REPORTS_MAX: Final = 20  # at a time; one more: E843
LISTING_REPORTS_MAX: Final = 8  # one more: E843, or after a dismissal it replaces the oldest
REPORTS_MAX: Final = 10_000  # from then on a listing gets only one report, without its remark
REPORT_MS: Final = 30 * DAY_MS  # then a report ends with the next epoch


class ListingReport(Record):
    """An owner's report of a `revision` of a listing."""

    reporter: Bytes20
    revision: Unsigned
    reason: ReportReason
    remark: str
    time_ms: Unsigned


class ReportedListing(Record):
    """A listing's reports, oldest first, and the operators who have dismissed all of them."""

    listing: Unsigned
    reports: list[ListingReport]
    dismissed_by: list[Bytes20]


class ReportQueue:
    """The `entries` by the numbers of their listings. That of a gone one ends with the epoch."""

    def __init__(self, listings: ShopListings) -> None:
        self.listings = listings
        self.entries: SortedDict[int, ReportedListing] = SortedDict()
        self._by_reporter: Counter[bytes] = Counter()
        self._reports = 0

    def listing(self, number: int) -> ShopListing | None:
        """A listing that operators can still delist: a closed one too, while it has purchases."""
        found = self.listings.by_number.get(number)
        return None if found is None or found.state == "delisted" else found

    def add(self, owner: bytes, action: ReportListing, now_ms: int) -> None:
        """Put a report before all operators. Errors: `UnknownListing`, `ReportRefused`."""
        number, listing = action.listing, self.listing(action.listing)
        if listing is None:
            raise UnknownListing(f"listing {number} is not for sale; {UnknownListing.advice}")
        entry = self.entries.get(number, ReportedListing(number, [], []))
        reports, is_flooded = entry.reports, self._reports >= REPORTS_MAX
        if any((one.reporter, one.revision) == (owner, listing.revision) for one in reports):
            raise ReportRefused(f"you have reported listing {number}; {ReportRefused.advice}")
        if self._by_reporter[owner] >= OWNER_REPORTS_MAX:
            raise ReportRefused(f"you have {OWNER_REPORTS_MAX} reports; {ReportRefused.advice}")
        if len(reports) >= (1 if is_flooded else LISTING_REPORTS_MAX):
            if not entry.dismissed_by:
                raise ReportRefused(f"listing {number} is in the queue; {ReportRefused.advice}")
            reports = reports[1:]
        remark = "" if is_flooded else action.remark
        report = ListingReport(owner, listing.revision, action.reason, remark, now_ms)
        self.put(ReportedListing(number, [*reports, report], []))

    def dismiss(self, operator: bytes, number: int) -> None:
        """Hide an entry from one operator. Errors: `NotReported`."""
        entry = self.entries.get(number)
        if entry is None:
            raise NotReported(f"nobody has reported listing {number}; {NotReported.advice}")
        self.put(ReportedListing(number, entry.reports, sorted({*entry.dismissed_by, operator})))

    def expire(self, now_ms: int) -> None:
        """Drop old reports, and those of listings that are gone."""
        for number in list(self.entries):
            entry = self.entries[number]
            if self.listing(number) is None:
                self.put(ReportedListing(number, [], []))
            elif entry.reports[0].time_ms + REPORT_MS <= now_ms:
                recent = [one for one in entry.reports if one.time_ms + REPORT_MS > now_ms]
                self.put(ReportedListing(number, recent, entry.dismissed_by))

    def put(self, entry: ReportedListing) -> None:
        """Replace a listing's entry; one without reports removes it."""
        if entry.listing in self.entries:
            self._count(self.entries.pop(entry.listing), -1)
        if entry.reports:
            self.entries[entry.listing] = entry
            self._count(entry, 1)

    def _count(self, entry: ReportedListing, sign: int) -> None:
        self._reports += sign * len(entry.reports)
        for report in entry.reports:
            count(self._by_reporter, report.reporter, sign)
