"""The daily limit on each fund's net redemptions, so that a forger of proofs cannot empty it.

What is refused waits in its notes, as at the shielded pool's limit. Notes have no owners that could
take turns, so in a queue a forger would be first for all days to come.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.feature import Feature
from outcry.exchange.money.daily_limits import Day, Limit, floor_sizes
from outcry.features.amm.rules.deposits import size_of
from outcry.features.funds.types.assets import FundAssets
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.notes.entries import FundOpening
from outcry.primitives.sections import Form

FUND_DAY_PARTS: Final = 4  # 1/N of the shares may be redeemed in a day, or the floor; more: E254


class FundLimitsRecord(Record):
    """The stored state of `FundLimits`: for each fund, the day of its last trade of shares."""

    days: list[tuple[Unsigned, Day]]


class FundLimits(Feature):
    """The rule that a fund's shares fall by only a part in a day. Purchases make room."""

    form = Form("fund_limits", 1, FundLimitsRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        self._days: dict[int, Day] = {}

    def limit(self, opening: FundOpening, assets: FundAssets) -> Limit | None:
        """Today's limit of a fund with these assets, in shares; None if all may be redeemed."""
        floor = self._floor(opening, assets)
        return self._today(opening, assets).limit(0, assets.shares, floor, FUND_DAY_PARTS)

    def note_trade(self, opening: FundOpening, assets: FundAssets, shares: int) -> None:
        """Count shares that a fund with these assets is about to issue, or below 0 to redeem."""
        self._days[opening.fund] = self._today(opening, assets).after(0, assets.shares + shares)

    def _today(self, opening: FundOpening, assets: FundAssets) -> Day:
        time_ms, shares = self.context.time_ms, [assets.shares]
        day = self._days.get(opening.fund, Day(0, [0], shares))
        if not day.is_over(time_ms):
            return day
        return day.next(time_ms, shares, [self._floor(opening, assets)], FUND_DAY_PARTS)

    def _floor(self, opening: FundOpening, assets: FundAssets) -> int:
        """The number of shares that is worth the floor, rounded up."""
        base, quote = assets.proceeds(assets.shares) if assets.shares else (0, 0)
        size = size_of(self.context, (opening.base, base), (opening.quote, quote))
        return -(-assets.shares * floor_sizes(self.context) // max(1, size))

    def record(self) -> FundLimitsRecord:
        return FundLimitsRecord(list(self._days.items()))

    def restore(self, record: FundLimitsRecord) -> None:
        self._days = dict(record.days)
