"""The API's queries about perpetuals, and their parameters."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.answers.markets import Candles, Interval
from outcry.answers.parameters import (
    AccountQuery,
    GivenHex20,
    GivenNumber,
    GivenSymbol,
    GivenTime,
    Limit,
    PageQuery,
)
from outcry.answers.queries import Query
from outcry.answers.texts import SideText
from outcry.exchange.types.actions import PRICE_TICKS_MAX, SIZE_LOTS_MAX
from outcry.features.perpetuals.types import responses
from outcry.features.perpetuals.types.actions import Leverage

ROWS: Final = 100


class PerpetualQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: GivenSymbol


class PerpetualHistoryQuery(PageQuery, frozen=True):
    symbol: GivenSymbol


class MarginHistoryQuery(PageQuery, frozen=True):
    address: GivenHex20
    market: GivenSymbol | None = None


class PerpetualSeriesQuery(
    msgspec.Struct,
    frozen=True,
    forbid_unknown_fields=True,
    rename={"from_ms": "from", "to_ms": "to"},
):
    """Selects rows by block time, [`from`, `to`); without `from`, the newest."""

    symbol: GivenSymbol
    from_ms: GivenTime | None = None
    to_ms: GivenTime | None = None
    limit: Limit = ROWS


class PriceCandlesQuery(PerpetualSeriesQuery, frozen=True):
    interval: Interval = "1m"
    price: Literal["mark", "index"] = "mark"


class PreviewQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The query for an order preview. Without a `price` it is at the market, without `leverage` at
    the account's. With `isolated` units it is in a subaccount that has them as its margin."""

    address: GivenHex20
    market: GivenSymbol
    side: SideText
    size: Annotated[int, msgspec.Meta(ge=1, le=SIZE_LOTS_MAX)]
    price: Annotated[int, msgspec.Meta(ge=0, le=PRICE_TICKS_MAX)] = 0
    leverage: Leverage | None = None
    isolated: GivenNumber = 0
    reduce_only: Literal["true", "false"] = "false"


PERPETUALS = Query(
    "/v1/perpetuals",
    "All perpetual markets with their terms, prices, funding and open interest",
    responses.Perpetuals,
)
PERPETUAL = Query(
    "/v1/perpetuals/{symbol}", "A perpetual market", responses.PerpetualView, PerpetualQuery
)
INSTALMENTS = Query(
    "/v1/perpetuals/{symbol}/funding",
    "The instalments of a perpetual market's funding, newest first",
    responses.Instalments,
    PerpetualHistoryQuery,
)
FUNDING_HOURS = Query(
    "/v1/perpetuals/{symbol}/funding/hourly",
    "A perpetual market's funding summed by the hour, oldest first",
    responses.FundingHours,
    PerpetualSeriesQuery,
)
PRICE_CANDLES = Query(
    "/v1/perpetuals/{symbol}/candles",
    "Gapless candles of a perpetual market's mark or index, oldest first",
    Candles,
    PriceCandlesQuery,
)
LIQUIDATIONS = Query(
    "/v1/perpetuals/{symbol}/liquidations",
    "The liquidations in a perpetual market, newest first",
    responses.Liquidations,
    PerpetualHistoryQuery,
)
INSURANCE = Query(
    "/v1/insurance",
    "The insurance of perpetual markets, and a count of all margin",
    responses.InsuranceView,
)
ORACLE = Query(
    "/v1/oracle",
    "The prices that each validator has reported, and the sources of this node",
    responses.OracleView,
)
MARGINS = Query(
    "/v1/accounts/{address}/margin",
    "The margin and positions of an account, and of its isolated subaccounts",
    responses.OwnMargins,
    AccountQuery,
)
MARGIN_ENTRIES = Query(
    "/v1/accounts/{address}/margin/history",
    "All that has changed an account's margin, newest first",
    responses.MarginHistory,
    MarginHistoryQuery,
)
PREVIEW = Query(
    "/v1/accounts/{address}/margin/preview",
    "The margin and the liquidation price that an account would have after an order",
    responses.PreviewView,
    PreviewQuery,
)
