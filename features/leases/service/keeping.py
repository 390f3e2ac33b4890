"""Keeps the leased files that this validator has to keep, and shows pieces of them when asked.

    storage = LeaseStorage(node.participation, exchange.leases, index, downloads, key, prune)
    nursery.start_soon(storage.run, driver.post)

Who keeps what follows from the sets of the epoch before, the one that runs and the next
(`consensus.participation.keepers`): so a validator that comes to a file has time to get it while
those before it still have it, and one that leaves is replaced.

A file comes from any peer that has it, each block checked. It is a pin, so it counts for this
node's quota like everything else that is kept here. One that turns out to be damaged is fetched
again.
"""

import math
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from heapq import heapify, heappop, heappush
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.consensus import Answered, Member, ValidatorSet
from outcry.consensus.participation import keepers
from outcry.features.leases.rules import LeasedFile, Leases
from outcry.node.faults import FilesFull
from outcry.node.files.downloads import Downloads
from outcry.node.files.uploads import KEPT_PINS, disk_room
from outcry.node.reading import read
from outcry.node.validators.challenges import Answer, Question
from outcry.node.validators.participation import Participation
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import is_cid, to_text
from outcry.primitives.ipfs.pieces import PIECE_BYTES, PieceTree
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import BlocksUnavailable, FileInvalid, FileReader, Index, faults

LOOK_MS: Final = 500  # between two looks at what is asked, and at what is to be kept
REST_MS: Final = 5_000  # before a file that did not come is tried again; doubled each time
REST_MS_MAX: Final = 3_600_000  # the rest does not grow beyond
FETCHED_BLOCKS: Final = 4  # at a time, a mebibyte: the chain's blocks wait while it is written
RATE_BYTES_MIN: Final = 1_048_576  # a second; what comes slower makes way for the others
WAIT_S_MAX: Final = 20.0  # before that counts
SPARE_BYTES: Final = 65_536  # more than twice a file's size and this in its blocks: FileInvalid
TURN_S: Final = 0.000_5  # of looking at leases, then as long a pause: agreement runs beside it

log = structlog.get_logger(__name__)

Blocks = dict[bytes, bytes]
Post = Callable[[Answered], None]


@dataclass(frozen=True)
class LeaseStorageStatistics:
    """Leased files that this validator has to store.

    due         leased files that this validator has to store
    kept        those of them that it has stored
    unusable    those of them that no validator can store, as they are not what was leased
    fetched     leased files that came from peers, since start
    failed      times since start that a leased file could not be fetched
    answered    times since start that the validator showed a piece of a file when asked
    """

    due: int
    kept: int
    unusable: int
    fetched: int
    failed: int
    answered: int


@dataclass(slots=True)
class _Part:
    """What a set of `members` has this validator keep of all leases up to number `newest`."""

    members: list[Member]
    newest: int
    numbers: set[int]


@dataclass(frozen=True, slots=True)
class _Rest:
    """A file did not come: it is tried again at `until_s`, and rested for `ms`."""

    until_s: float
    ms: int


class LeaseStorage:
    """The service that stores this validator's leased files, and shows pieces when asked.

    `consensus` is this validator's key.
    """

    def __init__(
        self,
        participation: Participation,
        leases: Leases,
        index: Index,
        downloads: Downloads,
        consensus: bytes,
        folder: Path,
        request_pruning: Callable[[], None],
    ) -> None:
        """`folder` is on the disk that files are kept on; `request_pruning` is called when blocks
        are no longer needed."""
        self._participation = participation
        self._leases = leases
        self._index = index
        self._downloads = downloads
        self._consensus = consensus
        self._folder = folder
        self._request_pruning = request_pruning
        self._parts: list[_Part] = []
        self._due: dict[int, LeasedFile] = {}
        self._kept: set[int] = set()
        self._rests: dict[int, _Rest] = {}
        self._missing: list[tuple[float, int]] = []  # a heap: when to try which lease
        self._slow: deque[int] = deque()  # those that kept others waiting
        self._slowed = trio.Event()
        self._counts = {"fetched": 0, "failed": 0, "answered": 0}

    async def run(self, post: Post) -> None:
        """Work until cancelled; answers go to `post`."""
        pins = await read(self._index.pins.all, KEPT_PINS)
        self._kept = {int(pin.name.removeprefix(KEPT_PINS)) for pin in pins}
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._show, post)
            nursery.start_soon(self._wait_for_slow)
            await self._keep()

    def statistics(self) -> LeaseStorageStatistics:
        unusable = sum(rest.until_s == math.inf for rest in self._rests.values())
        kept = len(self._kept & self._due.keys())
        return LeaseStorageStatistics(len(self._due), kept, unusable, **self._counts)

    # ---- what is to be kept -------------------------------------------------------------------

    async def _keep(self) -> None:
        known: object = None
        while True:
            now = self._leases.keyed, [item.epoch for item in self._sets()]
            if now != known:
                self._due = await trio.to_thread.run_sync(self._find_due)
                known = now
                await self._begin_anew()
            if self._missing and self._missing[0][0] <= trio.current_time():
                lease = self._due.get(heappop(self._missing)[1])
                # It may have ended meanwhile, or be here: two may notice that it is missing.
                if lease is not None and lease.number not in self._kept:
                    await self._try(lease, WAIT_S_MAX + lease.size / RATE_BYTES_MIN)
            else:
                await next_tick(LOOK_MS / 1_000)

    async def _wait_for_slow(self) -> None:
        """Get what comes slowly, one file after the other: a peer that sends one a block at a time,
        to hold up the others, holds up nothing but slow ones."""
        while True:
            if self._slow:
                if (lease := self._due.get(self._slow[0])) is not None:
                    await self._try(lease, math.inf)
                self._slow.popleft()
            else:
                self._slowed = trio.Event()
                await self._slowed.wait()

    def _sets(self) -> list[ValidatorSet]:
        """Of the epoch before, if there was one, of this one, and of the next once it is known."""
        election = self._participation.election
        sets = self._participation.sets
        return sets if election is None else [*sets, election.set]

    def _find_due(self) -> dict[int, LeasedFile]:
        """What is to be kept here, by number. Runs in a thread.

        Of each set only those leases are checked that came since the last time.
        """
        newest = self._leases.keyed
        leases = {item.number: item for item in self._leases.all() if item.number <= newest}
        sets = [found.members for found in self._sets()]
        own = {one.operator for members in sets for one in members if self._is_own(one)}
        parts = []
        for members in sets:
            known = next((part for part in self._parts if part.members == members), None)
            part = known or _Part(members, 0, set())
            if any(member.operator in own for member in members):
                self._look(part, own, [leases[item] for item in leases if item > part.newest])
            part.numbers &= leases.keys()
            part.newest = newest
            parts.append(part)
        self._parts = parts
        return {number: leases[number] for part in parts for number in part.numbers}

    def _is_own(self, member: Member) -> bool:
        return member.consensus == self._consensus

    def _look(self, part: _Part, own: set[bytes], leases: list[LeasedFile]) -> None:
        copies, begun = self._leases.rules.copies, time.thread_time()
        for lease in leases:
            if any(one.operator in own for one in keepers(lease.key, part.members, copies)):
                part.numbers.add(lease.number)
            if time.thread_time() - begun > TURN_S:
                trio.from_thread.check_cancelled()
                time.sleep(TURN_S)
                begun = time.thread_time()

    async def _begin_anew(self) -> None:
        """Let go of what others keep now, or nobody has to any more, and look for what is missing:
        first what was not tried yet."""
        for number in self._kept - self._due.keys():
            await trio.to_thread.run_sync(self._forget, number)
            self._request_pruning()
        self._rests = {item: rest for item, rest in self._rests.items() if item in self._due}
        untried = _Rest(0.0, 0)
        self._missing = [
            (self._rests.get(number, untried).until_s, number)
            for number in self._due.keys() - self._kept - set(self._slow)
        ]
        heapify(self._missing)

    def _forget(self, number: int) -> None:
        """Runs in a thread. It counts as kept until its pin is gone: nobody gets it anew before."""
        with suppress(faults.PinUnknown):
            self._index.pins.unpin(_name(number))
        self._kept.discard(number)

    # ---- getting it ---------------------------------------------------------------------------

    async def _try(self, lease: LeasedFile, patience_s: float) -> None:
        """Get a file. One that is not what was leased is never tried again."""
        number, cid = lease.number, to_text(lease.cid)
        try:
            with trio.move_on_after(patience_s) as turn:
                await self._get(lease)
        except (FileInvalid, faults.DagInvalid) as fault:
            self._rests[number] = _Rest(math.inf, 0)
            log.warning("lease_unusable", cid=cid, code=fault.code, reason=fault.sentence)
        except (
            BlocksUnavailable,
            FilesFull,
            faults.PinsFull,
            faults.QueryInvalid,
            faults.QueriesBusy,
            faults.QueryTooSlow,
        ) as fault:
            rest = self._rests.get(number)
            ms = REST_MS if rest is None else min(2 * rest.ms, REST_MS_MAX)
            self._rests[number] = rest = _Rest(trio.current_time() + ms / 1_000, ms)
            heappush(self._missing, (rest.until_s, number))
            self._counts["failed"] += 1
            self._request_pruning()  # a partial download counts for the quota until it is removed
            log.warning(
                "leased_file_missing", cid=cid, code=fault.code, reason=fault.sentence, again_ms=ms
            )
        else:
            if turn.cancelled_caught:
                self._slow.append(number)
                self._slowed.set()
                log.info("leased_file_slow", cid=cid, bytes=lease.size)
                return
            self._rests.pop(number, None)
            self._kept.add(number)
            self._counts["fetched"] += 1
            log.info("leased_file_kept", cid=cid, bytes=lease.size)

    async def _get(self, lease: LeasedFile) -> None:
        """Pin a file of which peers may have to bring blocks.

        Errors: `FileInvalid`, `DagInvalid` when it is not what was leased; `BlocksUnavailable`,
            `FilesFull`, `PinsFull`, `QueryInvalid`, `QueriesBusy`, `QueryTooSlow`.
        """
        if not is_cid(lease.cid):
            raise FileInvalid(None, "its name is not a CID that nodes can store")
        if lease.size > await trio.to_thread.run_sync(disk_room, self._index, self._folder):
            raise FilesFull
        with await trio.to_thread.run_sync(self._index.pins.draft) as draft:
            copy, holder = _Copy(lease.cid), ""
            while wanted := list(dict.fromkeys(copy.reader.following(FETCHED_BLOCKS))):
                blocks = await trio.to_thread.run_sync(self._here, wanted)
                missing = [cid for cid in wanted if cid not in blocks]
                if missing:
                    brought, holder = await self._downloads.fetch(missing, holder)
                    blocks |= brought
                await trio.to_thread.run_sync(draft.put_many, list(blocks.items()))
                await trio.to_thread.run_sync(copy.take, blocks)
                copy.check(lease.size)
            if await trio.to_thread.run_sync(copy.tree.finish) != lease.pieces:
                raise FileInvalid(lease.cid, "its pieces are not those that were leased")
            await trio.to_thread.run_sync(draft.keep, _name(lease.number), lease.cid)

    def _here(self, cids: list[bytes]) -> Blocks:
        """Those blocks that this node has, and that are whole. Runs in a thread."""
        found = {}
        for cid in cids:
            with suppress(faults.BlockDamaged):
                data = self._index.blocks.get(cid)
                if data is not None:
                    found[cid] = data
        return found

    # ---- showing it ---------------------------------------------------------------------------

    async def _show(self, post: Post) -> None:
        """Answer what this validator is asked for, once, as soon as it has the file."""
        known: tuple[Question, ...] = ()
        waiting: dict[int, Question] = {}
        while True:
            epoch, questions = self._participation.epoch, self._participation.challenges.questions
            if questions != known:
                known = questions
                members = self._participation.in_force.members
                places = {member.place for member in members if self._is_own(member)}
                waiting = {
                    number: question
                    for number, question in enumerate(questions)
                    if question.place in places
                }
            for number in [item for item in waiting if waiting[item].lease in self._kept]:
                question = waiting[number]
                if answer := await read(self._answer, number, question):
                    del waiting[number]
                    post(Answered(epoch, answer))
                    self._counts["answered"] += 1
                else:
                    await trio.to_thread.run_sync(self._forget, question.lease)
                    heappush(self._missing, (0.0, question.lease))
            await next_tick(LOOK_MS / 1_000)

    def _answer(self, number: int, question: Question) -> bytes:
        """Nothing for a file that is not whole any more.

        Runs in a thread, and reads the whole file.
        """
        copy = _Copy(question.cid, question.index)
        while wanted := copy.reader.following(1):
            blocks = self._here(wanted)
            if not blocks:
                log.warning("leased_file_damaged", cid=to_text(question.cid))
                return b""
            copy.take(blocks)
        copy.tree.finish()
        return codec.encode(Answer(number, bytes(copy.piece), copy.tree.proof(question.index)))


class _Copy:
    """A file that is read from its first block to its last.

    tree    over its pieces, as far as it was read
    piece   bytes of piece `index`, likewise
    """

    def __init__(self, cid: bytes, index: int = 0) -> None:
        self.reader = FileReader(cid)
        self.tree = PieceTree()
        self.piece = bytearray()
        self._cid = cid
        self._start = index * PIECE_BYTES
        self._offset = self._bytes = 0

    def take(self, blocks: Blocks) -> None:
        """Read on as far as blocks are at hand. Errors: `FileInvalid`."""
        while (following := self.reader.following(1)) and following[0] in blocks:
            data = blocks[following[0]]
            content = self.reader.take(data)
            self.tree.add(content)
            first, last = (max(0, self._start + end - self._offset) for end in (0, PIECE_BYTES))
            self.piece += content[first:last]
            self._offset += len(content)
            self._bytes += len(data)

    def check(self, size: int) -> None:
        """Whether it may be a file of `size` bytes: others could hide any number in its blocks.

        Errors: `FileInvalid`.
        """
        if self.reader.size != size:
            raise FileInvalid(self._cid, f"it has {self.reader.size} bytes, not {size}")
        if self._bytes > 2 * size + SPARE_BYTES:
            raise FileInvalid(self._cid, "its blocks have more than twice its size")


def _name(lease: int) -> str:
    return f"{KEPT_PINS}{lease}"
