"""Follows the logs of one proven state, and checks them against the contracts' roots and counts.

    follower = StateFollower(state, cache=folder / "logs")
    history = follower.sync(on_progress)

A reader that needs no old blocks replaces old logs with a snapshot:

    follower = StateFollower(state, folder / "logs", snapshot=folder / "snapshot")
    follower.require_after(done)
    history = follower.sync()
    follower.prune(done)

The contracts do not count registered orders, so an endpoint can leave one out unnoticed.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Collection, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from time import monotonic

import msgspec

from outcry.features.states.settlement.deployment import Progress
from outcry.features.states.settlement.faults import StateLogsIncomplete
from outcry.features.states.settlement.history import EVENTS, LoggedBlock, StateHistory, expect
from outcry.features.states.settlement.messages import running_hash
from outcry.features.states.settlement.snapshot import PaidBlocks, StateSnapshot
from outcry.features.states.settlement.state import StateContract
from outcry.primitives.codec import UNDECODABLE
from outcry.primitives.runtime.durable import replace_file
from outcry.primitives.secp256k1 import checksum_address
from outcry.settlement.faults import ChainContradiction, ChainFault
from outcry.settlement.inbox import Confirmations
from outcry.settlement.reading import BlockId, Log, LogReader, read_block

ATTEMPTS_MAX = 4  # of one sync, while the chain moves under it; then E703
FAILED_CHECKS_MAX = 2  # in a row; after more, the logs before the snapshot are read again too
RECENT_BLOCKS = 64  # after reading more, the head is read again: endpoints forget older states
BLOCKS_PER_HEAD = 96  # likewise after checking so many blocks of the state
REPLAY_S_MAX = 5.0  # and after replaying logs for longer
QUIET_BLOCKS_MAX = 1_000  # so many without a log are saved as read
QUIET_PAGES = 32  # after so many without a log, the contracts are asked whether any is left
SNAPSHOT_DEPTH_BLOCKS = 96  # of the chain; after a deeper reorganisation all logs are read again
SNAPSHOT_LOG_BYTES = 256 << 10  # of the cache, about 4,000 slots; fewer are not worth a snapshot
SNAPSHOT_AGE_BLOCKS = 2_000  # unless they span so many blocks, which its readers would search


class _Span(msgspec.Struct, frozen=True):
    """The logs from block `first` to `last` on the chain of `head`. Before them, so many final
    blocks of the state were `checked`."""

    domain: str
    first: int
    last: int
    head: BlockId
    checked: int
    logs: list[Log]


class StateFollower:
    """A reader of one state's `history`, `confirmations` blocks behind the head, for one thread.

    With a `cache` file, a new follower goes on where the last one has ended. It can be deleted,
    as can the `snapshot` file, which `prune` writes.

    Unless it `reads_all` blocks, it skips a long stretch before the head in which the contracts'
    counts do not change. It then misses the registered orders and reverted blocks of that stretch.
    """

    def __init__(
        self,
        state: StateContract,
        cache: Path | None = None,
        confirmations: Confirmations = 0,
        snapshot: Path | None = None,
        *,
        reads_all: bool = False,
    ) -> None:
        self._state, self._cache, self._confirmations = state, cache, confirmations
        self._web3, self._first = state.chain.web3, state.chain.deployment.block
        contracts = state.chain.states, state.chain.blocks
        self._reader = LogReader(self._web3, [checksum_address(one.address) for one in contracts])
        self._snapshot_file, self._reads_all = snapshot, reads_all
        stored = StateSnapshot.read(snapshot, state.domain) if snapshot else None
        self._spans: list[_Span] = []  # after the snapshot
        self._finals: list[int] = []  # the count of final blocks after each applied span
        self._failures = 0  # of checks, in a row
        self._tip: _Span | None = None  # the last that was read, even if it is not worth saving
        self._trusted = self._checked = 0  # spans, final blocks
        self._topics: list[str | list[str]] = [[*EVENTS], f"0x{state.number:064x}"]
        self._peeked = 0  # the last block in which `has_new_logs` has found nothing
        self._resume(stored or self._empty_snapshot())

    def _resume(self, snapshot: StateSnapshot) -> None:
        self._snapshot: StateSnapshot = snapshot
        self.history: StateHistory = snapshot.resumed()
        self._load()

    @property
    def base(self) -> StateHistory:
        """The state in the snapshot; `history` has all later blocks. Do not change it."""
        return self._snapshot.history

    def sync(self, on_progress: Progress | None = None) -> StateHistory:
        """Read on, and return the checked history: the same object, unless logs were undone.

        Errors: `StateLogsIncomplete`, `StateNotFound`, any other `ChainFault`. After one, do not
        use the history until a repetition has succeeded.
        """
        for attempt in range(ATTEMPTS_MAX):
            head, known = self._head(), self.history.head
            if known.hash and (head == known or head.number < known.number):
                return self.history  # also if the endpoint lags
            self.history.head = BlockId(known.number, b"")
            self._undo_forks(head)
            is_long = head.number - self._last_read > RECENT_BLOCKS and attempt == 0
            for quiet_pages in self._read(head, on_progress):
                if is_long and quiet_pages == QUIET_PAGES and self._skip_to_head():
                    break
            if is_long or not self._is_canonical(head, head):
                continue
            with self._dropping_wrong_logs():
                began_s = monotonic()
                root = self._replay()
                if monotonic() - began_s > REPLAY_S_MAX and attempt < ATTEMPTS_MAX - 1:
                    continue
                self._check_state(head, root)
                self._check_final_blocks(head, on_progress)
            self._failures, self._trusted, self.history.head = 0, len(self._spans), head
            return self.history
        raise ChainContradiction("its newest blocks keep changing")

    def require_after(self, final: int) -> None:
        """Have `sync` read all logs again if the snapshot has more than so many final blocks."""
        if self.base.final > final:
            self._forget_all()

    def prune(self, final: int, accounts: Collection[int] = ()) -> None:
        """Move old logs into the snapshot, if that is due, but at most so many final blocks.

        The slots of these `accounts` are kept.
        """
        deepest = self.history.head.number - SNAPSHOT_DEPTH_BLOCKS
        deep = bisect_right(self._spans, deepest, key=lambda span: span.head.number)
        count = min(deep, self._trusted, bisect_right(self._finals, final))
        old = self._spans[:count]
        if not (self._snapshot_file and old):
            return
        is_recent = old[-1].last - self._snapshot.last < SNAPSHOT_AGE_BLOCKS
        if is_recent and sum(len(_line(span)) for span in old) < SNAPSHOT_LOG_BYTES:
            return
        logs = (log for span in old for log in span.logs)
        self._snapshot.advance(logs, old[-1].last, old[-1].head, accounts)
        del self._spans[:count], self._finals[:count]
        self._trusted -= count
        with suppress(ChainFault):  # then the next snapshot drops them
            paid = PaidBlocks(self.history.head.number, self._paid_blocks(self.base))
            self._snapshot.drop_paid(paid, deepest)
        self.history.prune(self.base.final, accounts)
        self.history.old_payouts = dict(self.base.old_payouts)
        self.history.ledger.accounts.pack()
        self._store_snapshot()

    def export(self) -> bytes:
        """A snapshot for others, of what `sync` has checked. Errors: `ChainFault`.

        It leaves out the newest logs, which a reorganisation could undo.
        """
        last = max(self._snapshot.last, self.history.head.number - SNAPSHOT_DEPTH_BLOCKS)
        snapshot = StateSnapshot(self._snapshot.resumed(), last)
        logs = (log for span in self._spans for log in span.logs if log.block <= last)
        snapshot.advance(logs, last, self.history.head)
        snapshot.history.old_slots = []
        recent = self.history.payouts  # their claims could be undone too
        for number in self._paid_blocks(snapshot.history).difference(recent):
            del snapshot.history.old_payouts[number]
        return snapshot.encode()

    def has_new_logs(self, height: int) -> bool:
        """Whether there are logs up to this height that `sync` has not read. Errors: `ChainFault`.

        This usually takes one request. Only `sync` notices omitted logs and reorganisations.
        """
        first = max(self._peeked, self.history.head.number) + 1
        if any(logs for _, logs in self._reader.spans(self._topics, first, height)):
            return True
        self._peeked = height
        return False

    def check_owner(self, account: int) -> None:
        """Compare an account's owner with the contract's: `sync` only counts them.

        Errors: `StateLogsIncomplete`, after which all logs are read again.
        """
        is_right = self._state.owner(account) == self.history.owners[account]
        if not is_right:
            self._forget_all()
        expect("owners", is_right)

    def _paid_blocks(self, history: StateHistory) -> frozenset[int]:
        unpaid = self._state.all_unpaid(history.old_payouts)
        return frozenset(number for number, indexes in unpaid.items() if not indexes)

    def _store_snapshot(self) -> None:
        if self._snapshot_file:
            with suppress(OSError):  # then the cache keeps its logs until the next snapshot
                self._snapshot.write(self._snapshot_file)
                self._rewrite_cache()

    @property
    def _last_read(self) -> int:
        return (self._tip or self._snapshot).last

    def _head(self) -> BlockId:
        if self._confirmations == "finalized":
            return read_block(self._web3, "finalized")
        head = read_block(self._web3)
        if not self._confirmations:
            return head
        return read_block(self._web3, hex(max(0, head.number - self._confirmations)))

    def _is_canonical(self, block: BlockId, head: BlockId) -> bool:
        return block.number <= head.number and read_block(self._web3, hex(block.number)) == block

    def _undo_forks(self, head: BlockId) -> None:
        def is_undone(span: _Span) -> bool:
            return not self._is_canonical(span.head, head)

        if self._tip and not is_undone(self._tip):
            return
        oldest = self._snapshot.head
        if oldest and oldest.number > head.number:  # a lagging endpoint must not cost the snapshot
            raise ChainContradiction(f"it lacks block {oldest.number}, which was read before")
        if oldest and not self._is_canonical(oldest, head):
            self._forget_all()
        else:
            self._keep(bisect_left(self._spans, True, key=is_undone))

    def _read(self, head: BlockId, on_progress: Progress | None) -> Iterator[int]:
        """Fetch the logs up to the head. After each page, yield how many in a row were empty."""
        first, quiet_pages = self._last_read + 1, 0
        for last, logs in self._reader.spans(self._topics, first, head.number):
            self._tip = self._span(last, head, logs)
            if logs or last - self._tip.first >= QUIET_BLOCKS_MAX:
                self._save(self._tip)
            if on_progress:
                on_progress(last - first + 1, head.number - first + 1)
            quiet_pages = 0 if logs else quiet_pages + 1
            yield quiet_pages

    def _skip_to_head(self) -> bool:
        """Count all further blocks as read, if the logs so far give what the contracts have."""
        if self._reads_all:
            return False
        with self._dropping_wrong_logs():
            root, head = self._replay(), self._head()
        if head.number <= self._last_read:
            return False
        try:
            self._check_state(head, root)
        except StateLogsIncomplete:
            return False
        self._tip = self._span(head.number, head, [])
        self._save(self._tip)
        return True

    @contextmanager
    def _dropping_wrong_logs(self) -> Iterator[None]:
        try:
            yield
        except StateLogsIncomplete:
            self._keep(self._trusted)
            self._trusted = 0  # if it fails again, all logs after the snapshot are read again
            self._failures += 1
            if self._failures > FAILED_CHECKS_MAX:
                self._start_over()  # the file stays, in case only the endpoint is wrong
            raise

    def _replay(self) -> int:
        """Apply the new logs, and return the ledger's root."""
        try:
            for span in self._spans[len(self._finals) :]:
                for log in span.logs:
                    self.history.apply(log)
                self._finals.append(self.history.final)
        except ChainContradiction:
            raise StateLogsIncomplete("a log of the state cannot be read") from None
        return self.history.ledger.root

    def _check_state(self, head: BlockId, root: int) -> None:
        state, history, standing = self._state, self.history, self._state.standing(head)
        expect("accounts", len(history.owners) == standing.accounts)
        expect("inbox entries", len(history.inbox) == standing.entries)
        expect("closings", history.is_closed == standing.is_closed)
        expect("tokens", history.token_ids == state.token_ids(head))
        expect("blocks", len(history.blocks) == state.last(head))
        expect("proofs", history.final == state.final(head))
        expect("balances", root == state.final_root(head))
        self._check_blocks(history.pending[-1:], head)

    def _check_final_blocks(self, head: BlockId, on_progress: Progress | None) -> None:
        """Their records never change, so a long check moves on to newer heads, and is saved."""
        first, final, newest = self._checked, self.history.final, head
        while self._checked < final:
            end = min(self._checked + BLOCKS_PER_HEAD, final)
            self._check_blocks(self.history.blocks[self._checked : end], newest)
            self._checked = end
            self._save(self._span(head.number, head, []))
            if end < final:
                newest = max(head, self._head(), key=lambda block: block.number)
                if on_progress:
                    on_progress(end - first, final - first)

    def _check_blocks(self, blocks: list[LoggedBlock], head: BlockId) -> None:
        records = self._state.block_records([logged.number for logged in blocks], head)
        for logged, record in zip(blocks, records, strict=True):
            block = logged.block
            expect("blocks", (block.root, block.time_s) == (record.root, record.time_s))
            expect("payouts", running_hash(logged.payouts) == record.payouts)

    def _keep(self, count: int) -> None:
        """Forget all but the first spans."""
        if count < len(self._spans):
            del self._spans[count:]
            self.history, self._finals = self._snapshot.resumed(), []
            self._rewrite_cache()
        self._tip = self._spans[-1] if self._spans else None
        self._checked = max(self._tip.checked if self._tip else 0, self.base.final)
        self._trusted = min(self._trusted, count)

    def _start_over(self) -> None:
        """Go on without the snapshot and the spans."""
        self._snapshot = self._empty_snapshot()
        self.history = self._snapshot.resumed()
        self._keep(0)

    def _forget_all(self) -> None:
        """Start over, and remove the snapshot's file."""
        self._start_over()
        if self._snapshot_file:
            with suppress(OSError):
                self._snapshot_file.unlink()

    def _empty_snapshot(self) -> StateSnapshot:
        return StateSnapshot(StateHistory(self._state.domain), self._first - 1)

    def _rewrite_cache(self) -> None:
        if self._cache:
            with suppress(OSError):
                replace_file(self._cache, b"".join(map(_line, self._spans)))

    @property
    def _next(self) -> tuple[str, int]:
        """The domain and the first block of the next span."""
        return hex(self._state.domain), (
            self._spans[-1] if self._spans else self._snapshot
        ).last + 1

    def _span(self, last: int, head: BlockId, logs: list[Log]) -> _Span:
        return _Span(*self._next, last, head, self._checked, logs)

    def _save(self, span: _Span) -> None:
        self._spans.append(span)
        if self._cache:
            with suppress(OSError):  # a full disk must not prevent an exit
                self._cache.parent.mkdir(parents=True, exist_ok=True)
                with self._cache.open("ab") as file:
                    file.write(_line(span))

    def _load(self) -> None:
        """Take the cache's spans that follow without a gap; a kill may have torn one."""
        if self._cache:
            with suppress(OSError), self._cache.open("rb") as file:
                for line in file:
                    with suppress(*UNDECODABLE):
                        span = msgspec.json.decode(line, type=_Span)
                        if (span.domain, span.first) == self._next:
                            self._spans.append(span)
        self._keep(len(self._spans))


def _line(span: _Span) -> bytes:
    return b"\n" + msgspec.json.encode(span)
