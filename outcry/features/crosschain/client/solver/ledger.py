"""A solver's answers, and how their swaps ended, in SQLite. A write is durable when it returns."""

from pathlib import Path
from typing import Any, Final, Literal, NamedTuple

import apsw
import msgspec

from outcry.features.crosschain.client.solver.faults import SolverLedgerUnusable
from outcry.features.crosschain.types.terms import LockTerms
from outcry.primitives.formats import WRITTEN_LATER

BUSY_MS_MAX: Final = 5_000  # while another program writes; longer: `SolverLedgerUnusable`
_VERSION: Final = 1
_SCHEMA: Final = (
    """CREATE TABLE IF NOT EXISTS answers (
        id BLOB PRIMARY KEY, state TEXT, trader BLOB, expires_ms INTEGER, terms BLOB,
        value REAL, cost REAL, is_returning INTEGER, profit REAL, is_unhedged INTEGER)""",
    "CREATE INDEX IF NOT EXISTS by_state ON answers (state, expires_ms)",
    "CREATE INDEX IF NOT EXISTS by_trader ON answers (trader)",
    f"PRAGMA user_version = {_VERSION}",
)

SwapEnd = Literal["completed", "abandoned", "missed", "expired"]
"""The payer took the lock, the owner got it back, a depositor took it without a confirmation and
perhaps without paying, or it was never opened."""


class AcceptedSwap(NamedTuple):
    """A swap with its `value`, the solver's `cost` and its expected `profit`, all in dollars."""

    id: bytes
    terms: LockTerms
    value: float
    cost: float
    is_returning: bool
    profit: float


class SolverTotals(NamedTuple):
    """Swaps that have ended, those of them that may lack their hedge, and the estimated profit."""

    completed: int
    abandoned: int
    unhedged: int
    profit_usd: float


class SolverLedger:
    """The file at `path`, or without one the memory. All methods raise `SolverLedgerUnusable`."""

    def __init__(self, path: Path | None) -> None:
        self._path = path
        try:
            self._database = apsw.Connection(str(path or ":memory:"))
            self._database.set_busy_timeout(BUSY_MS_MAX)
        except apsw.Error as error:
            raise SolverLedgerUnusable(f"{path}: {error}") from None
        if self._run("PRAGMA user_version")[0][0] > _VERSION:
            raise SolverLedgerUnusable(f"{path} {WRITTEN_LATER}")
        for statement in "PRAGMA journal_mode = WAL", "PRAGMA synchronous = FULL", *_SCHEMA:
            self._run(statement)

    def claim(self, lock_id: bytes, terms: LockTerms) -> bool:
        """Store a request as refused until `accept`; false if it was claimed before."""
        added = "(id, state, trader, expires_ms) VALUES (?, 'refused', ?, ?)"
        values = lock_id, terms.trader, terms.expires_ms
        return self._changes(f"INSERT OR IGNORE INTO answers {added}", *values)

    def accept(self, swap: AcceptedSwap) -> None:
        """Store a claimed request as an open swap."""
        fields = "state = 'open', terms = ?, value = ?, cost = ?, is_returning = ?, profit = ?"
        terms = msgspec.msgpack.encode(swap.terms)
        self._run(f"UPDATE answers SET {fields} WHERE id = ?", terms, *swap[2:], swap.id)

    def end(
        self, lock_id: bytes, state: SwapEnd, profit: float, *, is_unhedged: bool = False
    ) -> bool:
        """Store how an open swap has ended; false if that was stored before."""
        change = "SET state = ?, profit = ?, is_unhedged = ? WHERE id = ? AND state = 'open'"
        return self._changes(f"UPDATE answers {change}", state, profit, is_unhedged, lock_id)

    def hedged(self, lock_id: bytes, profit: float) -> None:
        """Store that a swap's hedge has traded."""
        self._run("UPDATE answers SET profit = ?, is_unhedged = 0 WHERE id = ?", profit, lock_id)

    def forget(self, before_ms: int) -> None:
        """Remove the requests without a lock that expired before this block time."""
        unopened = "state IN ('refused', 'expired') AND expires_ms < ?"
        self._run(f"DELETE FROM answers WHERE {unopened}", before_ms)

    def open_swaps(self) -> dict[bytes, AcceptedSwap]:
        """The accepted swaps that have not ended, by id."""
        fields = "id, terms, value, cost, is_returning, profit"
        return {
            key: AcceptedSwap(key, msgspec.msgpack.decode(terms, type=LockTerms), *rest)
            for key, terms, *rest in self._run(f"SELECT {fields} FROM answers WHERE state = 'open'")
        }

    def is_returning(self, trader: bytes) -> bool:
        """Whether a trader has completed more swaps than it has abandoned."""
        more = "total(state = 'completed') > total(state = 'abandoned')"
        return bool(self._run(f"SELECT {more} FROM answers WHERE trader = ?", trader)[0][0])

    def unpaid_costs(self, since_ms: int, *, is_returning: bool) -> list[float]:
        """The costs of the open and abandoned swaps of returning traders, or of new ones."""
        unpaid = "state IN ('open', 'abandoned') AND expires_ms > ? AND is_returning = ?"
        rows = self._run(f"SELECT cost FROM answers WHERE {unpaid}", since_ms, is_returning)
        return [cost for (cost,) in rows]

    def totals(self) -> SolverTotals:
        """The sums over all swaps that have ended."""
        [(*counts, profit)] = self._run(
            "SELECT total(state = 'completed'), total(state = 'abandoned'), "
            "total(is_unhedged), total(profit) FROM answers WHERE state != 'open'"
        )
        return SolverTotals._make([*map(int, counts), round(profit, 6)])

    def _changes(self, statement: str, *values: object) -> bool:
        before = self._database.total_changes()
        self._run(statement, *values)
        return self._database.total_changes() > before

    def _run(self, statement: str, *values: object) -> list[Any]:
        try:
            return self._database.execute(statement, values).fetchall()
        except apsw.Error as error:
            raise SolverLedgerUnusable(f"{self._path}: {error}") from None
