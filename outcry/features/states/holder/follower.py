"""A wallet's follower of a state, which can begin from a snapshot that it need not trust."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Final

from outcry.exchange.types.genesis import DEVELOPMENT_CHAINS
from outcry.features.states.holder.folder import StateFolder
from outcry.features.states.settlement.deployment import Progress
from outcry.features.states.settlement.faults import StateLogsIncomplete, StateSnapshotInvalid
from outcry.features.states.settlement.follower import StateFollower
from outcry.features.states.settlement.history import StateHistory
from outcry.features.states.settlement.snapshot import StateSnapshot
from outcry.features.states.settlement.snapshot_checks import check_complete, checked_snapshot
from outcry.features.states.settlement.state import StateContract
from outcry.settlement.faults import ChainContradiction
from outcry.settlement.reading import BlockId, read_block
from outcry.settlement.tables.fetching import FetchFailed, download, from_node

BEHIND_S_MAX: Final = 6 * 3_600  # a wallet that is further behind looks for a snapshot
OLD_SNAPSHOTS_MAX: Final = 3  # that it keeps while it looks for a newer one

SnapshotSource = Callable[[], bytes]
"""Returns a snapshot's file, or raises `FetchFailed`."""


def served_snapshot(url: str) -> bytes:
    """Download the snapshot of a node or a standalone operator. Errors: `FetchFailed`."""
    with suppress(FetchFailed):
        return download(f"{url.rstrip('/')}/v1/snapshot")
    return from_node(url, "proven", "snapshot")


class WalletFollower(StateFollower):
    """A follower with its files in `folder`, if there is one.

    If it is far behind at its first `sync`, it tries the `sources`, and notes why it has
    `refused` any. Without a valid snapshot it reads the logs.
    """

    def __init__(self, state: StateContract, folder: StateFolder | None) -> None:
        cache, snapshot = (folder.logs, folder.snapshot) if folder else (None, None)
        super().__init__(state, cache, snapshot=snapshot)
        self.sources: list[SnapshotSource] = []
        self.refused: list[str] = []

    def add_servers(self, urls: Iterable[str]) -> None:
        """Add nodes or standalone operators to the sources. Empty URLs are left out."""
        self.sources += [partial(served_snapshot, url) for url in urls if url]

    def sync(self, on_progress: Progress | None = None) -> StateHistory:
        if self.sources:
            self._try_sources(on_progress)
        self.sources.clear()
        try:
            return super().sync(on_progress)
        except StateLogsIncomplete:
            self._check_own_snapshot()
            raise

    def begin_from(self, content: bytes, on_progress: Progress | None = None) -> bool:
        """Check a snapshot and read the logs after it. Return False if more was read before.

        Errors: `StateSnapshotInvalid`, `ChainFault`; the follower stays as it was.
        """
        return self._adopt(StateSnapshot.decode(content, self._state.domain), on_progress)

    def _adopt(self, given: StateSnapshot, on_progress: Progress | None) -> bool:
        self._undo_forks(self._head())
        if given.last <= self._last_read:
            return False
        trial = WalletFollower(self._state, None)
        trial._cache = self._cache.with_suffix(".unchecked") if self._cache else None
        trial._resume(checked_snapshot(self._state, given, on_progress))
        try:
            StateFollower.sync(trial, on_progress)
            history = StateFollower.sync(trial)  # the first one's head may be old by now
        except StateLogsIncomplete:
            raise StateSnapshotInvalid("the snapshot does not fit the logs after it") from None
        check_complete(self._state, history)
        self._take_over(trial)
        return True

    def _try_sources(self, on_progress: Progress | None) -> None:
        self._undo_forks(head := self._head())
        if self._is_old(self._last_read, head):
            for given in self._candidates(head):
                with self._noting_refusal():
                    if self._adopt(given, on_progress):
                        return

    def _candidates(self, head: BlockId) -> Iterator[StateSnapshot]:
        """Yield each recent snapshot as it is fetched, and then the old ones, the newest first."""
        old: list[StateSnapshot] = []
        for source in self.sources:
            with suppress(FetchFailed), self._noting_refusal():
                given = StateSnapshot.decode(source(), self._state.domain)
                if not self._is_old(given.last, head):
                    yield given
                elif len(old) < OLD_SNAPSHOTS_MAX:
                    old.append(given)
        yield from sorted(old, key=lambda one: -one.last)

    def _is_old(self, height: int, head: BlockId) -> bool:
        if height < self._first:
            return True
        block = read_block(self._web3, hex(height)) if height < head.number else head
        return head.time_s - block.time_s > BEHIND_S_MAX

    @contextmanager
    def _noting_refusal(self) -> Iterator[None]:
        try:
            yield
        except (StateSnapshotInvalid, ChainContradiction) as fault:
            self.refused.append(f"{fault.told()[0]} ({fault.code})")

    def _take_over(self, trial: "WalletFollower") -> None:
        trial.base.old_slots = trial.history.old_slots = self.base.old_slots
        self._snapshot, self.history, self._tip = trial._snapshot, trial.history, trial._tip
        self._spans, self._finals = trial._spans, trial._finals
        self._trusted, self._checked = trial._trusted, trial._checked
        self._store_snapshot()
        if trial._cache:
            with suppress(OSError):
                trial._cache.unlink()

    def _check_own_snapshot(self) -> None:
        """Discard it if it has false logs of an earlier endpoint, which would fail every run."""
        if self._snapshot.head:
            try:
                checked_snapshot(self._state, self._snapshot)
            except StateSnapshotInvalid:
                self._forget_all()

    def _undo_forks(self, head: BlockId) -> None:
        is_shorter = self._snapshot.head and self._snapshot.head.number > head.number
        if is_shorter and self._state.chain.chain_id in DEVELOPMENT_CHAINS:
            self._forget_all()  # a new devnet has the same chain id and addresses
        super()._undo_forks(head)
