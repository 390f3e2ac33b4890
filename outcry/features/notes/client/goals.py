"""Moves an amount in as many proofs as that needs, and only once.

A loan changes by standard numbers, and shares are redeemed two notes at a time. So what is written
down is not a step but a goal: how much is to move from an entry of the log on. What is left of it,
and the leaves that the next step spends, come from one look at the wallet. All attempts at that
step use the same position or the same note, so one at most is executed.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Final, NamedTuple

from msgspec import field
from msgspec.structs import replace

from outcry.client.faults import RefusedByNode
from outcry.features.loans.types.errors import PricesMoved
from outcry.features.loans.types.responses import LoansView
from outcry.features.notes.client.faults import Overtaken
from outcry.features.notes.client.pending import Begun
from outcry.features.notes.client.relayers import Relayer
from outcry.features.notes.client.spender import Relayers, Spender
from outcry.features.notes.client.spending import RECENT_S, StepRunner
from outcry.features.notes.lib.planning import Plan
from outcry.features.notes.lib.records import Kind, Movement
from outcry.features.notes.lib.wallet import Wallet
from outcry.features.notes.types.errors import PoolFeeWrong
from outcry.primitives.codec import Record
from outcry.primitives.faults import Fault

PRICE_TRIES_ITEMS_MAX: Final = 3  # proofs that prices or fees may overtake in a call; then it ends

_OUTDATED: Final = frozenset({PricesMoved.code, PoolFeeWrong.code, "E162"})


@dataclass(frozen=True)
class Dealt:
    """The result of a goal as validators have signed it: the wallet's `movements`, oldest first.

    `fees` are the units that this call paid for proofs. `begun_ms` is None unless an earlier call
    had begun the same: this one only did what was left.
    """

    movements: list[Movement]
    fees: int
    begun_ms: int | None


class Aim(Record):
    """A goal: movements of a `kind` and `token`, in a `position` or 0, for `units` or else all.

    A token has one goal at a time in each position, and one outside of them.
    """

    kind: Kind
    token: int
    position: int
    units: int | None

    def is_served_by(self, moved: Movement) -> bool:
        """Whether a movement is of the kind that is wanted."""
        return (moved.kind, moved.token, moved.position) == (self.kind, self.token, self.position)

    def is_crossed_by(self, moved: Movement) -> bool:
        """Whether a movement has liquidated the position, or changed it the other way."""
        is_contrary = moved.token == self.token and moved.kind is not self.kind
        is_here = bool(self.position) and moved.position == self.position
        return is_here and (is_contrary or moved.kind is Kind.LIQUIDATED)


class PlanningState(NamedTuple):
    """The input for planning a goal's step. `tried` are the places of the last attempt's notes."""

    wallet: Wallet
    loans: LoansView
    fee: int
    tried: list[int]


@dataclass(frozen=True)
class Strategy:
    """The strategy by which an `aim` is reached.

    Sizes are shares, or for collateral its units.

    loans   asks a node; it and the next two may raise to stop everything
    size    how much is to move, while nothing has
    step    the next one, given the size that is left; None if that is not worth a proof
    """

    aim: Aim
    relayers: Relayers
    loans: Callable[[], Awaitable[LoansView]]
    size: Callable[[PlanningState], int]
    step: Callable[[PlanningState, int], Plan | None]


class _Goal(Record):
    """So much `size` is to move after the log's first `entries`. It is counted anew until something
    has moved, and an attempt that was made for the `largest` count may still be executed."""

    aim: Aim
    entries: int
    size: int = 0
    largest: int = 0
    tried: list[int] = field(default_factory=list)

    def done(self, wallet: Wallet) -> list[Movement]:
        """Its movements so far."""
        return list(filter(self.aim.is_served_by, self._since(wallet)))

    def moved(self, wallet: Wallet) -> int:
        """Their size."""
        return sum(one.shares or one.units for one in self.done(wallet))

    def is_overtaken(self, wallet: Wallet) -> bool:
        """Whether something else has changed what it changes."""
        is_crossed = any(map(self.aim.is_crossed_by, self._since(wallet)))
        return is_crossed or self.moved(wallet) > self.largest

    def _since(self, wallet: Wallet) -> list[Movement]:
        return [one for one in wallet.history if one.entry >= self.entries]


class _Next(NamedTuple):
    goal: _Goal
    planned: Plan
    relayers: list[Relayer]


class GoalRunner(Spender):
    """The part of a shielded wallet that carries out goals of several proofs."""

    async def _pursue(self, strategy: Strategy) -> Dealt:
        """Prove and send the steps that `strategy` plans, until its goal is reached.

        Errors: those of the `strategy` and of `StepRunner.take`; `Overtaken`.
        """
        aim = strategy.aim
        subject = self._viewer.network + f"goal {aim.position} {aim.token}".encode()
        async with self._turn:
            with Begun(_Goal, self._owner().payments, self._viewing, subject) as begun:
                done: list[Movement] = []
                try:
                    dealt = await self._reach(strategy, begun, done)
                except Fault as fault:
                    if units := sum(one.units for one in done):
                        fault.add_note(f"{aim.kind.value} so far: {self._text(aim.token, units)}")
                    raise
                begun.settle()
        return dealt

    async def _by_signed_lenders(
        self, size: Callable[[PlanningState], int]
    ) -> Callable[[PlanningState], int]:
        """Return a `size` that counts shares at their signed worth. With a false one, a node could
        move more than the amount. Errors: those of `ProvenLog.lenders`."""
        self._owner()
        signed = await self._pool.lenders()

        def counted(state: PlanningState) -> int:
            told = state.loans.lenders
            lenders = replace(told, value=signed.value, supply=signed.supply, index=signed.index)
            return size(state._replace(loans=replace(state.loans, lenders=lenders)))

        return counted

    async def _reach(self, strategy: Strategy, begun: Begun[_Goal], done: list[Movement]) -> Dealt:
        """A goal is written down just before each step, so a wish that is unfit leaves nothing.

        `done` is kept up to date with its movements.
        """
        goal = await self._resumed(strategy.aim, begun.step)
        begun_ms = begun.since_ms if goal else None
        runner, refusals = StepRunner(*self._parts(), begun), 0
        while True:
            async with self._holdings.newest(RECENT_S) as wallet:
                now = goal or _Goal(strategy.aim, wallet.entries)
                done[:] = now.done(wallet)
                if (step := await _next_step(strategy, now, wallet)) is None:
                    return Dealt(done, runner.fees, begun_ms)
            if goal is None:
                begun.end()
            goal = step.goal
            begun.begin(goal)
            try:
                await runner.take(step.planned, step.relayers)
            except RefusedByNode as fault:
                refusals += 1
                if fault.code not in _OUTDATED or refusals >= PRICE_TRIES_ITEMS_MAX:
                    raise

    async def _resumed(self, aim: Aim, left: _Goal | None) -> _Goal | None:
        """The goal that an earlier call has `left`, if that is the same and still holds."""
        async with self._holdings.newest() as wallet:
            return left if left and left.aim == aim and not left.is_overtaken(wallet) else None


async def _next_step(strategy: Strategy, goal: _Goal, wallet: Wallet) -> _Next | None:
    """None if the goal is reached. Errors: those of the `strategy`; `Overtaken`."""
    if goal.is_overtaken(wallet):
        raise Overtaken
    moved = goal.moved(wallet)
    if moved and moved >= goal.size:
        return None
    relayers = await strategy.relayers()
    state = PlanningState(wallet, await strategy.loans(), relayers[0].fee, goal.tried)
    size = goal.size if moved else strategy.size(state)
    if (planned := strategy.step(state, size - moved)) is None:
        return None
    goal = replace(goal, size=size, largest=max(size, goal.largest), tried=planned.step.places)
    return _Next(goal, planned, relayers)
