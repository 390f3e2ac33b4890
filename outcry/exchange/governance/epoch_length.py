"""The length of epochs as a parameter.

The agreement never waits for execution. So a node writes the value into the next set that it
computes (`primitives.validator_set.marked_seed`), and it holds from that set's epoch on.

Times that count in epochs change with it: jail, the memory of scores, leases, and the wait for an
upgrade that is certain. The days of unbonding stay. Rollup blocks come at least as often as before,
because the vault's deadlines cannot change.
"""

from collections.abc import Iterator
from functools import partial
from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.due import NEVER
from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.money.rollups import Rollups
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.exchange.types.network import EPOCH_MS_MAX, EPOCH_MS_MIN
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form

EPOCH_FACTOR: Final = 4  # by which the length can differ from that of the genesis


class EpochLengthRecord(Record):
    """The genesis' length, and the time of the next rollup block within a longer epoch."""

    first_ms: Unsigned
    rollup_ms: Unsigned | None


class EpochLength(StakedFeature):
    """The feature that has the `changed_ms` of later epochs, or 0 if no proposal has set any.

    The vault's deadlines were chosen for a rollup block in each of the genesis' epochs, and cannot
    change. So longer epochs have rollup blocks at that interval.
    """

    form = Form("epoch_length", 1, EpochLengthRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self.changed_ms = 0
        self._first_ms = 0  # the exchange's genesis lacks it, so the next epoch tells it
        self._rollup_ms: int | None = None

    def parameters(self) -> Iterator[Parameter]:
        if first_ms := self._first_ms:
            yield Parameter(
                "epoch_length",
                "the length of the epochs after the running one",
                "ms",
                self.changed_ms or first_ms,
                around(first_ms, EPOCH_FACTOR, min(first_ms, EPOCH_MS_MIN), EPOCH_MS_MAX),
                partial(setattr, self, "changed_ms"),
            )

    def begin_epoch(self, epoch: EpochInput) -> None:
        self._first_ms = self._first_ms or epoch.length_ms
        is_longer = self.changed_ms and epoch.length_ms > self._first_ms
        self._rollup_ms = self.context.time_ms + self._first_ms if is_longer else None

    def begin_block(self) -> None:
        context = self.context
        if self._rollup_ms is not None and context.time_ms >= self._rollup_ms:
            context.the(Rollups).forced_height = context.height
            self._rollup_ms = context.time_ms + self._first_ms

    def due_ms(self) -> int:
        return NEVER if self._rollup_ms is None else self._rollup_ms

    def record(self) -> EpochLengthRecord:
        return EpochLengthRecord(self._first_ms, self._rollup_ms)

    def restore(self, record: EpochLengthRecord) -> None:
        self._first_ms, self._rollup_ms = record.first_ms, record.rollup_ms
