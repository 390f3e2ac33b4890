"""The pool's log, as far as validators have signed it.

    await pool.catch_up()
    await pool.read(lambda: pool.entries[first:])

A node can keep the newest entries back; it cannot add, drop or change one. It is asked for all of
them, in order, so it does not learn which ones matter to the asker.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import reduce
from typing import TYPE_CHECKING, Final, TypeVar

import msgspec
import trio

from outcry.client.faults import (
    ClientFault,
    NodeMisbehaved,
    NodeUnreachable,
    RefusedByNode,
    Unanswered,
)
from outcry.client.transport.http import Nodes
from outcry.features.loans.rules.lenders import Lenders
from outcry.features.notes.client.cache import FileCache
from outcry.features.notes.client.faults import CacheDamaged, LogUnproven, NoPool, NoSuchEntry
from outcry.features.notes.client.progress import FETCHING, SIGNING, Stages
from outcry.features.notes.types.actions import PoolCounters
from outcry.features.notes.types.responses import PoolPage, PoolView
from outcry.primitives import codec
from outcry.primitives.notes.entries import (
    EMPTY_LOG,
    ENTRY_BYTES_MAX,
    PoolEntry,
    continued,
    decode_entry,
)
from outcry.primitives.notes.keys import VerifyingKeys
from outcry.primitives.runtime.buffers import LazyList

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer

PAGE_ENTRIES: Final = 2_000  # in one request, and in one file
PAGE_DEADLINE_S: Final = 300.0  # for one page; then the next node is asked

_COUNTER: Final = "notes"
_LENDERS: Final = "loans"
_KEYS_FILE: Final = "verifying-keys"
_DIGEST_BYTES: Final = 32
_UNPROVEN: Final = (ValueError, codec.Malformed, *codec.UNDECODABLE)

T = TypeVar("T")


class _Page(codec.Record):
    """Entries in a file, and the log's hash after the last of them."""

    entries: list[bytes]
    running: bytes


class _Entries(LazyList):
    """A log whose first `pages` are read on demand. The `recent` entries follow them."""

    def __init__(self, read_page: Callable[[int], _Page]) -> None:
        self._read_page = read_page
        self.pages = 0
        self.recent: list[bytes] = []

    def __len__(self) -> int:
        return self.pages * PAGE_ENTRIES + len(self.recent)

    def _read(self, start: int, stop: int) -> list[bytes]:
        found: list[bytes] = []
        while (at := start + len(found)) < stop:
            number = min(at // PAGE_ENTRIES, self.pages)
            page = self.recent if number == self.pages else self._read_page(number).entries
            found += page[at - number * PAGE_ENTRIES : stop - number * PAGE_ENTRIES]
        return found


class ProvenLog:
    """The verified start of the shielded pool's log: its first `entries`, with the hash `running`.

    Only one task uses it at a time. Old entries stay in the cache, so using them can raise
    `CacheDamaged`; the next `catch_up` repairs that.
    """

    def __init__(self, viewer: "Viewer", nodes: Nodes, progress: Stages) -> None:
        self._viewer = viewer
        self._nodes = nodes
        self._progress = progress
        self._keys: VerifyingKeys | None = None
        self.cache = FileCache(viewer.network)
        self._damaged: set[int] = set()  # pages of the cache
        self._is_loaded = False
        self.entries = _Entries(self._cached)
        self.running = EMPTY_LOG

    @property
    def keys(self) -> VerifyingKeys:
        """The keys by which the exchange checks proofs; known after `catch_up`."""
        assert self._keys is not None
        return self._keys

    def entry(self, number: int) -> PoolEntry:
        """Decode entry `number` of the log, or raise `NoSuchEntry`."""
        if not 0 <= number < len(self.entries):
            raise NoSuchEntry(number, len(self.entries))
        return decode_entry(self.entries[number])

    async def read(self, work: Callable[[], T]) -> T:
        """Run `work` on the entries in a thread, and again after a repair of the cache."""
        while True:
            try:
                return await trio.to_thread.run_sync(work)
            except CacheDamaged:
                await self.catch_up()

    async def catch_up(self) -> PoolView:
        """Get what a node has more, and return what else it says of the pool, without proof.

        Errors: `NoPool`, `LogUnproven`, `KeysUnproven`, and those of any request.
        """
        if not self._is_loaded:
            await trio.to_thread.run_sync(self._load)
        fault: ClientFault = NoPool()
        for _ in tuple(self._nodes.endpoints):
            try:
                view = await self._viewer.notes.pool()
                if view.keys is not None:
                    if self._keys is None or view.entries > len(self.entries):
                        await self._extend(view.keys.verifying)
                    return view
            except _UNPROVEN as error:
                fault = LogUnproven(self._nodes.endpoints[0], str(error))
            except (NodeMisbehaved, RefusedByNode) as error:
                fault = error
            self.change_node()
        raise fault

    async def learn_keys(self) -> None:
        """Learn the `keys`, if possible without the log. Errors: those of `catch_up`."""
        if (terms := self._viewer.genesis.exchange.pool) is not None:
            self._keys = terms.keys
        elif self._keys is None:
            await self.catch_up()

    def change_node(self) -> None:
        """Ask another one from now on, if there is one."""
        self._nodes.demote(self._nodes.endpoints[0])

    async def network_fee(self, token: int) -> int:
        """The units that the network takes for a proof, by the genesis or by signatures.

        Errors: `LogUnproven`, `KeysUnproven`, and those of any request.
        """
        if (terms := self._viewer.genesis.exchange.pool) is not None:
            return terms.fee_units[token]
        with self._proving():
            return (await self._signed()).fees[token]

    async def lenders(self) -> Lenders:
        """The lenders' balance sheet in a signed state. Errors: those of `network_fee`."""
        with self._proving():
            return Lenders(*await self._viewer.proven_counter(_LENDERS) or ())

    async def believed_height(self, told: int) -> int:
        """A height that a node has told, as far as it can be true; it names no user's account."""
        fee_account = self._viewer.genesis.exchange.fee_account
        return await self._viewer._proofs.believed_height(told, fee_account)

    @contextmanager
    def _proving(self) -> Iterator[None]:
        try:
            yield
        except _UNPROVEN as error:
            raise LogUnproven(self._nodes.endpoints[0], str(error)) from None

    async def _signed(self) -> PoolCounters:
        """Fetch the pool's counters from a state that the validators signed.

        Errors: those of `_UNPROVEN`.
        """
        signed = await self._viewer.proven_counter(_COUNTER)
        if signed is None:
            raise ValueError("the signed state has no pool")
        return PoolCounters(*signed)

    async def _extend(self, verifying: str) -> None:
        """Up to the next state that validators sign. Errors: those of `_UNPROVEN`."""
        self._progress(SIGNING, 0, 0)
        signed = await self._signed()
        total, running = signed.entries, signed.running
        keys = _named_keys(bytes.fromhex(verifying.removeprefix("0x")), signed.keys)
        known = len(self.entries)
        if total < known:
            raise ValueError("the signed state is older than one that was seen before")
        new = await self._fetch(known, total)
        if reduce(continued, new, self.running) != running:
            raise ValueError("the validators signed other entries")
        before, self.running, self._keys = self.running, running, keys
        self.entries.recent += new
        await trio.to_thread.run_sync(self._save, known, before)

    async def _fetch(self, first: int, end: int) -> list[bytes]:
        """The entries with these numbers, as a node tells them."""
        found: list[bytes] = []
        while missing := end - first - len(found):
            self._progress(FETCHING, len(found), end - first)
            found += await self._page(first + len(found), min(missing, PAGE_ENTRIES))
        return found

    async def _page(self, first: int, wanted: int) -> list[bytes]:
        """Only the last one can be held against the signatures: till then, each has its bounds."""
        parameters = {"from": first, "limit": PAGE_ENTRIES}
        try:
            with trio.fail_after(PAGE_DEADLINE_S):
                answer = await self._nodes.ask("GET", "/v1/pool/entries", parameters=parameters)
        except trio.TooSlowError:
            raise ValueError("it sends the entries too slowly") from None
        except Unanswered as fault:
            raise NodeUnreachable(", ".join(self._nodes.endpoints), fault.reason) from None
        page = msgspec.msgpack.decode(answer.body, type=PoolPage).entries[:wanted]
        if len(page) < wanted or max(map(len, page)) > ENTRY_BYTES_MAX:
            raise ValueError("it lacks entries that the validators signed")
        return page

    def _save(self, first: int, running: bytes) -> None:
        """Write the pages with the entries from `first` on; `running` is the hash before those."""
        if not first:
            self.cache.put(_KEYS_FILE, self.keys.digest() + codec.encode(self.keys))
        while first < len(self.entries):
            number = first // PAGE_ENTRIES
            end = (number + 1) * PAGE_ENTRIES
            running = reduce(continued, self.entries[first:end], running)
            page = _Page(self.entries[end - PAGE_ENTRIES : end], running)
            self.cache.put(_page_file(number), codec.encode(page))
            first = end

    def _load(self) -> None:
        """Take what was proven earlier, up to the first missing page. Reads only the last one."""
        self.entries, self.running = _Entries(self._cached), EMPTY_LOG
        with suppress(*_UNPROVEN):
            kept, pages = self.cache.get(_KEYS_FILE), 0
            self._keys = _named_keys(kept[_DIGEST_BYTES:], kept[:_DIGEST_BYTES])
            while pages not in self._damaged and self.cache.has(_page_file(pages)):
                pages += 1
            for number in reversed(range(pages)):
                if (last := self._intact(number)) is not None:
                    self.entries.pages, self.entries.recent = number, last.entries
                    self.running = last.running
                    break
        self._is_loaded = True

    def _cached(self, number: int) -> _Page:
        """A full page of the cache. Errors: `CacheDamaged`."""
        page = self._intact(number)
        if page is None or len(page.entries) != PAGE_ENTRIES:
            self._damaged.add(number)
            self._is_loaded = False
            self.cache.put(_page_file(number), b"")
            raise CacheDamaged(f"page {number} of the pool's log is damaged in the cache")
        return page

    def _intact(self, number: int) -> _Page | None:
        """A page of the cache, if its hash continues that of the page before."""
        decode = msgspec.msgpack.Decoder(_Page).decode
        try:
            page = decode(self.cache.get(_page_file(number)))
            before = decode(self.cache.get(_page_file(number - 1))).running if number else EMPTY_LOG
        except _UNPROVEN:
            return None
        return page if reduce(continued, page.entries, before) == page.running else None


def _page_file(number: int) -> str:
    return f"log-{number:06}"


def _named_keys(data: bytes, digest: bytes) -> VerifyingKeys:
    """Decode verifying keys, and check that they match `digest`.

    Errors: those of `_UNPROVEN`.
    """
    keys = codec.decode(VerifyingKeys, data, bytes_max=len(data))
    if keys.digest() != digest:
        raise ValueError("the validators signed other keys")
    return keys
