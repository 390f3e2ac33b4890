"""Resolutions by operators with four fifths of the power: open the pool, move, or end a pause.

    resolutions.act(ActionContext(operator, OpenPool(terms), source, position))
    resolutions.support()                    # what is voted for, and by whom
    resolutions.moving                       # the successor, once there is one

All differ from network to network, so no version of the protocol can bring them. Votes are counted
whenever one is cast, by the powers of that epoch; a vote ends when its validator leaves the set.

A move takes nobody's money anywhere. It names a successor where owners can check that the
validators have named it, and promises a time until which they can leave in the usual way. A later
move can name another successor, but never an earlier time.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from typing import TypeVar

from msgspec.structs import astuple

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.conservation import DAY_MS
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS, PPM, PoolTerms
from outcry.exchange.types.resolutions import (
    MOVED,
    NOTICE_DAYS_MIN,
    Abstain,
    Abstained,
    AnyMotion,
    Motion,
    MotionRefused,
    Move,
    Moving,
    NoVote,
    OpenPool,
    Resume,
    Voted,
)
from outcry.primitives.codec import Bytes20, Record
from outcry.primitives.sections import Form

M = TypeVar("M", bound=Motion)


class ResolutionsRecord(Record):
    """The stored `Resolutions`: each vote with its operator, as cast; the last resolved move."""

    votes: list[tuple[Bytes20, AnyMotion]]
    moving: Moving | None


@dataclass(frozen=True, slots=True)
class Support:
    """A motion that is not resolved, the operators who are for it, and their part of the power."""

    motion: Motion
    operators: tuple[bytes, ...]
    ppm: int


class PoolMotions(Feature, ABC):
    """The interface of the feature that carries out `OpenPool`.

    Other features bring their own motions, and call `Resolutions.vote`. This one is an action of
    `Resolutions`, which stores its votes and is paused with it.
    """

    @abstractmethod
    def check_terms(self, terms: PoolTerms) -> None:
        """Raise an `ActionFault` unless the shielded pool could open on these terms."""

    @abstractmethod
    def open(self, terms: PoolTerms) -> None:
        """Open the shielded pool."""


class Resolutions(StakedFeature):
    """The votes of operators: one on each topic at most."""

    actions = (OpenPool, Move, Resume, Abstain)
    needs = ("epochs",)
    form = Form("resolutions", 1, ResolutionsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._votes: dict[tuple[bytes, str], Motion] = {}  # by operator and topic
        self.moving: Moving | None = None

    @property
    def ends_ms(self) -> int:
        """The block time until which owners can leave in the usual way; 0 without a successor."""
        return 0 if self.moving is None else self.moving.ends_ms

    @property
    def vote_count(self) -> int:
        """The number of open votes, all of which `drop_votes` looks at."""
        return len(self._votes)

    def begin_epoch(self, epoch: EpochInput) -> None:
        self._votes = {key: vote for key, vote in self._votes.items() if key[0] in epoch.holders}

    def act(self, request: ActionContext) -> None:
        """Count a vote, or take votes back.

        From: the operator of a validator in the set, with scope STAKE.
        Checks: the motion could be carried out now.
        Effects: `Voted`, and with four fifths of the power what the motion says; or `Abstained`.
        Errors: `NoVote`, `MotionRefused`, those of `PoolMotions`; then nothing changed.
        """
        operator, motion = request.account.address, request.action
        if isinstance(motion, AnyMotion):
            self.vote(request, motion, self._check, self._carry_out)
            return
        self.check_operator(operator)
        self.context.engine.meter.look(len(self._votes))
        self._votes = {key: vote for key, vote in self._votes.items() if key[0] != operator}
        self.context.engine.emit(Abstained(request.source, operator))

    def vote(
        self,
        request: ActionContext,
        motion: M,
        check: Callable[[M], None],
        carry_out: Callable[[M], None],
    ) -> None:
        """Count a vote for any feature's motion. Errors: `NoVote`, those of `check`."""
        operator = request.account.address
        self.cast(operator, motion, check)
        ppm = self.support_for(motion).ppm
        is_resolved = ppm >= motion.majority_ppm
        if is_resolved:
            self.drop_votes({motion.topic()})
            carry_out(motion)
        fields = motion.kind, motion.name(), ppm, is_resolved
        self.context.engine.emit(Voted(request.source, operator, *fields))

    def cast(self, operator: bytes, motion: M, check: Callable[[M], None]) -> None:
        """Keep a vote without counting it. Errors: `NoVote`, those of `check`."""
        self.check_operator(operator)
        self.context.engine.meter.look(len(self._votes))
        check(motion)
        self._votes[operator, motion.topic()] = motion

    def votes_for(self, kind: type[M]) -> list[tuple[bytes, M]]:
        """The votes of a kind with their operators, for the feature that stores them."""
        return [(key[0], vote) for key, vote in self._votes.items() if isinstance(vote, kind)]

    def drop_votes(self, topics: Collection[str]) -> None:
        """Forget all votes on these topics."""
        self._votes = {key: vote for key, vote in self._votes.items() if key[1] not in topics}

    def keep_votes(self, kind: type[M], is_needed: Callable[[M], bool]) -> None:
        """Forget the votes of a kind that can no longer decide anything."""
        votes = self._votes.items()
        self._votes = {key: it for key, it in votes if not isinstance(it, kind) or is_needed(it)}

    def restore_votes(self, votes: Iterable[tuple[bytes, Motion]]) -> None:
        """Add votes that were stored."""
        self._votes |= {(operator, vote.topic()): vote for operator, vote in votes}

    def check_operator(self, operator: bytes) -> None:
        """Check that an account operates a validator of this epoch. Errors: `NoVote`."""
        if operator not in self.context.the(Inbox).holders:
            raise NoVote(f"0x{operator.hex()} operates no validator of this epoch; {NoVote.advice}")

    def _check(self, motion: AnyMotion) -> None:
        """Raise an `ActionFault` unless the motion could be carried out now."""
        context = self.context
        if isinstance(motion, OpenPool):
            self._pool().check_terms(motion.terms)
        elif isinstance(motion, Resume):
            pauses = context.the(Pauses).in_force
            if not any(one.height == motion.height and not one.is_ending for one in pauses):
                raise MotionRefused(
                    f"no pause of height {motion.height} waits for a resolution; outcry status "
                    "lists the pauses"
                )
        elif motion.network == context.network or motion.vault == context.vault:
            raise MotionRefused("a network cannot move to itself; found its successor first")
        elif (
            motion.notice_days < NOTICE_DAYS_MIN
            and context.genesis.chain_id not in DEVELOPMENT_CHAINS
        ):
            raise MotionRefused(f"owners need time to leave; give {NOTICE_DAYS_MIN} days or more")

    def _pool(self) -> PoolMotions:
        """Return the feature of the shielded pool, or raise `MotionRefused` if there is none."""
        for feature in self.context.features.values():
            if isinstance(feature, PoolMotions):
                return feature
        raise MotionRefused("this network's vault cannot pay notes; move to a new vault first")

    def _carry_out(self, motion: AnyMotion) -> None:
        if isinstance(motion, OpenPool):
            self._pool().open(motion.terms)
        elif isinstance(motion, Resume):
            self.context.the(Pauses).end_with_epoch(motion.height)
        else:
            ends_ms = max(self.ends_ms, self.context.time_ms + motion.notice_days * DAY_MS)
            self.moving = Moving(motion.network, motion.vault, motion.node, ends_ms)

    def support(self) -> list[Support]:
        """All that somebody is for, the best supported first."""
        motions: dict[bytes, Motion] = {vote.name(): vote for vote in self._votes.values()}
        return sorted(map(self.support_for, motions.values()), key=lambda found: -found.ppm)

    def support_for(self, motion: Motion) -> Support:
        """The operators who are for a motion. Their part of the power is rounded down."""
        inbox = self.context.the(Inbox)
        powers = inbox.powers_by_operator()
        operators = tuple(key[0] for key, vote in self._votes.items() if vote == motion)
        power = sum(powers.get(operator, 0) for operator in operators)
        return Support(motion, operators, PPM * power // sum(inbox.powers))

    def counters(self) -> tuple[object, ...]:
        """The move, where an owner finds it under the validators' signatures."""
        return () if self.moving is None else ((MOVED, *astuple(self.moving)),)

    def record(self) -> ResolutionsRecord:
        own = [(key[0], vote) for key, vote in self._votes.items() if isinstance(vote, AnyMotion)]
        return ResolutionsRecord(own, self.moving)

    def restore(self, record: ResolutionsRecord) -> None:
        self.restore_votes(record.votes)
        self.moving = record.moving
