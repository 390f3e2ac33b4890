"""A history whose database is a server, which may be away, hang, or lose its newest rows."""

import time
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from threading import Thread
from typing import Any, Final, TypeVar

import structlog

from outcry.primitives.faults import Fault
from outcry.storage.faults import HistoryBehind, HistoryUnusable
from outcry.storage.history.database import NO_HEIGHT, HistoryDatabase, Values
from outcry.storage.history.postgresql.url import DatabaseUrl
from outcry.storage.history.store import TURN_POLL_S, History
from outcry.storage.tables import Table
from outcry.storage.view import IndexView

WAIT_S_MAX: Final = 30  # for the indexer, unless a running node sets less
REPLICA_POLL_S: Final = 0.025  # the pause after a step that has found no new height

log = structlog.get_logger(__name__)

T = TypeVar("T")


def connect(index_path: Path, tables: Sequence[Table[Any]], url: DatabaseUrl) -> HistoryDatabase:
    """Load the driver, and return the database at `url`. This waits for no server."""
    from outcry.storage.history.postgresql.database import PostgresHistory

    return PostgresHistory(index_path, tables, url)


class RemoteHistory(History):
    """The history in the database at `url`, which the node never prunes.

    Queries get `HistoryBehind` for every failure, because clients must not learn of the server.
    After one has failed, no other waits until the history has the height that it needed.
    """

    def __init__(
        self, chain: IndexView, network: bytes, tables: Sequence[Table[Any]], url: DatabaseUrl
    ) -> None:
        super().__init__(chain, network, partial(connect, chain.path, tables, url))
        self.url = url
        self.wait_s_max = WAIT_S_MAX
        self.height = self._missed = NO_HEIGHT - 1  # even without blocks, a step creates the tables
        self._failure: Fault | None = None

    def select(self, sql: str, values: Values, height: int | None = None) -> list[Any]:
        return self._use(height, lambda wanted: self.database.select(sql, values, wanted))

    def secure(self, height: int) -> None:
        self._use(height, self.database.flush)

    def _use(self, height: int | None, work: Callable[[int], T]) -> T:
        self._wait_for(wanted := self._wanted(height))
        try:
            return work(wanted)
        except HistoryUnusable as fault:
            log.warning("history_unusable", code=fault.code, reason=fault.sentence)
            self.height = min(self.height, wanted - 1)  # the next step finds out where it is
            self._missed, self._failure = wanted, fault
            raise self._behind(wanted) from fault

    def _wait_for(self, wanted: int) -> None:
        deadline = time.monotonic() + self.wait_s_max
        while self.height < wanted:
            if self._turn.acquire(blocking=False):
                Thread(target=self._step_for, args=(wanted,), name="indexer", daemon=True).start()
            if self.height < self._missed:
                raise self._behind(wanted) from self._failure
            if time.monotonic() > deadline:
                self._missed = wanted
            time.sleep(TURN_POLL_S)

    def _step_for(self, wanted: int) -> None:
        """Take a step in the turn of a query, whose own thread must not wait for the server."""
        try:
            self._step()
        except Fault as fault:
            self._missed, self._failure = wanted, fault
        finally:
            self._turn.release()

    def _step(self) -> None:
        before = self.height
        super()._step()
        self._failure = None
        if self.height == before:
            time.sleep(REPLICA_POLL_S)

    def _behind(self, wanted: int) -> HistoryBehind:
        if (failure := self._failure) is not None:
            return HistoryBehind(f"its database fails with {failure.code}")
        return HistoryBehind(f"its database has not reached height {wanted} yet")
