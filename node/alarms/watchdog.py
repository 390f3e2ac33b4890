"""Watches the third vault for one node, with nothing but that node's files and the chain.

watchdog = Watchdog(chain, records, keys)
await watchdog.look()           # again after `watchdog.pause_s`
watchdog.view                   # for the node's status
"""

import time
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

import structlog

from outcry.answers.node import GuardView
from outcry.evm.polling import IDLE_POLL_S, POLL_S_MIN
from outcry.node.alarms.comparison import Comparison, Suspect
from outcry.node.alarms.raising import Alarms
from outcry.node.alarms.records import Records

if TYPE_CHECKING:
    from outcry.settlement import Chain
    from outcry.settlement.access.guard_calls import GuardState
    from outcry.settlement.signing import TransactionKey

log = structlog.get_logger(__name__)

IDLE_PAUSE_S: Final = 300  # between looks while this node has computed all rollup blocks
SUSPECT_PAUSE_S: Final = 60  # while it has not, and no alarm of its own is due
LOOKS_PER_WINDOW_MIN: Final = 16
OWN_CHAIN_PAUSE_S: Final = 3.0  # between looks where calls cost nothing
EXTENDED_ITEMS_MAX: Final = 16  # older extended windows are not reported

_NEXT: Final = "outcry settlement alarms --config node.toml"


class Watchdog:
    """Compares, raises the alarm, and reports. Without `keys` it raises none."""

    def __init__(self, chain: "Chain", records: Records, keys: Sequence["TransactionKey"]) -> None:
        self.chain = chain
        self._records = records
        self._comparison = Comparison(chain, records)
        self._entries = 0  # of the inbox at the last look; later ones cannot be overdue
        self.alarms = Alarms(chain, records, keys)
        self.view = GuardView()
        self.pause_s = IDLE_POLL_S if chain.is_thrifty else OWN_CHAIN_PAUSE_S

    async def look(self) -> None:
        """Do what is due now. Errors: `ChainFault`."""
        self.pause_s = min(self.pause_s, IDLE_POLL_S)  # if this fails
        state, suspect = await self._comparison.advance()
        now_s = max(state.head.time_s, time.time())  # the chain's next block will have this time
        window_s, sent = state.guard.window_s, self.alarms.sent
        pause_s = SUSPECT_PAUSE_S if suspect else IDLE_PAUSE_S
        is_missing = suspect is not None and suspect.verdict == "missing"
        if (
            suspect
            and is_missing
            and now_s < await state.committed_s(suspect.number) + window_s / 2
        ):
            suspect = None
        try:
            if suspect is None:
                self.alarms.rest()
            else:
                is_in_step = await self._comparison.is_in_step(state)
                await self.alarms.step(state, suspect, now_s, is_in_step=is_in_step)
        finally:
            self._report(await self._read_view(state, suspect))
        if self.chain.is_thrifty:
            is_busy = self.alarms.signed is not None or self.alarms.sent > sent
            longest_s = max(POLL_S_MIN, (window_s or state.guard.grace_s) / LOOKS_PER_WINDOW_MIN)
            self.pause_s = min(IDLE_POLL_S if is_busy else pause_s, longest_s)

    async def is_left_behind(self) -> bool:
        """Whether this node lacks a rollup block that was final at the last look."""
        return await self._records.is_behind(self._comparison.final)

    async def _read_view(self, state: "GuardState", suspect: Suspect | None) -> GuardView:
        extended = await state.extended(self._comparison.final, EXTENDED_ITEMS_MAX)
        undecided = [
            number
            for number in extended + ([suspect.number] if suspect else [])
            if not self._records.is_declined(number, await state.content(number))
        ]
        first = min(undecided, default=0)
        tree = await self._records.tree(await state.tree_at(state.head.time_s))
        entries, self._entries = self._entries, await state.entry_count()
        return GuardView(
            suspect_rollup=suspect.number if suspect else 0,
            verdict=suspect.verdict if suspect else "same",
            extended_rollup=max(extended, default=0),
            undecided_rollup=first,
            deadline_ms=1_000 * await state.final_s(first) if first else 0,
            stoppable_ms=1_000 * await state.stoppable_s(entries),
            is_listed=tree is not None and self.alarms.key_in(tree) is not None,
            signed_alarm=self.alarms.signed,
        )

    def _report(self, new: GuardView) -> None:
        old, self.view = self.view, new
        if new.suspect_rollup not in (0, old.suspect_rollup):
            log.error("rollup_suspect", number=new.suspect_rollup, verdict=new.verdict, next=_NEXT)
        if new.extended_rollup not in (0, old.extended_rollup):
            log.error("window_extended", number=new.extended_rollup, next=_NEXT)
        if new.stoppable_ms and not old.stoppable_ms:
            log.error("deadline_announced", stoppable_ms=new.stoppable_ms, next="outcry doctor")
