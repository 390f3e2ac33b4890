"""Tracks how long the vault has lacked a rollup block, for rules that rely on settlement."""

from collections.abc import Sequence
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.inbox import Inbox
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.types.events import Event
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

UNSETTLED_MS_MAX: Final = 3_600_000  # then a rollup block is overdue; finality takes 20 minutes


class UnsettledRollup(Record):
    """A rollup block that the vault lacks, and the block time at which it was cut."""

    number: Unsigned
    cut_ms: Unsigned


class OverdueRecord(Record):
    """The stored state of `OverdueRollups`."""

    unsettled: list[UnsettledRollup]


class OverdueRollups(Feature):
    """The rollup blocks that a quorum has not seen in the vault, the oldest first.

    The vault takes them in order, so the newest overdue one stands for all before it.
    """

    form = Form("overdue", 1, OverdueRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._rollups, self._inbox = context.the(Rollups), context.the(Inbox)
        self._unsettled: list[UnsettledRollup] = []

    def is_any_overdue(self) -> bool:
        """Whether the vault has lacked a rollup block for more than `UNSETTLED_MS_MAX`."""
        return any(
            one.number > self._inbox.settled and self._is_old(one) for one in self._unsettled
        )

    def _is_old(self, rollup: UnsettledRollup) -> bool:
        return self.context.time_ms - rollup.cut_ms > UNSETTLED_MS_MAX

    def after_block(self, _events: Sequence[Event]) -> None:
        unsettled, settled = self._unsettled, self._inbox.settled
        while unsettled and unsettled[0].number <= settled:
            del unsettled[0]
        if self._rollups.number > (unsettled[-1].number if unsettled else settled):
            unsettled.append(UnsettledRollup(self._rollups.number, self.context.time_ms))
            while len(unsettled) > 1 and self._is_old(unsettled[1]):
                del unsettled[0]

    def record(self) -> OverdueRecord | None:
        return OverdueRecord(list(self._unsettled)) if self._unsettled else None

    def restore(self, record: OverdueRecord) -> None:
        self._unsettled = list(record.unsettled)
