"""A datafeed for TradingView's charts, by its UDF protocol. Times are in seconds.

TradingView's client looks for errors in the field `s` of a body, so an unknown symbol is an answer
here, not a refusal.
"""

from collections.abc import Iterable
from fractions import Fraction
from typing import TYPE_CHECKING, Annotated, Final, Literal

import msgspec

from outcry.answers.parameters import ROWS_MAX, GivenNumber, Limit
from outcry.answers.queries import Nothing
from outcry.answers.texts import Number
from outcry.exchange import Exchange
from outcry.exchange.types.faults import UnknownMarket
from outcry.features.marketdata.service.markets import DecimalMarket, open_markets
from outcry.node.api.route import Call, Route
from outcry.node.api.routes.markets import market_id
from outcry.node.faults import BadRequest
from outcry.primitives.text.intervals import DAY_MS, INTERVALS_MS, MINUTE_MS
from outcry.storage import CandleRow

TEXT_CHARS_MAX: Final = 64  # longer symbols and search texts: E401
SECONDS_MAX: Final = 10**11  # times further from 1970: E401
DECIMALS_MAX: Final = 15  # a chart rounds finer ticks and lots

_PATH: Final = "/v1/udf"
_EXCHANGE: Final = "Outcry"
_TYPES: Final = {"spot": "spot", "perpetual": "swap"}
_INTRADAY: Final = {str(ms // MINUTE_MS): name for name, ms in INTERVALS_MS.items() if ms < DAY_MS}
_RESOLUTIONS: Final = {**_INTRADAY, "1D": "1d", "1W": "1w"}
_INTERVALS: Final = {**_RESOLUTIONS, "D": "1d", "W": "1w"}

Text = Annotated[str, msgspec.Meta(max_length=TEXT_CHARS_MAX)]
Seconds = Annotated[int, msgspec.Meta(ge=-SECONDS_MAX, le=SECONDS_MAX)]  # charts go before 1970
if TYPE_CHECKING:
    Resolution = str
else:
    Resolution = Literal[*_INTERVALS]


class UdfSymbolQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: Text


class UdfSearchQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    query: Text = ""
    type: Text = ""
    exchange: Text = ""
    limit: Limit = 30


class UdfHistoryQuery(UdfSymbolQuery, frozen=True, rename={"from_s": "from", "to_s": "to"}):
    """Selects the newest bars in [`from`, `to`), or the last `countback` before `to`."""

    resolution: Resolution
    to_s: Seconds
    from_s: Seconds = 0
    countback: GivenNumber = 0


class UdfChoice(msgspec.Struct, frozen=True):
    """A filter in a chart's search for symbols."""

    name: str
    value: str


class UdfConfig(msgspec.Struct, frozen=True):
    """The capabilities of this datafeed."""

    supported_resolutions: list[str]
    symbols_types: list[UdfChoice]
    supports_search: bool = True
    supports_time: bool = True
    supports_group_request: bool = False
    supports_marks: bool = False
    supports_timescale_marks: bool = False


class UdfMatch(msgspec.Struct, frozen=True):
    """A market that a search has found."""

    symbol: str
    ticker: str
    full_name: str
    description: str
    exchange: str
    type: str


class UdfSymbol(UdfMatch, frozen=True):
    """A market as a chart needs it. Its tick is `minmov` / `pricescale`."""

    name: str
    minmov: int
    pricescale: Number
    volume_precision: Number
    supported_resolutions: list[str]
    intraday_multipliers: list[str]
    listed_exchange: str = _EXCHANGE
    session: str = "24x7"
    timezone: str = "Etc/UTC"
    format: str = "price"
    data_status: str = "streaming"
    has_intraday: bool = True
    has_daily: bool = True
    has_weekly_and_monthly: bool = True


class UdfBars(msgspec.Struct, frozen=True, tag_field="s", tag="ok"):
    """Bars as columns, oldest first. Volumes are in base tokens."""

    times: list[Number] = msgspec.field(name="t")
    opens: list[float] = msgspec.field(name="o")
    highs: list[float] = msgspec.field(name="h")
    lows: list[float] = msgspec.field(name="l")
    closes: list[float] = msgspec.field(name="c")
    volumes: list[float] = msgspec.field(name="v")


class UdfNoData(msgspec.Struct, frozen=True, tag_field="s", tag="no_data", rename="camel"):
    """The answer for a span without bars. `nextTime` is that of the nearest earlier one, if any."""

    next_time: Number | msgspec.UnsetType = msgspec.UNSET


class UdfError(msgspec.Struct, frozen=True, tag_field="s", tag="error"):
    """The answer for a symbol that no market has."""

    errmsg: str = "unknown_symbol"


async def read_config(_call: Call[Nothing, Nothing]) -> UdfConfig:
    """The resolutions, and the filters of a search."""
    kinds = [UdfChoice(kind.title(), value) for kind, value in _TYPES.items()]
    return UdfConfig([*_RESOLUTIONS], [UdfChoice("All", ""), *kinds])


async def read_clock(call: Call[Nothing, Nothing]) -> int:
    """The network's time, from which a chart counts down to a bar's close."""
    return call.node.time_ms() // 1_000


async def search_symbols(call: Call[UdfSearchQuery, Nothing]) -> list[UdfMatch]:
    """The open markets whose names contain a text, whatever its case and punctuation."""
    query = call.parameters
    return [
        match
        for match in map(_match, open_markets(call.node.exchange))
        if _letters(query.query.rpartition(":")[2]) in _letters(match.symbol)
        and query.type in ("", match.type)
        and query.exchange.title() in ("", _EXCHANGE)
    ][: query.limit]


async def resolve_symbol(call: Call[UdfSymbolQuery, Nothing]) -> UdfSymbol | UdfError:
    """Describe a market to a chart."""
    if (market := _find(call.node.exchange, call.parameters.symbol)) is None:
        return UdfError()
    scale = 10 ** _decimals(market.tick)
    return UdfSymbol(
        **msgspec.structs.asdict(_match(market)),
        name=market.symbol,
        minmov=max(1, round(market.tick * scale)),
        pricescale=scale,
        volume_precision=_decimals(market.lot),
        supported_resolutions=[*_RESOLUTIONS],
        intraday_multipliers=[*_INTRADAY],
    )


async def list_bars(call: Call[UdfHistoryQuery, Nothing]) -> UdfBars | UdfNoData | UdfError:
    """The bars of a market. Intervals without trades have none."""
    query, index = call.parameters, call.node.index
    if (market := _find(call.node.exchange, query.symbol)) is None:
        return UdfError()
    interval, to_ms = _INTERVALS[query.resolution], max(0, 1_000 * query.to_s)
    from_ms = 0 if query.countback else 1_000 * query.from_s
    wanted = query.countback or len(range(from_ms, to_ms, INTERVALS_MS[interval])) or 1
    found = await call.services.read(
        index.newest_candles, market.id, interval, to_ms, min(wanted, ROWS_MAX)
    )
    if candles := [candle for candle in found if candle.start_ms >= from_ms]:
        return _bars(market, candles)
    return UdfNoData(found[-1].start_ms // 1_000) if found else UdfNoData()


def _find(exchange: Exchange, symbol: str) -> DecimalMarket | None:
    name = symbol.upper().removeprefix(f"{_EXCHANGE.upper()}:")
    try:
        return DecimalMarket(exchange, market_id(exchange, name))
    except (UnknownMarket, BadRequest):
        return None


def _match(market: DecimalMarket) -> UdfMatch:
    names = market.symbol, market.symbol, f"{_EXCHANGE}:{market.symbol}"
    description = f"{market.base} / {market.quote} {market.kind}"
    return UdfMatch(*names, description, _EXCHANGE, _TYPES[market.kind])


def _letters(text: str) -> str:
    return "".join(filter(str.isalnum, text.upper()))


def _decimals(step: Fraction) -> int:
    exact = (count for count in range(DECIMALS_MAX) if 10**count % step.denominator == 0)
    return next(exact, DECIMALS_MAX)


def _bars(market: DecimalMarket, candles: list[CandleRow]) -> UdfBars:
    starts, *prices, volumes, _, _ = zip(*candles, strict=True)
    columns = [*(_floats(ticks, market.tick) for ticks in prices), _floats(volumes, market.lot)]
    return UdfBars([start_ms // 1_000 for start_ms in starts], *columns)


def _floats(counts: Iterable[int], step: Fraction) -> list[float]:
    numerator, denominator = step.as_integer_ratio()
    return [count * numerator / denominator for count in counts]


ROUTES = [
    Route("GET", f"{_PATH}/config", "The capabilities of the datafeed", read_config, UdfConfig),
    Route("GET", f"{_PATH}/time", "The network's time in seconds", read_clock, int),
    Route(
        "GET", f"{_PATH}/search", "Markets by name", search_symbols, list[UdfMatch], UdfSearchQuery
    ),
    Route(
        "GET",
        f"{_PATH}/symbols",
        "A market as a chart needs it",
        resolve_symbol,
        (UdfSymbol, UdfError),
        UdfSymbolQuery,
    ),
    Route(
        "GET",
        f"{_PATH}/history",
        "A market's bars, oldest first",
        list_bars,
        (UdfBars, UdfNoData, UdfError),
        UdfHistoryQuery,
        history=["candles"],
    ),
]
