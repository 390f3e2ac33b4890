"""The corrections of version 8 to the rules of liquidity pools."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.features.amm.rules.feature import Amm
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.sections import Form


class GuardedQuotes(Feature):
    """The rule that a pool never crosses its book, and does not quote while it cannot be left."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.the(Amm).guard.is_active = True


class PaidDisplacement(Feature):
    """The rule that a sponsor pays a fee for taking the place of another."""

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.the(Amm).custody.charges_displacement = True


class CoverBaselinesRecord(Record):
    """The stored baselines of covered positions by number, and those that still wait for one."""

    baselines: dict[Unsigned, tuple[int, int]]
    waiting: list[Unsigned]


class CoverBaselines(Feature):
    """The rule that cover pays only for what a position has lost since its first day."""

    form = Form("cover_baselines", 1, CoverBaselinesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._amm = context.the(Amm)
        self._amm.cover.needs_baselines = True

    def record(self) -> CoverBaselinesRecord:
        return CoverBaselinesRecord(self._amm.cover.baselines, list(self._amm.cover.waiting))

    def restore(self, record: CoverBaselinesRecord) -> None:
        cover, positions = self._amm.cover, self._amm.positions.by_number
        cover.baselines = record.baselines
        cover.waiting.update((number, positions[number]) for number in record.waiting)
