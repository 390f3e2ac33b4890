"""The file `catalog.db`: the beginnings of bundles, and a full-text index of listings.

Each row follows from its CID alone, so the file is right for any state, however old it is. Calls
block: make them in a thread.
"""

from collections.abc import Iterable
from pathlib import Path
from typing import Any, Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from outcry.features.marketplace.lib.bundles import document_cid, first_line, read_document
from outcry.features.marketplace.lib.faults import BundleUnreadable
from outcry.features.marketplace.service.faults import CatalogDamaged
from outcry.features.marketplace.service.words import match_all, tokenized
from outcry.features.marketplace.types.documents import ListingDocument
from outcry.primitives.runtime.closing import Closing
from outcry.storage import ReaderPool, Writer

CATALOG_NAME: Final = "catalog.db"
CATALOG_BYTES_MAX: Final = 2**40  # beyond what the state can name
READERS_MAX: Final = 4
QUERY_MS_MAX: Final = 2_000  # a slower search: E643
TITLES_ITEMS_MAX: Final = 10_000  # if more titles match, only the last stored count as better
LAYOUT: Final = 1  # a file with other tables or tokens is rebuilt

_TABLES: Final = """
CREATE TABLE heads(
    id INTEGER PRIMARY KEY AUTOINCREMENT, cid BLOB NOT NULL, size INTEGER NOT NULL, listing BLOB,
    data BLOB NOT NULL
) STRICT;
CREATE INDEX summaries ON heads(cid, size, listing);
CREATE VIRTUAL TABLE texts USING fts5(words, content='', contentless_delete=1, tokenize=ascii);
CREATE VIRTUAL TABLE titles USING fts5(words, content='', contentless_delete=1, tokenize=ascii);
"""
_INDEXES: Final = ("texts", "titles")
_TOKENIZE_QUERY: Final = 1  # SQLite's FTS5_TOKENIZE_QUERY
_PLACE: Final = "§"  # before a country, or alone for all; no word or term has this sign

Ids = NDArray[np.int64]


class Head(NamedTuple):
    """The beginning of a bundle of `size` bytes: all of a small one, otherwise its first line."""

    cid: bytes
    size: int
    data: bytes


class Summary(NamedTuple):
    """A stored head. If it begins with the document of a `listing`, that is the document's CID."""

    id: int
    size: int
    listing: bytes | None


class HeadStore(Closing):
    """The heads of bundles. Errors of all methods: `CatalogDamaged`, and those of storage."""

    def __init__(self, path: Path) -> None:
        self._writer = Writer(path, CatalogDamaged, CATALOG_BYTES_MAX, alone=False)
        try:
            with self._writer.transaction(is_flushed=False) as connection:
                if not connection.execute("SELECT count(*) FROM sqlite_schema").get:
                    connection.execute(f"{_TABLES} PRAGMA user_version = {LAYOUT}")
                if connection.pragma("user_version") != LAYOUT:
                    raise CatalogDamaged(path, "another release wrote it")
            self._readers = ReaderPool(path, CatalogDamaged, READERS_MAX, QUERY_MS_MAX)
        except BaseException:
            self._writer.abandon()
            raise

    def close(self) -> None:
        self._readers.close()
        self._writer.abandon()

    def summaries(self) -> dict[bytes, Summary]:
        """All that is stored, by CID."""
        with self._writer.reading() as connection:
            rows: Any = connection.execute("SELECT cid, id, size, listing FROM heads")
            return {cid: Summary(*fields) for cid, *fields in rows}

    def add(self, heads: Iterable[Head]) -> dict[bytes, Summary]:
        """Store new heads, and index those of listings."""
        added = {}
        with self._writer.transaction(is_flushed=False) as connection:
            for cid, size, data in heads:
                texts = _indexed(data)
                listing = document_cid(first_line(data)) if texts else None
                row = cid, size, listing, data
                connection.execute("INSERT INTO heads VALUES(NULL, ?, ?, ?, ?)", row)
                added[cid] = Summary(connection.last_insert_rowid(), size, listing)
                for index, text in texts.items():
                    entry = added[cid].id, text
                    connection.execute(f"INSERT INTO {index}(rowid, words) VALUES(?, ?)", entry)
        return added

    def remove(self, summaries: Iterable[Summary]) -> None:
        """Forget stored heads."""
        with self._writer.transaction(is_flushed=False) as connection:
            for summary in summaries:
                for table in ("heads", *(_INDEXES if summary.listing else ())):
                    connection.execute(f"DELETE FROM {table} WHERE rowid = ?", (summary.id,))

    def get(self, cid: bytes, size: int) -> bytes:
        """The head of a bundle; empty if it is not here, or if the bundle has another size."""
        with self._readers.reading() as connection:
            query = "SELECT data FROM heads WHERE cid = ? AND size = ?"
            return connection.execute(query, (cid, size)).get or b""

    def matching(self, words: str, country: str | None) -> Ids:
        """The listings' heads that have all these terms, and ship to a country."""
        parts = [self._match_all(words)] if words else []
        parts += [f'("{_PLACE}{country}" OR "{_PLACE}")'] if country else []
        return self._ids("texts(?)", " AND ".join(parts))

    def with_title(self, words: str) -> Ids:
        """The listings' heads that have all these terms in the title."""
        newest = f"(SELECT rowid FROM titles(?) ORDER BY rowid DESC LIMIT {TITLES_ITEMS_MAX})"
        return self._ids(newest, self._match_all(words))

    def _match_all(self, words: str) -> str:
        with self._readers.reading() as connection:
            porter = connection.fts5_tokenizer("porter", ["ascii"])
            return match_all(
                words,
                lambda word: porter(word.encode(), _TOKENIZE_QUERY, None, include_offsets=False),
            )

    def _ids(self, rows: str, query: str) -> Ids:
        """They come as one text, because a row for each would keep the interpreter busy."""
        with self._readers.reading() as connection:
            found = connection.execute(f"SELECT group_concat(rowid) FROM {rows}", (query,)).get
        return np.fromstring(found or "", np.int64, sep=",")


def _indexed(data: bytes) -> dict[str, str]:
    """The tokens for each index; none if a head is not that of a listing."""
    try:
        document = read_document(data, ListingDocument)
        first_line(data).decode()
    except (BundleUnreadable, UnicodeError):
        return {}
    countries = {one for option in document.shipping for one in option.countries or [""]} or {""}
    words = tokenized(" ".join([document.title, *document.tags, document.description]))
    places = " ".join(_PLACE + country for country in countries)
    return {"texts": f"{words} {places}", "titles": tokenized(document.title)}
