"""The core's tables in the history. Features declare their own; see `storage.tables`.

Large tables grow at their end, and their indexes over accounts and ids are deferred.
"""

from typing import Final

from outcry.storage._versions import RELEASE_TABLE, Layout
from outcry.storage.history._runs import RUN_TABLES, DeferredIndex

ID_PREFIX_BYTES: Final = 8  # of a transaction's id are indexed; the row has all of it
_ID_PREFIX: Final = (f"substr(source, 1, {ID_PREFIX_BYTES})",)

ORDERS_OF_ACCOUNT: Final = DeferredIndex("orders_of_account", "orders", ("account",))
ORDERS_IN_MARKET: Final = DeferredIndex("orders_in_market", "orders", ("account", "market"))
LIVE_ORDERS: Final = DeferredIndex(
    "live_orders", "orders", ("account",), "status IN ('open', 'waiting')", left_by="status"
)
ORDERS_BY_CLIENT_ID: Final = DeferredIndex(
    "orders_by_client_id", "orders", ("client_id", "account", "market"), "client_id != ''"
)
TRADES_OF_ORIGIN: Final = {
    role: DeferredIndex(
        f"trades_of_{role}_origin", "trades", (f"coalesce(nullif({role}_origin, 0), {role}_order)",)
    )
    for role in ("maker", "taker")
}
TRADES_OF_ACCOUNT: Final = (
    DeferredIndex("trades_of_maker", "trades", ("maker_account", "market")),
    DeferredIndex("trades_of_taker", "trades", ("taker_account", "market")),
)
TRANSACTIONS_BY_ID: Final = DeferredIndex("transactions_by_id", "transactions", _ID_PREFIX)
REJECTIONS_BY_ID: Final = DeferredIndex("rejections_by_id", "rejections", _ID_PREFIX)
DEFERRED: Final = (
    ORDERS_OF_ACCOUNT,
    ORDERS_IN_MARKET,
    LIVE_ORDERS,
    ORDERS_BY_CLIENT_ID,
    *TRADES_OF_ACCOUNT,
    *TRADES_OF_ORIGIN.values(),
    TRANSACTIONS_BY_ID,
    REJECTIONS_BY_ID,
)

TABLES: Final = """
CREATE TABLE progress(network BLOB NOT NULL, height INTEGER NOT NULL, block BLOB NOT NULL) STRICT;
CREATE TABLE horizons(
    retention TEXT PRIMARY KEY, height INTEGER NOT NULL, time_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE times(height INTEGER PRIMARY KEY, time_ms INTEGER NOT NULL) STRICT;

CREATE TABLE orders(
    position INTEGER PRIMARY KEY AUTOINCREMENT, id INTEGER NOT NULL, account BLOB NOT NULL,
    market INTEGER NOT NULL, side INTEGER NOT NULL, price INTEGER NOT NULL, size INTEGER NOT NULL,
    filled INTEGER NOT NULL, status TEXT NOT NULL, client_id TEXT NOT NULL, source BLOB NOT NULL,
    height INTEGER NOT NULL, kind TEXT NOT NULL, trigger_price INTEGER NOT NULL,
    placed_for INTEGER NOT NULL, time_ms INTEGER NOT NULL, ended INTEGER NOT NULL,
    ended_ms INTEGER NOT NULL, traded INTEGER NOT NULL, notional INTEGER NOT NULL,
    fee INTEGER NOT NULL, lifetime INTEGER NOT NULL, stop_type TEXT NOT NULL,
    UNIQUE(market, id), CHECK(filled BETWEEN 0 AND size)
) STRICT;
CREATE INDEX orders_placed_for ON orders(placed_for, id) WHERE placed_for != 0;

CREATE TABLE trades(
    position INTEGER PRIMARY KEY AUTOINCREMENT,
    market INTEGER NOT NULL, number INTEGER NOT NULL, time_ms INTEGER NOT NULL,
    height INTEGER NOT NULL, price INTEGER NOT NULL, size INTEGER NOT NULL, side INTEGER NOT NULL,
    maker_account BLOB NOT NULL, taker_account BLOB NOT NULL,
    maker_order INTEGER NOT NULL, taker_order INTEGER NOT NULL,
    maker_fee INTEGER NOT NULL, taker_fee INTEGER NOT NULL,
    maker_origin INTEGER NOT NULL, taker_origin INTEGER NOT NULL,
    UNIQUE(market, number)
) STRICT;

CREATE TABLE private_trades(
    position INTEGER PRIMARY KEY AUTOINCREMENT, offer INTEGER NOT NULL, market INTEGER NOT NULL,
    time_ms INTEGER NOT NULL, height INTEGER NOT NULL, price INTEGER NOT NULL,
    size INTEGER NOT NULL, side INTEGER NOT NULL, owner BLOB NOT NULL, taker BLOB NOT NULL,
    owner_fee INTEGER, taker_fee INTEGER
) STRICT;
CREATE INDEX private_trades_of_owner ON private_trades(owner, position);
CREATE INDEX private_trades_of_taker ON private_trades(taker, position);
CREATE INDEX private_trades_of_owner_in_market ON private_trades(owner, market, position);
CREATE INDEX private_trades_of_taker_in_market ON private_trades(taker, market, position);

CREATE TABLE candles(
    market INTEGER NOT NULL, interval_ms INTEGER NOT NULL, start_ms INTEGER NOT NULL,
    open INTEGER NOT NULL, high INTEGER NOT NULL, low INTEGER NOT NULL, close INTEGER NOT NULL,
    volume INTEGER NOT NULL, notional INTEGER NOT NULL, trades INTEGER NOT NULL,
    PRIMARY KEY(market, interval_ms, start_ms)
) STRICT, WITHOUT ROWID;

CREATE TABLE opening_balances(
    day_ms INTEGER NOT NULL, account BLOB NOT NULL, token INTEGER NOT NULL,
    units INTEGER NOT NULL, PRIMARY KEY(day_ms, account, token)
) STRICT, WITHOUT ROWID;
CREATE TABLE flows(
    day_ms INTEGER NOT NULL, account BLOB NOT NULL, token INTEGER NOT NULL,
    net INTEGER NOT NULL, peak INTEGER NOT NULL, height INTEGER NOT NULL,
    PRIMARY KEY(day_ms, account, token)
) STRICT, WITHOUT ROWID;

CREATE TABLE transactions(
    position INTEGER PRIMARY KEY AUTOINCREMENT, source BLOB NOT NULL, height INTEGER NOT NULL,
    place INTEGER NOT NULL, status TEXT NOT NULL, code TEXT NOT NULL, ended INTEGER NOT NULL
) STRICT;
CREATE INDEX transactions_at ON transactions(height, place);
CREATE INDEX transactions_waiting ON transactions(source) WHERE status = 'sequenced';
CREATE TABLE rejections(
    position INTEGER PRIMARY KEY AUTOINCREMENT, source BLOB NOT NULL, action INTEGER NOT NULL,
    code TEXT NOT NULL, client_id TEXT NOT NULL, height INTEGER NOT NULL
) STRICT;
"""

LAYOUT: Final = Layout(
    application=0x4F544831,  # "OTH1"
    tables=RELEASE_TABLE + RUN_TABLES + TABLES,
    first=1,
    first_release="0.4.0",
    migrations=(),
    readable=1,
)
