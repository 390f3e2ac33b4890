"""The base of all queries of the history."""

from collections.abc import Mapping, Sequence
from typing import Any

from outcry.storage._reading import Row, cursor
from outcry.storage.history._runs import DeferredIndex
from outcry.storage.history.database import HistoryDatabase
from outcry.storage.history.store import History


class HistoryReading:
    """Reads the history once it has all recorded blocks.

    Errors of every method: those of `storage._reading.Reading`, and of `History.current`.
    """

    history: History
    _queries: int

    def _rows(self, kind: type[Row], sql: str, *values: Any) -> list[Row]:
        return list(map(kind._make, self._select(sql, *values)))

    def _select(self, sql: str, *values: Any) -> list[Any]:
        return self._fetch(self.history.current(), sql, values)

    def _search(
        self,
        index: DeferredIndex,
        key: Sequence[object],
        columns: str,
        page: tuple[int, int | None],
        where: str = "true",
        *,
        height: int | None = None,
        **values: object,
    ) -> list[Any]:
        """Select a `page` (limit, position before) of the newest rows with this key.

        `values` are the named parameters of `where`. With `height`, later blocks may be missing.
        """
        database = self.history.current(height)
        values |= _named(key) | {"limit": page[0], "before": cursor(page[1])}
        return self._fetch(database, database.runs(index).search(columns, where), values)

    def _distinct_keys(self, index: DeferredIndex, prefix: Sequence[object]) -> set[int]:
        database = self.history.current()
        sql = database.runs(index).distinct(len(prefix))
        return {value for (value,) in self._fetch(database, sql, _named(prefix))}

    def _distinct(self, column: str, rows: str, *values: Any) -> set[int]:
        # Each step seeks the next value in an index, where DISTINCT would read every row.
        sql = f"""WITH RECURSIVE found(id) AS (
            VALUES(-1) UNION ALL SELECT (SELECT min({column}) FROM {rows} AND {column} > found.id)
            FROM found WHERE id IS NOT NULL) SELECT id FROM found WHERE id >= 0"""
        return {value for (value,) in self._select(sql, *values)}

    def _fetch(
        self, database: HistoryDatabase, sql: str, values: Sequence[Any] | Mapping[str, Any]
    ) -> list[Any]:
        self._queries += 1
        with database.readers.reading() as connection:
            return connection.execute(sql, values).fetchall()


def _named(key: Sequence[object]) -> dict[str, object]:
    return {f"key{number}": value for number, value in enumerate(key)}
