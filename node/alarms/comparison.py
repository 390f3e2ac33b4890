"""Finds the vault's first open rollup block that a node cannot vouch for.

A block differs if the node has computed something else, or if its time is more than 24 hours ahead.
It is missing if the node has not computed it.
"""

import time
from typing import TYPE_CHECKING, Final, NamedTuple

from outcry.answers.node import Verdict
from outcry.node.alarms.records import Records

if TYPE_CHECKING:
    from outcry.settlement import Chain
    from outcry.settlement.access.guard_calls import GuardState

COMPARED_ITEMS_MAX: Final = 256  # at one block of the chain, whose state endpoints soon forget
AHEAD_HOURS_MAX: Final = 24  # a rollup block with a later block time counts as forged


class Suspect(NamedTuple):
    """An open rollup block that differs from this node's, or that this node lacks."""

    number: int
    verdict: Verdict


class Comparison:
    """Compares each open rollup block once, in order; `final` is the newest that is not open."""

    def __init__(self, chain: "Chain", records: Records) -> None:
        self._chain = chain
        self._records = records
        self._state: GuardState | None = None
        self._sound = 0
        self.final = 0

    async def advance(self) -> "tuple[GuardState, Suspect | None]":
        """Go on up to the first suspect. Errors: `ChainFault`; what was compared stays so."""
        while True:
            state = await self._newest_state()
            self.final = await state.last_final_by(state.head.time_s, self.final)
            first, last = max(self._sound, self.final) + 1, await state.last()
            for number in range(first, first + COMPARED_ITEMS_MAX):
                if number > last.number:
                    return state, None
                if (verdict := await self.verdict(state, number)) != "same":
                    return state, Suspect(number, verdict)
                self._sound = number

    async def verdict(self, state: "GuardState", number: int) -> Verdict:
        """Compare any one of the vault's rollup blocks."""
        if await self.is_postdated(state, number):
            return "differs"
        return await self._compare_content(state, number)

    async def _compare_content(self, state: "GuardState", number: int) -> Verdict:
        return await self._records.verdict(number, await state.content(number), await state.last())

    async def is_postdated(self, state: "GuardState", number: int) -> bool:
        """Whether its block time is far ahead of both the chain and this machine.

        Voters choose that time. By skipping years they could earn the whole reserve, and stake it.
        """
        latest_s = max(state.head.time_s, time.time()) + 3_600 * AHEAD_HOURS_MAX
        return await self._records.time_ms(number) > 1_000 * latest_s

    async def is_in_step(self, state: "GuardState") -> bool:
        """Whether this node has computed the newest final rollup block.

        Its time does not count: if its block was pruned, only a later time is known.
        """
        return not self.final or await self._compare_content(state, self.final) == "same"

    async def _newest_state(self) -> "GuardState":
        """Begin anew after a reorganisation, which can put a forged block in a true one's place."""
        old, new = self._state, await self._chain.guard_state()
        if old is not None:
            if new.head == old.head:
                return old
            if new.head.number <= old.head.number or not await self._chain.has_block(old.head):
                self._sound = self.final = 0
        self._state = new
        return new
