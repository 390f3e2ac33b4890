"""The tables of `index.db`. `storage._versions` says how to change them."""

from dataclasses import replace
from typing import Final

import apsw

from outcry.storage._chain import EARLIER_IDS_TABLE
from outcry.storage._holds import PIN_TABLES, PIN_TOTALS
from outcry.storage._versions import RELEASE_TABLE, Layout, Migration, name_release
from outcry.storage.blockstore import BLOCK_TABLES
from outcry.storage.segments.files import SEGMENT_TABLES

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
_TABLES: Final = (
    BLOCK_TABLES
    + PIN_TABLES
    + PIN_TOTALS
    + RELEASE_TABLE
    + _GIVEN_TABLE
    + SEGMENT_TABLES
    + EARLIER_IDS_TABLE
    + """
CREATE TABLE network(id BLOB NOT NULL) STRICT;
CREATE TABLE marks(name TEXT PRIMARY KEY, value BLOB NOT NULL) STRICT, WITHOUT ROWID;

CREATE TABLE heights(
    height INTEGER PRIMARY KEY, block BLOB NOT NULL UNIQUE, batch BLOB NOT NULL,
    time_ms INTEGER NOT NULL, root BLOB NOT NULL
) STRICT;
CREATE INDEX heights_of_batch ON heights(batch);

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
)


def is_split(connection: apsw.Connection) -> bool:
    """Whether an index has its chain in segments, and its history in another database."""
    return bool(connection.execute("SELECT 1 FROM sqlite_schema WHERE name = 'segments'").get)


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


def _total_pins(connection: apsw.Connection) -> None:
    """A file is stored as quickly among any number of others."""
    connection.execute(PIN_TOTALS)


PRUNABLE: Final = 19  # the oldest layout that has all core tables that pruning uses
SPLIT: Final = Migration("0.4.0", None)  # `storage._splitting` makes this step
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
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        Migration("0.3.0", _total_pins),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        Migration("0.3.0", None),
        SPLIT,
    ),
    readable=11,
)
PRUNABLE_LAYOUT: Final = replace(LAYOUT, migrations=LAYOUT.migrations[: PRUNABLE - LAYOUT.first])
