"""The vault's inbox from any entry on, verified against the contract. Synchronous, for threads.

Every view is pinned to one block hash, at which the contract gives its count and running hash.
Logs are read only for the entries that are asked for. These must lead from one running hash of the
contract to another, so logs that an endpoint leaves out, invents, or mixes from two forks are
noticed. Earlier entries are neither read nor kept.

When nothing happened, a refresh is one `eth_getBlockByNumber`; when there is a new block without
entries, one `eth_call` more. A ledger that is `thrifty` asks less often: see `evm.polling`.
"""

import threading
import time
from collections import deque
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from typing import Literal

import msgspec
import structlog
from web3 import Web3

from outcry.evm.polling import ConfirmationSchedule
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX, EMPTY_ACCUMULATOR, entry_accumulator
from outcry.settlement._entry_search import EntrySearch, SearchHint
from outcry.settlement._posted import COMMITTED, read_posted
from outcry.settlement.faults import ChainBehind, ChainContradiction
from outcry.settlement.reading import BlockId, Event, Log, LogReader, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP, VaultRollup

log = structlog.get_logger(__name__)

SPANS_PER_CALL_MAX = 64  # a longer history takes several calls: ChainBehind
SCAN_S_MAX = 10.0  # so does a slower scan
ENTRIES_VIEW_MAX = 1_000  # per answer; the rest waits for the next call
_KINDS = range(5)  # the vault knows no others

Confirmations = int | Literal["finalized"]
VAULT_HEAD = "head()(uint256,bytes32,uint256)"
ACCUMULATOR_AT = "accumulator_at(uint256)(bytes32)"  # it never changes again
ENTRY = Event("Entry(uint256 indexed,uint256,address indexed,uint256,uint256,bytes32,bytes)")


class ChainEntry(msgspec.Struct, frozen=True):
    """Entry number `index` (from 0); `accumulator` is the running hash that includes it.

    Of kind 0 (a deposit) or what `account` asks for: 1 (withdraw), 2 (cancel), 3 (close), or
    4 (`actions`, as in an envelope).
    """

    index: int
    kind: int
    account: bytes
    token: int
    units: int
    accumulator: bytes
    actions: bytes = b""


class ChainView(msgspec.Struct, frozen=True):
    """The vault's state at one EVM block.

    It held `count` entries, of which some are here, and rollup blocks up to number `rollup`.
    """

    number: int
    hash: bytes
    count: int
    accumulator: bytes
    entries: list[ChainEntry]
    rollup: int = 0


_UNREAD = ChainView(-1, b"", 0, EMPTY_ACCUMULATOR, [])


class InboxLedger:
    """The inbox of one vault up to the newest block that is deep enough."""

    def __init__(
        self,
        web3: Web3,
        vault: str,
        first_block: int,
        confirmations: Confirmations,
        *,
        is_thrifty: bool = False,
        hint_file: Path | None = None,
    ) -> None:
        self._web3 = web3
        self._vault = vault
        self._first_block = first_block
        self._confirmations = confirmations
        self._lock = threading.Lock()
        self._logs = LogReader(web3, vault)
        self._pace = ConfirmationSchedule() if is_thrifty else None
        self._newest: tuple[int, bytes, int] | None = None
        self._has_past = True  # the endpoint knows the state of blocks that are deep enough
        self._head: BlockId | None = None
        self._pinned: BlockId | None = None
        self._confirmed = _UNREAD
        self._window = _EntryWindow(web3, vault, first_block, SearchHint(hint_file))
        self._window_lock = threading.Lock()  # a view without entries does not wait for it
        self.refreshes = 0

    @property
    def count(self) -> int:
        """The entries that are deep enough."""
        return self._confirmed.count

    @property
    def resets(self) -> int:
        """How often a reorganisation has taken entries back."""
        return self._window.resets

    @property
    def head_number(self) -> int | None:
        """The newest block seen, None before the first refresh."""
        return self._head.number if self._head else None

    @property
    def rollups(self) -> tuple[int, int]:
        """The newest rollup block that was seen, and the newest that is deep enough."""
        deep = self._confirmed.rollup
        return (self._newest[2] if self._newest else deep), deep

    @property
    def pause_s(self) -> float:
        """When it is worth to look again, for who is thrifty."""
        return self._pace.pause_s(time.monotonic()) if self._pace else 0.0

    def head(self) -> BlockId:
        """The chain's newest block; one call."""
        return read_block(self._web3)

    def _below(self, head: BlockId) -> BlockId:
        if self._confirmations == "finalized":
            return read_block(self._web3, "finalized")
        number = max(0, head.number - self._confirmations)
        return head if number == head.number else read_block(self._web3, hex(number))

    def view(self, from_index: int, limit: int, consumed: bytes | None = None) -> ChainView:
        """Entries `from_index`, ... (at most `limit`) at the newest block deep enough.

        See `Chain.entries_view` for `consumed`.
        Errors: `ChainBehind`, `ChainContradiction`, and what the endpoints raise.
        """
        if from_index < 0 or limit < 0:
            raise ValueError("an index or a limit is below zero")
        with self._lock:
            self._refresh()
        if not limit:
            return self._confirmed
        wanted = range(from_index, from_index + min(limit, ENTRIES_VIEW_MAX))
        try:
            with self._window_lock:
                return self._window.read(self._confirmed, wanted, consumed)
        except ChainContradiction:
            with self._lock:
                self._pinned = None  # the count may be what was wrong
            raise

    # refreshing

    def _refresh(self) -> None:
        self.refreshes += 1
        if self._pinned is not None and not self._is_look_due():
            return
        head, pinned = read_block(self._web3), self._pinned
        if pinned is None or head != self._head:
            pinned = self._below(head)
            if pinned != self._pinned:
                count, running, rollup = self._contract_head(pinned, head)
                self._confirmed = ChainView(pinned.number, pinned.hash, count, running, [], rollup)
            self._head, self._pinned = head, pinned
        if self._pace:
            is_young = pinned.number <= 0  # the first block may say any time
            lag_s = 0 if is_young else head.time_s - pinned.time_s
            self._pace.looked(time.monotonic(), lag_s, self.count, self._confirmed.rollup)

    def _is_look_due(self) -> bool:
        """Ask one cheap question before all others, if questions are to be few."""
        if self._pace is None:
            return True
        newest = view(self._web3, self._vault, VAULT_HEAD)
        if newest != self._newest:
            self._newest = newest
            self._pace.observe(time.monotonic(), newest[0], newest[2])
        return self._pace.is_look_due(time.monotonic())

    def _contract_head(self, pinned: BlockId, head: BlockId) -> tuple[int, bytes, int]:
        """Entries, their running hash, and the last rollup block, as of `pinned`."""
        if pinned.number < self._first_block:
            return 0, EMPTY_ACCUMULATOR, 0  # deep enough is still before the vault was made
        if self._has_past or pinned == head:
            try:
                count, accumulator, rollup = view(
                    self._web3, self._vault, VAULT_HEAD, at=pinned.exactly
                )
            except ChainContradiction:
                if pinned == head:
                    raise
            else:
                return count, accumulator, rollup
        found = self._less_the_newest(pinned, head)
        if self._has_past:
            self._has_past = False
            log.info("state_not_kept", block=pinned.number, newest=head.number)
        return found

    def _less_the_newest(self, pinned: BlockId, head: BlockId) -> tuple[int, bytes, int]:
        """The same, by what the vault has now and what its logs tell since: full nodes keep the
        state of 128 blocks, and on some chains many more pass before one is final.

        If an entry's log is left out, the count is too high. That entry still gets into no view,
        because it is not in the logs up to `pinned`.
        """
        count, _, _ = view(self._web3, self._vault, VAULT_HEAD, at=head.exactly)
        rollup, *_, rollup_s = view(self._web3, self._vault, LAST_ROLLUP, at=head.exactly)
        is_explained = rollup_s <= pinned.time_s
        topics = [[ENTRY.topic, COMMITTED.topic]]
        for _, logs in self._logs.spans(topics, pinned.number + 1, head.number):
            for item in logs:
                if item.topics[:1] == [ENTRY.topic]:
                    count = min(count, read_entry(item).index)
                else:
                    rollup, is_explained = min(rollup, read_posted(item).number - 1), True
        if not is_explained:
            raise ChainContradiction(f"rollup block {rollup} is missing in the logs")
        accumulator = view(self._web3, self._vault, ACCUMULATOR_AT, count, at=head.exactly)
        return count, accumulator, rollup


class _EntryWindow:
    """The verified entries from the first that was last asked for: one view and a page at most."""

    def __init__(self, web3: Web3, vault: str, first_block: int, hint: SearchHint) -> None:
        self._web3, self._vault, self._first_block, self._hint = web3, vault, first_block, hint
        self._logs = LogReader(web3, vault)
        self._confirmed = _UNREAD
        self._start, self._start_accumulator = 0, EMPTY_ACCUMULATOR
        self._entries: deque[tuple[ChainEntry, int]] = deque()  # each with its block
        self._next_block: int | None = None  # where further entries begin, if that is known
        self._search: EntrySearch | None = None
        self._settled = b"", 0  # a confirmed block's hash, and `_settled_count` at that time
        self.resets = 0

    @property
    def _end(self) -> int:
        return self._start + len(self._entries)

    def read(self, confirmed: ChainView, wanted: range, consumed: bytes | None) -> ChainView:
        """Add the `wanted` entries to a view. Errors: those of `InboxLedger.view`."""
        self._follow(confirmed)
        confirmed = self._confirmed
        if wanted.start > confirmed.count:
            return confirmed
        self._move_to(wanted.start)
        if consumed is not None:
            self._check_consumed(consumed)
        if self._end < (end := min(wanted.stop, confirmed.count)):
            is_searching = consumed is not None and self._next_block is None
            if is_searching and wanted.start < self._settled_count():
                return confirmed
            self._fill(end)
        if self._end == confirmed.count:
            self._next_block, self._search = max(self._first_block, confirmed.number + 1), None
        if block := self._entries[0][1] if self._entries else self._next_block:
            self._hint.note(block, time.monotonic())
        entries = [entry for entry, _ in islice(self._entries, len(wanted))]
        return msgspec.structs.replace(confirmed, entries=entries)

    def _follow(self, new: ChainView) -> None:
        """Take over the vault's state, and forget the entries if it does not continue them."""
        old, end = self._confirmed, self._end
        if (new.count, new.accumulator) != (old.count, old.accumulator):
            is_older = new.number < old.number
            if is_older and new.count < end and self._known_at(new.count) == new.accumulator:
                return  # the endpoint that was asked now is behind the one before
            if new.count < end or self._in_vault_at(end, new) != self._known_at(end):
                if not is_older or new.count >= self._start:  # otherwise it may only be behind
                    log.warning("entries_reset", count=end, block=old.number)
                    self.resets += 1
                self._begin(0, EMPTY_ACCUMULATOR)
            elif new.number <= old.number:
                self._next_block = self._search = None  # blocks that were read have been replaced
        self._confirmed = new

    def _move_to(self, index: int) -> None:
        if not self._start <= index <= self._end:
            self._begin(index, self._in_vault_at(index, self._confirmed))
        while self._start < index:
            entry, _ = self._entries.popleft()
            self._start, self._start_accumulator = entry.index + 1, entry.accumulator

    def _begin(self, index: int, accumulator: bytes) -> None:
        self._start, self._start_accumulator = index, accumulator
        self._entries.clear()
        self._next_block = self._search = None

    def _check_consumed(self, accumulator: bytes) -> None:
        if accumulator != self._start_accumulator:
            count = self._start
            self._begin(0, EMPTY_ACCUMULATOR)  # so that the vault is asked again
            raise ChainContradiction(
                f"the vault's first {count} entries are not those that the exchange has consumed"
            )

    def _fill(self, end: int) -> None:
        """Read the entries below index `end`. Errors: `ChainBehind`, `ChainContradiction`."""
        deadline = time.monotonic() + SCAN_S_MAX
        try:
            for spans, block in enumerate(self._read_pages(), 1):
                if self._end >= end:
                    return
                if spans >= SPANS_PER_CALL_MAX or time.monotonic() > deadline:
                    raise ChainBehind(block, self._confirmed.number)
        except ChainContradiction:
            self._next_block = self._search = None  # verified entries stay
            if not self._entries:
                self._begin(0, EMPTY_ACCUMULATOR)
            raise

    def _read_pages(self) -> Iterator[int]:
        """Find the next entry and read on from there; yield the block that each page reaches."""
        last, count = self._confirmed.number, self._confirmed.count
        while self._next_block is None:
            blocks = range(self._first_block, last + 1)
            self._search = self._search or EntrySearch(
                self._logs, ENTRY, self._end, blocks, self._hint.block, self._count_at
            )
            self._next_block = self._search.step()
            yield self._search.position
        for block, logs in self._logs.news(
            [ENTRY.topic],
            self._next_block,
            last,
            (count,),
            read_counters=lambda: (self._end,),
            counters_at=lambda block: (self._count_at(int(block, 16)),),
        ):
            self._append(logs)
            self._next_block = block + 1
            yield block
        raise ChainContradiction(f"{self._end} in the logs, {count} in the vault")

    def _append(self, logs: list[Log]) -> None:
        """Keep the new entries of a page, if the vault confirms their running hash."""
        end = self._end
        accumulator = self._entries[-1][0].accumulator if self._entries else self._start_accumulator
        found = [(entry, item.block) for item in logs if (entry := read_entry(item)).index >= end]
        for entry, _ in found:
            check_follows(entry, end, accumulator)
            end, accumulator = end + 1, entry.accumulator
        if end > self._confirmed.count:
            raise ChainContradiction(f"{end} in the logs, {self._confirmed.count} in the vault")
        if found and accumulator != self._in_vault_at(end, self._confirmed):
            raise ChainContradiction("the entries in the logs differ from those in the vault")
        self._entries.extend(found)

    def _known_at(self, count: int) -> bytes | None:
        """The running hash after `count` entries, if the window has it."""
        if self._start < count <= self._end:
            return self._entries[count - self._start - 1][0].accumulator
        return self._start_accumulator if count == self._start else None

    def _in_vault_at(self, count: int, confirmed: ChainView) -> bytes:
        """The vault's running hash after `count` entries, which its newest state still has."""
        if count == confirmed.count:
            return confirmed.accumulator
        if count == 0:
            return EMPTY_ACCUMULATOR
        return bytes(view(self._web3, self._vault, ACCUMULATOR_AT, count))

    def _count_at(self, block: int) -> int:
        return int(view(self._web3, self._vault, VAULT_HEAD, at=hex(block))[0])

    def _settled_count(self) -> int:
        """How many entries the vault's last rollup block has consumed."""
        if self._settled[0] != self._confirmed.hash:
            last = VaultRollup(*view(self._web3, self._vault, LAST_ROLLUP))
            self._settled = self._confirmed.hash, last.entries
        return self._settled[1]


def check_follows(entry: ChainEntry, index: int, accumulator: bytes) -> None:
    """Raise `ChainContradiction` unless the entry has this index and extends `accumulator`."""
    if entry.index != index:
        raise ChainContradiction(f"entry {entry.index} where {index} was expected")
    expected = entry_accumulator(
        accumulator, index, entry.kind, entry.account, entry.token, entry.units, entry.actions
    )
    if entry.accumulator != expected:
        raise ChainContradiction(f"the running hash of entry {index} is wrong")


def read_entry(item: Log) -> ChainEntry:
    """The entry that a log tells of. Errors: `ChainContradiction`."""
    if item.topics[:1] != [ENTRY.topic]:
        raise ChainContradiction("a log is not an entry of the inbox")
    index, kind, account, token, units, accumulator, actions = ENTRY.read(item)
    is_too_long = len(actions) > ACTIONS_BYTES_MAX
    if kind not in _KINDS or max(token, units) > AMOUNT_MAX or is_too_long:
        raise ChainContradiction(
            f"there is an entry of kind {kind} and {units} units of token {token}"
        )
    return ChainEntry(index, kind, bytes.fromhex(account[2:]), token, units, accumulator, actions)
