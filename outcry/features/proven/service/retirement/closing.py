"""Closes a state: one validator makes an inbox entry, and all let it become overdue.

Each step is read from the contracts, so it needs no logs and survives a restart.
"""

from collections.abc import Callable
from functools import partial
from typing import Final

import structlog
import trio

from outcry.features.proven.rules.feature import CONDITION, Proven
from outcry.features.proven.service.duties.jobs import turn_wait_s
from outcry.features.proven.service.duties.sending import gas_accounts
from outcry.features.proven.service.settings import ProvenSection
from outcry.features.proven.types.reports import ProvenConditionReport
from outcry.features.proven.types.terms import ProvenLocation
from outcry.features.states.settlement.deadlines import step_to_close, step_to_revert
from outcry.features.states.settlement.quorum import closing_after_stop
from outcry.features.states.settlement.state import StateContract
from outcry.features.states.settlement.upkeep import StateUpkeep
from outcry.features.states.types.slots import Slot
from outcry.node.node import Node
from outcry.primitives.runtime.threads import in_thread
from outcry.settlement.reading import read_block

log = structlog.get_logger(__name__)

POLL_S: Final = 60  # between two reads of the chain
FIXED_POLLS: Final = 8  # the same as a multiple of `poll_ms`, if `[evm]` has a fixed one
_NO_KEY: Final = 0


def closing_step(state: StateContract) -> Callable[[], object] | None:
    """The transaction that brings exits nearer now, if there is one. Errors: `ChainFault`."""
    chain, at = state.chain, state.chain.head()
    standing, final = state.standing(at), state.final(at)
    if not standing.is_closed:
        if call := closing_after_stop(state):
            return partial(chain.send, call)
        if (waiting := state.block(final, at).consumed) == standing.entries:
            return partial(chain.send, state.open(_NO_KEY))
        step = step_to_close(state, waiting, Slot.of(state.entry(waiting)).number, at)
        if at.time_s >= step.from_s:
            return partial(chain.send, step.call)
    if state.last(at) > final:
        step = step_to_revert(state, state.block(final + 1, at).deadline_s, at)
        if at.time_s >= step.from_s:
            return partial(StateUpkeep(state).revert_overdue, final + 1, at.time_s)
    return None


class StateClosing:
    """A validator's turns at a state that has ended. Errors of all methods: `ChainFault`."""

    def __init__(self, node: Node, state: StateContract) -> None:
        self._node, self._state, evm = node, state, node.config.evm
        self.turn_s = (node.config.section(ProvenSection).turn_ms or evm.turn_ms) / 1_000
        self._poll_s = FIXED_POLLS * evm.fixed_poll_ms / 1_000 if evm.fixed_poll_ms else POLL_S

    async def wait_turn(self) -> None:
        """Leave a call to the validators before this one."""
        own = self._state.chain.sender.address
        await trio.sleep(
            turn_wait_s(gas_accounts(self._node), own, self._state.number, self.turn_s)
        )

    async def step(self) -> None:
        """Send what is still due in this validator's turn, and wait until the next read."""
        is_validator = bool(self._node.reports.operator)
        if is_validator and await in_thread(closing_step, self._state) is not None:
            await self.wait_turn()
            if send := await in_thread(closing_step, self._state):
                await in_thread(send)
                log.warning("proven_closing_sent", state=self._state.number)
        await trio.sleep(self._poll_s)

    async def run(self, location: ProvenLocation) -> None:
        """Close the abandoned state and report that, until cancelled."""
        while True:
            if self._is_unreported() and await in_thread(self._is_confirmed_closed):
                self._node.reports.send(ProvenConditionReport(location, "closed"))
            await self.step()

    def _is_unreported(self) -> bool:
        if (operator := self._node.reports.operator) is None:
            return False
        proven = self._node.exchange.context.the(Proven)
        known = proven.operated().condition, proven.conditions.of(CONDITION, operator)
        return "closed" not in known

    def _is_confirmed_closed(self) -> bool:
        chain, depth = self._state.chain, self._node.config.evm.confirmations
        name = hex(max(0, chain.head().number - depth)) if isinstance(depth, int) else "finalized"
        return self._state.standing(read_block(chain.web3, name)).is_closed
