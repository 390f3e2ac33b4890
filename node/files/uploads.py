"""Files that accounts store on this node, within a quota of bytes for each.

    kept = await files.keep(wire, pieces)            # a signed `KeepFile`, and the file's bytes
    await files.remove(wire, cid)                    # a signed `RemoveFile`

A file of an account is a pin named after both, so it is there whole or not at all, whatever happens
to the process. Anybody may read it, here (`node.files.downloads`) and over Bitswap. A validator
leaves half of its room to what it has to keep (`features.leases.service.keeping`).
"""

import time
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain
from pathlib import Path
from typing import Final, TypeVar

import trio

from outcry.exchange import Exchange
from outcry.exchange.envelope import Scope
from outcry.exchange.types.faults import KeyNotAuthorized
from outcry.exchange.types.file_request import KeepFile, RemoveFile, Request, read_file_request
from outcry.node import faults
from outcry.node.config import Config
from outcry.node.files.deny_list import DenyList
from outcry.node.files.space import DiskSpace
from outcry.primitives.ipfs.cid import RAW, codec_of, to_text
from outcry.primitives.ipfs.unixfs import Cutter
from outcry.storage import Draft, FileReader, Index, Pin
from outcry.storage.faults import PinsFull, PinUnknown, QueryInvalid
from outcry.storage.pins import PINS_ITEMS_MAX

CLOCK_SKEW_MS_MAX: Final = 60_000  # a request further from this node's clock: RequestStale
FILES_PER_ACCOUNT_MAX: Final = 1_000  # more: QuotaExceeded
COMING_FILES_MAX: Final = 32  # at once; more: NotReady
COMING_PER_ACCOUNT_FILES_MAX: Final = 4  # at once; more: TooManyRequests
START_S: Final = 30  # a file must have come after this,
BYTES_PER_SECOND_MIN: Final = 100_000  # and as long as it takes at this speed: BodyLate
WRITTEN_BYTES: Final = 1_048_576  # put in one transaction; a vote waits for no more
READING_THREADS_MAX: Final = 2  # requests checked at once; further ones wait for their turn
WRITING_THREADS_MAX: Final = 1  # however many files come, votes and blocks wait for one of them
DISK_SPARE_BYTES: Final = 1_000_000_000  # stay free on the disk: FilesFull
RESERVE_SPARE_SHARE: Final = 0.5  # of the disk's reserve stays free, if that is more
FILE_FOLDER: Final = "file/"
FILE_PINS: Final = f"{FILE_FOLDER}0x"  # then the account's hex, a slash, and the file's name
KEPT_PINS: Final = "lease/"  # then the number of the lease

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class KeptFile:
    """A file of an account: `size` is its own, `bytes` what counts for the account."""

    cid: bytes
    name: str
    size: int
    bytes: int


@dataclass(frozen=True)
class FilesStatistics:
    """Files that accounts store on this node.

    coming     files that are being received
    kept       files that were stored since start
    removed    files that were removed by their accounts since start
    """

    coming: int
    kept: int
    removed: int


class Files:
    """The files that accounts store on this node.

    `bytes_max` is what an account may keep, 0 where nobody may; `space_factor` multiplies it.
    `on_kept` hears of each new file.
    """

    def __init__(
        self,
        index: Index,
        network: bytes,
        exchange: Exchange,
        config: Config,
        deny_list: DenyList,
        request_pruning: Callable[[], None],
    ) -> None:
        """`request_pruning` is called when blocks are no longer needed."""
        self.bytes_max = config.storage.file_bytes_per_account
        self.space_factor: Callable[[bytes], int] = lambda _account: 1
        self.on_kept: Callable[[Pin], None] = lambda _pin: None
        self._index = index
        self._network = network
        self._accounts = exchange.accounts
        self._deny_list = deny_list
        self._parts = 2 if config.node.role == "validator" else 1
        self._folder = config.index_path.parent
        self._request_pruning = request_pruning
        self._coming: list[KeepFile] = []
        self._counting = trio.Lock()
        self._reading = trio.CapacityLimiter(READING_THREADS_MAX)
        self._writing = trio.CapacityLimiter(WRITING_THREADS_MAX)
        self._counts = {"kept": 0, "removed": 0}

    async def keep(self, wire: bytes, pieces: AsyncIterator[bytes]) -> KeptFile:
        """Take a file.

        From: any holder of a key with the scope to chat.
        Checks: form, signature, clock and key of the request; room for the account, and on this
            node; and that the bytes are those that it names.
        Effects: the file is kept. One that the account gave the same name is let go of.
        Errors: `Malformed`, `Oversized`, `BadSignature`, `RequestStale`, `KeyNotAuthorized`,
            `QuotaExceeded`, `FilesFull`, `NotReady`, `TooManyRequests`, `FileDiffers`, `BodyLate`,
            `Denied`.
        """
        request = await self.admit(KeepFile, wire)
        self._deny_list.check(request.cid)
        if self._deny_list.denies_seller(request.account):
            raise faults.Denied("this account")
        async with self._place(request):
            seconds = deadline_s(request.size)
            with trio.move_on_after(seconds) as scope:
                pin = await self._write(request, pieces)
            if scope.cancelled_caught:
                raise faults.BodyLate(seconds)
        self._counts["kept"] += 1
        self.on_kept(pin)
        return await self._read(self._shown, pin)

    async def remove(self, wire: bytes, cid: bytes) -> None:
        """Let go of the file `cid`.

        From: any holder of a key with the scope to chat.
        Checks: form, signature, clock and key of the request; that the account keeps the file.
        Effects: this account keeps it no more. Others that keep it are not concerned.
        Errors: those of a request, as for `keep`; `BadRequest`, `NotFound`.
        """
        request = await self.admit(RemoveFile, wire)
        if request.cid != cid:
            raise faults.BadRequest(
                "the signed request names a different file than the path; use the same CID in both"
            )
        await self._read(self._unpin, request)
        self._counts["removed"] += 1
        self._request_pruning()

    def of_account(self, account: bytes) -> list[KeptFile]:
        """What an account keeps here, by name. Blocks: call it in a thread."""
        return [self._shown(pin) for pin in self._index.pins.all(_pins_of(account))]

    def statistics(self) -> FilesStatistics:
        return FilesStatistics(len(self._coming), self._counts["kept"], self._counts["removed"])

    # Who may

    async def admit(self, shape: type[Request], wire: bytes) -> Request:
        """Check a signed request. Errors: those of a request, as for `keep`."""
        return await self._read(partial(self._admit, shape, wire))

    def space(self, account: bytes) -> int:
        """The bytes that an account may keep."""
        return self.bytes_max * self.space_factor(account)

    def _admit(self, shape: type[Request], wire: bytes) -> Request:
        """The request, if its key may speak for its account now. Runs in a thread."""
        request = read_file_request(shape, wire, self._network)
        now_ms = time.time_ns() // 1_000_000
        if abs(request.time_ms - now_ms) > CLOCK_SKEW_MS_MAX:
            raise faults.RequestStale(request.time_ms - now_ms, CLOCK_SKEW_MS_MAX)
        account = self._accounts.get(request.account)
        if account is not None and account.number:
            raise faults.BadRequest("a subaccount has no files of its own; use the main account")
        row = self._index.key_at(request.account, request.key, now_ms)
        if row is None or not row.scope & Scope.CHAT or now_ms > row.expires_ms:
            if account is None:
                raise KeyNotAuthorized(
                    "this account has had no deposit; make one with: outcry wallet deposit"
                )
            raise KeyNotAuthorized(
                "this key may not store files: its owner has not given it the scope to chat; "
                "authorize it with: outcry wallet authorize"
            )
        return request

    @asynccontextmanager
    async def _place(self, request: KeepFile) -> AsyncIterator[None]:
        """Room for a file until it is kept. Those that come at once are counted one by one."""
        async with self._counting:
            mine = [item.size for item in self._coming if item.account == request.account]
            if len(mine) >= COMING_PER_ACCOUNT_FILES_MAX:
                raise faults.TooManyRequests(
                    f"this node is receiving {len(mine)} files of this account; send one after "
                    "another"
                )
            if len(self._coming) >= COMING_FILES_MAX:
                raise faults.NotReady(
                    f"this node is receiving {COMING_FILES_MAX} files; use another one"
                )
            coming_bytes = sum(item.size for item in self._coming)
            await self._read(self._check_room, request, mine, coming_bytes)
            self._coming.append(request)
        try:
            yield
        finally:
            self._coming.remove(request)

    def _check_room(self, request: KeepFile, mine: list[int], coming_bytes: int) -> None:
        """`mine` are the sizes of the account's files that are coming, `coming_bytes` of all.

        Errors: `QuotaExceeded`, `FilesFull`.
        """
        pins, space = self._index.pins, self.space(request.account)
        others = [pin for pin in pins.all(_pins_of(request.account)) if pin.name != _pin(request)]
        used = sum(mine) + sum(pin.bytes for pin in others)
        is_full = len(mine) + len(others) >= FILES_PER_ACCOUNT_MAX or not space
        if is_full or used + request.size > space:
            raise faults.QuotaExceeded(used, request.size, space, FILES_PER_ACCOUNT_MAX)
        found, (names, size) = pins.statistics(), pins.held(FILE_FOLDER)
        if names >= PINS_ITEMS_MAX // self._parts:
            raise faults.FilesFull
        room = min(
            found.bytes_max - found.pinned_bytes - found.loose_bytes,
            found.bytes_max // self._parts - size,
            disk_room(self._index, self._folder),
        )
        if coming_bytes + request.size > room:
            raise faults.FilesFull

    # Keeping

    async def _write(self, request: KeepFile, pieces: AsyncIterator[bytes]) -> Pin:
        """Pin the bytes that come, if they are those of the request."""
        draft = await self._in_turn(self._index.pins.draft)
        try:
            cutter, held = Cutter(), bytearray()
            async for piece in pieces:
                held += piece
                if cutter.size + len(held) > request.size:
                    raise faults.FileDiffers(
                        f"the file has more than the {request.size} bytes that were signed"
                    )
                if len(held) >= WRITTEN_BYTES:
                    await self._in_turn(_put, draft, cutter.add(bytes(held)))
                    held.clear()
            end = chain(cutter.add(bytes(held)), cutter.finish())
            root = await self._in_turn(_put, draft, end)
            if (root, cutter.size) != (request.cid, request.size):
                raise faults.FileDiffers(
                    f"the file has {cutter.size} bytes and the CID {to_text(root)}, which was not "
                    "signed"
                )
            return await self._in_turn(draft.keep, _pin(request), root)
        except (PinsFull, QueryInvalid):
            raise faults.FilesFull from None
        finally:
            draft.close()
            self._request_pruning()

    async def _read(self, work: Callable[..., T], *arguments: object) -> T:
        return await trio.to_thread.run_sync(work, *arguments, limiter=self._reading)

    async def _in_turn(self, work: Callable[..., T], *arguments: object) -> T:
        return await trio.to_thread.run_sync(work, *arguments, limiter=self._writing)

    def _unpin(self, request: RemoveFile) -> None:
        """Runs in a thread. Errors: `NotFound`."""
        pins = self._index.pins
        names = [pin.name for pin in pins.all(_pins_of(request.account)) if pin.root == request.cid]
        if not names:
            raise faults.NotFound(
                "the account stores no such file on this node; see which with: outcry file list"
            )
        for name in names:
            with suppress(PinUnknown):  # removed by another request meanwhile
                pins.unpin(name)

    def _shown(self, pin: Pin) -> KeptFile:
        return KeptFile(pin.root, pin.name.split("/")[-1], self.size_of(pin), pin.bytes)

    def size_of(self, pin: Pin) -> int:
        """Bytes of the file itself: they may repeat blocks, and have none of the nodes above."""
        data = None if codec_of(pin.root) == RAW else self._index.blocks.get(pin.root)
        if data is None:  # a single chunk, or it was removed a moment ago
            return pin.bytes
        reader = FileReader(pin.root)
        reader.take(data)
        return reader.size or 0


def disk_room(index: Index, folder: Path) -> int:
    """Bytes that files may still take in an index in this folder; a node whose disk is full stops.

    Files are stored in `index.db`, so only its free pages count. Pruning restores the part of the
    reserve that they take.
    """
    disk = DiskSpace.measure(folder)
    spare = max(DISK_SPARE_BYTES, int(RESERVE_SPARE_SHARE * disk.reserve_bytes))
    return disk.free_bytes + index.empty_bytes() - spare


def deadline_s(size: int) -> float:
    """How long a file of `size` bytes may take to come."""
    return START_S + size / BYTES_PER_SECOND_MIN


def _put(draft: Draft, blocks: Iterator[tuple[bytes, bytes]]) -> bytes:
    """Cut, hash and write the blocks of a part of a file; the CID of the last one."""
    found = list(blocks)
    draft.put_many(found)
    return found[-1][0]


def _pins_of(account: bytes) -> str:
    """How the names of an account's pins begin."""
    return f"{FILE_PINS}{account.hex()}/"


def _pin(request: KeepFile) -> str:
    return _pins_of(request.account) + request.name
