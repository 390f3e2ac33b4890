"""Takes one number of a wallet to a goal, in as many proofs as that needs, and only once.

A loan changes by standard numbers, and shares are redeemed two notes at a time. So what is written
down is not a step but where the number began and is to end. A repeated call does what is left: all
attempts at the next step use the same position or the same notes, so one at most is executed.
"""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from math import inf
from typing import Final, NamedTuple

from outcry.client.faults import RefusedByNode
from outcry.client.notes._begun import Begun
from outcry.client.notes._spender import Carriers, Spender
from outcry.client.notes._spending import Wish
from outcry.client.notes.faults import Overtaken
from outcry.exchange.types.faults import PricesMoved
from outcry.primitives.codec import Record
from outcry.privacy.wallet.planning import Intent
from outcry.privacy.wallet.records import Movement
from outcry.privacy.wallet.wallet import Wallet

PRICE_TRIES_ITEMS_MAX: Final = 3  # proofs that prices may overtake in one call; then it ends: E135


@dataclass(frozen=True)
class Dealt:
    """What was done, as validators have signed it: `movements` of the wallet, the oldest first.

    `fees` are the units that this call paid for proofs. `begun_ms` is None unless an earlier call
    had begun the same: this one only did what was left.
    """

    movements: list[Movement]
    fees: int
    begun_ms: int | None


class Reading(NamedTuple):
    """The `number` that is to change; a goal ends with one more of its `liquidations`."""

    number: int
    liquidations: int = 0


@dataclass(frozen=True)
class Pursuit:
    """What is `wanted` of a `subject`, which has one goal at a time.

    read     the number as it is
    change   by how much it is to change, given the fee of a proof; may raise to stop everything
    step     the next intent, given what is left of that change and the fee
    """

    subject: str
    wanted: str
    carriers: Carriers
    read: Callable[[Wallet], Reading]
    change: Callable[[int], Awaitable[int]]
    step: Callable[[int, int], Awaitable[Intent]]


class _Goal(Record):
    wanted: str
    start: int
    end: int
    liquidations: int
    entries: int

    def is_on_its_way(self, wanted: str, now: Reading) -> bool:
        """Whether nothing else has happened to the number since."""
        is_between = min(self.start, self.end) <= now.number <= max(self.start, self.end)
        return is_between and (wanted, now.liquidations) == (self.wanted, self.liquidations)


class Pursuer(Spender):
    """A purse that has goals."""

    async def _pursue(self, pursuit: Pursuit) -> Dealt:
        """Errors: those of the `pursuit` and of `Sending.send`; `Overtaken`."""
        subject = self._viewer.network + pursuit.subject.encode()
        async with self._turn:
            with Begun(_Goal, self._owner().payments, self._viewing, subject) as begun:
                goal = await self._goal(pursuit, begun)
                fees, begun_ms = await self._reach(pursuit, goal), begun.since_ms
                async with self._holdings.newest(age_s=inf) as wallet:
                    done = [one for one in wallet.history if one.entry >= goal.entries]
                begun.end()
        return Dealt([one for one in done if one.position or one.shares], fees, begun_ms)

    async def _goal(self, pursuit: Pursuit, begun: Begun[_Goal]) -> _Goal:
        """That of an earlier call for the same, or a new one, which is written down."""
        async with self._holdings.newest() as wallet:
            now, entries = pursuit.read(wallet), wallet.entries
        if begun.step is not None and begun.step.is_on_its_way(pursuit.wanted, now):
            return begun.step
        end = now.number + await pursuit.change((await pursuit.carriers())[0].fee)
        goal = _Goal(pursuit.wanted, now.number, end, now.liquidations, entries)
        begun.end()
        begun.begin(goal)
        return goal

    async def _reach(self, pursuit: Pursuit, goal: _Goal) -> int:
        """The fees that it took."""
        fees = overtaken = 0
        while left := await self._left(pursuit, goal):
            try:
                wish = Wish(pursuit.carriers, partial(pursuit.step, left))
                fees += (await self._send_unnoted(wish)).fees
            except RefusedByNode as fault:
                overtaken += 1
                if fault.code != PricesMoved.code or overtaken >= PRICE_TRIES_ITEMS_MAX:
                    raise
        return fees

    async def _left(self, pursuit: Pursuit, goal: _Goal) -> int:
        async with self._holdings.newest(age_s=inf) as wallet:
            now = pursuit.read(wallet)
        if not goal.is_on_its_way(pursuit.wanted, now):
            raise Overtaken
        return goal.end - now.number
