"""All locks, with the indexes that follow from them and Merkle trees that prove each, or none."""

from collections import Counter
from heapq import heappop, heappush
from typing import Final

from sortedcontainers import SortedList

from outcry.exchange.counting import count
from outcry.exchange.deadlines import Deadlines
from outcry.features.crosschain.types.errors import UnknownLock
from outcry.features.crosschain.types.locks import LockGap, SwapLock
from outcry.primitives.merkle import MerkleTree

_BOUNDS: Final = (b"", b"\xff" * 33)  # below and above each id


class LockTable:
    """The locks in `slots`, which are the leaves of `tree`. A new one takes the lowest free slot.

    gaps      a tree with the gap below all ids, and then the one above each slot's id
    places    the slot of each lock, by its id
    pending   the ids of the locks for which an account may still have to act
    open      the number of open locks, by trader
    bound     the units of each solver's bond that its locks bind
    leaving   the units of open withdrawals, by solver and token
    shifted   by account and token, what confirmed locks add to its rollup leaf or take from it
    expiries  the slots of ended locks, by the time at which they are forgotten
    """

    def __init__(self, network: bytes, slots: list[SwapLock | None]) -> None:
        self._network = network
        self.slots, self.tree, self.gaps = slots, MerkleTree(), MerkleTree()
        self._ids = SortedList(_BOUNDS)
        self.places: dict[bytes, int] = {}
        self.pending: dict[bytes, Counter[bytes]] = {}
        self.open: Counter[bytes] = Counter()
        self.bound: Counter[bytes] = Counter()
        self.leaving: Counter[tuple[bytes, int]] = Counter()
        self.shifted: dict[bytes, Counter[int]] = {}
        self.expiries = Deadlines()
        self._free = [slot for slot, lock in enumerate(slots) if lock is None]
        for slot, lock in enumerate(slots):
            self._index(slot, lock, 1)
        self.tree.update(dict(enumerate(map(self._leaf, slots))))
        self._update_gaps(len(slots), self._ids[1:])

    def find(self, lock_id: bytes) -> SwapLock:
        """The lock with this id. Errors: `UnknownLock`."""
        lock = self.slots[self.places[lock_id]] if lock_id in self.places else None
        if lock is None:
            raise UnknownLock(f"there is no lock 0x{lock_id.hex()}; {UnknownLock.advice}")
        return lock

    def placed(self, lock_id: bytes) -> tuple[int, SwapLock]:
        """A lock's index in `tree`, and the lock. Errors: `UnknownLock`."""
        lock = self.find(lock_id)
        return self.places[lock_id], lock

    def gap_below(self, lock_id: bytes) -> tuple[int, LockGap]:
        """The index in `gaps` of the gap that has an id or ends with it, and that gap."""
        rank = self._ids.bisect_left(lock_id)
        gap = LockGap(self._ids[rank - 1], self._ids[rank])
        return self.places.get(gap.low, -1) + 1, gap

    def put(self, lock: SwapLock) -> None:
        """Add a lock, or replace the one with its id."""
        if lock.id not in self.places and not self._free:
            self._free.append(len(self.slots))
            self.slots.append(None)
        self._set(self.places[lock.id] if lock.id in self.places else heappop(self._free), lock)

    def forget_expired(self, now_ms: int) -> None:
        """Free the slots of ended locks whose time is over, as many as one block may."""
        for slot in self.expiries.passed(now_ms):
            self._set(slot, None)
            heappush(self._free, slot)

    def _set(self, slot: int, lock: SwapLock | None) -> None:
        before = self.slots[slot]
        self._index(slot, before, -1)
        self._index(slot, lock, 1)
        self.slots[slot] = lock
        self.tree.update({slot: self._leaf(lock)})
        if changed := lock or before:
            self._update_gaps(slot + 1, [changed.id, changed.id + b"\0"])

    def _update_gaps(self, cleared: int, ids: list[bytes]) -> None:
        """Clear one leaf, which also sets the tree's depth, and hash the gaps below these ids."""
        leaves = {index: gap.leaf(self._network) for index, gap in map(self.gap_below, ids)}
        self.gaps.update({cleared: bytes(32)} | leaves)

    def _leaf(self, lock: SwapLock | None) -> bytes:
        return bytes(32) if lock is None else lock.leaf(self._network)

    def _index(self, slot: int, lock: SwapLock | None, sign: int) -> None:
        """Add a lock to all indexes, or with a `sign` of -1 take it out."""
        if lock is None:
            return
        terms, expiries = lock.terms, self.expiries.entries
        if sign > 0:
            self.places[lock.id] = slot
            self._ids.add(lock.id)
        else:
            del self.places[lock.id]
            self._ids.remove(lock.id)
        count(self.bound, terms.solver, sign * lock.bond)
        for account in lock.pending_for:
            count(self.pending.setdefault(account, Counter()), lock.id, sign)
        if lock.status != "open":
            (expiries.add if sign > 0 else expiries.remove)((lock.kept_until_ms, slot))
            return
        count(self.open, terms.trader, sign)
        if terms.direction == "withdrawal":
            count(self.leaving, (terms.solver, terms.token), sign * terms.units)
        if lock.decision == "confirmed":
            for account, units in (terms.owner, -terms.units), (terms.payer, terms.units):
                count(self.shifted.setdefault(account, Counter()), terms.token, sign * units)
