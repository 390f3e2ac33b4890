"""Converts, provides liquidity and sponsors pools for a trader's account."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import TypeVar

from msgspec.structs import asdict

from outcry.client import amounts
from outcry.client.amounts import Amount
from outcry.client.envelopes.submission import Submission
from outcry.client.faults import AmountOffGrid, NodeMisbehaved
from outcry.client.genesis import check_receiver
from outcry.client.markets.nearest_amount import nearest_amount
from outcry.client.namespace import TraderNamespace
from outcry.client.prices.benchmarks import read_reference
from outcry.exchange.types.actions import Action, Together
from outcry.exchange.types.faults import InsufficientFunds, MarketHalted
from outcry.features.amm.client.limiting import limited_plan
from outcry.features.amm.client.planning import (
    Pair,
    Planner,
    PoolSnapshot,
    PositionPlan,
    PositionRequest,
    is_large_enough,
    plan_position,
    units_of,
)
from outcry.features.amm.client.prices import bound_of, bound_text
from outcry.features.amm.client.routing import Quote, Route
from outcry.features.amm.client.viewer import SLIPPAGE_PERCENT, SLIPPAGE_PPM_MAX, AmmViewer
from outcry.features.amm.types.actions import (
    REWARD_DAYS_MAX,
    Collect,
    ConvertAndPay,
    DecreaseLiquidity,
    FlashLoan,
    FundReward,
    RemoveLiquidity,
    SetCover,
)
from outcry.features.amm.types.errors import (
    DepositTooSmall,
    InvalidRange,
    RangeOrderFixed,
    TooManyPositions,
    UnknownPosition,
)
from outcry.features.amm.types.responses import LiquidityPositionView
from outcry.features.amm.types.terms import OWNER_POSITIONS_MAX
from outcry.primitives.liquidity.arithmetic import PPM
from outcry.primitives.liquidity.curve import SPACINGS

A = TypeVar("A", bound=Action)


class AmmTrader(AmmViewer, TraderNamespace):
    """`trader.liquidity`: conversions, groups, positions and sponsorships."""

    async def convert(self, quote: Quote) -> Submission:
        """Execute a quoted conversion atomically.

        Errors: `LimitNeeded` if the quote `needs_limit`; E680 on execution if the slippage limit is
        exceeded.
        """
        return await self._client.batch([self._accepted(quote, quote.bounds)])

    async def pay(self, quote: Quote, to: bytes) -> Submission:
        """Execute a quoted conversion, and pay the proceeds to another account.

        The recipient gets the quote's exact output if it has one, and the entire output otherwise.
        """
        check_receiver(self._client.genesis, to, self._client.known_tokens)
        action = ConvertAndPay(**asdict(quote.bounds), to=to)
        return await self._client.batch([self._accepted(quote, action)])

    def _accepted(self, quote: Quote, action: A) -> A:
        """An action with the bounds of a quote, if they are trusted. Errors: `LimitNeeded`."""
        if quote.needs_limit is not None:
            self._client._limits.confirm(quote.needs_limit)
        self._client._limits.note(action, quote.priced_at)
        return action

    async def group(
        self, actions: Sequence[Action], *, borrow: Mapping[str, Amount] | None = None
    ) -> Submission:
        """Execute actions atomically, so that either all of them succeed or none does.

        `borrow` maps tokens to flash loan amounts, which are repaid at the end of the envelope.

        Besides resting orders and cancellations, a group can hold conversions, fill-or-kill spot
        orders, transfers, payments, and the opening, collecting or ending of liquidity positions.
        If an action trades or changes liquidity in a market, no other can name that market (E242).
        """
        loans = [FlashLoan(*self._units(*loan)) for loan in (borrow or {}).items()]
        return await self._client.batch([Together(), *loans, *actions])

    async def positions(self, market: str | None = None) -> list[LiquidityPositionView]:
        """Return the account's liquidity positions, oldest first."""
        symbol = None if market is None else self._client.grid(market).symbol
        found = await self.account(self._client.address)
        return [one for one in found.positions if symbol in (None, one.market)]

    async def plan(
        self,
        market: str,
        low: Amount,
        high: Amount,
        deposit: Mapping[str, Amount],
        *,
        price: Amount | None = None,
        swap: bool | None = None,
        range_order: bool = False,
        cover: bool = False,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        fair_price: Amount | None = None,
    ) -> PositionPlan:
        """Plan a liquidity position between the prices `low` and `high`, to pass to `add`.

        `deposit` gives the maximum amount of one or both tokens. If `swap` is true, which is the
        default for a single token, part of the deposit is first converted into the other token.
        `price` sets the price of an empty pool.

        The swap and the deposit keep within 5% of the signed price, or of your own `fair_price`. If
        there is neither, or the pool is further away, the plan `needs_limit` before you can add it.

        The plan contains the rounded `low` and `high`, the `price`, the `base` and `quote` amounts
        in units, the `swap`, a `price_check` against the reference price, and the `actions`
        to send.

        Errors: `InvalidRange`, `DepositTooSmall`, `NoPoolPrice`, `PoolPriceMoved`, `NoRoute`,
        `MarketHalted`, `CoverRefused`.
        """
        snapshot = await self._snapshot(market)
        request = PositionRequest(
            *_bounds(snapshot, low, high),
            funds=self._funds(market, deposit),
            price=None if price is None else snapshot.grid.price(price),
            slippage_ppm=amounts.ppm_or_zero(slippage_percent, SLIPPAGE_PPM_MAX),
            may_swap=len(deposit) == 1 and not range_order if swap is None else swap,
            is_range_order=range_order,
            wants_cover=cover,
        )
        return await self._limited(plan_position(snapshot, request), request, fair_price or price)

    async def plan_increase(
        self,
        position: int,
        deposit: Mapping[str, Amount],
        *,
        swap: bool | None = None,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        fair_price: Amount | None = None,
    ) -> PositionPlan:
        """Plan to add to a position, which keeps its number, range and cover; pass it to `add`.

        Errors: `UnknownPosition`, `RangeOrderFixed`, any error from `plan`.
        """
        old = await self._resizable(position)
        request = PositionRequest(
            old.lower,
            old.upper,
            funds=self._funds(old.market, deposit),
            price=None,
            slippage_ppm=amounts.ppm_or_zero(slippage_percent, SLIPPAGE_PPM_MAX),
            may_swap=len(deposit) == 1 if swap is None else swap,
            is_range_order=False,
            wants_cover=False,
        )
        plan = plan_position(await self._snapshot(old.market), request)
        return await self._limited(replace(plan, increases=position), request, fair_price)

    async def plan_move(
        self,
        position: int,
        low: Amount,
        high: Amount,
        *,
        swap: bool = True,
        slippage_percent: Amount = SLIPPAGE_PERCENT,
        fair_price: Amount | None = None,
    ) -> PositionPlan:
        """Plan to close a position and reinvest its tokens and fees in a new price range.

        A range order remains a range order, and its tokens are not swapped.

        Errors: `UnknownPosition`, and any error from `plan`.
        """
        held = await self.account(self._client.address)
        old = _find(held.positions, position)
        snapshot = await self._snapshot(old.market)
        base, quote = (one.due * (not old.is_young(held.time_ms)) for one in old.fees)
        request = PositionRequest(
            *_bounds(snapshot, low, high),
            funds=(old.base + base, old.quote + quote),
            price=None,
            slippage_ppm=amounts.ppm_or_zero(slippage_percent, SLIPPAGE_PPM_MAX),
            may_swap=swap and not old.range_order,
            is_range_order=old.range_order,
            wants_cover=False,
            replaces=old,
        )
        return await self._limited(Planner(snapshot, request).plan(), request, fair_price)

    async def _limited(
        self, plan: PositionPlan, request: PositionRequest, fair_price: Amount | None
    ) -> PositionPlan:
        own = None if fair_price is None else self._client.grid(plan.market).price(fair_price)
        return await limited_plan(self._client, plan, own, request.slippage_ppm)

    async def add(self, plan: PositionPlan) -> Submission:
        """Add liquidity by sending a plan's actions in one envelope.

        If one action is rejected, the others still take effect.

        Errors: `InsufficientFunds` and `TooManyPositions`, which are checked up front to avoid
        swapping for a deposit that would fail; `LimitNeeded` if the plan `needs_limit`.
        """
        if plan.swap is not None and plan.replaces is None:
            await self._check_funds(plan, plan.swap)
            if plan.increases is None and len(await self.positions()) >= OWNER_POSITIONS_MAX:
                raise TooManyPositions(f"the account has {OWNER_POSITIONS_MAX} positions")
        if plan.needs_limit is not None:
            self._client._limits.confirm(plan.needs_limit)
        actions = replace(plan, needs_limit=None).actions
        self._client._limits.note(actions[-1], plan.priced_at)
        return await self._client.batch(actions)

    async def remove(self, position: int, percent: Amount = 100) -> Submission:
        """Take a percentage of a position's tokens out, with all its earnings. 100 closes it.

        Errors: those of `removal`.
        """
        return await self._client.batch([await self.removal(position, percent)])

    async def removal(
        self, position: int, percent: Amount = 100
    ) -> RemoveLiquidity | DecreaseLiquidity:
        """Build the action of `remove`.

        Errors: for a part `UnknownPosition`, `RangeOrderFixed`, and
        `DepositTooSmall` if the rest would be too small.
        """
        if (ppm := amounts.ppm(percent, PPM)) == PPM:
            return RemoveLiquidity(position)
        old = await self._resizable(position)
        pool, bounds = await self.pool(old.market), (old.lower, old.upper)

        def leaves_enough(taken_ppm: int) -> bool:
            kept = int(old.liquidity) * (PPM - taken_ppm) // PPM
            return is_large_enough(pool, *units_of(bounds, kept, int(old.root)))

        if not leaves_enough(ppm):
            most = nearest_amount(ppm, leaves_enough, PPM)
            choice = f"try {100 * most / PPM:g}%, or remove all" if most else "remove all"
            raise DepositTooSmall(f"the rest of position {position} would be too small; {choice}")
        return DecreaseLiquidity(position, ppm)

    async def collect(self, position: int) -> Submission:
        """Collect a position's fees and rewards.

        Errors: E677 on execution if the position is less than a minute old.
        """
        return await self._client.batch([Collect(position)])

    async def fund_reward(self, market: str, token: str, amount: Amount, days: int) -> Submission:
        """Fund a reward that is paid evenly over `days` to a pool's in-range liquidity.

        The reward cannot be cancelled.
        """
        action = FundReward(self._client.grid(market).market, *self._units(token, amount), days)
        self._check(action, f"no reward lasts that long; give 1 to {REWARD_DAYS_MAX} days")
        return await self._client.batch([action])

    async def set_cover(self, market: str, amount: Amount) -> Submission:
        """Offer `amount` quote tokens as impermanent loss cover for new positions.

        Pass 0 to withdraw the uncommitted part of your offer.
        """
        grid = self._client.grid(market)
        units = 0 if str(amount).strip() == "0" else amounts.units(amount, grid.quote)
        return await self._client.batch([SetCover(grid.market, units)])

    def _routes(self, first: int, last: int) -> list[Route]:
        return self._client._terms.usable(super()._routes(first, last))

    async def _tier(self) -> int:
        standing = (await self._client.account(self._client.address)).fees
        return 0 if standing is None else standing.tier

    def _units(self, symbol: str, amount: Amount) -> tuple[int, int]:
        number, token = self._token(symbol)
        return number, amounts.units(amount, token)

    def _funds(self, market: str, deposit: Mapping[str, Amount]) -> Pair:
        funds = {self._side(market, one[0]): self._units(*one)[1] for one in deposit.items()}
        if not funds or len(funds) < len(deposit):
            raise AmountOffGrid("a deposit has one token or both; give each amount once")
        return funds.get(0, 0), funds.get(1, 0)

    async def _resizable(self, position: int) -> LiquidityPositionView:
        found = _find(await self.positions(), position)
        if found.range_order:
            raise RangeOrderFixed(f"position {position} is a range order")
        return found

    async def _snapshot(self, symbol: str) -> PoolSnapshot:
        """Read the same for every plan, so that the node learns nothing about it."""
        grid, pool = self._client.grid(symbol), await self.pool(symbol)
        if pool.fee_ppm not in SPACINGS:
            raise NodeMisbehaved(self._client.endpoints[0], "a pool with an impossible fee")
        last = next((one.price for one in await self._client.trades(symbol, limit=1)), None)
        market, taker_ppm = self._client._known[grid.market], await self._taker_rates()
        depth = (await self._depths([grid.market])).get(grid.market)
        if depth is None:
            raise MarketHalted(f"{grid.symbol} waits for an auction; add liquidity after it")
        reference = await read_reference(self._client, grid.base, grid.quote)
        return PoolSnapshot(grid, market, pool, depth, last, taker_ppm(market), reference)

    async def _check_funds(self, plan: PositionPlan, swap: Quote) -> None:
        market, [leg] = self._client._known[plan.deposit.market], swap.legs
        needs = {market.base: plan.base, market.quote: plan.quote}
        needs[leg.given_token] += leg.given
        needs[leg.got_token] -= leg.got
        account = await self._client.account(self._client.address)
        for token, units in needs.items():
            if units > account.free(token):
                raise InsufficientFunds("; ".join(await self._client._shortfall(token, units)))


def _find(positions: Sequence[LiquidityPositionView], number: int) -> LiquidityPositionView:
    for position in positions:
        if position.position == number:
            return position
    raise UnknownPosition(f"the account has no position {number}")


def _bounds(snapshot: PoolSnapshot, low: Amount, high: Amount) -> tuple[int, int]:
    """Round a price range to the pool's tick spacing.

    Errors: `AmountOffGrid`, `InvalidRange`.
    """
    grid, spacing = snapshot.grid, snapshot.pool.spacing
    lower, upper = bound_of(grid, low, spacing), bound_of(grid, high, spacing)
    if lower >= upper:
        raise InvalidRange(
            f"the range rounds to {bound_text(grid, lower)} to {bound_text(grid, upper)}; give the "
            f"lower price first, and bounds at least {spacing / 100:g}% apart"
        )
    return lower, upper
