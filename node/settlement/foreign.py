"""Decides whether a rollup block that this node has not cut is forged, and raises the alert.

    foreign = ForeignRollup(number)
    foreign.note_uncut(last, executed, chain_s)      # with each look at the vault
    foreign.is_forged, foreign.is_unknown

A node that lags sees such rollup blocks all the time. So no time counts in which it executes blocks
that may still cut this one.
"""

import time
from typing import Final

import structlog
import trio

from outcry.settlement import VaultRollup
from outcry.storage import BlockRow

UNKNOWN_AFTER_S: Final = 30  # of a rollup block that may still be true: then it is reported
CLOCK_ERROR_MS_MAX: Final = 10_000  # between this machine and the exchange's blocks

_NEXT: Final = "see docs/operations/keys.md, Forged blocks"

log = structlog.get_logger(__name__)


class ForeignRollup:
    """The vault's first rollup block that is not this node's, from when it was first seen."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.is_forged = False
        """Whether this node's blocks contradict it."""
        self.is_unknown = False
        """Whether this node has waited in vain for blocks that confirm or contradict it."""
        self._seen_ms = time.time_ns() // 1_000_000
        self._since_s = trio.current_time()
        self._since_chain_s = 0
        self._executed: BlockRow | None = None

    def waited_s(self, chain_s: int) -> float:
        """For how long it has been unexplained, by this machine's clock or by the chain's.

        `chain_s` is the time of the chain's newest block, or 0 if that is not read.
        """
        self._since_chain_s = self._since_chain_s or chain_s
        return max(trio.current_time() - self._since_s, chain_s - self._since_chain_s)

    def note_uncut(self, last: VaultRollup, executed: BlockRow | None, chain_s: int) -> None:
        """Note that no block up to `executed` has cut this number, though the vault has `last`."""
        height, time_ms = (0, 0) if executed is None else (executed.height, executed.time_ms)
        is_later = time_ms > self._seen_ms + CLOCK_ERROR_MS_MAX
        is_catching_up = executed != self._executed and time_ms < self._seen_ms
        self._executed = executed
        if self.is_forged or height >= last.height:
            self.note_forged()
        elif is_catching_up:
            self._since_s, self._since_chain_s = trio.current_time(), chain_s
            self.is_unknown = False
        elif self.waited_s(chain_s) >= UNKNOWN_AFTER_S:
            if is_later:
                self.note_forged()
            else:
                self._note_unknown()

    def note_forged(self) -> None:
        """Raise the alert, once."""
        if not self.is_forged:
            log.error(
                "other_rollup_on_chain",
                number=self.number,
                meaning="the validators' keys were stolen, or this node's endpoint or peers lie",
                next=_NEXT,
            )
        self.is_forged, self.is_unknown = True, False

    def _note_unknown(self) -> None:
        if not self.is_unknown:
            log.warning(
                "unknown_rollup_on_chain",
                number=self.number,
                meaning="this node is cut off from its peers, or the validators' keys were stolen",
                next=_NEXT,
            )
        self.is_unknown = True
