"""The API's responses about funds, their queues, the treasury and the monitor."""

from typing import Literal

import msgspec

from outcry.answers.texts import Hex20, Number
from outcry.features.amm.types.responses import BigInteger, LiquidityStatistics
from outcry.features.funds.types.assets import FundAssets


class FundView(msgspec.Struct, frozen=True):
    """A fund between two pool ticks, whose `shares` are the token `fund`.

    They own `liquidity` and `idle` earnings (base, quote), both in 2^-32 units. That is `base` and
    `quote` whole units, of whose value `idle_ppm` is idle. The pool is at `root` and `tick`, and
    its mean price at `mean_tick`. The `factory` deploys the exit contract at `address`. A
    purchase needs 1,000 multiples of `base_size_units` and `quote_size_units` together. The daily
    limit allows a redemption of `redeemable` shares now, or of all if that is null.
    """

    fund: Number
    market: str
    base_token: Number
    quote_token: Number
    lower: int
    upper: int
    shares: Number
    liquidity: BigInteger
    idle: tuple[BigInteger, BigInteger]
    base: Number
    quote: Number
    idle_ppm: Number
    root: BigInteger
    tick: int
    mean_tick: int
    base_size_units: Number
    quote_size_units: Number
    factory: Hex20
    address: Hex20
    redeemable: Number | None = None

    def assets(self) -> FundAssets:
        """The assets from which the exchange computes costs and proceeds."""
        root, liquidity, base, quote = map(int, (self.root, self.liquidity, *self.idle))
        return FundAssets(root, self.lower, self.upper, self.shares, liquidity, (base, quote))


class FundList(msgspec.Struct, frozen=True):
    """All funds, after the block of this height and time."""

    height: Number
    time_ms: Number
    funds: list[FundView]


class FundStatistics(LiquidityStatistics, frozen=True):
    """An estimate: the pool's volume and rewards, by the fund's present share of the liquidity in
    range. The value locked includes idle earnings."""

    fund: Number


class FundStatisticsList(msgspec.Struct, frozen=True):
    """All funds, valued in the token with the id `reference`."""

    height: Number
    reference: Number
    funds: list[FundStatistics]


class QueueLevelView(msgspec.Struct, frozen=True):
    """The `tickets` of one level that cover the present cost.

    A new ticket of this level needs `missing` further owners. At the last day's pace they come in
    `wait_ms`, which is null if the ticket would expire first.
    """

    level: Number
    tickets: Number
    missing: Number
    wait_ms: Number | None


class FundQueueView(msgspec.Struct, frozen=True):
    """The queue for `shares` of a fund, with all its `tickets`.

    `purchases` counts all of this size, from notes and by tickets. `batches` and `expired` tickets
    are those of the last day.
    """

    fund: Number
    shares: Number
    tickets: Number
    levels: list[QueueLevelView]
    purchases: Number
    batches: Number
    expired: Number


class FundQueueList(msgspec.Struct, frozen=True):
    """The queues of all sizes that were ever bought, have tickets, or had some expire."""

    height: Number
    queues: list[FundQueueView]


class QueueTicketView(msgspec.Struct, frozen=True):
    """A waiting ticket. It pays at most `base` and `quote`, which must cover the cost."""

    ticket: Number
    fund: Number
    shares: Number
    level: Number
    base: Number
    quote: Number
    covers_cost: bool
    since_ms: Number
    until_ms: Number


class AccountTickets(msgspec.Struct, frozen=True):
    """An account's waiting tickets, oldest first."""

    height: Number
    tickets: list[QueueTicketView]


class AllocationView(msgspec.Struct, frozen=True):
    """The treasury's remaining money for a queue, until block time `until_ms`."""

    fund: Number
    shares: Number
    stake_units: Number
    dollar_units: Number
    until_ms: Number


class TreasuryView(msgspec.Struct, frozen=True):
    """The treasury's free units and its allocations. `address` is null until one is appointed."""

    height: Number
    address: Hex20 | None
    stake_token: Number | None
    stake_units: Number
    dollar_token: Number | None
    dollar_units: Number
    allocations: list[AllocationView]


class FundAlert(msgspec.Struct, frozen=True):
    """An alert about a `fund`, or about the treasury.

    `value`: the tickets that expired in the last hour; the sizes with too few purchases; the
    percentage of the shares that was redeemed in the last hour; 0 for the treasury.
    """

    kind: Literal["tickets_expire", "rare_sizes", "outflow", "treasury_empty"]
    fund: Number | None
    value: Number


class FundAlerts(msgspec.Struct, frozen=True):
    """The present alerts, and the number of wrong proofs that blocks have ever refused."""

    height: Number
    alerts: list[FundAlert]
    wrong_proofs: Number


class ShieldingOwners(msgspec.Struct, frozen=True):
    """A page of the `total` subaccounts in the pool's log, each as [subaccount, owner]."""

    total: Number
    subaccounts: list[tuple[Hex20, Hex20]]
    treasury: Hex20 | None
