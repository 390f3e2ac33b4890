"""The tables of the index. `storage._versions` says how to change them."""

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
_MARGIN_TABLES: Final = """
CREATE TABLE margin_entries(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, account BLOB NOT NULL, kind TEXT NOT NULL,
    market INTEGER, token INTEGER NOT NULL, units INTEGER NOT NULL, size INTEGER NOT NULL,
    price INTEGER NOT NULL, fee INTEGER NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX margin_entries_of_account ON margin_entries(account, position);
CREATE INDEX margin_entries_in_market ON margin_entries(account, market, position);
CREATE TABLE instalments(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, market INTEGER NOT NULL,
    rate_ppm INTEGER NOT NULL, mark INTEGER NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX instalments_of_market ON instalments(market, position);
CREATE TABLE liquidations(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, market INTEGER NOT NULL,
    account BLOB NOT NULL, side INTEGER NOT NULL, size INTEGER NOT NULL, price INTEGER NOT NULL,
    deleveraged INTEGER NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX liquidations_of_market ON liquidations(market, position);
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
CREATE INDEX margin_entries_traded ON margin_entries(account, market, position) WHERE size != 0;
CREATE INDEX private_trades_of_owner_in_market ON private_trades(owner, market, position);
CREATE INDEX private_trades_of_taker_in_market ON private_trades(taker, market, position);
"""
_LIQUIDITY_TABLE: Final = """
CREATE TABLE liquidity_entries(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, account BLOB NOT NULL,
    market INTEGER NOT NULL, number INTEGER NOT NULL, kind TEXT NOT NULL, token INTEGER NOT NULL,
    units INTEGER NOT NULL, ended TEXT NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX liquidity_entries_of_account ON liquidity_entries(account, position);
"""
_PAYMENTS_TABLE: Final = """
CREATE TABLE service_payments(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, account BLOB NOT NULL,
    service TEXT NOT NULL, token INTEGER NOT NULL, units INTEGER NOT NULL,
    position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX service_payments_of_account ON service_payments(account, position);
"""
_TICKETS_TABLE: Final = """
CREATE TABLE expired_tickets(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, fund INTEGER NOT NULL,
    shares INTEGER NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX expired_tickets_by_time ON expired_tickets(time_ms);
"""
_LOCKS_TABLE: Final = """
CREATE TABLE locks(
    lock BLOB NOT NULL, account BLOB NOT NULL, record BLOB NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE UNIQUE INDEX locks_by_id ON locks(lock, account);
CREATE INDEX locks_of_account ON locks(account, position);
"""
_PROVEN_TABLES: Final = """
CREATE TABLE proven_blocks(
    block INTEGER PRIMARY KEY, state TEXT NOT NULL, since INTEGER NOT NULL
) STRICT;
CREATE TABLE proven_orders(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, owner BLOB NOT NULL,
    account INTEGER NOT NULL, rank INTEGER NOT NULL, market TEXT NOT NULL, side INTEGER NOT NULL,
    price INTEGER NOT NULL, size INTEGER NOT NULL, until_s INTEGER NOT NULL,
    traded INTEGER NOT NULL, block INTEGER NOT NULL, void INTEGER NOT NULL, reason TEXT NOT NULL,
    ended INTEGER NOT NULL, position INTEGER PRIMARY KEY
) STRICT;
CREATE UNIQUE INDEX proven_orders_by_rank ON proven_orders(account, rank);
CREATE INDEX proven_orders_of_owner ON proven_orders(owner, position);
CREATE INDEX proven_orders_open ON proven_orders(owner, position) WHERE ended = 0;
CREATE TABLE proven_entries(
    height INTEGER NOT NULL, time_ms INTEGER NOT NULL, owner BLOB NOT NULL,
    account INTEGER NOT NULL, block INTEGER NOT NULL, event BLOB NOT NULL, rank INTEGER NOT NULL,
    lots INTEGER NOT NULL, market TEXT NOT NULL, trade INTEGER NOT NULL, voided INTEGER NOT NULL,
    position INTEGER PRIMARY KEY
) STRICT;
CREATE INDEX proven_entries_of_block ON proven_entries(block);
CREATE INDEX proven_entries_of_owner ON proven_entries(owner, position);
CREATE INDEX proven_entries_void ON proven_entries(owner, position) WHERE voided != 0;
CREATE INDEX proven_movements ON proven_entries(owner, position) WHERE lots = 0;
CREATE INDEX proven_fills ON proven_entries(owner, position) WHERE lots != 0;
CREATE INDEX proven_fills_of_order ON proven_entries(account, rank, position) WHERE lots != 0;
CREATE INDEX proven_trades ON proven_entries(market, trade) WHERE trade != 0;
"""
_TABLES: Final = (
    BLOCK_TABLES
    + PIN_TABLES
    + PIN_TOTALS
    + RELEASE_TABLE
    + _GIVEN_TABLE
    + _DETAILS_TABLES
    + _MARGIN_TABLES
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
    + _LIQUIDITY_TABLE
    + _PAYMENTS_TABLE
    + _TICKETS_TABLE
    + _LOCKS_TABLE
    + _PROVEN_TABLES
)


def _note_askers(connection: apsw.Connection) -> None:
    """It is known who had a withdrawal paid to somebody else."""
    connection.execute(_GIVEN_TABLE)


def _note_details(connection: apsw.Connection) -> None:
    """Orders and private trades say what was paid, and orders outside the books are kept, too."""
    connection.execute(_DETAILS_TABLES)


def _note_margin(connection: apsw.Connection) -> None:
    """The history of margin, funding and liquidations is kept."""
    connection.execute(_MARGIN_TABLES)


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


def _note_liquidity(connection: apsw.Connection) -> None:
    """The history of liquidity providers and sponsors is kept."""
    connection.execute(_LIQUIDITY_TABLE)


def _total_pins(connection: apsw.Connection) -> None:
    """A file is stored as quickly among any number of others."""
    connection.execute(PIN_TOTALS)


def _note_payments(connection: apsw.Connection) -> None:
    """The history of payments for services is kept."""
    connection.execute(_PAYMENTS_TABLE)


def _note_tickets(connection: apsw.Connection) -> None:
    """The expired tickets of funds' queues are kept."""
    connection.execute(_TICKETS_TABLE)


def _note_locks(connection: apsw.Connection) -> None:
    """The locks of cross-chain swaps are kept."""
    connection.execute(_LOCKS_TABLE)


def _note_proven(connection: apsw.Connection) -> None:
    """The orders, fills, movements and blocks of the proven ledger are kept."""
    connection.execute(_PROVEN_TABLES)


LAYOUT: Final = Layout(
    application=0x4F544931,  # "OTI1"
    tables=_TABLES,
    first=11,
    migrations=(
        Migration("0.2.0", name_release),
        Migration("0.2.0", _note_askers),
        Migration("0.2.0", _note_details),
        Migration("0.2.0", _note_margin),
        Migration("0.3.0", _index_claims),
        Migration("0.3.0", _index_activity),
        Migration("0.3.0", _note_liquidity),
        Migration("0.3.0", _total_pins),
        Migration("0.3.0", _note_payments),
        Migration("0.3.0", _note_tickets),
        Migration("0.3.0", _note_locks),
        Migration("0.3.0", _note_proven),
    ),
    readable=11,
)
