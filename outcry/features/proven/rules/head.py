"""The rules for what validators see at the chain's head, before it is confirmed.

None of it makes a block final or void, because a reorganisation can undo it. It is apart from
`Proven`, so that trades and payments go on while it is paused.
"""

from collections.abc import Mapping

from outcry.exchange.context import ExchangeContext
from outcry.exchange.governance.quorum import is_quorum
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.reports import ValidatorReport
from outcry.features.proven.rules.feature import Proven
from outcry.features.proven.rules.pending_reports import PendingReports, Votes
from outcry.features.proven.types.reports import (
    HEAD_REPORTS,
    ProvenCall,
    ProvenHeadReport,
    ProvenTurnReport,
)
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form


class ProvenHeadRecord(Record):
    """The stored `ProvenHead`, and what it has decided: the `proved_serial` and the `payees`."""

    heads: list[tuple[Bytes20, Unsigned]]
    commits: Votes[Bytes20]
    proofs: Votes[Bytes20]
    proved_serial: Unsigned
    payees: list[tuple[Unsigned, ProvenCall, Bytes20]]


class ProvenHead(StakedFeature):
    """Proved blocks make room in the backlog at once, and calls are paid by turns."""

    reports = HEAD_REPORTS
    needs = ("epochs", "proven")
    form = Form("proven_head", 1, ProvenHeadRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._proven = context.the(Proven)
        self._heads: dict[bytes, int] = {}  # by operator
        self._turns = {"commit": PendingReports[bytes](), "prove": PendingReports[bytes]()}
        self._payees = self._proven.rewards.payees
        self._has_news = False

    def lacks(self, operator: bytes, report: ProvenHeadReport | ProvenTurnReport) -> bool:
        """Whether an operator's report is neither known nor out of date."""
        is_cut = report.block in self._serials()
        if isinstance(report, ProvenHeadReport):
            return (is_cut or not report.block) and report.block != self._heads.get(operator, 0)
        is_open = is_cut and (report.block, report.call) not in self._payees
        return is_open and self._turns[report.call].of(report.block, operator) is None

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Forget the reports of validators that have left, and count the heads again."""
        self._heads = {one: at for one, at in self._heads.items() if one in epoch.holders}
        self._turns = {call: votes.among(epoch.holders) for call, votes in self._turns.items()}
        self._has_news = True
        self._count_heads(dict(zip(epoch.holders, epoch.powers, strict=True)))

    def on_report(self, validator: int, report: ValidatorReport) -> None:
        """Count a report at once, so that `Proven` finds the result in the same block."""
        self._has_news = True
        inbox = self.context.the(Inbox)
        operator = inbox.holders[validator] if validator < len(inbox.holders) else b""
        if not (isinstance(report, HEAD_REPORTS) and operator and self.lacks(operator, report)):
            return
        powers = inbox.powers_by_operator()
        if isinstance(report, ProvenHeadReport):
            self._heads[operator] = report.block
            self._count_heads(powers)
        else:
            self._turns[report.call].add(report.block, operator, report.sender)
            if payee := self._turns[report.call].take(report.block, powers):
                self._payees[report.block, report.call] = payee

    def begin_block(self) -> None:
        """Forget the blocks that have become final or void."""
        if not self._has_news:
            return
        self._has_news, serials = False, self._serials()
        self._heads = {one: at for one, at in self._heads.items() if at in serials}
        for votes in self._turns.values():
            votes.retain(serials)
        for key in [key for key in self._payees if key[0] not in serials]:
            del self._payees[key]

    def _serials(self) -> set[int]:
        ledger = self._proven.ledger
        return set() if ledger is None else {block.serial for block in ledger.backlog.cut}

    def _count_heads(self, powers: Mapping[bytes, int]) -> None:
        if (ledger := self._proven.ledger) is not None:
            ledger.backlog.mark_proved(_reached_by_quorum(self._heads, powers))

    def record(self) -> ProvenHeadRecord | None:
        if (ledger := self._proven.ledger) is None:
            return None
        return ProvenHeadRecord(
            list(self._heads.items()),
            self._turns["commit"].votes(),
            self._turns["prove"].votes(),
            ledger.backlog.proved_serial,
            [(*key, payee) for key, payee in self._payees.items()],
        )

    def restore(self, record: ProvenHeadRecord) -> None:
        self._heads = dict(record.heads)
        self._turns["commit"] = PendingReports(record.commits)
        self._turns["prove"] = PendingReports(record.proofs)
        self._proven.operated().backlog.mark_proved(record.proved_serial)
        self._payees.update({(serial, call): payee for serial, call, payee in record.payees})


def _reached_by_quorum(heads: Mapping[bytes, int], powers: Mapping[bytes, int]) -> int:
    """The highest serial that a quorum has reached, or 0. Validators' heads need not be equal."""
    power, total = 0, sum(powers.values())
    for operator in sorted(heads, key=heads.__getitem__, reverse=True):
        power += powers.get(operator, 0)
        if is_quorum(power, total):
            return heads[operator]
    return 0
