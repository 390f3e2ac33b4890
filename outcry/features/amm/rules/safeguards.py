"""The corrections of version 8 to the rules of liquidity pools."""

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.features.amm.rules.cover import BaselineWait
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


class SeparateLaterTokens(Feature):
    """The rule that no amount of a later token outranks a position or a reward in other tokens.

    Its size is fixed at its admission, but it may lose its value, or its issuer may mint it.
    """

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        context.the(Amm).positions.separate_later_tokens()


class CoverBaselinesRecord(Record):
    """The stored baselines and waits of positions by number, and pools' `hidden_ms` by market."""

    baselines: dict[Unsigned, tuple[int, int]]
    waiting: list[tuple[Unsigned, int, int]]
    hidden_ms: dict[Unsigned, Unsigned]


class CoverBaselines(Feature):
    """The rule that cover pays only for what a position has lost since its first day."""

    form = Form("cover_baselines", 1, CoverBaselinesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._amm = context.the(Amm)
        self._amm.cover.needs_baselines = True

    def record(self) -> CoverBaselinesRecord:
        cover, pools = self._amm.cover, sorted(self._amm.pools.items())
        waiting = [(number, *wait) for number, wait in cover.waiting.items()]
        hidden_ms = {market: pool.hidden_ms for market, pool in pools if pool.hidden_ms}
        return CoverBaselinesRecord(cover.baselines, waiting, hidden_ms)

    def restore(self, record: CoverBaselinesRecord) -> None:
        cover = self._amm.cover
        cover.baselines = record.baselines
        cover.waiting.update((number, BaselineWait(*wait)) for number, *wait in record.waiting)
        for market, hidden_ms in record.hidden_ms.items():
            self._amm.pools[market].hidden_ms = hidden_ms
