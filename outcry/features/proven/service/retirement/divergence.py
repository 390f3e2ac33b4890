"""Notices that the chain can never accept the exchange's next block. No I/O.

Waits go by the chain's own time, so an endpoint that only lags shows no divergence.

That is so if a foreign block is final and confirmed, if the chain's head has lacked the exchange's
last final block for 2 hours, or if the next block is too old to commit and consumes an entry that
the confirmed inbox lacks.
"""

from collections.abc import Iterable
from typing import Final

from outcry.features.proven.service.duties.views import ConfirmedView, HeadView, LedgerPosition
from outcry.features.states.rules.netting import BlockDraft
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.types.blocks import AGE_S_MAX, PROVING_S
from outcry.features.states.types.slots import Slot, Source, Target

LOST_BLOCK_S_MAX: Final = AGE_S_MAX + PROVING_S  # for its commit and proof to be mined again


class DivergenceWatch:
    """Remembers since when the chain lacks the exchange's last final block."""

    def __init__(self) -> None:
        self._lost = self._since_s = 0

    def has_diverged(
        self, position: LedgerPosition, now_s: int, head: HeadView, confirmed: ConfirmedView | None
    ) -> bool:
        """Whether the chain has a final foreign block, or has lost a final block or an entry."""
        final = position.final
        if confirmed is None and head.outline.final < final:
            if self._lost != final:
                self._lost, self._since_s = final, now_s
            return head.time_s > self._since_s + LOST_BLOCK_S_MAX
        self._lost = 0
        if confirmed is None or confirmed.position.final != final or confirmed.standing:
            return False
        if confirmed.position.serials[:1] != position.serials[:1]:
            return False  # the exchange may have cut the chain's block since
        is_late = any(block.is_too_old(confirmed.time_s) for block in confirmed.built[:1])
        return confirmed.outline.final > final or (is_late and confirmed.lacks_entries)


def lacks_entries(history: StateHistory, drafts: Iterable[BlockDraft]) -> bool:
    """Whether the block after the chain's final ones consumes entries that the inbox lacks."""
    slots = (one for draft in drafts if draft.number == history.final + 1 for one in draft.slots)
    consumed = [(_entered(one.slot), one.extra) for one in slots if one.slot.source == Source.INBOX]
    first = history.finally_consumed
    return consumed != [(slot, key) for slot, key in history.inbox[first : first + len(consumed)]]


def _entered(slot: Slot) -> Slot:
    """The entry of a slot. That of a forced withdrawal has no amount."""
    return slot._replace(sold=0, got=0) if slot.target == Target.WALLET else slot
