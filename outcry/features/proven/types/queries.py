"""The API's queries about proven markets. An `address` is that of the accounts' owner."""

from typing import Annotated, Final, Literal

import msgspec

from outcry.answers.markets import Candles, Interval, StatisticsView
from outcry.answers.parameters import GivenHex20, GivenNumber, GivenSymbol, Limit, PageQuery
from outcry.answers.queries import Query
from outcry.features.proven.types import responses
from outcry.features.proven.types.terms import StateAccountNumber

ROWS: Final = 100
PAGE_ACCOUNTS_MAX: Final = 32  # a higher limit: E401


class ProvenBookQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: GivenSymbol
    depth: Limit = ROWS


class ProvenTradesQuery(PageQuery, frozen=True):
    symbol: GivenSymbol


class ProvenCandlesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Selects the newest candles that begin before the block time `to`, in ms."""

    symbol: GivenSymbol
    interval: Interval = "1m"
    to: GivenNumber | None = None
    limit: Limit = ROWS


class ProvenStatisticsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    symbol: GivenSymbol


class ProvenAccountsQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_ACCOUNTS_MAX)] = PAGE_ACCOUNTS_MAX
    offset: GivenNumber = 0


class ProvenOrdersQuery(PageQuery, frozen=True):
    address: GivenHex20
    status: Literal["open", "all"] = "open"


class ProvenOrderQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    state_account: StateAccountNumber
    order: GivenNumber


class ProvenHistoryQuery(PageQuery, frozen=True):
    address: GivenHex20
    only: Literal["fills", "movements", "void"] | None = None


STATUS = Query(
    "/v1/proven",
    "The proven state that the validators operate, with its terms and backlog",
    responses.ProvenStatus,
)
BOOK = Query(
    "/v1/proven/markets/{symbol}/book",
    "The best levels of a proven market",
    responses.ProvenBook,
    ProvenBookQuery,
)
TRADES = Query(
    "/v1/proven/markets/{symbol}/trades",
    "The trades of a proven market, newest first",
    responses.ProvenTrades,
    ProvenTradesQuery,
)
CANDLES = Query(
    "/v1/proven/markets/{symbol}/candles",
    "The newest candles of a proven market, oldest first",
    Candles,
    ProvenCandlesQuery,
)
STATISTICS = Query(
    "/v1/proven/markets/{symbol}/statistics",
    "Statistics of a proven market for the last 24 hours",
    StatisticsView,
    ProvenStatisticsQuery,
)
ACCOUNTS = Query(
    "/v1/owners/{address}/proven",
    "An owner's accounts in the proven ledger",
    responses.ProvenAccounts,
    ProvenAccountsQuery,
)
ORDERS = Query(
    "/v1/owners/{address}/proven/orders",
    "An owner's orders in proven markets, newest first",
    responses.ProvenOrders,
    ProvenOrdersQuery,
)
ORDER = Query(
    "/v1/proven/accounts/{state_account}/orders/{order}",
    "An order in a proven market, with its fills",
    responses.ProvenOrderDetail,
    ProvenOrderQuery,
)
HISTORY = Query(
    "/v1/owners/{address}/proven/history",
    "An owner's fills and movements in the proven ledger, newest first",
    responses.ProvenHistory,
    ProvenHistoryQuery,
)
