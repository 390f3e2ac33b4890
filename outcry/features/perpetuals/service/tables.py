"""The index's tables of margin changes, prices, funding and liquidations."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from outcry.primitives.text.intervals import HOUR_MS, interval_start
from outcry.storage import Table
from outcry.storage.candles import STORED_MS, CandleSeries
from outcry.storage.tables import Summary, merged_prices


class MarginEntryRow(NamedTuple):
    """A change of an account's margin by `units` of a token, which may be `MARGIN_TOKEN`.

    With a trade it has bought `size` lots at `price`, below 0 sold them, and paid `fee` besides.
    `market` is None for what belongs to none. `position` is this node's cursor for paging: 0 when
    recording, set when reading.
    """

    height: int
    time_ms: int
    account: bytes
    kind: str
    market: int | None
    token: int
    units: int
    size: int = 0
    price: int = 0
    fee: int = 0
    position: int = 0


class InstalmentRow(NamedTuple):
    """A funding instalment of `rate_ppm`, longs to shorts."""

    height: int
    time_ms: int
    market: int
    rate_ppm: int
    mark: int
    position: int = 0


class IndexPriceRow(NamedTuple):
    """A market's index when it became good, or when its token was deposited, withdrawn or paid."""

    height: int
    time_ms: int
    market: int
    ticks: int
    position: int = 0


class LiquidationRow(NamedTuple):
    """A liquidation: lots of an account traded for lack of margin; `side` is the account's.

    `deleveraged` is 1 if they were closed against the other side.
    """

    height: int
    time_ms: int
    market: int
    account: bytes
    side: int
    size: int
    price: int
    deleveraged: int
    position: int = 0


class PriceSample(NamedTuple):
    """A market's mark and index after an update, in ticks."""

    market: int
    time_ms: int
    mark_ticks: int
    index_ticks: int


class PriceCandleRow(NamedTuple):
    """The candles of a market's mark and of its index in one interval."""

    market: int
    interval_ms: int
    start_ms: int
    mark_open: int
    mark_high: int
    mark_low: int
    mark_close: int
    index_open: int
    index_high: int
    index_low: int
    index_close: int
    position: int = 0


class FundingHourRow(NamedTuple):
    """The instalments of the hour before `end_ms`: the sum of their rates, and the last mark."""

    market: int
    end_ms: int
    rates_ppm: int
    mark: int
    instalments: int
    position: int = 0


def price_series(market: int, price: str) -> CandleSeries:
    """Return the candles of a market's "mark" or "index"."""
    values = f"{price}_open, {price}_high, {price}_low, {price}_close, 0, 0, 0"
    return CandleSeries(PRICE_CANDLES.name, "market", market, values)


def _price_candles(samples: Sequence[PriceSample]) -> Iterator[PriceCandleRow]:
    groups: defaultdict[tuple[int, int, int], list[PriceSample]] = defaultdict(list)
    for sample in samples:
        for length in STORED_MS:
            groups[sample.market, length, interval_start(sample.time_ms, length)].append(sample)
    for key, group in groups.items():
        _, _, marks, indexes = zip(*group, strict=True)
        yield PriceCandleRow(*key, *_ohlc(marks), *_ohlc(indexes))


def _ohlc(prices: Sequence[int]) -> tuple[int, int, int, int]:
    return prices[0], max(prices), min(prices), prices[-1]


def _funding_hours(instalments: Sequence[InstalmentRow]) -> Iterator[FundingHourRow]:
    for row in instalments:
        end_ms = interval_start(row.time_ms, HOUR_MS) + HOUR_MS
        yield FundingHourRow(row.market, end_ms, row.rate_ppm, row.mark, 1)


ENTRIES: Final = Table("margin_entries", MarginEntryRow, retention="long")
ENTRIES_OF_ACCOUNT: Final = ENTRIES.add_index(
    "margin_entries_of_account", "account", "position", is_deferred=True
)
ENTRIES_IN_MARKET: Final = ENTRIES.add_index(
    "margin_entries_in_market", "account", "market", "position", is_deferred=True
)
POSITION_CHANGES: Final = ENTRIES.add_index(
    "margin_entries_traded", "account", "market", "position", where="size != 0", is_deferred=True
)

INSTALMENTS: Final = Table("instalments", InstalmentRow, retention="long")
INSTALMENTS_OF_MARKET: Final = INSTALMENTS.add_index("instalments_of_market", "market", "position")
INSTALMENTS_BY_TIME: Final = INSTALMENTS.add_index("instalments_by_time", "market", "time_ms")

INDEX_PRICES: Final = Table("index_prices", IndexPriceRow, retention="long")
INDEX_PRICES_BY_TIME: Final = INDEX_PRICES.add_index("index_prices_by_time", "market", "time_ms")

LIQUIDATIONS: Final = Table("liquidations", LiquidationRow, retention="long")
LIQUIDATIONS_OF_MARKET: Final = LIQUIDATIONS.add_index(
    "liquidations_of_market", "market", "position"
)

PRICE_CANDLES: Final = Table(
    "price_candles",
    PriceCandleRow,
    retention="forever",
    replace_by=("market", "interval_ms", "start_ms"),
    merged=merged_prices("price_candles", "mark_") | merged_prices("price_candles", "index_"),
    summary=Summary(PriceSample, _price_candles),
)
PRICE_CANDLES.add_index("price_candles_of_market", *PRICE_CANDLES.replace_by, is_unique=True)

FUNDING_HOURS: Final = Table(
    "funding_hours",
    FundingHourRow,
    retention="forever",
    replace_by=("market", "end_ms"),
    merged={
        name: f"funding_hours.{name} + excluded.{name}" for name in ("rates_ppm", "instalments")
    },
    summary=Summary(InstalmentRow, _funding_hours),
)
FUNDING_HOURS_OF_MARKET: Final = FUNDING_HOURS.add_index(
    "funding_hours_of_market", *FUNDING_HOURS.replace_by, is_unique=True
)

TABLES: list[Table[Any]] = [
    ENTRIES,
    INSTALMENTS,
    LIQUIDATIONS,
    INDEX_PRICES,
    PRICE_CANDLES,
    FUNDING_HOURS,
]
