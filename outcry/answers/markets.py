"""Responses about markets: their terms, books, trades, candles and fees."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.texts import ALWAYS, Hex20, Number, Side, one_of

Interval = Literal[
    "1m", "3m", "5m", "15m", "30m", "1h", "2h", "4h", "6h", "8h", "12h", "1d", "3d", "1w"
]
Level = tuple[int, int]


class TokenView(msgspec.Struct, frozen=True):
    """A token. One token has 10**`decimals` units, and one unit is `scale` of the smallest units of
    its contract."""

    id: Number
    symbol: str
    decimals: Number
    contract: Hex20
    scale: Number


class LaterTokenView(TokenView, frozen=True):
    """A token that operators have admitted. Deposits in pools are sized in multiples of
    `size_units`. Validators send withdrawals that offer `payout_fee_units`, none if it is null."""

    size_units: Number
    payout_fee_units: Number | None


class Tokens(msgspec.Struct, frozen=True):
    """The `tokens` of the genesis, and the later ones. One id between them is left out."""

    tokens: list[TokenView]
    later_tokens: list[LaterTokenView] = []


class MarketView(msgspec.Struct, frozen=True):
    """A market. A lot is `lot_units` of the base token, and a tick is `tick_units` of the quote
    token for one lot.

    `rule` says in words how the market works. If `auction_ms` is above 0, orders are matched in
    auctions, whenever the block time reaches a multiple of it, and everyone pays `maker_ppm`. If
    `band_ppm` is above 0, no trade may be further from the last prices, and an order that would
    trade beyond halts the market for `halt_ms`. The market opens with an auction, `opening_ms`
    after the first block. A `closed` market takes no more orders.
    """

    id: Number
    symbol: str
    base: str
    quote: str
    base_token: Number
    quote_token: Number
    lot_units: Number
    tick_units: Number
    maker_ppm: Number
    taker_ppm: Number
    rule: str
    auction_ms: Number
    cancels_first: bool
    reveal_ms: Number
    bond_units: Number
    band_ppm: Number
    halt_ms: Number
    opening_ms: Number
    closed: Annotated[bool, ALWAYS] = False


class Markets(msgspec.Struct, frozen=True):
    """All spot markets: `markets` between tokens of the genesis, and `later_markets` with one of
    the `later_tokens`. `perpetuals` counts the markets of /v1/perpetuals."""

    markets: list[MarketView]
    later_markets: list[MarketView] = []
    later_tokens: list[LaterTokenView] = []
    perpetuals: Number = 0


class AuctionView(msgspec.Struct, frozen=True):
    """The result of an auction if it took place now: `size` lots trade at `price`. `imbalance` is
    how many more are wanted at that price, or offered if it is negative."""

    price: Number
    size: Number
    imbalance: int


class BookView(msgspec.Struct, frozen=True):
    """The best levels of a book as [price in ticks, quantity in lots], the best first.

    `checksum` is a CRC-32 over the best levels: docs/programming/api.md says how to compute it.
    `auction` is null unless bids and asks have crossed, which happens only while orders wait for an
    auction. If the market has halted or not opened yet, it opens with an auction at block time
    `reopens_ms`, otherwise that is 0. `band` has the lowest and the highest price at which orders
    can trade, or is null. While the book is `closed`, committed orders are revealed for an auction,
    and all others wait.

    If `group` is above 1, a level holds the orders of that many ticks: bids are rounded down to a
    multiple of it, asks up. On a side with more than 5,000 prices the last level is `partial`.
    """

    market: str
    height: Number
    sequence: Number
    checksum: Number
    bids: list[Level]
    asks: list[Level]
    auction: Annotated[AuctionView | None, ALWAYS] = None
    closed: Annotated[bool, ALWAYS] = False
    group: Annotated[Number, ALWAYS] = 1
    partial: Annotated[bool, ALWAYS] = False
    reopens_ms: Annotated[Number, ALWAYS] = 0
    band: Annotated[tuple[Number, Number] | None, ALWAYS] = None


class TradeView(msgspec.Struct, frozen=True):
    """A trade of a market. `number` counts its trades, and `side` is that of the taker.

    `maker_order` is 0 if the market's liquidity pool has traded.
    """

    number: Number
    time_ms: Number
    height: Number
    price: Number
    size: Number
    side: Side
    maker_order: Number
    taker_order: Number


class Trades(msgspec.Struct, frozen=True):
    """Trades of a market, newest first. For older ones, ask again with `before` = the last
    number."""

    market: str
    trades: list[TradeView]


class CandleView(msgspec.Struct, frozen=True):
    """A candle: the trades of one interval. Prices are in ticks, `volume` in lots and
    `quote_volume` in units of the quote token."""

    start_ms: Number
    open: Number
    high: Number
    low: Number
    close: Number
    volume: Number
    quote_volume: Number
    trades: Number


class Candles(msgspec.Struct, frozen=True):
    """Candles of a market, oldest first. Unless they are gapless, quiet intervals have none."""

    market: str
    interval: Annotated[str, one_of(Interval)]
    candles: list[CandleView]


class StatisticsView(msgspec.Struct, frozen=True):
    """Statistics of a market since block time `from_ms`: for the last 24 hours, to the minute.

    Prices are in ticks. `last` is the price of the newest trade, however old. `open`, `high` and
    `low` are null if there was no trade in that time. `change_ppm` is the change from `open` to
    `last` in millionths of `open`, rounded down. `volume` is in lots, and `quote_volume` in units
    of the quote token. `bid` and `ask` are the present best levels, as [price, quantity in lots].
    """

    market: str
    from_ms: Number
    last: Number | None
    open: Number | None
    high: Number | None
    low: Number | None
    change_ppm: int | None
    volume: Number
    quote_volume: Number
    trades: Number
    bid: Level | None
    ask: Level | None


class AllStatistics(msgspec.Struct, frozen=True):
    """The statistics of all markets, in the order of their ids."""

    statistics: list[StatisticsView]
    later_statistics: list[StatisticsView] = []


class TierView(msgspec.Struct, frozen=True):
    """A tier of fees, for accounts with at least this `volume` in 30 days: the discounts on a
    market's fees, and the part that the account gets of the fees that takers of its orders pay."""

    volume: Number
    maker_discount_ppm: Number
    taker_discount_ppm: Number
    rebate_ppm: Number


class CollectedView(msgspec.Struct, frozen=True):
    """All fees in one token, in units, and how they were shared.

    `traders` got rebates and shares for referrals; `waiting` is what they have earned in parts of a
    unit. Validators, the development fund and the company got the rest.
    """

    token: Number
    symbol: str
    collected: Number
    traders: Number
    validators: Number
    fund: Number
    company: Number
    waiting: Number


class FeesView(msgspec.Struct, frozen=True):
    """The rules of fees, and what became of all fees up to the block at `height`.

    Volumes are in units of `volume_token`. `fund` is null if there is no development fund.
    """

    height: Number
    volume_token: Number
    tiers: list[TierView]
    referral_ppm: Number
    referred_ppm: Number
    validators_ppm: Number
    fund_ppm: Number
    fund: Hex20 | None
    company: Hex20
    collected: list[CollectedView]
    later_collected: list[CollectedView] = []


class BookData(msgspec.Struct, frozen=True):
    """A stream message with a book's levels as [price in ticks, quantity in lots]. An update has
    only those that changed, with quantity 0 for a level that is gone.

    `sequence`, `checksum`, `auction`, `closed` and `reopens_ms` are those of the whole book after
    the change: see `BookView`.
    """

    sequence: Number
    checksum: Number
    bids: list[Level]
    asks: list[Level]
    auction: AuctionView | None = None
    closed: bool = False
    reopens_ms: Number = 0


class TradesData(msgspec.Struct, frozen=True):
    """A stream message of trades: a snapshot's latest, newest first, or new ones, oldest first."""

    trades: list[TradeView]


class CandlesData(msgspec.Struct, frozen=True):
    """A stream message of candles, oldest first; an update replaces those with the same start."""

    candles: list[CandleView]


class GaplessCandlesData(msgspec.Struct, frozen=True):
    """A stream message with the candles that have `closed`, oldest first, and the `current` one at
    block time `time_ms`. That is null before the market's first trade."""

    time_ms: Number
    closed: list[CandleView]
    current: CandleView | None
