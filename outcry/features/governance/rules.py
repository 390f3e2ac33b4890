"""Proposals, their notice, and the values that they have set (docs/operations/governance.md).

    voting --> scheduled --> applied
       |           '-------> cancelled
       '-------------------> expired, withdrawn

Proposals apply and expire only when an epoch begins. The state root binds them through the ids of
their transactions and through their events.

If two set the same parameter, the one that was accepted later wins. The notice is extended while
traders may be unable to leave. Held withdrawals and failed blocks extend it only up to a limit,
because a single trader could cause either; the operators' own pauses extend it without one.
"""

from collections import deque
from functools import partial
from typing import Final

from msgspec.structs import replace

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.governance.parameters import Parameter
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.outflow import OutflowLimits
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.events import NO_SOURCE
from outcry.features.governance.types.actions import (
    AcceptProposal,
    CancelProposal,
    ParameterChange,
    ProposeChanges,
    WithdrawProposal,
    parameter_label,
)
from outcry.features.governance.types.errors import InvalidChange, ProposalNotOpen, TooManyProposals
from outcry.features.governance.types.events import ParameterChanged, ProposalChanged
from outcry.features.governance.types.queries import ProposalState
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form

VOTING_DAYS: Final = 14  # of 24 hours on any network; then a proposal expires
NOTICE_DAYS: Final = 7  # between its acceptance and its changes
DELAY_DAYS_MAX: Final = 60  # then held withdrawals and failed blocks delay it no further
OUTAGE_MS_MIN: Final = 3_600_000  # so long a time without a block does not count as notice
SCHEDULED_ITEMS_MAX: Final = 16  # with so many accepted proposals, a vote is refused with E986
ENDED_ITEMS_MAX: Final = 32  # older ones are forgotten, with their rooms


class ParameterProposal(Record):
    """A proposal; see `ProposalView`. Traders can delay a scheduled one until `latest_ms`."""

    number: Unsigned
    proposer: Bytes20
    text: str
    changes: list[ParameterChange]
    state: ProposalState
    due_ms: Unsigned
    latest_ms: Unsigned = 0


class GovernanceRecord(Record):
    """The stored `Governance`. `proposed_ms` has the time of each operator's recent proposal."""

    values: list[ParameterChange]
    changed_height: Unsigned
    proposed: Unsigned
    proposed_ms: list[tuple[Bytes20, Unsigned]]
    open: list[ParameterProposal]
    ended: list[ParameterProposal]
    votes: list[tuple[Bytes20, AcceptProposal | CancelProposal]]


class Governance(StakedFeature):
    """The proposals, of which there were `proposed` in all. The last applied at `changed_height`.

    It sets the values again when it is restored, so it comes after the features that hold them.
    """

    actions = (ProposeChanges, WithdrawProposal, AcceptProposal, CancelProposal)
    needs = ("resolutions", "epochs")
    form = Form("governance", 1, GovernanceRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions = context.the(Resolutions)
        self._day_ms = context.genesis.validator_day_ms
        self.notice_ms = NOTICE_DAYS * self._day_ms
        self.proposed = self.changed_height = 0
        self._values: dict[tuple[str, str], ParameterChange] = {}
        self._proposed_ms: dict[bytes, int] = {}
        self._open: dict[int, ParameterProposal] = {}  # scheduled ones in the order of acceptance
        self._ended = deque[ParameterProposal]()
        self.remembered: set[int] = set()
        """The numbers of both kinds. The chat's thread may ask it while a block is executed."""

    def declared(self) -> dict[tuple[str, str], Parameter]:
        """The parameters of all features, by name and subject."""
        features = self.context.features.values()
        return {(one.name, one.subject): one for part in features for one in part.parameters()}

    def proposals(self, state: ProposalState | None = None) -> list[ParameterProposal]:
        """The proposals that are remembered, or those of them in one state."""
        return [one for one in (*self._open.values(), *self._ended) if state in (None, one.state)]

    # ---- actions ------------------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Open or withdraw a proposal, or count a vote on one.

        From: the operator of a voter, with scope STAKE.
        Effects: `ProposalChanged`, `Voted`.
        Errors: `NoVote`, `InvalidChange`, `ProposalNotOpen`, `TooManyProposals`.
        """
        action, source, vote = request.action, request.source, self._resolutions.vote
        self._resolutions.check_operator(request.account.address)
        self.context.engine.meter.look(len(self._open))
        if isinstance(action, ProposeChanges):
            self._propose(request.account.address, action, source)
        elif isinstance(action, WithdrawProposal):
            self._withdraw(request.account.address, action.proposal, source)
        elif isinstance(action, AcceptProposal):
            vote(request, action, self._check_acceptance, partial(self._schedule, source))
        elif isinstance(action, CancelProposal):
            proposal = self._find(action.proposal, "scheduled")
            vote(
                request, action, lambda _: None, lambda _: self._end(proposal, "cancelled", source)
            )

    def _propose(self, operator: bytes, action: ProposeChanges, source: bytes) -> None:
        self._check_proposer(operator)
        self._check_changes(action.changes)
        self.remembered.add(self.proposed + 1)
        self.proposed += 1
        self._proposed_ms[operator] = now_ms = self.context.time_ms
        terms = self.proposed, operator, action.text, action.changes
        self._keep(ParameterProposal(*terms, "voting", now_ms + VOTING_DAYS * DAY_MS), source)

    def _check_proposer(self, operator: bytes) -> None:
        for one in self.proposals("voting"):
            if one.proposer == operator:
                raise TooManyProposals(
                    f"your proposal {one.number} is still open; wait for its end, or withdraw it"
                )
        if operator in self._proposed_ms and self._is_recent(self._proposed_ms[operator]):
            raise TooManyProposals("an operator can make one proposal a day; repeat this tomorrow")

    def _is_recent(self, time_ms: int) -> bool:
        return self.context.time_ms < time_ms + self._day_ms

    def _check_changes(self, changes: list[ParameterChange]) -> None:
        declared, advice = self.declared(), InvalidChange.advice
        self.context.engine.meter.add(len(declared))
        if len({(one.name, one.subject) for one in changes}) < len(changes):
            raise InvalidChange("the proposal names a parameter twice; give each one value")
        for change in changes:
            label = parameter_label(change.name, change.subject)
            if (parameter := declared.get((change.name, change.subject))) is None:
                raise InvalidChange(f"there is no parameter {label!r}; {advice}")
            least, most = parameter.bounds
            if not least <= change.value <= most:
                raise InvalidChange(f"the value of {label} is beyond its bounds; {advice}")

    def _find(self, number: int, state: ProposalState) -> ParameterProposal:
        found = self._open.get(number)
        if found is None or found.state != state:
            wanted = "open for votes" if state == "voting" else "in its notice"
            raise ProposalNotOpen(f"no proposal {number} is {wanted}; {ProposalNotOpen.advice}")
        return found

    def _withdraw(self, operator: bytes, number: int, source: bytes) -> None:
        proposal = self._find(number, "voting")
        if proposal.proposer != operator:
            raise ProposalNotOpen(f"proposal {number} is not yours; {ProposalNotOpen.advice}")
        self.context.engine.meter.look(self._resolutions.vote_count)
        self._end(proposal, "withdrawn", source)

    def _check_acceptance(self, motion: AcceptProposal) -> None:
        self._find(motion.proposal, "voting")
        if len(self.proposals("scheduled")) >= SCHEDULED_ITEMS_MAX:
            raise TooManyProposals(
                f"{SCHEDULED_ITEMS_MAX} accepted proposals are waiting; vote when one has applied"
            )

    def _schedule(self, source: bytes, motion: AcceptProposal) -> None:
        proposal, due_ms = self._open.pop(motion.proposal), self.context.time_ms + self.notice_ms
        latest_ms = due_ms + DELAY_DAYS_MAX * self._day_ms
        self._keep(replace(proposal, state="scheduled", due_ms=due_ms, latest_ms=latest_ms), source)

    def _keep(self, proposal: ParameterProposal, source: bytes = NO_SOURCE) -> None:
        self._open[proposal.number] = proposal
        self._announce(proposal, source)

    def _end(
        self, proposal: ParameterProposal, state: ProposalState, source: bytes = NO_SOURCE
    ) -> None:
        if len(self._ended) == ENDED_ITEMS_MAX:
            self.remembered.remove(self._ended.popleft().number)
        self._ended.append(replace(proposal, state=state, due_ms=self.context.time_ms))
        del self._open[proposal.number]
        self._resolutions.drop_votes({AcceptProposal(proposal.number).topic()})
        self._announce(self._ended[-1], source)

    def _announce(self, proposal: ParameterProposal, source: bytes) -> None:
        fields = proposal.proposer, proposal.number, proposal.state, proposal.due_ms
        self.context.engine.emit(ProposalChanged(source, *fields))

    # ---- the notice ---------------------------------------------------------------------------

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Expire, delay and apply proposals. Effects: `ProposalChanged`, `ParameterChanged`."""
        now_ms = self.context.time_ms
        self._proposed_ms = {
            one: ms for one, ms in self._proposed_ms.items() if self._is_recent(ms)
        }
        for proposal in self.proposals("voting"):
            if proposal.due_ms <= now_ms or proposal.proposer not in epoch.holders:
                self._end(proposal, "expired")
        for proposal in () if self._outage_ms() else self.proposals("scheduled"):
            if (earliest_ms := self._earliest_ms(proposal)) > max(now_ms, proposal.due_ms):
                self._keep(replace(proposal, due_ms=earliest_ms))
            elif proposal.due_ms <= now_ms:
                self._apply(proposal)

    def _earliest_ms(self, proposal: ParameterProposal) -> int:
        """A day from now if something may keep traders from leaving; otherwise 0.

        A trader can cause a held withdrawal, and so must not be able to delay a proposal for ever.
        """
        pauses, tomorrow_ms = self.context.the(Pauses), self.context.time_ms + self._day_ms
        if pauses.until_ms:
            return tomorrow_ms
        if pauses.in_force or self.context.the(OutflowLimits).count:
            return min(tomorrow_ms, proposal.latest_ms)
        return 0

    def _outage_ms(self) -> int:
        """For how long the network stood still before this block, if that extends a notice."""
        gap_ms = self.context.time_ms - self.context.before_ms
        return gap_ms if self.notice_ms and gap_ms >= OUTAGE_MS_MIN else 0

    def begin_block(self) -> None:
        """After an outage, give traders the notice that was left. Effects: `ProposalChanged`."""
        if self._open and (gap_ms := self._outage_ms()):
            for one in self.proposals("scheduled"):
                self._keep(
                    replace(one, due_ms=one.due_ms + gap_ms, latest_ms=one.latest_ms + gap_ms)
                )

    def due_ms(self) -> int:
        """During a notice, no rest may last so long that it looks like an outage."""
        if self.notice_ms and self._open and self.proposals("scheduled"):
            return self.context.time_ms + OUTAGE_MS_MIN // 2
        return NEVER

    def _apply(self, proposal: ParameterProposal) -> None:
        self._set(proposal.changes)
        self.changed_height = self.context.height
        for one in proposal.changes:
            event = ParameterChanged(NO_SOURCE, proposal.proposer, one.name, one.subject, one.value)
            self.context.engine.emit(event)
        self._end(proposal, "applied")

    def _set(self, changes: list[ParameterChange]) -> None:
        declared = self.declared() if changes else {}
        for change in changes:
            declared[change.name, change.subject].apply(change.value)
            self._values[change.name, change.subject] = change

    # ---- stored state -------------------------------------------------------------------------

    def record(self) -> GovernanceRecord:
        votes_for = self._resolutions.votes_for
        return GovernanceRecord(
            list(self._values.values()),
            self.changed_height,
            self.proposed,
            list(self._proposed_ms.items()),
            list(self._open.values()),
            list(self._ended),
            [*votes_for(AcceptProposal), *votes_for(CancelProposal)],
        )

    def restore(self, record: GovernanceRecord) -> None:
        self._set(record.values)
        self.changed_height, self.proposed = record.changed_height, record.proposed
        self._proposed_ms = dict(record.proposed_ms)
        self._open = {one.number: one for one in record.open}
        self._ended.extend(record.ended)
        self.remembered = {one.number for one in self.proposals()}
        self._resolutions.restore_votes(record.votes)
