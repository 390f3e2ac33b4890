"""Resolutions that pause a part of the exchange for a limited time."""

from collections.abc import Iterator

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER, NOW
from outcry.exchange.governance.resolutions import Resolutions
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.pauses import Pauses, action_pause, feature_pause, market_pause
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.pauses import Pause
from outcry.exchange.types.resolutions import MotionRefused, Suspend
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Record, Unsigned
from outcry.primitives.sections import Form
from outcry.primitives.text.intervals import HOUR_MS


class PauseVotesRecord(Record):
    """The stored state of `PauseVotes`: open votes, and resolved pauses with their end times."""

    votes: list[tuple[Bytes20, Suspend]]
    resolved: list[tuple[Pause, Unsigned]]


class PauseVotes(StakedFeature):
    """The feature that lets operators resolve a pause, for a fault that makes no block fail."""

    actions = (Suspend,)
    needs = ("resolutions", "epochs")
    form = Form("pause_votes", 1, PauseVotesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._resolutions, self._pauses = context.the(Resolutions), context.the(Pauses)

    def act(self, request: ActionContext) -> None:
        """Count a vote for a pause.

        From: the operator of a validator in the set, with scope STAKE.
        Checks: operators may pause that part, and no failed block has paused it.
        Effects: `Voted`. With four fifths of the power the pause begins with the next block, or
            gets a new end if an earlier resolution has begun it.
        Errors: `NoVote`, `MotionRefused`; then nothing changed.
        """
        assert isinstance(request.action, Suspend)
        self._resolutions.vote(request, request.action, self._check, self._carry_out)

    def _check(self, motion: Suspend) -> None:
        pause = self._find(motion)
        if pause in self._pauses and pause not in self._pauses.until_ms:
            raise MotionRefused(f"a failed block has paused the {pause}; no vote is needed")

    def _carry_out(self, motion: Suspend) -> None:
        self._pauses.schedule(self._find(motion), self.context.time_ms + motion.hours * HOUR_MS)

    def _find(self, motion: Suspend) -> Pause:
        """The pause that a motion names. Errors: `MotionRefused`."""
        self.context.engine.meter.add(len(self.context.markets) // 2)
        allowed = {one.name: one for one in self.allowed() if one.kind == motion.part}
        if motion.target not in allowed:
            names = "outcry market list" if motion.part == "market" else ", ".join(sorted(allowed))
            raise MotionRefused(
                f"operators cannot pause the {motion.part} {motion.target!r}; choose from: {names}"
            )
        return allowed[motion.target]

    def allowed(self) -> Iterator[Pause]:
        """The pauses that operators may resolve. None stops a free balance from leaving."""
        context = self.context
        books = (book for book in context.engine.books if not book.is_closed)
        yield from (market_pause(context, book.market) for book in books)
        for kind in context.features:
            for action in kind.ordinary_actions():
                if Scope.STAKE not in action.scope:
                    yield action_pause(action)
            if kind.coupled and not kind.is_shared:
                yield feature_pause(kind)

    def due_ms(self) -> int:
        return NOW if self._pauses.scheduled() else NEVER

    def record(self) -> PauseVotesRecord:
        votes = self._resolutions.votes_for(Suspend)
        return PauseVotesRecord(votes, list(self._pauses.until_ms.items()))

    def restore(self, record: PauseVotesRecord) -> None:
        self._resolutions.restore_votes(record.votes)
        self._pauses.until_ms = dict(record.resolved)
