"""Keeps the leased files that this validator has to keep, and shows pieces of them when asked.

    storage = LeaseStorage(node.participation, exchange.leases, index, downloads, key, prune)
    nursery.start_soon(storage.run, driver.post)

Who keeps what follows from the sets of the epoch before, the one that runs and the next
(`consensus.participation.keepers`): so a validator that comes to a file has time to get it while
those before it still have it, and one that leaves is replaced. An attester keeps what
`features.keepers` assigns to it.

A file comes from any peer that has it, each block checked. It is a pin, so it counts for this
node's quota like everything else that is kept here. One that turns out to be damaged is fetched
again. One that the operator denies is not stored, and `features.moderation` declines its lease.
"""

import math
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from heapq import heappop, heappush
from pathlib import Path
from typing import Final

import structlog
import trio

from outcry.consensus import Answered, ValidatorSet
from outcry.features.leases.rules import LeasedFile, Leases
from outcry.features.leases.service.file_copy import Blocks, FileCopy
from outcry.features.leases.service.share import LeaseShare
from outcry.node.faults import FilesFull
from outcry.node.files.downloads import Downloads
from outcry.node.files.uploads import KEPT_PINS, disk_room
from outcry.node.reading import read
from outcry.node.validators.challenges import Answer, Question
from outcry.node.validators.participation import Participation
from outcry.primitives import codec
from outcry.primitives.ipfs.cid import is_cid, to_text
from outcry.primitives.ipfs.pieces import Proof
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import BlocksUnavailable, FileInvalid, Index, faults

LOOK_MS: Final = 500  # between two looks at what is asked, and at what is to be kept
REST_MS: Final = 5_000  # before a file that did not come is tried again; doubled each time
REST_MS_MAX: Final = 3_600_000  # the rest does not grow beyond
FETCHED_BLOCKS: Final = 4  # at a time, a mebibyte: the chain's blocks wait while it is written
RATE_BYTES_MIN: Final = 1_048_576  # a second; what comes slower makes way for the others
WAIT_S_MAX: Final = 20.0  # before that counts
TURN_S: Final = 0.002  # of looking at leases, then as long a pause: execution runs beside it
LOCATED_FILES_MAX: Final = 64  # peers are asked for so many at a time
MISS_S: Final = 0.005  # of rest for each file that no peer has, to spare the peers

log = structlog.get_logger(__name__)

Post = Callable[[Answered], None]


@dataclass(frozen=True)
class LeaseStorageStatistics:
    """Leased files that this validator has to store.

    due         leased files that this validator has to store
    kept        those of them that it has stored
    unusable    those of them that no validator can store, as they are not what was leased
    denied      leased files that fall to this validator, and that its deny list denies
    undeclined  those of them for which it can still be asked
    fetched     leased files that came from peers, since start
    failed      times since start that a leased file could not be fetched
    answered    times since start that the validator showed a piece of a file when asked
    """

    due: int
    kept: int
    unusable: int
    denied: int
    undeclined: int
    fetched: int
    failed: int
    answered: int


@dataclass(frozen=True, slots=True)
class _Rest:
    """A file did not come: it is tried again at `until_s`, and rested for `ms`."""

    until_s: float
    ms: int


_UNTRIED: Final = _Rest(0.0, 0)


class LeaseStorage:
    """The service that stores this validator's leased files, and shows pieces when asked.

    `consensus` is this validator's key. `to_decline` are the numbers of denied leases that still
    fall to it, and `to_withdraw` those of declined ones that it can take again.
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
        self.downloads = downloads
        self._consensus = consensus
        self._folder = folder
        self._request_pruning = request_pruning
        self._deny_list = downloads.deny_list
        self._share = LeaseShare(consensus, leases.rules.copies)
        self._is_assigned: Callable[[bytes], bool] = lambda _key: False
        self._changed = leases.watch()  # those to review
        self.to_decline: set[int] = set()
        self.to_withdraw: set[int] = set()
        self._denied: set[int] = set()
        self._unusable: set[int] = set()
        self._coming: set[int] = set()
        self._due: dict[int, LeasedFile] = {}
        self._kept: set[int] = set()
        self._rests: dict[int, _Rest] = {}
        self._missing: list[tuple[float, int]] = []  # a heap: when to try which lease
        self._slow: deque[LeasedFile] = deque()  # those that kept others waiting
        self._slowed = trio.Event()
        self._counts = {"fetched": 0, "failed": 0, "answered": 0}

    async def run(self, post: Post) -> None:
        """Work until cancelled; answers go to `post`."""
        pins = await read(self._index.pins.all, KEPT_PINS)
        self._kept = {int(pin.name.removeprefix(KEPT_PINS)) for pin in pins}
        self._changed.update(self._kept)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._show, post, nursery)
            nursery.start_soon(self._wait_for_slow)
            nursery.start_soon(self._fetch)
            await self._follow()

    def statistics(self) -> LeaseStorageStatistics:
        kept = len(self._kept & self._due.keys())
        left_out = len(self._unusable), len(self._denied), len(self.to_decline)
        return LeaseStorageStatistics(len(self._due), kept, *left_out, **self._counts)

    # ---- what is to be kept -------------------------------------------------------------------

    def assign(self, is_assigned: Callable[[bytes], bool]) -> None:
        """Keep the leases with these keys beside a voter's share, instead of earlier such ones."""
        before, self._is_assigned = self._is_assigned, is_assigned
        leases = self._leases.all()
        self._changed.update(
            one.number for one in leases if before(one.key) != is_assigned(one.key)
        )

    async def _follow(self) -> None:
        """Review each lease whenever it, the sets or the deny list may have changed its fate."""
        epochs, revision, bundles = None, self._deny_list.revision, self._deny_list.bundles
        while True:
            if epochs != (epochs := [item.epoch for item in self._sets()]):
                self._changed.update(self._share.follow(self._sets()))
            if revision != (revision := self._deny_list.revision):
                self._changed.update(self._due, self._denied)
            if bundles is not self._deny_list.bundles:
                for cid in bundles ^ (bundles := self._deny_list.bundles):
                    self._changed.update(one.number for one in self._leases.of_file(cid))
            until_s = time.perf_counter() + TURN_S
            while self._changed and time.perf_counter() < until_s:
                await self._review(self._changed.pop())
            await next_tick(TURN_S if self._changed else LOOK_MS / 1_000)

    def _sets(self) -> list[ValidatorSet]:
        """Of the epoch before, if there was one, of this one, and of the next once it is known."""
        election = self._participation.election
        sets = self._participation.sets
        return sets if election is None else [*sets, election.set]

    async def _review(self, number: int) -> None:
        """Decide whether to store a lease, to decline it, or to let go of it."""
        lease, decliners = self._leases.by_number.get(number), self._leases.decliners(number)
        is_mine = bool(lease and lease.key and self._share.includes(lease, decliners))
        is_due = is_mine or bool(lease and self._is_assigned(lease.key))
        is_denied = bool(lease and self._deny_list.denies_cid(lease.cid))
        is_declined = lease is not None and self._share.operator in decliners
        is_missing = is_mine and number not in self._kept and number not in self._rests
        _mark(self._denied, number, is_denied and (is_due or is_declined))
        _mark(self.to_decline, number, is_denied and is_mine and not is_declined)
        _mark(self.to_withdraw, number, is_declined and not is_denied and not is_missing)
        if lease is None:
            self._share.forget(number)
        elif is_due and not is_denied:
            if number not in self._due and number not in self._kept:
                heappush(self._missing, (0.0, number))
            self._due[number] = lease
            return
        self._due.pop(number, None)
        self._rests.pop(number, None)
        self._unusable.discard(number)
        if number in self._kept and (is_denied or not self._is_asked_for(number)):
            await trio.to_thread.run_sync(self._forget, number)
            self._request_pruning()

    def _is_asked_for(self, number: int) -> bool:
        return any(one.lease == number for one in self._participation.challenges.questions)

    def _forget(self, number: int) -> None:
        """Runs in a thread. It counts as kept until its pin is gone: nobody gets it anew before."""
        with suppress(faults.PinUnknown):
            self._index.pins.unpin(_name(number))
        self._kept.discard(number)

    # ---- getting it ---------------------------------------------------------------------------

    async def _fetch(self) -> None:
        """Get the missing files, first those that were not tried yet."""
        while True:
            batch, now_s = dict[int, LeasedFile](), trio.current_time()
            while self._missing and self._missing[0][0] <= now_s and len(batch) < LOCATED_FILES_MAX:
                number = heappop(self._missing)[1]
                if self._is_wanted(number) and self._rests.get(number, _UNTRIED).until_s <= now_s:
                    batch[number] = self._due[number]
            if batch:
                await self._fetch_batch(list(batch.values()))
            else:
                await next_tick(LOOK_MS / 1_000)

    async def fetch_now(self, number: int) -> None:
        """Try a missing file at once, because other keepers may have got it during its rest."""
        if self._is_wanted(number):
            lease = self._due[number]
            self._rests.pop(number, None)
            self.downloads.visit_keepers(lease.cid)
            await self._try(lease, _patience_s(lease), "", Blocks())

    def _is_wanted(self, number: int) -> bool:
        """Whether a file is still to be fetched, and no task is at it."""
        done = self._kept, self._unusable, self._coming
        return number in self._due and not any(number in numbers for numbers in done)

    async def _fetch_batch(self, batch: list[LeasedFile]) -> None:
        """Get those files whose first block somebody has: many were never uploaded."""
        roots, has = {one.cid for one in batch if is_cid(one.cid)}, self._index.blocks.has
        lacking = await read(lambda: {cid for cid in roots if not has(cid)})
        holders, blocks = await self.downloads.locate(lacking)
        lacking -= holders.keys()
        for lease in batch:
            if lease.cid in lacking:
                if lease.number not in self._rests:  # once, as most such files exist nowhere
                    self.downloads.visit_keepers(lease.cid)
                self._rest(lease.number)
            else:
                await self._try(lease, _patience_s(lease), holders.get(lease.cid, ""), blocks)
        if lacking:
            log.debug("leased_files_not_found", files=len(lacking), cid=to_text(min(lacking)))
            await trio.sleep(MISS_S * len(lacking))

    async def _wait_for_slow(self) -> None:
        """Get what comes slowly, one file after the other: a peer that sends one a block at a time,
        to hold up the others, holds up nothing but slow ones."""
        while True:
            if not self._slow:
                self._slowed = trio.Event()
                await self._slowed.wait()
            await self._try(self._slow.popleft(), math.inf, "", {})

    def _rest(self, number: int) -> None:
        """Try a file again later, each time after twice as long."""
        ms = min(max(REST_MS, 2 * self._rests.get(number, _UNTRIED).ms), REST_MS_MAX)
        self._rests[number] = rest = _Rest(trio.current_time() + ms / 1_000, ms)
        heappush(self._missing, (rest.until_s, number))
        self._counts["failed"] += 1
        self._changed.add(number)

    async def _try(self, lease: LeasedFile, patience_s: float, holder: str, known: Blocks) -> None:
        """Get a file that is wanted. One that is not what was leased is never tried again."""
        number, cid = lease.number, to_text(lease.cid)
        if not self._is_wanted(number):
            return
        self._coming.add(number)
        try:
            with trio.move_on_after(patience_s) as turn:
                await self._get(lease, holder, known)
        except (FileInvalid, faults.DagInvalid) as fault:
            self._unusable.add(number)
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
            self._rest(number)
            log.warning("leased_file_missing", cid=cid, code=fault.code, reason=fault.sentence)
        else:
            if turn.cancelled_caught:
                self._slow.append(lease)
                self._slowed.set()
                log.info("leased_file_slow", cid=cid, bytes=lease.size)
            else:
                self._rests.pop(number, None)
                self._kept.add(number)
                self._counts["fetched"] += 1
                log.info("leased_file_kept", cid=cid, bytes=lease.size)
        self._coming.remove(number)
        self._changed.add(number)  # it may have ended meanwhile
        if number in self._rests:
            self._request_pruning()  # a partial download counts for the quota until it is removed

    async def _get(self, lease: LeasedFile, holder: str, known: Blocks) -> None:
        """Pin a file. Peers bring the blocks that are neither here nor `known`, `holder` first.

        Errors: `FileInvalid`, `DagInvalid` when it is not what was leased; `BlocksUnavailable`,
            `FilesFull`, `PinsFull`, `QueryInvalid`, `QueriesBusy`, `QueryTooSlow`.
        """
        if not is_cid(lease.cid):
            raise FileInvalid(None, "its name is not a CID that nodes can store")
        if lease.size > await trio.to_thread.run_sync(disk_room, self._index, self._folder):
            raise FilesFull
        with await trio.to_thread.run_sync(self._index.pins.draft) as draft:
            copy = FileCopy(lease.cid)
            while wanted := list(dict.fromkeys(copy.reader.following(FETCHED_BLOCKS))):
                blocks = await trio.to_thread.run_sync(self._here, wanted)
                blocks |= {cid: known[cid] for cid in wanted if cid in known}
                missing = [cid for cid in wanted if cid not in blocks]
                if missing:
                    brought, holder = await self.downloads.fetch(missing, holder)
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

    async def _show(self, post: Post, nursery: trio.Nursery) -> None:
        """Answer what this validator is asked for, once, as soon as it has the file."""
        known: tuple[Question, ...] = ()
        waiting: dict[int, Question] = {}
        while True:
            epoch, questions = self._participation.epoch, self._participation.challenges.questions
            if questions != known:
                self._changed.update(one.lease for one in known)  # some stayed only for this
                known = questions
                members = self._participation.in_force.members
                places = {one.place for one in members if one.consensus == self._consensus}
                waiting = {
                    number: question
                    for number, question in enumerate(questions)
                    if question.place in places
                }
                for lease in {one.lease for one in waiting.values()}:
                    nursery.start_soon(self.fetch_now, lease)
            for number, question in list(waiting.items()):
                if shown := await self.show(question.lease, question.cid, question.index):
                    del waiting[number]
                    post(Answered(epoch, codec.encode(Answer(number, *shown))))
            await next_tick(LOOK_MS / 1_000)

    async def show(self, lease: int, cid: bytes, index: int) -> tuple[bytes, Proof] | None:
        """A piece of a leased file with its proof; None while the file is missing or damaged."""
        if lease not in self._kept:
            return None
        if shown := await read(self._read_piece, cid, index):
            self._counts["answered"] += 1
        else:
            await trio.to_thread.run_sync(self._forget, lease)
            heappush(self._missing, (-1.0, lease))
        return shown

    def _read_piece(self, cid: bytes, index: int) -> tuple[bytes, Proof] | None:
        """Runs in a thread, and reads the whole file."""
        copy = FileCopy(cid, index)
        while wanted := copy.reader.following(1):
            blocks = self._here(wanted)
            if not blocks:
                log.warning("leased_file_damaged", cid=to_text(cid))
                return None
            copy.take(blocks)
        copy.tree.finish()
        return bytes(copy.piece), copy.tree.proof(index)


def _patience_s(lease: LeasedFile) -> float:
    """How long a file may take before it counts as slow."""
    return WAIT_S_MAX + lease.size / RATE_BYTES_MIN


def _mark(numbers: set[int], number: int, is_in: bool) -> None:
    """Add a number to a set, or take it out."""
    if is_in:
        numbers.add(number)
    else:
        numbers.discard(number)


def _name(lease: int) -> str:
    return f"{KEPT_PINS}{lease}"
