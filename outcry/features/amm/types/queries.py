"""The API's queries about liquidity pools. None names an amount or a side: clients quote."""

from typing import Annotated, Final

import msgspec

from outcry.answers.parameters import AccountQuery, GivenHex20, GivenNumber, GivenSymbol, Limit
from outcry.answers.queries import Query
from outcry.features.amm.types import responses

ROWS: Final = 100
DEPTH_MARKETS_MAX: Final = 200  # more in one request: E401


class LiquidityPoolQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: GivenSymbol


class DepthsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    markets: Annotated[
        str,
        msgspec.Meta(
            pattern=f"^[0-9]{{1,4}}(,[0-9]{{1,4}}){{0,{DEPTH_MARKETS_MAX - 1}}}$",
            description=f"up to {DEPTH_MARKETS_MAX} ids of markets, such as 0,1,2",
        ),
    ]


class LiquidityHistoryQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    limit: Limit = ROWS
    before: GivenNumber | None = None


POOLS = Query("/v1/liquidity/pools", "The liquidity pools of all markets", responses.LiquidityPools)
POOL = Query(
    "/v1/liquidity/pools/{symbol}",
    "A market's liquidity pool, with its bounds",
    responses.LiquidityPoolDetail,
    LiquidityPoolQuery,
)
STATISTICS = Query(
    "/v1/liquidity/statistics",
    "The value locked, volume and yield of all liquidity pools",
    responses.PoolStatisticsList,
)
DEPTHS = Query(
    "/v1/liquidity/depths",
    "The resting orders and curves of several markets, from which a client quotes conversions",
    responses.MarketDepths,
    DepthsQuery,
)
POSITIONS = Query(
    "/v1/accounts/{address}/liquidity",
    "An account's liquidity positions, and the rewards and cover that it sponsors",
    responses.AccountLiquidity,
    AccountQuery,
)
HISTORY = Query(
    "/v1/accounts/{address}/liquidity/history",
    "An account's payments to and from liquidity pools, newest first",
    responses.LiquidityHistory,
    LiquidityHistoryQuery,
)
