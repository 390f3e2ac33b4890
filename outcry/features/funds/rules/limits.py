"""The daily limit on each fund's net redemptions, so that a forger of proofs cannot empty it.

What is refused waits in its notes, as at the shielded pool's limit. Notes have no owners that could
take turns, so in a queue a forger would be first for all days to come.
"""

from typing import Final

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.daily_limits import Day, Limit, floor_sizes
from outcry.features.amm.rules.deposits import size_of
from outcry.features.funds.types.assets import FundAssets
from outcry.primitives.notes.entries import FundOpening

FUND_DAY_PARTS: Final = 4  # 1/N of the shares may be redeemed in a day, or the floor; more: E254


class RedemptionLimit:
    """Lets a fund's shares fall by only a part in a day. Purchases make room.

    `day` is that of the fund's last trade of shares, if it has had any.
    """

    def __init__(self, context: ExchangeContext, opening: FundOpening) -> None:
        self._context, self._opening = context, opening
        self.day: Day | None = None

    def limit(self, assets: FundAssets) -> Limit | None:
        """Today's limit of the fund with these assets, in shares; None if all may be redeemed."""
        return self._today(assets).limit(0, assets.shares, self._floor(assets), FUND_DAY_PARTS)

    def note_trade(self, assets: FundAssets, shares: int) -> None:
        """Count shares that the fund with these assets is about to issue, or below 0 to redeem."""
        self.day = self._today(assets).after(0, assets.shares + shares)

    def _today(self, assets: FundAssets) -> Day:
        time_ms, shares = self._context.time_ms, [assets.shares]
        day = Day(0, [0], shares) if self.day is None else self.day
        if not day.is_over(time_ms):
            return day
        return day.next(time_ms, shares, [self._floor(assets)], FUND_DAY_PARTS)

    def _floor(self, assets: FundAssets) -> int:
        """The number of shares that is worth the floor, rounded up."""
        base, quote = assets.proceeds(assets.shares) if assets.shares else (0, 0)
        size = size_of(self._context, (self._opening.base, base), (self._opening.quote, quote))
        return -(-assets.shares * floor_sizes(self._context) // max(1, size))
