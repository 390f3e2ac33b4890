"""The vault's inbox as one endpoint-independent, verified history. Synchronous, for threads.

Every view is pinned to one block hash: the contract's count and running hash at that block
must equal those recomputed from the logs. So logs that an endpoint leaves out, invents, or
mixes from two forks are noticed, whatever it does. What was verified stays: only a
reorganisation takes it back.

When nothing happened, a refresh is one `eth_getBlockByNumber`; when there is a new block without
entries, one `eth_call` more. A ledger that is `thrifty` asks less often: see `evm.polling`.
"""

import threading
import time
from bisect import bisect_right
from itertools import islice
from typing import Literal

import msgspec
import structlog
from web3 import Web3

from outcry.evm.polling import ConfirmationSchedule
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.evm.anchors import ACTIONS_BYTES_MAX, EMPTY_ACCUMULATOR, entry_accumulator
from outcry.settlement._posted import COMMITTED, read_posted
from outcry.settlement.faults import ChainBehind, ChainContradiction
from outcry.settlement.reading import BlockId, Event, Log, LogReader, read_block, view
from outcry.settlement.rollups import LAST_ROLLUP

log = structlog.get_logger(__name__)

SPANS_PER_CALL_MAX = 64  # a longer history takes several calls: ChainBehind
SCAN_S_MAX = 10.0  # so does a slower scan
ENTRIES_CACHED_MAX = 16_384  # older ones are read from the chain again
ENTRIES_VIEW_MAX = 1_000  # per answer; the rest waits for the next call
MARK_EVERY_ENTRIES = 64
MARK_EVERY_BLOCKS = 32  # so one call gets from a mark to its entries, even block by block
MARKS_MAX = 65_536  # beyond, every second one of the older half is dropped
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
        self._head: BlockId | None
        self._pinned: BlockId
        self._scanned: int
        self._count: int
        self._rollup: int
        self._accumulator: bytes
        self._cached: list[ChainEntry]
        self._marks: list[tuple[int, int]]  # (index, its block), ascending
        self.refreshes = 0
        self.resets = 0
        self._forget()

    @property
    def count(self) -> int:
        """Entries read so far."""
        return self._count

    @property
    def head_number(self) -> int | None:
        """The newest block seen, None before the first refresh."""
        return self._head.number if self._head else None

    @property
    def rollups(self) -> tuple[int, int]:
        """The newest rollup block that was seen, and the newest that is deep enough."""
        return (self._newest[2] if self._newest else self._rollup), self._rollup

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

    def view(self, from_index: int, limit: int) -> ChainView:
        """Entries `from_index`, ... (at most `limit`) at the newest block deep enough.

        Errors: `ChainBehind`, `ChainContradiction`, and what the endpoints raise.
        """
        if from_index < 0 or limit < 0:
            raise ValueError("an index or a limit is below zero")
        limit = min(limit, ENTRIES_VIEW_MAX)
        with self._lock:
            self._refresh()
            if from_index >= self._cached_from:
                start = from_index - self._cached_from
                entries = self._cached[start : start + limit]
            else:
                entries = self._read_again(from_index, limit) if limit else []
            pinned = self._pinned
            seen = pinned.number, pinned.hash, self._count, self._accumulator
            return ChainView(*seen, entries, self._rollup)

    # refreshing

    def _refresh(self) -> None:
        self.refreshes += 1
        if self._head is not None and not self._is_look_due():
            return
        head = read_block(self._web3)
        if head != self._head:
            pinned = self._below(head)
            if pinned != self._pinned:
                self._advance(pinned, head)
            self._head = head
        if self._pace:
            is_young = self._pinned.number <= 0  # the first block may say any time
            lag_s = 0 if is_young else head.time_s - self._pinned.time_s
            self._pace.looked(time.monotonic(), lag_s, self._count, self._rollup)

    def _is_look_due(self) -> bool:
        """Ask one cheap question before all others, if questions are to be few."""
        if self._pace is None:
            return True
        newest = view(self._web3, self._vault, VAULT_HEAD)
        if newest != self._newest:
            self._newest = newest
            self._pace.observe(time.monotonic(), newest[0], newest[2])
        return self._pace.is_look_due(time.monotonic())

    def _advance(self, pinned: BlockId, head: BlockId) -> None:
        count, accumulator, rollup = self._contract_head(pinned, head)
        if (count, accumulator) != (self._count, self._accumulator):
            if pinned.number < self._pinned.number and self._knows(count, accumulator):
                return  # the endpoint that was asked now is behind the one before
            if count <= self._count:
                self._reset()  # a reorganisation took entries back
            elif pinned.number <= self._scanned:
                self._go_back()
            self._scan(pinned.number, count)
            if (count, accumulator) != (self._count, self._accumulator):
                found = self._count
                self._go_back()
                raise ChainContradiction(f"{found} in the logs, {count} in the vault")
        self._scanned = pinned.number
        self._pinned, self._rollup = pinned, rollup

    def _knows(self, count: int, accumulator: bytes) -> bool:
        """Whether the vault had this running hash after so many of the entries read here."""
        place = count - 1 - self._cached_from
        if place < 0:
            return count == 0
        return place < len(self._cached) and self._cached[place].accumulator == accumulator

    def _go_back(self) -> None:
        """Some logs were left out: read again what came after the last entry that is right."""
        known = view(self._web3, self._vault, ACCUMULATOR_AT, self._count)
        if known != self._accumulator:
            self._reset()
        else:
            self._scanned = self._last_block - 1

    def _reset(self) -> None:
        log.warning("entries_reset", count=self._count, scanned=self._scanned)
        self.resets += 1
        self._forget()

    def _forget(self) -> None:
        self._head = None
        self._pinned = BlockId(-1, b"")
        self._scanned = self._first_block - 1
        self._last_block = self._first_block  # of the newest entry
        self._count = self._rollup = 0
        self._accumulator = EMPTY_ACCUMULATOR
        self._cached = []
        self._cached_from = 0
        self._marks = []

    def _scan(self, last: int, count: int) -> None:
        """Read on up to `count` entries, which the vault has in block `last`; fewer may be found.

        Errors: `ChainBehind`, `ChainContradiction`.
        """
        spans, deadline = 0, time.monotonic() + SCAN_S_MAX
        for end, logs in self._logs.news(
            [ENTRY.topic],
            self._scanned + 1,
            last,
            (count,),
            read_counters=lambda: (self._count,),
            counters_at=lambda block: view(self._web3, self._vault, VAULT_HEAD, at=block)[:1],
        ):
            for item in logs:
                entry = read_entry(item)
                if entry.index < self._count:
                    continue  # it stands in a block that was read before
                try:
                    check_follows(entry, self._count, self._accumulator)
                except ChainContradiction:
                    self._go_back()
                    raise
                self._append(entry, item.block)
            self._scanned = end
            spans += 1
            if self._count < count and (spans >= SPANS_PER_CALL_MAX or time.monotonic() > deadline):
                raise ChainBehind(self._scanned, last)

    def _append(self, entry: ChainEntry, block: int) -> None:
        index, marked = self._marks[-1] if self._marks else (-MARK_EVERY_ENTRIES, block)
        if entry.index >= index + MARK_EVERY_ENTRIES or block >= marked + MARK_EVERY_BLOCKS:
            self._marks.append((entry.index, block))
            if len(self._marks) > MARKS_MAX:
                del self._marks[1 : MARKS_MAX // 2 : 2]
        self._cached.append(entry)
        self._last_block = block
        self._count += 1
        self._accumulator = entry.accumulator
        if len(self._cached) > ENTRIES_CACHED_MAX + ENTRIES_VIEW_MAX:
            # In large steps, because each one copies the list.
            del self._cached[:ENTRIES_VIEW_MAX]
            self._cached_from += ENTRIES_VIEW_MAX

    def _read_again(self, from_index: int, limit: int) -> list[ChainEntry]:
        place = bisect_right(self._marks, from_index, key=lambda mark: mark[0]) - 1
        wanted = range(from_index, min(from_index + limit, self._count))
        found: list[ChainEntry] = []
        spans = self._logs.spans([ENTRY.topic], self._marks[place][1], self._pinned.number)
        for _, logs in islice(spans, SPANS_PER_CALL_MAX):
            for entry in map(read_entry, logs):
                if entry.index in wanted:
                    if found:
                        check_follows(entry, found[-1].index + 1, found[-1].accumulator)
                    found.append(entry)
            if len(found) == len(wanted):
                break
        if not found or found[0].index != from_index:
            raise ChainContradiction(f"entry {from_index} is not in the logs")
        known = view(self._web3, self._vault, ACCUMULATOR_AT, found[-1].index + 1)
        if known != found[-1].accumulator:
            raise ChainContradiction("old entries in the logs differ from those in the vault")
        return found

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

        A log that is left out shows: entries up to `pinned` would have another running hash.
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
