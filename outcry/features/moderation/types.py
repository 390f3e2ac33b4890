"""The actions, events, errors and queries of moderation."""

from typing import Annotated, Final, Literal

from msgspec import Meta, Struct

from outcry.answers.parameters import GivenHex20, GivenNumber
from outcry.answers.queries import Query
from outcry.answers.texts import Cid, Hex20, Number
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.account_event import AccountEvent
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.resolutions import Motion, MotionRefused
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Unsigned

REPORT_REMARK_CHARS_MAX: Final = 280  # more: refused with E101
TERMS_BYTES_MAX: Final = 12_000  # of UTF-8; more: refused with E101 or E196
REPORTED_LEASES_MAX: Final = 50  # in each list of a `DeclineReport`; the rest waits for the next

ReportReason = Literal["forbidden", "fraud", "counterfeit", "abuse", "spam", "other"]


class ReportRefused(ActionFault, code="E843"):
    """You have reported this listing or too many others, or it has enough reports already."""

    advice = "wait until operators have dealt with the reports: outcry shop reports"


class NotReported(ActionFault, code="E844"):
    """The listing is not in the queue of reports."""

    advice = "see the queue with outcry shop reports"


class ReportListing(Action, tag=130):
    """Put a listing into the operators' queue. The report is public, and so is its sender."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 3

    listing: Unsigned
    reason: ReportReason
    remark: Annotated[str, Meta(max_length=REPORT_REMARK_CHARS_MAX)]


class DismissReports(Action, tag=131):
    """Take a listing out of this operator's queue, until it is reported again."""

    scope = Scope.STAKE
    weight = 3

    listing: Unsigned


class SetShopTerms(Motion, tag=132):
    """Replace the terms of the marketplace by this plain text."""

    kind = "terms"
    weight = 10
    fits_seal = False

    terms: Annotated[str, Meta(min_length=1, max_length=TERMS_BYTES_MAX)]

    def text(self) -> str:
        return "read them with outcry shop terms --proposed"

    def check(self) -> None:
        """Check the size of the terms. Errors: `MotionRefused`."""
        size = len(self.terms.encode())
        if not 0 < size <= TERMS_BYTES_MAX:
            raise MotionRefused(f"the terms have {size} bytes; write 1 to {TERMS_BYTES_MAX}")


class DeclineReport(ValidatorReport, tag="outcry/declined-leases/1"):
    """The numbers of leases that a validator will not store, and of those that it stores again."""

    declined: Annotated[list[Unsigned], Meta(max_length=REPORTED_LEASES_MAX)]
    withdrawn: Annotated[list[Unsigned], Meta(max_length=REPORTED_LEASES_MAX)]


class ListingReported(AccountEvent, tag=220):
    """The account has reported a listing."""

    listing: Unsigned
    reason: str


class ReportsDismissed(AccountEvent, tag=221):
    """An operator has dismissed the reports of a listing."""

    listing: Unsigned


class DeclineChanged(AccountEvent, tag=222):
    """The operator's validator has declined a lease, or withdrawn that."""

    lease: Unsigned
    is_declined: bool


class ListingReportView(Struct, frozen=True):
    """One report of a `revision` of a listing."""

    reporter: Hex20
    revision: Number
    reason: ReportReason
    remark: str
    time_ms: Number


class ReportedListingView(Struct, frozen=True):
    """A listing with its reports, oldest first. `delisting_ppm` of the power voted against it."""

    listing: Number
    revision: Number
    seller: Hex20
    bundle: Cid
    reports: list[ListingReportView]
    dismissed_by: list[Hex20]
    delisting_ppm: Number


class ReportQueuePage(Struct, frozen=True):
    """Reported listings by number. If `next` is not null, ask again with `after` = `next`, even
    if this page is empty."""

    listings: list[ReportedListingView]
    next: Number | None = None


class ShopTermsView(Struct, frozen=True):
    """The marketplace's terms as plain text. `revision` counts the resolutions that set them."""

    text: str
    revision: Number


class ProposedTerms(Struct, frozen=True):
    """Terms that these `operators`, with `support_ppm` of the power, have voted for."""

    text: str
    operators: list[Hex20]
    support_ppm: Number


class ProposedTermsList(Struct, frozen=True):
    """The terms that operators vote for, the best supported first."""

    proposals: list[ProposedTerms]


class ReportQueueQuery(Struct, frozen=True, forbid_unknown_fields=True):
    """`operator`: leave out what this operator has dismissed or voted against."""

    operator: GivenHex20 | None = None
    after: GivenNumber | None = None


REPORTS = Query("/v1/shop/reports", "The reported listings", ReportQueuePage, ReportQueueQuery)
TERMS = Query("/v1/shop/terms", "The marketplace's terms and forbidden goods", ShopTermsView)
PROPOSED_TERMS = Query(
    "/v1/shop/terms/proposals", "The terms that operators vote for", ProposedTermsList
)
