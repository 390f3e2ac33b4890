"""The tally by which validators abandon a proven state from which the chain has diverged for good.

It is apart from `Proven`, so that trades and payments go on while it is paused.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.proven.rules.feature import Proven
from outcry.features.proven.rules.ledger import ProvenLedger
from outcry.features.proven.rules.pending_reports import PendingReports, Votes
from outcry.features.proven.types.reports import ProvenDivergenceReport
from outcry.primitives.codec import Record
from outcry.primitives.sections import Form

_DIVERGENCE: Final = 0  # the only subject of the tally


class ProvenAbandonmentRecord(Record):
    """The stored `ProvenAbandonment`."""

    reports: Votes[ProvenDivergenceReport]
    is_abandoned: bool


class ProvenAbandonment(StakedFeature):
    """Counts reports of a divergence. They lapse when another block becomes final."""

    reports = (ProvenDivergenceReport,)
    needs = ("proven", "epochs")
    form = Form("proven_abandonment", 1, ProvenAbandonmentRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._pending = PendingReports[ProvenDivergenceReport]()

    def report_due(self, operator: bytes) -> ProvenDivergenceReport | None:
        """What an operator who sees a divergence has to send, unless that has arrived."""
        report = _expected(self.context.the(Proven).ledger)
        return None if self._pending.of(_DIVERGENCE, operator) == report else report

    def begin_epoch(self, epoch: EpochInput) -> None:
        self._pending = self._pending.among(epoch.holders)

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Note a validator's report, unless it is out of date."""
        holders = self.context.the(Inbox).holders
        if not isinstance(report, ProvenDivergenceReport) or validator >= len(holders):
            return
        if (operator := holders[validator]) and report == self.report_due(operator):
            self._pending.add(_DIVERGENCE, operator, report)

    def begin_block(self) -> None:
        """Abandon the state if a quorum agrees. Effects: those of `ProvenLedger.abandon`."""
        if not self._pending.votes():
            return
        proven, inbox = self.context.the(Proven), self.context.the(Inbox)
        agreed = self._pending.take(_DIVERGENCE, inbox.powers_by_operator())
        if agreed is not None and agreed == _expected(proven.ledger):
            proven.blocks = PendingReports()
            proven.operated().abandon()

    def record(self) -> ProvenAbandonmentRecord | None:
        ledger, reports = self.context.the(Proven).ledger, self._pending.votes()
        is_abandoned = ledger is not None and ledger.is_abandoned
        return ProvenAbandonmentRecord(reports, is_abandoned) if reports or is_abandoned else None

    def restore(self, record: ProvenAbandonmentRecord) -> None:
        self._pending = PendingReports(record.reports)
        self.context.the(Proven).operated().is_abandoned = record.is_abandoned


def _expected(ledger: ProvenLedger | None) -> ProvenDivergenceReport | None:
    """The only report that counts now."""
    if ledger is None or ledger.is_abandoned:
        return None
    return ProvenDivergenceReport(ledger.terms.location, ledger.backlog.final)
