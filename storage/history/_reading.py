"""The base of all queries of the history."""

from collections.abc import Sequence
from typing import Any

from outcry.storage._reading import Row, cursor
from outcry.storage.history._runs import DeferredIndex
from outcry.storage.history.database import Values, distinct_ids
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
        return self._fetch(sql, values)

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
        values |= _named(key) | {"limit": page[0], "before": cursor(page[1])}
        return self._fetch(self.history.database.search(index, columns, where), values, height)

    def _distinct_keys(self, index: DeferredIndex, prefix: Sequence[object]) -> set[int]:
        sql = self.history.database.distinct(index, len(prefix))
        return {value for (value,) in self._fetch(sql, _named(prefix))}

    def _distinct(self, column: str, rows: str, *values: Any) -> set[int]:
        return {value for (value,) in self._select(distinct_ids(column, rows), *values)}

    def _fetch(self, sql: str, values: Values, height: int | None = None) -> list[Any]:
        self._queries += 1
        return self.history.select(sql, values, height)


def _named(key: Sequence[object]) -> dict[str, object]:
    return {f"key{number}": value for number, value in enumerate(key)}
