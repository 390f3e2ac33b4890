"""The API's responses about liquidity pools. Integers that can exceed 64 bits are decimal text."""

from typing import Annotated

import msgspec

from outcry.answers.markets import Level
from outcry.answers.texts import Hex20, Number
from outcry.features.amm.types.terms import YOUNG_MS

BigInteger = Annotated[str, msgspec.Meta(pattern="^-?[0-9]{1,100}$")]


class CurveView(msgspec.Struct, frozen=True):
    """A pool's curve around its price.

    `root` is the square root of the price, in quote units for a base unit, in Q64.96. `liquidity`
    is in range at pool tick `tick`; amounts that follow from it are in 2^-32 units. `bounds` are
    the nearest ones, ascending, as [pool tick, liquidity that comes into range above it].
    """

    fee_ppm: Number
    root: BigInteger
    tick: int
    liquidity: BigInteger
    bounds: list[tuple[int, BigInteger]]


class PoolRewardView(msgspec.Struct, frozen=True):
    """A reward of `units`, which flow evenly to the liquidity in range between two block times."""

    market: str
    sponsor: Hex20
    token: Number
    units: Number
    unspent: Number
    since_ms: Number
    until_ms: Number


class LiquidityPoolView(msgspec.Struct, frozen=True):
    """The liquidity pool of a market. See `CurveView` for `root`, `tick` and `liquidity`.

    Bounds are multiples of `spacing`. `bid` and `ask` are the best prices of book and pool, in
    ticks. Without `positions` the pool's own price means nothing. `cover` is free for new
    positions, in quote units. A market that is `halted` waits for an auction.
    """

    market: str
    fee_ppm: Number
    spacing: Number
    root: BigInteger
    tick: int
    liquidity: BigInteger
    positions: Number
    bid: Number | None
    ask: Number | None
    halted: bool
    rewards: list[PoolRewardView]
    cover: Number


class LiquidityPools(msgspec.Struct, frozen=True):
    """The pools of all open, continuous spot markets."""

    height: Number
    pools: list[LiquidityPoolView]


class LiquidityPoolDetail(LiquidityPoolView, frozen=True):
    """A pool with up to 1,000 `bounds` on each side of its price, as in `CurveView`.

    `mean_tick` is the mean of the last day. A deposit needs 1,000 multiples of `base_size_units`
    and `quote_size_units` together.
    """

    height: Number
    bounds: list[tuple[int, BigInteger]]
    mean_tick: int
    base_size_units: Number
    quote_size_units: Number


class LiquidityStatistics(msgspec.Struct, frozen=True):
    """A pool's or a fund's holdings and earnings at reference prices; null if a token has none.

    value_locked     the tokens of its positions, in units of the reference token
    volume           its own trades in this hour and the 23 before, likewise
    fee_apr_ppm      the pool's fee on that volume, times 365, in millionths of the value locked
    reward_apr_ppm   a year of the rewards that flow now and have a price, likewise

    Neither rate compounds, or subtracts the loss against holding.
    """

    market: str
    value_locked: Number | None
    volume: Number | None
    fee_apr_ppm: Number | None
    reward_apr_ppm: Number | None


class PoolStatisticsList(msgspec.Struct, frozen=True):
    """The pools that have positions, valued in the token with the id `reference`."""

    height: Number
    reference: Number
    pools: list[LiquidityStatistics]


class MarketDepthView(msgspec.Struct, frozen=True):
    """All that one fill-or-kill order can reach in the market with this `id`.

    `bids` and `asks` are the levels of the best 100 resting orders, without the pool. `bid` and
    `ask` are the best prices with it. `curve` is null if the pool is empty. Nothing trades outside
    the `band`.
    """

    id: Number
    bid: Number | None
    ask: Number | None
    bids: list[Level]
    asks: list[Level]
    band: tuple[Number, Number] | None
    curve: CurveView | None


class MarketDepths(msgspec.Struct, frozen=True):
    """Those of the requested markets in which a conversion can trade now."""

    height: Number
    markets: list[MarketDepthView]


class EarningView(msgspec.Struct, frozen=True):
    """A position's earnings in a token: units that are `due`, and those `collected` before."""

    token: Number
    due: Number
    collected: Number


class LiquidityPositionView(msgspec.Struct, frozen=True):
    """A position from pool tick `lower` to `upper`, which holds `base` and `quote` units at the
    pool's `root`.

    `fees` are in the base, then in the quote token. `cover` is set aside for it, in quote units.
    `increased_ms` is the block time of its last increase.
    """

    position: Number
    market: str
    lower: int
    upper: int
    liquidity: BigInteger
    root: BigInteger
    in_range: bool
    range_order: bool
    since_ms: Number
    base: Number
    quote: Number
    deposited_base: Number
    deposited_quote: Number
    fees: tuple[EarningView, EarningView]
    rewards: list[EarningView]
    cover: Number
    increased_ms: Number | None = None

    def is_young(self, time_ms: int) -> bool:
        """Return whether a removal at this block time would forfeit its earnings."""
        return time_ms - (self.increased_ms or self.since_ms) < YOUNG_MS


class PoolCoverView(msgspec.Struct, frozen=True):
    """A sponsor's cover in a pool, in quote units: `free`, or `promised` to positions."""

    market: str
    free: Number
    promised: Number


class AccountLiquidity(msgspec.Struct, frozen=True):
    """An account's positions, oldest first, and what it sponsors, at block time `time_ms`.

    Of `rewards` it lists the first 1,000.
    """

    height: Number
    time_ms: Number
    positions: list[LiquidityPositionView]
    rewards: list[PoolRewardView]
    cover: list[PoolCoverView]


class LiquidityEntryView(msgspec.Struct, frozen=True):
    """An account has got `units` of a token from a pool, or below 0 has paid them.

    `kind` is principal, fees, rewards, cover, move (of the pool's price), reward_funding,
    cover_funding or forfeit. `position` is 0 for a sponsor. If the position has ended with this
    block, `ended` says why: removed, filled, displaced, closed or withdrawn. A ticket for a fund
    pays shares and ticket_fee, without a position.
    """

    number: Number
    time_ms: Number
    height: Number
    market: str
    position: Number
    kind: str
    token: Number
    units: int
    ended: str


class LiquidityHistory(msgspec.Struct, frozen=True):
    """Entries, newest first. For older ones, ask again with `before` = the last number."""

    entries: list[LiquidityEntryView]
