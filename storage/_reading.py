"""How the index is read: each query has a row limit and a deadline, and never blocks the writer."""

from typing import Any, Final, NamedTuple, TypeVar

from outcry.storage._database import Readers
from outcry.storage.faults import QueryInvalid

QUERY_ROWS_MAX: Final = 1_000  # a larger limit: QueryInvalid
QUERY_MS_MAX: Final = 2_000  # a query that takes longer: QueryTooSlow
QUERY_READERS: Final = 4  # queries that run at once; more wait
INTEGER_MAX: Final = 2**63 - 1

Row = TypeVar("Row", bound=NamedTuple)


class Reading:
    """The base class of all queries of the index.

    Errors of every method: `QueryInvalid`, `QueryTooSlow`, `QueriesBusy`, and the local faults of
    a damaged or unusable file.
    """

    def __init__(self, readers: Readers) -> None:
        self._readers = readers
        self._queries = 0

    def _one(self, kind: type[Row], sql: str, *values: Any) -> Row | None:
        self._queries += 1
        with self._readers.reading() as connection:
            row = connection.execute(sql, values).fetchone()
        return None if row is None else kind._make(row)

    def _many(self, kind: type[Row], sql: str, *values: Any) -> list[Row]:
        self._queries += 1
        with self._readers.reading() as connection:
            rows = connection.execute(sql, values).fetchall()
        return [kind._make(row) for row in rows]


def rows_at_most(limit: int) -> int:
    if not 1 <= limit <= QUERY_ROWS_MAX:
        raise QueryInvalid(f"the limit {limit} is out of range; choose 1 to {QUERY_ROWS_MAX}")
    return limit


def cursor(before: int | None) -> int:
    return INTEGER_MAX if before is None else integer(before)


def integer(value: int) -> int:
    if not 0 <= value <= INTEGER_MAX:
        raise QueryInvalid(f"{str(value)[:32]} is out of range; choose a number below 2^63")
    return value
