"""One fund: a position in a liquidity pool, its idle earnings, and the shares that own both.

    cost = fund.check_purchase(shares)
    fund.issue(shares, 1, source)        # the caller takes `cost` from notes or from an account

A fund keeps its own count of what is idle. If gifts to its account counted, the holder of its only
share could make all later shares consist of money that earns nothing.

At first a share is one unit of liquidity. Purchases are rounded up, and redemptions down. A
purchase needs a pool that has liquidity, because it cannot set the price. A redemption also works
in a halt, and after the market has closed. Rewards in a third token go to the network.
"""

from contextlib import suppress

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.daily_limits import Limit
from outcry.exchange.money.transfers import Transfers
from outcry.exchange.pauses import Pauses
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.faults import ActionFault, StateCorrupt
from outcry.features.amm.rules import Amm
from outcry.features.amm.rules.claims import Position
from outcry.features.amm.rules.deposits import check_addition, check_size
from outcry.features.funds.rules.limits import RedemptionLimit
from outcry.features.funds.types.actions import RedeemShares
from outcry.features.funds.types.assets import FundAssets, Pair
from outcry.features.funds.types.errors import (
    CostAboveBound,
    FundLimitReached,
    FundUnavailable,
    SharesNotStandard,
)
from outcry.features.funds.types.events import SharesTraded
from outcry.features.funds.types.terms import REINVESTMENT_TICKS_MAX, fund_address, is_standard
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.liquidity.arithmetic import (
    BASE,
    QUOTE,
    amounts_of,
    ceil_div,
    liquidity_for,
    tick_at,
)
from outcry.primitives.liquidity.lots import FINE
from outcry.primitives.notes.entries import FundOpening


class Fund:
    """The fund of an `opening`, with its `shares`, and its `idle` earnings in 2^-32 units."""

    def __init__(self, context: ExchangeContext, opening: FundOpening) -> None:
        self.opening, self.id = opening, opening.fund
        self.tokens = opening.base, opening.quote
        self.account = context.accounts.open(fund_address(opening.factory, opening.fund))
        self.shares = 0
        self.idle: Pair = 0, 0
        self.redemptions = RedemptionLimit(context, opening)
        self._context, self._amm = context, context.the(Amm)
        self._range = opening.lower, opening.upper

    @property
    def position(self) -> Position | None:
        """Its liquidity; None while it has no shares, and after its market has closed."""
        return next(iter(self._amm.custody.positions(self.account)), None)

    def assets(self) -> FundAssets:
        """All that its shares own now."""
        pool, position = self._amm.pools.get(self.opening.market), self.position
        idle = dict(zip(self.tokens, self.idle, strict=True))
        if position is not None:
            for token, units in zip(position.pool.tokens, position.earned(), strict=True):
                if token in idle:
                    idle[token] += units * FINE
        elif self.shares:  # the closing of the market has paid everything to the account
            idle = {token: self.account.wallets.free(token) * FINE for token in self.tokens}
        root = 0 if pool is None else pool.curve.point.root
        liquidity = 0 if position is None else position.liquidity
        base, quote = idle.values()
        return FundAssets(root, *self._range, self.shares, liquidity, (base, quote))

    def limit(self) -> Limit | None:
        """Today's limit on redemptions, in shares; None if all may be redeemed."""
        return self.redemptions.limit(self.assets())

    # ---- checks -------------------------------------------------------------------------------

    def check_purchase(self, shares: int, buyers: int = 1) -> Pair:
        """The cost for each of some buyers, if the fund can issue `shares` to each now.

        It issues none while redemptions are paused for everybody: a buyer could not leave, and the
        first share of a fund would stop its pool from quoting.

        Errors: `SharesNotStandard`, `UnknownMarket`, `FundUnavailable`, `DepositTooSmall`, and
            those of `check_addition`.
        """
        check_standard(shares)
        context = self._context
        if context.the(Pauses).of(RedeemShares.__name__):
            raise FundUnavailable("redemptions are paused; buy shares after the pause has ended")
        pool, assets = self._amm.pool(self.opening.market), self.assets()
        if not pool.positions:
            raise FundUnavailable(f"the pool of {pool.book.symbol} is empty, so it has no price")
        cost = assets.cost(shares)
        if max(self.shares + shares * buyers, *cost) > AMOUNT_MAX:
            raise FundUnavailable(f"fund {self.id} cannot have that many shares; buy fewer")
        check_size(context, *zip(self.tokens, cost, strict=True))
        check_addition(pool, *self._range, assets.bought(shares * buyers).liquidity)
        return cost

    def check_limit(self, shares: int) -> None:
        """Check that this many shares may be redeemed now. Errors: `FundLimitReached`."""
        if (limit := self.limit()) is not None and shares > limit.largest:
            raise FundLimitReached(f"only {limit.largest} shares of fund {self.id} may leave now")

    def check_offer(self, cost: Pair, offer: Pair) -> None:
        """Check that an offer covers a cost. Errors: `CostAboveBound`."""
        for token, due, most in zip(self.tokens, cost, offer, strict=True):
            if due > most:
                raise CostAboveBound(
                    f"the shares cost {due} units of token {token}, and you offer {most} units of "
                    f"token {token}"
                )

    def audit(self) -> None:
        """Check that the account holds what is idle. Errors: `StateCorrupt`."""
        for token, idle in zip(self.tokens, self.idle, strict=True):
            if not 0 <= idle <= self.account.wallets.free(token) * FINE:
                raise StateCorrupt(f"fund {self.id} has miscounted its units of token {token}")

    # ---- changes ------------------------------------------------------------------------------

    def issue(self, shares: int, buyers: int, source: bytes) -> None:
        """Receive the cost of `shares` from each buyer. Effects: `SharesTraded`."""
        assets = self._collect(source)
        self.redemptions.note_trade(assets, shares * buyers)
        added, (base, quote) = assets.bought(shares * buyers), assets.cost(shares)
        self._receive(shares, buyers, (base * buyers, quote * buyers), source)
        self._change(added.liquidity, *added.idle, source)

    def redeem(self, shares: int, source: bytes) -> Pair:
        """Give up the proceeds of shares, for the caller to pay. Effects: `SharesTraded`."""
        assets = self._collect(source)
        self.redemptions.note_trade(assets, -shares)
        taken, (base, quote) = assets.redeemed(shares), assets.proceeds(shares)
        self._change(-taken.liquidity, -taken.idle[BASE], -taken.idle[QUOTE], source)
        self._receive(-shares, 1, (-base, -quote), source)
        return base, quote

    def reinvest(self) -> None:
        """Add the earnings that fit its ratio, if the pool is near its reference price."""
        assets, position = self._collect(NO_SOURCE), self.position
        if position is None or position.pool.book.is_closed:
            return
        pool, (base, quote) = position.pool, (idle // FINE * FINE for idle in assets.idle)
        liquidity = liquidity_for(assets.root, *self._range, base, quote)
        distance = abs(pool.curve.point.tick - tick_at(pool.reference_root))
        if liquidity and distance <= REINVESTMENT_TICKS_MAX:
            with suppress(ActionFault):
                check_addition(pool, *self._range, liquidity)
                used = amounts_of(assets.root, *self._range, liquidity, True)
                base, quote = (ceil_div(part, FINE) * FINE for part in used)
                self._change(liquidity, -base, -quote, NO_SOURCE)

    def sweep(self) -> None:
        """Pay the network what no share owns: gifts, remainders, and rewards in a third token."""
        context, idle = self._context, dict(zip(self.tokens, self.idle, strict=True))
        for token, wallet in self.account.wallets.used():
            if units := wallet.free - ceil_div(idle.get(token, 0), FINE):
                network = context.accounts.fees
                context.the(Transfers).move(self.account, network, token, units, NO_SOURCE)

    def _collect(self, source: bytes) -> FundAssets:
        """Bring the position's earnings to the account, and return the assets."""
        assets = self.assets()
        self.idle = assets.idle
        if self.position is not None:
            self._amm.positions.collect(self.position, source)
        return assets

    def _receive(self, shares: int, count: int, units: Pair, source: bytes) -> None:
        self.shares += shares * count
        base, quote = zip(self.tokens, units, strict=True)
        for token, received in (base, quote):
            self._context.money.change(self.account, token, received, 0)
        fields = source, self.account.address, self.id, shares, count, *base, *quote
        self._context.engine.emit(SharesTraded(*fields))

    def _change(self, liquidity: int, base: int, quote: int, source: bytes) -> None:
        """Add to the liquidity and to what is idle, or below 0 take from them."""
        self.idle = self.idle[BASE] + base, self.idle[QUOTE] + quote
        if self.position is not None:
            self._amm.positions.resize(self.position, liquidity, source)
        elif liquidity:
            pool = self._amm.pool(self.opening.market)
            self._amm.positions.open_for_fund(self.account, pool, self._range, liquidity, source)


def check_standard(shares: int) -> None:
    """Check that shares can be traded in this number. Errors: `SharesNotStandard`."""
    if not shares or not is_standard(shares):
        raise SharesNotStandard(f"{shares} shares are not 1, 2 or 5 times a power of ten")
