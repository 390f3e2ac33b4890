"""The API's responses about perpetual markets, their oracle, and accounts' margin and positions.

Prices are in ticks, sizes in lots, and amounts in units of the margin's token.
"""

from typing import Annotated, Literal

import msgspec

from outcry.answers.node import Refusal
from outcry.answers.texts import Hex20, Hex32, Number, Side, one_of

PriceState = Literal["good", "unsure", "stale", "halted", "ended"]
Health = Literal["healthy", "warning", "liquidating", "waiting"]
Verdict = Literal["counts", "none", "old", "no price", "few sources", "wide spread"]
EntryKind = Literal[
    "margin", "trade", "funding", "liquidation", "deleveraging", "counterparty", "end",
    "collateral", "debt", "profit share", "socialised",
]  # fmt: skip


class MarginTierView(msgspec.Struct, frozen=True):
    """A margin tier: the initial margin rate for a position's value beyond `from_units`.

    Maintenance margin is half of it.
    """

    from_units: Number
    initial_ppm: Number


class CollateralView(msgspec.Struct, frozen=True):
    """A token that can be margin, in lots of `lot_units`. It counts as the mark less the haircut.
    `posted` lots are in all margins together."""

    token: Number
    symbol: str
    lot_units: Number
    haircut_ppm: Number
    posted: Number


class RiskLimitsView(msgspec.Struct, frozen=True):
    """The limits on a market's open interest, in lots. They follow the insurance fund and the mark.

    Above the `threshold`, an account that increases a position can have at most this `leverage`.
    No trade takes the open interest above the `cap`.
    """

    threshold: Number
    leverage: Number
    cap: Number


class PerpetualView(msgspec.Struct, frozen=True):
    """A perpetual market. A lot is `lot` of the `asset`, as a decimal number, and a tick is
    `tick_units` of the `quote` token for one lot.

    `mark` and `index` are null before there is one. `state` says what can be done, and `note` says
    it in words, with the reason; it is empty while the price is good. `reporting_ppm` is the part
    of the validators' power whose prices count.

    `rate_ppm` is the funding for eight hours that longs pay shorts, in one instalment each minute
    up to block time `rate_until_ms`. `next_rate_ppm` follows then, if the premium stays as it was.
    `open_interest` are the lots of all long positions. `waiting_liquidations` counts the accounts
    with a position here that lack maintenance margin. `limits` is null before the first mark. If
    `is_slow`, the index may rest on prices from the EVM chain, and lag other exchanges by minutes.
    """

    id: Number
    symbol: str
    asset: str
    quote: str
    quote_token: Number
    lot: str
    tick_units: Number
    maker_ppm: Number
    taker_ppm: Number
    leverage_max: Number
    tiers: list[MarginTierView]
    collateral: CollateralView | None
    state: Annotated[str, one_of(PriceState)]
    note: str
    mark: Number | None
    index: Number | None
    reporting_ppm: Number
    rate_ppm: int
    rate_until_ms: Number
    next_rate_ppm: int
    open_interest: Number
    waiting_liquidations: Number
    limits: RiskLimitsView | None = None
    is_slow: bool = False


class Perpetuals(msgspec.Struct, frozen=True):
    """All perpetual markets after the block at `height`; none without a dollar token."""

    height: Number
    time_ms: Number
    markets: list[PerpetualView]


class InstalmentView(msgspec.Struct, frozen=True):
    """A funding payment: longs paid shorts a 480th of `rate_ppm` on their value at `mark`."""

    number: Number
    time_ms: Number
    height: Number
    rate_ppm: int
    mark: Number


class Instalments(msgspec.Struct, frozen=True):
    """The funding of a market, newest first. For older ones, ask again with `before` = the last
    number."""

    market: str
    instalments: list[InstalmentView]


class FundingHourView(msgspec.Struct, frozen=True):
    """The funding of the hour before `time_ms`. `rate` is the part of their value that longs paid
    shorts in all its `instalments`, as a decimal number. `mark` is that of the last instalment."""

    time_ms: Number
    rate: str
    mark: Number
    instalments: Number


class FundingHours(msgspec.Struct, frozen=True):
    """The hours that have ended, oldest first. Those without any instalment are left out."""

    market: str
    hours: list[FundingHourView]


class LiquidationView(msgspec.Struct, frozen=True):
    """A liquidation: `size` lots of an account's position, bought or sold (`side`) for lack of
    margin. If nobody wanted them, they were `deleveraged`: closed against the other side."""

    number: Number
    time_ms: Number
    height: Number
    account: Hex20
    side: Side
    size: Number
    price: Number
    deleveraged: bool


class Liquidations(msgspec.Struct, frozen=True):
    """The liquidations of a market, newest first. For older ones, ask again with `before` = the
    last number. In an update of the stream they are the new ones, oldest first, and their `number`
    is 0."""

    market: str
    liquidations: list[LiquidationView]


class InsuranceView(msgspec.Struct, frozen=True):
    """The insurance, and a count of all money in the margin's `token` after the block at `height`.

    The insurance is the account `address`. It has `units`, and has `bought` units of other tokens,
    by symbol. It has `paid` so much of all debts so far, and traders have `shared` so much.

    `margins` is the sum of all accounts' values, and `pots` is funding that is paid and not
    received. Both add up to what is `held`: the token's `supply` in the exchange, less all wallets
    and the pool of private notes.
    """

    height: Number
    token: Number
    address: Hex20
    units: Number
    bought: dict[str, Number]
    paid: Number
    shared: Number
    margins: Number
    pots: Number
    held: Number
    supply: Number


class PriceReportView(msgspec.Struct, frozen=True):
    """The newest price that a validator has reported for a market: the median of its `sources`,
    `age_ms` ago. `verdict` says whether it counts, or why not; with "none" the numbers are null."""

    validator: str
    power_ppm: Number
    price: Number | None
    spread_ppm: Number | None
    sources: Number | None
    age_ms: Number | None
    verdict: Annotated[str, one_of(Verdict)]


class OracleMarketView(msgspec.Struct, frozen=True):
    """The reports of all validators for one market, and what follows; see `PerpetualView`."""

    market: str
    state: Annotated[str, one_of(PriceState)]
    note: str
    mark: Number | None
    index: Number | None
    reporting_ppm: Number
    reports: list[PriceReportView]


class SourceView(msgspec.Struct, frozen=True):
    """One of the sources of the node that answers. `prices` are those that it has now, by market;
    `trouble` says why it has none, and is empty otherwise. `rates_ppm` has its price of the
    margin's stablecoin, by symbol, in millionths of a dollar. `market_troubles` says why
    the prices of single markets are missing."""

    name: str
    kind: str
    prices: dict[str, Number]
    trouble: str
    rates_ppm: dict[str, Number] = {}
    market_troubles: dict[str, str] = {}


class OracleView(msgspec.Struct, frozen=True):
    """The prices that validators have reported up to the block at `height`, and the `sources` of
    the node that answers; a gateway has none."""

    height: Number
    time_ms: Number
    markets: list[OracleMarketView]
    sources: list[SourceView]


class PositionView(msgspec.Struct, frozen=True):
    """A position of `size` lots, which is below 0 if it is short.

    `cost` is what its lots were traded for, with the same sign; divided by `size` and the market's
    `tick_units` it is the average price. `profit` is open, at the `mark`. Since it was opened, it
    has `realised` so much profit before fees, and received so much `funding`. The account is
    liquidated at the mark `liquidation_price` if nothing else changes; null stands for never.
    """

    market: str
    size: int
    cost: int
    mark: Number
    profit: int
    realised: int
    funding: int
    leverage: Number
    maintenance: Number
    liquidation_price: Number | None


class PostedView(msgspec.Struct, frozen=True):
    """Posted collateral: `units` that count as `worth`. `withdrawable` of them may leave."""

    token: Number
    symbol: str
    units: Number
    worth: Number
    withdrawable: Number


class BackstopView(msgspec.Struct, frozen=True):
    """A standing offer to take over `remaining` lots of liquidations, at `price` or better; at any
    price if that is 0."""

    envelope: Hex32
    order: Number
    market: str
    side: Side
    price: Number
    size: Number
    remaining: Number
    client_id: str


class MarginView(msgspec.Struct, frozen=True):
    """The margin of an account after the block at `height`, in units of `token`.

    `value` is `cash` and open profit, and `equity` adds the collateral. Positions and orders need
    `initial` margin; what is left for new ones is `free`. Below `maintenance` margin the account is
    liquidated. `withdrawable` may leave now.

    `health` is "warning" below one and a half times the maintenance margin, and "waiting" if a
    liquidation waits for a good price. An isolated subaccount trades in the market `isolated` only.
    `leverage` is by market.
    """

    address: Hex20
    subaccount: Number
    height: Number
    token: Number
    isolated: str | None
    cash: int
    value: int
    equity: int
    initial: Number
    maintenance: Number
    free: int
    withdrawable: Number
    health: Annotated[str, one_of(Health)]
    positions: list[PositionView]
    collateral: list[PostedView]
    backstops: list[BackstopView]
    leverage: dict[str, Number]


class OwnMargins(msgspec.Struct, frozen=True):
    """The margin of an account, then that of each of its isolated subaccounts."""

    margins: list[MarginView]


class PreviewView(msgspec.Struct, frozen=True):
    """An order preview: the margin `after` it was filled whole at `price`, for a taker's `fee`.

    It takes `needed` more initial margin. `refusal` says why the order would be refused now, or is
    null. If the open interest of a market limits the account's leverage, `note` says so.
    """

    market: str
    price: Number
    fee: Number
    needed: Number
    after: MarginView
    refusal: Refusal | None
    note: str = ""


class MarginEntryView(msgspec.Struct, frozen=True):
    """An entry of an account's margin history: a change by `units` of `token`, which cost `fee`.

    margin         money came from the free balance, or below 0 went there
    trade          `size` lots were bought at `price`, below 0 sold; `units` are the profit realised
    liquidation, deleveraging, counterparty, end
                   likewise, but the exchange gave the order: for lack of margin, in the book or
                   against the other side; as that other side; or because the market ended
    funding        was received, below 0 paid
    collateral     was sold: one entry for the token that left, one for the proceeds
    debt           was cancelled, because the account had nothing left
    profit share, socialised
                   the account has paid a part of what a bankrupt and the insurance could not
    """

    number: Number
    time_ms: Number
    height: Number
    kind: Annotated[str, one_of(EntryKind)]
    market: str | None
    size: int
    price: Number
    token: Number
    units: int
    fee: Number


class MarginHistory(msgspec.Struct, frozen=True):
    """The margin history of an account, newest first.

    For older ones, ask again with `before` = the last number.
    """

    entries: list[MarginEntryView]
