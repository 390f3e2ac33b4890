"""All locks, with the indexes that follow from them and a Merkle tree that proves each."""

from collections import Counter
from heapq import heappop, heappush

from outcry.exchange.counting import count
from outcry.exchange.deadlines import Deadlines
from outcry.features.crosschain.types.errors import UnknownLock
from outcry.features.crosschain.types.locks import SwapLock
from outcry.primitives.merkle import MerkleTree


class LockTable:
    """The locks in `slots`, which are the leaves of `tree`. A new one takes the lowest free slot.

    places    the slot of each lock, by its id
    pending   the ids of the locks for which an account may still have to act
    open      the number of open locks, by trader
    bound     the units of each solver's bond that its locks bind
    shifted   by account and token, what confirmed locks add to its rollup leaf or take from it
    expiries  the slots of ended locks, by the time at which they are forgotten
    """

    def __init__(self, network: bytes, slots: list[SwapLock | None]) -> None:
        self._network = network
        self.slots, self.tree = slots, MerkleTree()
        self.places: dict[bytes, int] = {}
        self.pending: dict[bytes, Counter[bytes]] = {}
        self.open: Counter[bytes] = Counter()
        self.bound: Counter[bytes] = Counter()
        self.shifted: dict[bytes, Counter[int]] = {}
        self.expiries = Deadlines()
        self._free = [slot for slot, lock in enumerate(slots) if lock is None]
        for slot, lock in enumerate(slots):
            self._index(slot, lock, 1)
        self.tree.update(dict(enumerate(map(self._leaf, slots))))

    def find(self, lock_id: bytes) -> SwapLock:
        """The lock with this id. Errors: `UnknownLock`."""
        lock = self.slots[self.places[lock_id]] if lock_id in self.places else None
        if lock is None:
            raise UnknownLock(f"there is no lock 0x{lock_id.hex()}; {UnknownLock.advice}")
        return lock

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
        self._index(slot, self.slots[slot], -1)
        self._index(slot, lock, 1)
        self.slots[slot] = lock
        self.tree.update({slot: self._leaf(lock)})

    def _leaf(self, lock: SwapLock | None) -> bytes:
        return bytes(32) if lock is None else lock.leaf(self._network)

    def _index(self, slot: int, lock: SwapLock | None, sign: int) -> None:
        """Add a lock to all indexes, or with a `sign` of -1 take it out."""
        if lock is None:
            return
        terms, expiries = lock.terms, self.expiries.entries
        if sign > 0:
            self.places[lock.id] = slot
        else:
            del self.places[lock.id]
        count(self.bound, terms.solver, sign * lock.bond)
        for account in lock.pending_for:
            count(self.pending.setdefault(account, Counter()), lock.id, sign)
        if lock.status != "open":
            (expiries.add if sign > 0 else expiries.remove)((lock.kept_until_ms, slot))
            return
        count(self.open, terms.trader, sign)
        if lock.decision == "confirmed":
            for account, units in (terms.owner, -terms.units), (terms.payer, terms.units):
                count(self.shifted.setdefault(account, Counter()), terms.token, sign * units)
