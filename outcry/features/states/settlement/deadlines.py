"""The two steps of a missed deadline: its announcement, and after the grace period its effect.

Contracts without a grace period have only the second. Errors of all functions: `ChainFault`.
"""

from typing import NamedTuple

from outcry.features.states.settlement.connection import BoundContract, StateCall
from outcry.features.states.settlement.state import StateContract
from outcry.primitives.evm.guard import GRACE_NOT_BEGUN
from outcry.settlement.reading import BlockId


class DeadlineStep(NamedTuple):
    """The next `call`, which works `from_s` on. That moves on while the chain lacks blocks."""

    call: StateCall
    from_s: int
    is_announcement: bool = False


def step_to_revert(
    state: StateContract, deadline_s: int, at: BlockId | None = None
) -> DeadlineStep:
    """The next step against the first pending block, which has this deadline."""
    return _next_step(state, state.chain.blocks, state.revert_blocks(), deadline_s, at)


def step_to_close(
    state: StateContract, index: int, deadline_s: int, at: BlockId | None = None
) -> DeadlineStep:
    """The next step for the first inbox entry that is not final, which has this deadline."""
    return _next_step(state, state.chain.states, state.close_overdue(index), deadline_s, at)


def _next_step(
    state: StateContract,
    contract: BoundContract,
    effect: StateCall,
    deadline_s: int,
    at: BlockId | None,
) -> DeadlineStep:
    if not state.chain.plan.has_grace:
        return DeadlineStep(effect, deadline_s + 1)
    if (end_s := contract.read("grace_end", state.number, deadline_s, at=at)) != GRACE_NOT_BEGUN:
        return DeadlineStep(effect, end_s)
    announcement = contract.call("announce", state.number)
    return DeadlineStep(announcement, deadline_s + 1, is_announcement=True)
