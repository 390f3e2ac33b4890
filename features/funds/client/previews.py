"""What a provider asks of a fund, and is shown before anything is sent."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final, NamedTuple, Self

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.faults import AmountOffGrid
from outcry.client.genesis import find_token
from outcry.client.viewer import Viewer
from outcry.features.amm.client.viewer import SLIPPAGE_PPM_MAX
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.features.amm.types.terms import DEPOSIT_SIZES_MIN
from outcry.features.funds.client.sizes import read_standard
from outcry.features.funds.lib.planning import shares_for
from outcry.features.funds.lib.score import PrivacyScore
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.errors import FundUnavailable
from outcry.features.funds.types.responses import FundView

IDLE_PPM_MAX: Final = 100_000  # of a fund's value; more: a warning
FROM_MEAN_TICKS_MAX: Final = 488  # 5% between the pool's price and its mean; more: a warning


@dataclass(frozen=True)
class FundPreview:
    """A purchase, a ticket or a redemption before it is sent. Pairs are units of base and quote.

    parts    the shares of each step; only a redemption has several
    amounts  their present cost or proceeds, without the `fees`
    offer    the most that a purchase or a ticket pays
    wait_ms  a ticket's estimated wait; None if it would expire first
    """

    fund: FundView
    parts: list[int]
    amounts: Pair
    fees: Pair
    score: PrivacyScore
    warnings: list[str]
    offer: Pair | None = None
    wait_ms: int | None = None


FundApproval = Callable[[FundPreview], None]
"""Is given a preview, and raises to stop."""


class PurchaseRequest(NamedTuple):
    """A request for `units` of shares, or for shares that are worth `units` of a `token`."""

    fund: int
    units: int
    token: int | None
    slippage_ppm: int

    @classmethod
    def read(
        cls, viewer: Viewer, fund: int, amount: Amount, token: str | None, slippage: Amount
    ) -> Self:
        """Read a caller's words. Errors: `AmountOffGrid`, `UnknownSymbol`, `SharesNotStandard`."""
        slippage_ppm = amounts.ppm_or_zero(slippage, SLIPPAGE_PPM_MAX)
        if token is None:
            return cls(fund, read_standard(amount), None, slippage_ppm)
        number, parameters = find_token(viewer.genesis, token)
        return cls(fund, amounts.units(amount, parameters), number, slippage_ppm)

    @property
    def subject(self) -> str:
        """What a repeated call has in common with it, whatever the price and the slippage."""
        return f"{self.fund} {self.units} {self.token}"

    def shares(self, fund: FundView) -> int:
        """Its standard size now. Errors: `FundUnavailable`, `AmountOffGrid`, `DepositTooSmall`."""
        assets, tokens = fund.assets(), tokens_of(fund)
        if not assets.root:
            raise FundUnavailable(f"the pool of fund {fund.fund} has no price")
        if self.token is None:
            shares = self.units
        elif self.token in tokens:
            shares = shares_for(assets, self.units, tokens.index(self.token))
        else:
            raise AmountOffGrid(f"fund {fund.fund} has other tokens; name one of its market")
        sizes = zip(assets.cost(shares), (fund.base_size_units, fund.quote_size_units), strict=True)
        if not shares or sum(units // max(1, size) for units, size in sizes) < DEPOSIT_SIZES_MIN:
            raise DepositTooSmall(
                f"{shares} shares cost less than the least deposit of a position; "
                "give a larger amount, followed by its token"
            )
        return shares


def tokens_of(fund: FundView) -> Pair:
    """A fund's base token and its quote token."""
    return fund.base_token, fund.quote_token


def purchase_warnings(fund: FundView) -> Iterator[str]:
    """What makes a fund's shares a poor purchase at present."""
    if fund.idle_ppm > IDLE_PPM_MAX:
        yield f"{fund.idle_ppm // 10_000}% of this fund is idle, and earns nothing"
    if not fund.lower <= fund.tick < fund.upper:
        yield "the price is outside this fund's range, so it earns nothing now"
    if abs(fund.tick - fund.mean_tick) > FROM_MEAN_TICKS_MAX:
        yield "the pool's price is over 5% from the last day's mean: you lose if it returns"
