"""Randomness for an epoch's leaders, which nobody can foresee or choose.

    seed = deal_seed(network, group, place)       # into the first block that a validator leads
    due = seeds.see(block)                        # with one block of an epoch: all of them
    beacon = mix(network, beacon, keys)           # once they are opened

Every validator seals a fresh key to all, and who votes for the block that brings it can help to
open it. What blocks bring for half an epoch counts; the keys are released when that is final.
So a validator that can still deal knows no other's key, and nobody can take a key back: one honest
validator suffices. The keys of one epoch are part of the set that is computed at its end, and so
choose who leads first in the epoch after the next.

See docs/internals/consensus.md.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from outcry.consensus import Block, ValidatorSet
from outcry.exchange.due import NEVER
from outcry.node.validators.remembered import SeedRecord, SeedsRecord
from outcry.primitives import codec
from outcry.primitives.codec import Malformed
from outcry.primitives.hashing import digest
from outcry.primitives.sealing import Group, Sealed, seal

_CONTEXT = "outcry/seed-context/1"
_BEACON = "outcry/beacon/1"


@dataclass(frozen=True, slots=True)
class Seed:
    """The beacon seed that the validator at `place` dealt in `epoch`; `context` names it, too."""

    epoch: int
    place: int
    context: bytes
    sealed: Sealed


def deal_seed(network: bytes, group: Group, place: int) -> bytes:
    """A fresh key of the validator at `place`, sealed to `group`."""
    return codec.encode(seal(b"", _context(network, group.epoch, place), group))


def seed_in(block: Block, network: bytes) -> Seed | None:
    """The seed that a block brings. Errors: `Malformed`."""
    if block.seed is None:
        return None
    sealed = codec.decode(Sealed, block.seed, bytes_max=len(block.seed))
    context = _context(network, block.epoch, block.author)
    return Seed(block.epoch, block.author, context, sealed)


def mix(network: bytes, beacon: bytes, keys: Iterable[bytes]) -> bytes:
    """The beacon, 32 bytes, after the keys of one more epoch, in the order of their blocks."""
    return digest(_BEACON, network, beacon, codec.encode(list(keys)))


def _context(network: bytes, epoch: int, place: int) -> bytes:
    return digest(_CONTEXT, network, codec.encode([epoch, place]))


class Seeds:
    """The beacon seeds of the current epoch, as far as blocks were seen.

    They are due half an epoch after its first block, so that all have led since. An epoch that
    begins too late for that, because the network stood still, has none. `epoch_ms` is that of the
    genesis: a copy runs ahead of execution, so it learns other lengths from the blocks.
    """

    def __init__(self, network: bytes, epoch_ms: int) -> None:
        self._network = network
        self._first_ms = self._next_ms = epoch_ms
        self._epoch = 0
        self._closes_ms = 0
        self._found: tuple[Seed, ...] | None = None  # None once they are due

    def record(self) -> SeedsRecord:
        """All that is remembered between two blocks."""
        found = self._found
        dealt = None if found is None else [SeedRecord(item.place, item.sealed) for item in found]
        return SeedsRecord(self._epoch, self._closes_ms, dealt)

    @classmethod
    def restored(cls, network: bytes, epoch_ms: int, record: SeedsRecord) -> "Seeds":
        """Seeds that go on from a `record`, like those that gave it."""
        found, epoch = cls(network, epoch_ms), record.epoch
        found._epoch, found._closes_ms = epoch, record.closes_ms
        if record.dealt is not None:
            found._found = tuple(
                Seed(epoch, item.place, _context(network, epoch, item.place), item.sealed)
                for item in record.dealt
            )
        return found

    def expect(self, following: ValidatorSet) -> None:
        """Take the length of the next epoch from the set that will decide in it."""
        self._next_ms = following.epoch_ms(self._first_ms)

    def due_ms(self) -> int:
        """The block time at which the seeds are opened."""
        return NEVER if self._found is None else self._closes_ms

    def see(self, block: Block) -> tuple[Seed, ...]:
        """The next final block; the seeds that are opened with it, in the order of their blocks."""
        if block.epoch != self._epoch:
            self._epoch, self._found = block.epoch, ()
            self._closes_ms = block.time_ms + self._next_ms // 2
        if block.change is not None:
            self.expect(block.change.following())
        if self._found is None:
            return ()
        try:
            seed = seed_in(block, self._network)
        except Malformed:
            seed = None  # a quorum voted for it: whatever it is, all take it alike
        found = self._found if seed is None else (*self._found, seed)
        is_due = block.time_ms >= self._closes_ms
        self._found = None if is_due else found
        return found if is_due else ()
