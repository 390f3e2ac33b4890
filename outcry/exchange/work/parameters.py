"""The parameters of the work meter."""

from collections.abc import Iterator
from functools import partial
from typing import Final

from outcry.exchange.governance.parameters import Parameter, around
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.work.allowance import REFILL_WORK_PER_S, WORK_PER_FEE_CENT
from outcry.exchange.work.allowances import Allowances
from outcry.exchange.work.carry_over import BLOCK_UNITS_MAX, CarryOver

WORK_FACTOR: Final = 4  # by which each can differ from its first value


class WorkParameters(StakedFeature):
    """The feature that declares them. The work that exits may always do is not among them."""

    def parameters(self) -> Iterator[Parameter]:
        table, carry_over = self.context.the(Allowances).table, self.context.the(CarryOver)
        yield Parameter(
            "block_work",
            "the units of work after which a block's envelopes wait for the next one",
            "count",
            carry_over.budget or BLOCK_UNITS_MAX,
            around(BLOCK_UNITS_MAX, WORK_FACTOR),
            partial(setattr, carry_over, "budget"),
        )
        yield Parameter(
            "work_refill",
            "the units of work a second that all owners share by their money",
            "count",
            table.refill_per_s,
            around(REFILL_WORK_PER_S, WORK_FACTOR),
            partial(setattr, table, "refill_per_s"),
        )
        yield Parameter(
            "work_per_cent",
            "the units of work that a cent of fees pays for",
            "count",
            table.work_per_cent,
            around(WORK_PER_FEE_CENT, WORK_FACTOR),
            partial(setattr, table, "work_per_cent"),
        )
