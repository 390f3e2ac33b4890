"""Storage leases: which files validators store, for whom, and until when.

    leases.act(ActionContext(account, Lease(cid, size, pieces, epochs), source, position))
    leases.begin_epoch(epoch)                 # some end
    leases.give_keys(beacon)                  # once in each: to those that came since
    leases.pick(draws)                        # those that validators are asked for

The exchange never sees a file. It knows its name, its size and the root of the tree over its pieces
(`primitives.ipfs.pieces`), so that anybody can check who still has it. Which validators keep a file
follows from the `key` of its lease. That is made of the beacon, which nobody knew when the lease
was asked for, so no owner chooses a file's keepers.

An owner's first `free_bytes` cost nothing. Whatever is beyond is paid in advance, to the pool of
the validators' rewards.

A *timed* lease is sold by another feature, and ends with the first epoch after its time. Such
leases leave the free ones their half of the room.

Another feature can `hold` a file for as long as it needs it. That feature limits the number of such
files and charges for them, and they have as much room again as all others.

A lease guarantees that a file is available, not that its copies are separate: proving that would
cost more than the storage. Files are not copied to all validators, because that costs space, and a
file may be illegal in some of their countries.
"""

from bisect import bisect
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

from sortedcontainers import SortedList

from outcry.exchange.context import ExchangeContext
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.staked_feature import StakedFeature
from outcry.exchange.types.block import EpochInput
from outcry.features.leases.types import (
    EndLease,
    FileToLease,
    Lease,
    Leased,
    LeaseDiffers,
    LeaseEnded,
    LeaseRecord,
    LeasesFull,
    LeasesRecord,
    LeaseStatistics,
    UnknownLease,
)
from outcry.features.staking.rules.stakes import Staking
from outcry.primitives.hashing import digest
from outcry.primitives.sections import Form

LEASES_ITEMS_MAX: Final = 20_000  # of all, half of them for nothing: LeasesFull
LEASES_PER_OWNER_ITEMS_MAX: Final = 500  # more: LeasesFull
OWNER_PARTS: Final = 40  # an owner may have one part of the places that cost nothing and are left
LEASE_EPOCHS_MAX: Final = 1_000_000  # to come, of one lease: LeasesFull
UNENDING: Final = 2**40  # the last epoch of a held file
TIMED: Final = UNENDING - 1  # that of a lease that ends by block time
GIB: Final = 1 << 30
_KEY: Final = "outcry/lease/1"


@dataclass(slots=True, eq=False)
class LeasedFile:
    """A file of `size` bytes that is kept up to and including the epoch `last`.

    `place` is where it stands among all. Who keeps it follows from `key`; as long as that is empty,
    nobody has to.
    """

    number: int
    account: bytes
    owner: bytes
    cid: bytes
    size: int
    pieces: bytes
    last: int
    is_free: bool
    place: int
    key: bytes = b""

    @property
    def file(self) -> FileToLease:
        return FileToLease(self.cid, self.size, self.pieces)


class Leases(StakedFeature):
    """All leases of an exchange in epoch `epoch`. What is paid goes from the free balance of token
    `token` to the pool of the validators' rewards."""

    actions = (Lease, EndLease)
    form = Form("leases", 1, LeasesRecord)

    def __init__(self, context: ExchangeContext) -> None:
        super().__init__(context)
        staking = context.the(Staking)
        self.rules = context.genesis.storage
        self.epoch = staking.epoch
        self.token = staking.token
        self.keyed = 0
        """All up to this number have their keys."""
        self.ends_ms: dict[int, int] = {}
        """When the timed leases end, by their numbers."""
        self.by_number: dict[int, LeasedFile] = {}
        self._by_cid: SortedList[tuple[bytes, bytes, int]] = SortedList()  # account, number
        self._decliners: dict[int, dict[bytes, int]] = {}
        self._watchers: list[set[int]] = []
        self._pool = staking.rewards.pool
        self._next = 1
        self._all: list[LeasedFile] = []
        self._by_name: dict[tuple[bytes, bytes], LeasedFile] = {}
        self._by_owner: dict[bytes, dict[int, LeasedFile]] = {}
        self._ending: dict[int, dict[int, LeasedFile]] = {}  # by their last epoch
        self._without_key: dict[int, LeasedFile] = {}
        self._held: dict[FileToLease, LeasedFile] = {}
        self._holds: Counter[FileToLease] = Counter()
        self._permanent: Counter[FileToLease] = Counter()  # among those holds
        self._bytes = self._held_bytes = self._free_files = self._free_bytes = 0

    def __len__(self) -> int:
        return len(self._all)

    def at(self, place: int) -> LeasedFile:
        """The one at a place, 0 to len - 1. Places change whenever a lease ends."""
        return self._all[place]

    def pick(self, draws: list[bytes]) -> Iterator[LeasedFile]:
        """One lease for each random draw, half of them by size. There has to be a lease."""
        ends = list(accumulate(one.size for one in self._all))
        for draw in draws:
            drawn = int.from_bytes(draw, "big")
            yield self.at(bisect(ends, drawn % ends[-1]) if draw[0] & 1 else drawn % len(self))

    def all(self) -> list[LeasedFile]:
        """All of them, at this instant."""
        return list(self._all)

    def of_owner(self, owner: bytes) -> list[LeasedFile]:
        """Those of all accounts of an owner, the oldest first."""
        return list(self._by_owner.get(owner, {}).values())

    def of_file(self, cid: bytes, after: bytes = b"") -> Iterator[LeasedFile]:
        """Those of a CID by account and age, from the first account behind `after` on."""
        found = self._by_cid.irange((cid, after + b"\0"), (cid + b"\0",))
        return (self.by_number[number] for _, _, number in found)

    def watch(self) -> set[int]:
        """A set of all numbers, to take from. A lease enters it again when its keepers change:
        with its key, a decline, and its end."""
        self._watchers.append(set(self.by_number))
        return self._watchers[-1]

    def _note_change(self, number: int) -> None:
        for changed in self._watchers:
            changed.add(number)

    def statistics(self) -> LeaseStatistics:
        size = self._bytes + self._held_bytes
        return LeaseStatistics(len(self._all), size, self._free_files, self._free_bytes)

    # ---- what other features hold -------------------------------------------------------------

    def check_hold(self, file: FileToLease) -> None:
        """Check that there is room to hold a file. Errors: `LeasesFull`."""
        room = max(0, self.rules.bytes_max - self._held_bytes)
        if file.size > room and file not in self._held:
            raise LeasesFull(f"validators have room for {room} bytes more; use smaller files")

    def hold(self, account: Account, file: FileToLease) -> None:
        """Have a file kept until each hold on it is released; after a restore, hold it again."""
        self._holds[file] += 1
        if file not in self._held:
            self._add(account, file, UNENDING, is_free=False)

    def hold_permanently(self, file: FileToLease) -> None:
        """Hold one of the network's own files, which is never released."""
        self._permanent[file] += 1
        self.hold(self.context.accounts.fees, file)

    def release(self, file: FileToLease) -> None:
        """End one hold on a file."""
        self._holds[file] -= 1
        if not self._holds[file]:
            del self._holds[file]
            self._held_bytes -= file.size
            self._vacate(self._held.pop(file))

    def holds(self) -> Counter[FileToLease]:
        """How often each file is held, without the permanent holds."""
        return self._holds - self._permanent

    # ---- timed leases -------------------------------------------------------------------------

    def check_timed(self, account: Account, file: FileToLease) -> int:
        """Check that a timed lease can begin or go on; the block time from which it is unpaid.

        Errors: `LeaseDiffers`, `LeasesFull`.
        """
        if known := self._by_name.get((account.address, file.cid)):
            if known.last != TIMED:
                raise LeaseDiffers("this file is leased by the epoch; extend it without --pay")
            if known.file != file:
                raise LeaseDiffers(f"the lease is for other bytes; {LeaseDiffers.advice}")
            return max(self.context.time_ms, self.ends_ms[known.number])
        self._check_room(account, file.size)
        room = self.rules.bytes_max // 2 - (self._bytes - self._free_bytes)
        if file.size > room or len(self.ends_ms) >= LEASES_ITEMS_MAX // 2:
            raise LeasesFull("validators have no room for this paid lease; try again later")
        return self.context.time_ms

    def lease_until(self, request: ActionContext, file: FileToLease, until_ms: int) -> None:
        """Begin or extend a timed lease that was checked. Effects: `Leased`."""
        account = request.account
        lease = self._by_name.get((account.address, file.cid))
        lease = lease or self._add(account, file, TIMED, is_free=False)
        self._ending.setdefault(TIMED, {})[lease.number] = lease
        self.ends_ms[lease.number] = until_ms
        fields = lease.number, file.cid, file.size, file.pieces, TIMED, 0
        self.context.engine.emit(Leased(request.source, account.address, *fields))

    # ---- what validators decline; `features.moderation` limits and stores it -------------------

    def decliners(self, number: int) -> Mapping[bytes, int]:
        """The operators who have declined a lease, each with the epoch in which it did."""
        return self._decliners.get(number, {})

    def decline(self, number: int, operator: bytes, epoch: int) -> None:
        """Leave an operator out when the keepers of a lease are drawn."""
        self._decliners.setdefault(number, {})[operator] = epoch
        self._note_change(number)

    def withdraw_decline(self, number: int, operator: bytes) -> None:
        """Undo `decline`."""
        del self._decliners[number][operator]
        if not self._decliners[number]:
            del self._decliners[number]
        self._note_change(number)

    # ---- what people ask for ------------------------------------------------------------------

    def act(self, request: ActionContext) -> None:
        """Carry out a `Lease` or an `EndLease`.

        Errors: the `ActionFault` of the action's own handler; then nothing changed.
        """
        if isinstance(request.action, Lease):
            self._lease(request, request.action)
        else:
            assert isinstance(request.action, EndLease)
            self._end_early(request.account, request.action)

    def _lease(self, request: ActionContext, action: Lease) -> None:
        """Have a file kept, or one that is kept for longer.

        From: an envelope with the scopes TRANSFER and CHAT.
        Checks: it is the same file as before, if there is one; room; funds.
        Effects: `Leased`. What it costs is paid at once, and not given back.
        Errors: `LeaseDiffers`, `LeasesFull`, `InsufficientFunds`.
        """
        account = request.account
        known = self._by_name.get((account.address, action.cid))
        if known is not None and (known.size, known.pieces) != (action.size, action.pieces):
            raise LeaseDiffers(
                f"the lease has {known.size} bytes or other pieces; {LeaseDiffers.advice}"
            )
        if known is not None and known.last == TIMED:
            raise LeaseDiffers("this file has a paid lease; extend it with --pay")
        last = (self.epoch if known is None else known.last) + action.epochs
        if last - self.epoch > LEASE_EPOCHS_MAX:
            most = LEASE_EPOCHS_MAX - (last - action.epochs - self.epoch)
            raise LeasesFull(
                f"a lease can end at most {LEASE_EPOCHS_MAX} epochs of block time from now; lease "
                f"the file for {most} epochs of block time or less, and extend the lease later"
            )
        is_free = self._has_room(account, action.size) if known is None else known.is_free
        units = 0 if is_free else self.price(action.size, action.epochs)
        self._pay(account, units)
        if known is None:
            known = self._add(account, action, last, is_free)
        else:
            self._forget_end(known)
            known.last = last
        self._ending.setdefault(last, {})[known.number] = known
        fields = known.number, known.cid, known.size, known.pieces, last, units
        self.context.engine.emit(Leased(request.source, account.address, *fields))

    def price(self, size: int, epochs: int) -> int:
        """Units for the given bytes and epochs beyond what is free, rounded up once."""
        return -(-size * epochs * self.rules.units_per_gib // GIB)

    def _check_room(self, account: Account, size: int) -> None:
        """Check that there is room for one more lease of `size` bytes. Errors: `LeasesFull`."""
        rules, mine = self.rules, self._by_owner.get(account.owner.address, {})
        leased = len(self._by_name)
        if leased >= LEASES_ITEMS_MAX or len(mine) >= LEASES_PER_OWNER_ITEMS_MAX:
            raise LeasesFull(
                f"this owner has leased {len(mine)} files of {LEASES_PER_OWNER_ITEMS_MAX}, and all "
                f"owners {leased} of {LEASES_ITEMS_MAX}; end a lease first"
            )
        if self._bytes + size > rules.bytes_max:
            raise LeasesFull(
                f"validators have room for {rules.bytes_max - self._bytes} bytes more; lease a "
                "smaller file, or this one later"
            )

    def _has_room(self, account: Account, size: int) -> bool:
        """Whether there is room for `size` bytes more, and whether they cost nothing.

        Free leases may use half of the capacity, so the rest remains for paid ones.
        Errors: `LeasesFull`.
        """
        self._check_room(account, size)
        rules, mine = self.rules, self._by_owner.get(account.owner.address, {})
        self.context.engine.meter.look(len(mine))
        used = sum(item.size for item in mine.values() if item.is_free)
        free = min(rules.free_bytes - used, rules.bytes_max // 2 - self._free_bytes)
        held = sum(item.is_free for item in mine.values())
        left = LEASES_ITEMS_MAX // 2 - self._free_files
        if not left or held >= max(1, (left + held) // OWNER_PARTS):
            free = 0  # or some could have them all, for files of a byte
        if size > free and not rules.units_per_gib:
            raise LeasesFull(
                f"you can lease {max(0, free)} bytes more without a fee; end a lease first, or see "
                "whether the network sells more: outcry file leases"
            )
        return size <= free

    def _pay(self, account: Account, units: int) -> None:
        """Charge an account for a lease.

        Errors: `InsufficientFunds`.
        """
        self.context.money.check_free(account, self.token, units, "the lease")
        if units:
            self.context.money.pay(account, self._pool, self.token, units)

    def _add(
        self, account: Account, file: Lease | FileToLease, last: int, is_free: bool
    ) -> LeasedFile:
        owner, place = account.owner.address, len(self._all)
        fields = file.cid, file.size, file.pieces
        found = LeasedFile(self._next, account.address, owner, *fields, last, is_free, place)
        self._next += 1
        self._enter(found)
        return found

    def _enter(self, lease: LeasedFile) -> None:
        """Let a lease be found, but for its end."""
        self._all.append(lease)
        self.by_number[lease.number] = lease
        self._by_cid.add((lease.cid, lease.account, lease.number))
        if not lease.key:
            self._without_key[lease.number] = lease
        if lease.last == UNENDING:
            self._held[lease.file] = lease
            self._held_bytes += lease.size
            return
        self._by_name[lease.account, lease.cid] = lease
        self._by_owner.setdefault(lease.owner, {})[lease.number] = lease
        self._count(lease, 1)

    def _count(self, lease: LeasedFile, by: int) -> None:
        self._bytes += by * lease.size
        self._free_files += by * lease.is_free
        self._free_bytes += by * lease.is_free * lease.size

    def _end_early(self, account: Account, action: EndLease) -> None:
        """Have a file kept no more.

        From: an envelope with the scope CHAT.
        Checks: the account has leased it.
        Effects: `LeaseEnded`.
        Errors: `UnknownLease`.
        """
        known = self._by_name.get((account.address, action.cid))
        if known is None:
            raise UnknownLease("the account has no lease for this file")
        self._forget_end(known)
        self._end(known)

    def leave(self, account: Account, _source: bytes) -> None:
        """Have nothing kept any more for an account, with a main account nothing for its owner."""
        self.context.engine.meter.look(len(self._by_owner.get(account.owner.address, ())))
        for lease in self.of_owner(account.owner.address):
            if account.number == 0 or lease.account == account.address:
                self._forget_end(lease)
                self._end(lease)

    # ---- epochs -------------------------------------------------------------------------------

    def begin_epoch(self, given: EpochInput) -> None:
        """What was leased up to the epoch before ends; a joint restart or a pause skips some."""
        self.epoch = given.epoch
        for last in sorted(last for last in self._ending if last < given.epoch):
            for lease in self._ending.pop(last).values():
                self._end(lease)
        for lease in list(self._ending.get(TIMED, {}).values()):
            if self.ends_ms[lease.number] <= self.context.time_ms:
                self._forget_end(lease)
                self._end(lease)

    def give_keys(self, beacon: bytes) -> None:
        """Say who keeps what was leased since the last time.

        Between two blocks: an account that asked for a lease in the one before did not know
        `beacon` yet.
        """
        for lease in self._without_key.values():
            lease.key = digest(_KEY, self.context.network, beacon, lease.number.to_bytes(8, "big"))
            self._note_change(lease.number)
        self._without_key.clear()
        self.keyed = self._next - 1

    def _forget_end(self, lease: LeasedFile) -> None:
        ending = self._ending[lease.last]
        del ending[lease.number]
        if not ending:
            del self._ending[lease.last]

    def _vacate(self, lease: LeasedFile) -> None:
        """Give a lease's place to the last of all."""
        moved = self._all.pop()
        if moved is not lease:
            self._all[lease.place], moved.place = moved, lease.place
        self._without_key.pop(lease.number, None)
        del self.by_number[lease.number]
        self._by_cid.remove((lease.cid, lease.account, lease.number))
        self._note_change(lease.number)

    def _end(self, lease: LeasedFile) -> None:
        """End an account's lease. Effects: `LeaseEnded`."""
        self._vacate(lease)
        self.ends_ms.pop(lease.number, None)
        del self._by_name[lease.account, lease.cid]
        mine = self._by_owner[lease.owner]
        del mine[lease.number]
        if not mine:
            del self._by_owner[lease.owner]
        self._count(lease, -1)
        self.context.engine.emit(LeaseEnded(lease.number, lease.account, lease.cid))

    def record(self) -> LeasesRecord:
        names = LeaseRecord.__struct_fields__
        return LeasesRecord(
            self.epoch,
            self.keyed,
            self._next,
            [LeaseRecord(*(getattr(lease, name) for name in names)) for lease in self._all],
            [(last, list(leases)) for last, leases in sorted(self._ending.items())],
        )

    def restore(self, record: LeasesRecord) -> None:
        self.epoch, self.keyed, self._next = record.epoch, record.keyed, record.next
        for place, kept in enumerate(record.leases):
            fields = {name: getattr(kept, name) for name in LeaseRecord.__struct_fields__}
            self._enter(LeasedFile(place=place, **fields))
        self._by_owner = {
            owner: dict(sorted(leases.items())) for owner, leases in self._by_owner.items()
        }
        for last, numbers in record.ending:
            self._ending[last] = {number: self.by_number[number] for number in numbers}
