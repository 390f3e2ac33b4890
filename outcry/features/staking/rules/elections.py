"""The ballots by which all validators elect the voters (docs/internals/elections.md).

A count begins with the first block of each epoch. After that block the next set is computed from
the newest result: in a small network that of this count, in a large one that of the epoch before.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.registration import Registration
from outcry.features.staking.rules.admission import ValidatorAdmission
from outcry.features.staking.rules.checks import Checks
from outcry.features.staking.rules.counting import Count, Poll, Result
from outcry.features.staking.rules.registry import Registrant
from outcry.features.staking.rules.stakes import Staking
from outcry.features.staking.types.ballots import BallotSet, SetBallot
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.election.phragmen import Ballot
from outcry.primitives.election.scores import SCORE_ONE, weight_of
from outcry.primitives.sections import Form

COUNT_UNITS_MAX: Final = 50_000  # in one block; the rest of a count waits for the next one
POLL_WORK: Final = 12  # for collecting one ballot, in the block in which its count begins


class ElectionsRecord(Record):
    """The stored `Elections`. `count` is the poll of an unfinished count, and its work so far."""

    ballots: list[tuple[Bytes20, tuple[Bytes20, ...]]]
    founders: tuple[Bytes20, ...]
    count: tuple[Poll, Unsigned] | None
    newest: Result
    adopted: Result


class Elections(StakedFeature):
    """The `ballots` of operators, and the `adopted` result that the next set follows."""

    actions = (SetBallot,)
    needs = ("stakes", "epochs")
    form = Form("elections", 1, ElectionsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        genesis = context.genesis.staking
        assert genesis is not None
        self.seats = genesis.seats
        self.ballots: dict[bytes, tuple[bytes, ...]] = {}
        self._staking, self._checks = context.the(Staking), context.the(Checks)
        self._admission = context.the(ValidatorAdmission)
        self._registry = self._staking.registry
        self._founders = tuple(item.operator for item in self._registry.all() if item.is_genesis)
        self._begun: EpochInput | None = None  # only within the first block of an epoch
        self._replaced: dict[bytes, tuple[bytes, ...]] = {}  # the ballots before that block
        self._count: Count | None = None
        self._newest = Result()
        self._adopt(self._newest)

    def choices(self, operator: bytes) -> tuple[bytes, ...]:
        """The operators that a validator approves: without a ballot, itself and the founders."""
        if operator in self.ballots:
            return self.ballots[operator]
        return self._founders if operator in self._founders else (operator, *self._founders)

    def act(self, request: ActionContext) -> None:
        """Replace a validator's ballot.

        From: a registered operator with scope STAKE, or through the vault.
        Checks: each choice has a validator that stays.
        Effects: `BallotSet`.
        Errors: `NotRegistered`, `UnknownCandidate`.
        """
        action = request.action
        assert isinstance(action, SetBallot)
        operator = self._registry.known(request.account.address).operator
        choices = sorted({self._registry.candidate(choice).operator for choice in action.choices})
        if self._begun is not None:  # the ballot that was just paid for has to be counted
            self._replaced.setdefault(operator, self.choices(operator))
        self.ballots[operator] = tuple(choices)
        self.context.engine.emit(BallotSet(request.source, operator, choices))

    def begin_epoch(self, epoch: EpochInput) -> None:
        """Drop the approvals of registrations that have ended, so that no new one inherits them."""
        registered = self._registry.operators()
        self._registry.forget_others(self.ballots)
        for operator, choices in self.ballots.items():
            if not registered.issuperset(choices):
                self.ballots[operator] = tuple(one for one in choices if one in registered)
        self._founders = tuple(one for one in self._founders if one in registered)
        self._begun = epoch

    def end_block(self) -> None:
        """Go on with the count. One that outlasts its epoch is finished before another begins."""
        begun, self._begun = self._begun, None
        work = COUNT_UNITS_MAX
        if begun is not None and self._count is None:
            self._count = Count(self.poll(list(filter(None, begun.holders)), set(begun.jailed)))
            work -= POLL_WORK * len(self._count.poll.ballots)
        if self._count is not None and (result := self._count.advance(work)) is not None:
            self._count, self._newest = None, result
        if begun is not None:
            self._replaced.clear()
            self._adopt(self._newest)

    def due_ms(self) -> int:
        return NEVER if self._count is None else NOW

    def _adopt(self, result: Result) -> None:
        self.adopted = result
        self._registry.elected = frozenset(operator for operator, _ in result.backing)
        self._admission.is_forced = result.needs_admission

    def poll(self, sitting: list[bytes], jailed: Collection[bytes] = ()) -> Poll:
        """The present ballots and candidates. Jail may be censorship, so it ends no ballot."""
        ballots, candidates, admitted = [], [], []
        for item in self._registry.all():
            if item.leaving:
                continue
            operator, stake = item.operator, self._staking.stake_of(item)
            choices = self._replaced.get(operator, self.choices(operator))
            if weight := weight_of(stake + item.delegated, self._checks.merit(operator).score):
                ballots.append(Ballot(weight, choices))
            if operator in choices and self._may_stand(item, stake, jailed):
                candidates.append(operator)
                if item.last_epoch is not None or self._admission.has_admitted(operator):
                    admitted.append(operator)
        standing = admitted if self._admission.is_required else candidates
        # The set lags behind the counts: with its members as incumbents, two sets could alternate.
        sitting = [operator for operator, _ in self._newest.backing] or sitting
        return Poll(ballots, standing, admitted, sitting, self.seats)

    def _may_stand(self, item: Registrant, stake: int, jailed: Collection[bytes]) -> bool:
        """Whether a validator can be in the next set. A voter with too little stake has a grace."""
        if item.operator in jailed or (item.jailed and not item.unjail):
            return False
        return stake >= self._staking.stake_min or item.last_epoch == self._staking.epoch

    def roster(self) -> list[Registration]:
        """The voters, the winners, and those in jail, by ascending operator."""
        staking, weight = self._staking, self.adopted.weight
        backing = {one: max(1, SCORE_ONE * part // weight) for one, part in self.adopted.backing}
        found = [
            replace(
                item.registration(staking.stake_of(item)),
                backing=backing.get(item.operator, 0),
                score=self._checks.merit(item.operator).score,
            )
            for item in self._registry.all()
            if item.last_epoch == staking.epoch or item.jailed or item.operator in backing
        ]
        return sorted(found, key=lambda item: item.operator)

    def record(self) -> ElectionsRecord:
        count = None if self._count is None else (self._count.poll, self._count.work)
        ballots = list(self.ballots.items())
        return ElectionsRecord(ballots, self._founders, count, self._newest, self.adopted)

    def restore(self, record: ElectionsRecord) -> None:
        self.ballots, self._founders = dict(record.ballots), record.founders
        self._newest = record.newest
        self._adopt(record.adopted)
        if record.count is not None:
            poll, work = record.count
            self._count = Count(poll)
            self._count.advance(work)
