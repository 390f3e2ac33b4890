"""The feature that takes reports of listings, and holds the terms of the marketplace."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.features.marketplace.rules import Marketplace
from outcry.features.moderation.rules.reports import ReportedListing, ReportQueue
from outcry.features.moderation.types import (
    DismissReports,
    ListingReported,
    ReportListing,
    ReportsDismissed,
    SetShopTerms,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form


class ModerationRecord(Record):
    """The stored `Moderation`, with the votes for other terms."""

    entries: list[ReportedListing]
    terms: str
    terms_revision: Unsigned
    votes: list[tuple[Bytes20, SetShopTerms]]


class Moderation(StakedFeature):
    """The `queue` of reports, and the `terms`: empty until a resolution replaces the default."""

    actions = (ReportListing, DismissReports, SetShopTerms)
    needs = ("resolutions", "epochs")
    form = Form("moderation", 1, ModerationRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions = context.the(Resolutions)
        self.queue = ReportQueue(context.the(Marketplace).listings)
        self.terms, self.terms_revision = "", 0

    def act(self, request: ActionContext) -> None:
        """Take a report from any account, or a dismissal or a vote for terms from an operator.

        Effects: `ListingReported`, `ReportsDismissed` or `Voted`.
        Errors: `UnknownListing`, `ReportRefused`, `NoVote`, `NotReported`, `MotionRefused`.
        """
        source, address, emit = request.source, request.account.address, self.context.engine.emit
        match action := request.action:
            case ReportListing():
                self.queue.add(request.account.owner.address, action, self.context.time_ms)
                emit(ListingReported(source, address, action.listing, action.reason))
            case DismissReports():
                self._resolutions.check_operator(address)
                self.queue.dismiss(address, action.listing)
                emit(ReportsDismissed(source, address, action.listing))
            case SetShopTerms():
                self._resolutions.vote(request, action, SetShopTerms.check, self._set_terms)

    def _set_terms(self, motion: SetShopTerms) -> None:
        self.terms = motion.terms
        self.terms_revision += 1

    def begin_epoch(self, _epoch: EpochInput) -> None:
        self.queue.expire(self.context.time_ms)

    def record(self) -> ModerationRecord:
        entries, votes = self.queue.entries.values(), self._resolutions.votes_for(SetShopTerms)
        return ModerationRecord(list(entries), self.terms, self.terms_revision, votes)

    def restore(self, record: ModerationRecord) -> None:
        for entry in record.entries:
            self.queue.put(entry)
        self.terms, self.terms_revision = record.terms, record.terms_revision
        self._resolutions.restore_votes(record.votes)
