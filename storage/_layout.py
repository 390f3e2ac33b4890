"""The core's tables in the index. `storage._versions` says how to change them.

Features declare their own tables; see `storage.tables`.
"""

from typing import Final

import apsw

from outcry.storage._holds import PIN_TABLES, PIN_TOTALS
from outcry.storage._versions import RELEASE_TABLE, Layout, Migration, name_release
from outcry.storage.blockstore import BLOCK_TABLES

_GIVEN_TABLE: Final = """
CREATE TABLE given(
    asker BLOB NOT NULL, rollup INTEGER NOT NULL, leaf INTEGER NOT NULL,
    PRIMARY KEY(asker, rollup, leaf)
) STRICT, WITHOUT ROWID;
"""
_DETAILS_TABLES: Final = """
CREATE TABLE order_details(
    market INTEGER NOT NULL, id INTEGER NOT NULL, kind TEXT NOT NULL,
    trigger_price INTEGER NOT NULL, placed_for INTEGER NOT NULL, traded INTEGER NOT NULL,
    notional INTEGER NOT NULL, fee INTEGER NOT NULL, PRIMARY KEY(market, id)
) STRICT, WITHOUT ROWID;
CREATE TABLE private_fees(
    position INTEGER PRIMARY KEY, owner_fee INTEGER NOT NULL, taker_fee INTEGER NOT NULL
) STRICT;
"""
_CLAIM_TABLES: Final = """
CREATE TABLE own_withdrawals(
    account BLOB NOT NULL, rollup INTEGER NOT NULL, leaf INTEGER NOT NULL,
    PRIMARY KEY(account, rollup, leaf)
) STRICT, WITHOUT ROWID;
CREATE INDEX withdrawals_by_size ON withdrawals(account, token, units, rollup, leaf);
"""
_ACTIVITY_INDEXES: Final = """
CREATE INDEX orders_waiting ON orders(account, position) WHERE status = 'waiting';
CREATE INDEX private_trades_of_owner_in_market ON private_trades(owner, market, position);
CREATE INDEX private_trades_of_taker_in_market ON private_trades(taker, market, position);
"""
_TABLES: Final = (
    BLOCK_TABLES
    + PIN_TABLES
    + PIN_TOTALS
    + RELEASE_TABLE
    + _GIVEN_TABLE
    + _DETAILS_TABLES
    + """
CREATE TABLE network(id BLOB NOT NULL) STRICT;
CREATE TABLE marks(name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;

CREATE TABLE heights(
    height INTEGER PRIMARY KEY, block BLOB NOT NULL UNIQUE, batch BLOB NOT NULL,
    time_ms INTEGER NOT NULL, root BLOB NOT NULL
) STRICT;
CREATE INDEX heights_of_batch ON heights(batch);

CREATE TABLE orders(
    position INTEGER PRIMARY KEY, market INTEGER NOT NULL, id INTEGER NOT NULL,
    account BLOB NOT NULL, side INTEGER NOT NULL, price INTEGER NOT NULL, size INTEGER NOT NULL,
    filled INTEGER NOT NULL, status TEXT NOT NULL, client_id TEXT NOT NULL,
    source BLOB NOT NULL, height INTEGER NOT NULL, ended INTEGER NOT NULL,
    UNIQUE(market, id), CHECK(filled BETWEEN 0 AND size)
) STRICT;
CREATE INDEX orders_of_account ON orders(account, position);
CREATE INDEX orders_open ON orders(account, position) WHERE status = 'open';

CREATE TABLE trades(
    market INTEGER NOT NULL, number INTEGER NOT NULL, time_ms INTEGER NOT NULL,
    height INTEGER NOT NULL, price INTEGER NOT NULL, size INTEGER NOT NULL, side INTEGER NOT NULL,
    maker_account BLOB NOT NULL, taker_account BLOB NOT NULL,
    maker_order INTEGER NOT NULL, taker_order INTEGER NOT NULL,
    maker_fee INTEGER NOT NULL, taker_fee INTEGER NOT NULL,
    PRIMARY KEY(market, number)
) STRICT, WITHOUT ROWID;
CREATE INDEX trades_of_maker ON trades(maker_account, market, number);
CREATE INDEX trades_of_taker ON trades(taker_account, market, number);

CREATE TABLE private_trades(
    position INTEGER PRIMARY KEY, offer INTEGER NOT NULL, market INTEGER NOT NULL,
    time_ms INTEGER NOT NULL, height INTEGER NOT NULL, price INTEGER NOT NULL,
    size INTEGER NOT NULL, side INTEGER NOT NULL, owner BLOB NOT NULL, taker BLOB NOT NULL
) STRICT;
CREATE INDEX private_trades_of_owner ON private_trades(owner, position);
CREATE INDEX private_trades_of_taker ON private_trades(taker, position);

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
    source BLOB PRIMARY KEY, height INTEGER NOT NULL, position INTEGER NOT NULL,
    status TEXT NOT NULL, code TEXT NOT NULL, ended INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX transactions_at ON transactions(height, position);
CREATE TABLE repeated(
    height INTEGER NOT NULL, position INTEGER NOT NULL, source BLOB NOT NULL,
    PRIMARY KEY(height, position)
) STRICT, WITHOUT ROWID;
CREATE TABLE rejections(
    source BLOB NOT NULL, action INTEGER NOT NULL, code TEXT NOT NULL, client_id TEXT NOT NULL,
    PRIMARY KEY(source, action)
) STRICT, WITHOUT ROWID;

CREATE TABLE keys(
    position INTEGER PRIMARY KEY, account BLOB NOT NULL, key BLOB NOT NULL,
    time_ms INTEGER NOT NULL, scope INTEGER NOT NULL, expires_ms INTEGER NOT NULL,
    height INTEGER NOT NULL
) STRICT;
CREATE INDEX keys_in_time ON keys(account, key, time_ms, position);

CREATE TABLE rooms(
    position INTEGER PRIMARY KEY, room TEXT NOT NULL, height INTEGER NOT NULL,
    time_ms INTEGER NOT NULL, since_ms INTEGER NOT NULL, owner BLOB NOT NULL,
    slow_ms INTEGER NOT NULL, keep_hours INTEGER NOT NULL, moderators BLOB NOT NULL
) STRICT;
CREATE INDEX rooms_in_time ON rooms(room, time_ms, position);
CREATE INDEX rooms_closed ON rooms(room, time_ms, position) WHERE owner = x'';

CREATE TABLE rollups(
    number INTEGER PRIMARY KEY, height INTEGER NOT NULL, root BLOB NOT NULL,
    balance_root BLOB NOT NULL, withdrawal_root BLOB NOT NULL, entries INTEGER NOT NULL,
    accumulator BLOB NOT NULL, data_hash BLOB NOT NULL, signers BLOB NOT NULL,
    absent INTEGER NOT NULL, signature BLOB NOT NULL, tx BLOB NOT NULL
) STRICT;
CREATE TABLE unsettled(number INTEGER PRIMARY KEY, changes BLOB NOT NULL) STRICT;
CREATE TABLE withdrawals(
    position INTEGER PRIMARY KEY, rollup INTEGER NOT NULL, leaf INTEGER NOT NULL,
    account BLOB NOT NULL, token INTEGER NOT NULL, units INTEGER NOT NULL, fee INTEGER NOT NULL,
    UNIQUE(rollup, leaf)
) STRICT;
CREATE INDEX withdrawals_of_account ON withdrawals(account, rollup, leaf);

CREATE TABLE chat(
    position INTEGER PRIMARY KEY, room TEXT NOT NULL, cid BLOB NOT NULL UNIQUE,
    shown INTEGER NOT NULL, entry BLOB NOT NULL
) STRICT;
CREATE INDEX chat_of_room ON chat(room, position);
"""
    + _CLAIM_TABLES
    + _ACTIVITY_INDEXES
)


def _note_askers(connection: apsw.Connection) -> None:
    """It is known who had a withdrawal paid to somebody else."""
    connection.execute(_GIVEN_TABLE)


def _note_details(connection: apsw.Connection) -> None:
    """Orders and private trades say what was paid, and orders outside the books are kept, too."""
    connection.execute(_DETAILS_TABLES)


def _index_claims(connection: apsw.Connection) -> None:
    """An owner's own withdrawals, and large ones, are found among any number of others."""
    connection.execute(_CLAIM_TABLES)
    connection.execute(
        """INSERT INTO own_withdrawals SELECT account, rollup, leaf FROM withdrawals
        WHERE position NOT IN (SELECT position FROM given JOIN withdrawals USING(rollup, leaf))"""
    )


def _index_activity(connection: apsw.Connection) -> None:
    """Waiting orders and the fills in a market are found in a history of any length."""
    connection.execute(_ACTIVITY_INDEXES)


def _total_pins(connection: apsw.Connection) -> None:
    """A file is stored as quickly among any number of others."""
    connection.execute(PIN_TOTALS)


PRUNABLE: Final = 19  # the oldest layout that has all core tables that pruning uses
LAYOUT: Final = Layout(
    application=0x4F544931,  # "OTI1"
    tables=_TABLES,
    first=11,
    migrations=(
        Migration("0.2.0", name_release),
        Migration("0.2.0", _note_askers),
        Migration("0.2.0", _note_details),
        Migration("0.2.0", None),
        Migration("0.3.0", _index_claims),
        Migration("0.3.0", _index_activity),
        Migration("0.3.0", None),
        Migration("0.3.0", _total_pins),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
    ),
    readable=11,
    declared={
        "orders_of_account_in_market": (
            "CREATE INDEX orders_of_account_in_market ON orders(account, market, position)"
        ),
    },
)
