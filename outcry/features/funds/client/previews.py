"""A provider's requests to a fund, and their previews before anything is sent."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from fractions import Fraction
from typing import Final, NamedTuple, Self

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.evm.network_pin import NetworkPin
from outcry.client.faults import AmountOffGrid, LimitNeeded, NodeMisbehaved
from outcry.client.genesis import find_token
from outcry.client.prices.benchmarks import read_reference
from outcry.client.prices.limits import ROOM_PPM, lacking, market_lacking
from outcry.client.prices.price_check import PriceCheck
from outcry.client.viewer import Viewer
from outcry.client.wallet import Wallet
from outcry.exchange.types.genesis import PPM
from outcry.features.amm.client.limiting import pool_price_needed
from outcry.features.amm.client.prices import check_liquidity
from outcry.features.amm.client.viewer import SLIPPAGE_PPM_MAX
from outcry.features.amm.types.errors import DepositTooSmall
from outcry.features.amm.types.terms import DEPOSIT_SIZES_MIN
from outcry.features.funds.client.sizes import read_standard
from outcry.features.funds.lib.planning import offer_for, shares_for, standard_sizes, worth
from outcry.features.funds.lib.score import PrivacyScore
from outcry.features.funds.types.assets import Pair
from outcry.features.funds.types.errors import FundUnavailable
from outcry.features.funds.types.responses import FundView
from outcry.primitives.liquidity.arithmetic import QUOTE
from outcry.primitives.text.numerals import is_all

IDLE_PPM_MAX: Final = 100_000  # of a fund's value; more: a warning
FROM_MEAN_TICKS_MAX: Final = 488  # 5% between the pool's price and its mean; more: a warning
OFFER_SLIPPAGES_MAX: Final = 3  # by which an offer exceeds its cost in a standard range; more: E525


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
    price_check: PriceCheck | None = None
    needs_limit: LimitNeeded | None = None


FundApproval = Callable[[FundPreview], None]
"""Is given a preview, and raises to stop."""


class PurchaseRequest(NamedTuple):
    """A request for `units` of shares, or for shares that are worth `units` of a `token`.

    For "all", `units` is None. `fair_price` is the buyer's own price for the fund's market.
    """

    fund: int
    units: int | None
    token: int | None
    slippage_ppm: int
    fair_price: Amount | None = None

    @classmethod
    def read(
        cls, viewer: Viewer, fund: int, amount: Amount, token: str | None, slippage: Amount
    ) -> Self:
        """Read a caller's words. Errors: `AmountOffGrid`, `UnknownSymbol`, `SharesNotStandard`."""
        slippage_ppm = amounts.ppm_or_zero(slippage, SLIPPAGE_PPM_MAX)
        if token is None or token == "shares":
            return cls(fund, None if is_all(amount) else read_standard(amount), None, slippage_ppm)
        number, parameters = find_token(viewer.genesis, token)
        units = None if is_all(amount) else amounts.units(amount, parameters)
        return cls(fund, units, number, slippage_ppm)

    @property
    def subject(self) -> str:
        """What a repeated call has in common with it, whatever the price and the slippage."""
        return f"{self.fund} {self.units} {self.token}"

    def side(self, fund: FundView) -> int:
        """The place of its token in a pair, by default that of the quote token.

        Errors: `FundUnavailable`, `AmountOffGrid`.
        """
        if not fund.assets().root:
            raise FundUnavailable(f"the pool of fund {fund.fund} has no price")
        if self.token not in (None, *tokens_of(fund)):
            raise AmountOffGrid(f"fund {fund.fund} has other tokens; name one of its market")
        return QUOTE if self.token is None else tokens_of(fund).index(self.token)

    def shares(self, fund: FundView, funds: Pair) -> int:
        """Its standard size now, for a buyer who can offer `funds`.

        Errors: `FundUnavailable`, `AmountOffGrid`, `DepositTooSmall`.
        """
        side = self.side(fund)
        if self.units is None:
            shares = self._all_shares(fund, funds)
        elif self.token is None:
            shares = self.units
        else:
            shares = shares_for(fund.assets(), self.units, side)
        if not _is_large_enough(fund, shares):
            advice = f"; try {least} shares" if (least := _least_size(fund)) else ""
            raise DepositTooSmall(
                f"{shares} shares cost less than the least deposit of a position{advice}"
            )
        return shares

    def advice(self, fund: FundView, funds: Pair, otherwise: str) -> str:
        """The next step for a buyer who can offer only `funds`: the largest size that they buy."""
        size = self._largest_size(fund, funds)
        return f"try {size} shares, or {otherwise}" if size else otherwise

    def _all_shares(self, fund: FundView, funds: Pair) -> int:
        """If `funds` buy nothing, this is the least size, whose refusal names what is lacking."""
        if not (size := self._largest_size(fund, funds)):
            return _least_size(fund)
        if self.token is None:
            return size
        side = self.side(fund)
        return min(size, shares_for(fund.assets(), funds[side], side))

    def _largest_size(self, fund: FundView, funds: Pair) -> int:
        for size in standard_sizes():
            base, quote = offer_for(fund.assets(), size, self.slippage_ppm)
            if base <= funds[0] and quote <= funds[1] and _is_large_enough(fund, size):
                return size
        return 0


def _least_size(fund: FundView) -> int:
    return min((size for size in standard_sizes() if _is_large_enough(fund, size)), default=0)


def _is_large_enough(fund: FundView, shares: int) -> bool:
    sizes = zip(
        fund.assets().cost(shares), (fund.base_size_units, fund.quote_size_units), strict=True
    )
    return shares > 0 and sum(units // max(1, size) for units, size in sizes) >= DEPOSIT_SIZES_MIN


async def limit_needed(
    viewer: Viewer, wallet: Wallet | None, request: PurchaseRequest, fund: FundView, offer: Pair
) -> LimitNeeded | None:
    """The limit that a purchase lacks, if only a node vouches for what it may pay.

    No proof shows what a share is worth. So the buyer names an amount, and the pool has to be near
    a trusted price, which gives the offer that value. Errors: `NodeMisbehaved`.
    """
    limits, grid, root = viewer._limits, viewer.grid(fund.market), fund.assets().root
    market = viewer._known[grid.market]
    if (market.base, market.quote) != tokens_of(fund):
        raise NodeMisbehaved(viewer.endpoints[0], "a fund in a market of other tokens")
    if reason := await _unbounded(viewer, wallet, request, fund, offer):
        amount = amounts.text(worth(root, offer, QUOTE), grid.quote)
        base, symbol = amounts.text(offer[0], grid.base), grid.quote.symbol
        terms = f"pay at most {base} {grid.base.symbol} and {grid.money_text(offer[1])}"
        own_amount = f'amount="{amount}", token="{symbol}"', f"{amount} {symbol} as the amount"
        return LimitNeeded(reason, terms, *own_amount)
    own = None if request.fair_price is None else grid.price(request.fair_price)
    trusted = await limits.trusted_price(grid.market, own)
    price = Fraction(root**2 * market.lot_units, market.tick_units << 192)
    room_ppm = max(ROOM_PPM, request.slippage_ppm)
    if trusted is None or abs(price - trusted.price) * PPM > trusted.price * room_ppm > 0:
        reason = market_lacking(grid, trusted, room_ppm)
        return pool_price_needed(reason, grid, max(1, round(price)))
    return None


async def _unbounded(
    viewer: Viewer, wallet: Wallet | None, request: PurchaseRequest, fund: FundView, offer: Pair
) -> str | None:
    """Why the buyer's amount does not bound an offer, if it does not.

    A repeated call keeps the size of the first, for which a node may have called shares cheap.
    """
    if request.units is None:
        return None
    if request.token is None:
        is_free = await _is_development(viewer, wallet)
        return None if is_free else lacking(f"shares of fund {fund.fund}")
    offered = worth(fund.assets().root, offer, request.side(fund))
    room_ppm = ROOM_PPM + OFFER_SLIPPAGES_MAX * request.slippage_ppm
    if offered * PPM > request.units * (PPM + room_ppm):
        return "the shares that were chosen for this amount may now cost more than it"
    return None


async def _is_development(viewer: Viewer, wallet: Wallet | None) -> bool:
    """Whether the chain is for development. A viewer does not know, but a wallet may."""
    if await viewer._limits.is_development():
        return True
    return wallet is not None and await NetworkPin(wallet, viewer.genesis).is_development()


async def check_shares(viewer: Viewer, fund: FundView, shares: int) -> PriceCheck | None:
    """Compare the pool's price for a purchase, or below 0 a redemption; None if it has none.

    Away from the reference price, liquidity holds tokens of more value. So a buyer loses if the
    price returns, and a holder who redeems does not.
    """
    if not (assets := fund.assets()).root:
        return None
    grid = viewer.grid(fund.market)

    def units_at(root: int) -> Pair:
        return assets._replace(root=root).cost(max(0, shares))

    reference = await read_reference(viewer, grid.base, grid.quote)
    return check_liquidity(grid, assets.root, units_at, reference)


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
