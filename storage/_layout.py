"""The tables of `index.db`. `storage._versions` says how to change them."""

from typing import Final

from outcry.storage._chain import EARLIER_IDS_TABLE
from outcry.storage._holds import PIN_TABLES, PIN_TOTALS
from outcry.storage._versions import RELEASE_TABLE, Layout
from outcry.storage.blockstore import BLOCK_TABLES
from outcry.storage.segments.files import SEGMENT_TABLES

_GIVEN_TABLE: Final = """
CREATE TABLE given(
    asker BLOB NOT NULL, rollup INTEGER NOT NULL, leaf INTEGER NOT NULL,
    PRIMARY KEY(asker, rollup, leaf)
) STRICT, WITHOUT ROWID;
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


LAYOUT: Final = Layout(
    application=0x4F544931,  # "OTI1"
    tables=_TABLES,
    first=24,
    first_release="0.4.0",
    migrations=(),
    readable=24,
)
