"""A replica's position within an epoch, from which it can resume without the epoch's older blocks.

A position follows from the committed blocks alone, so all validators write the same bytes. It is
what `consensus.epoch_start` is for the beginning of an epoch, plus the committed tip and the tally
of reports. Nothing that a validator has signed is in it: that stays in the journal.

Source: docs/internals/consensus.md, Positions.
"""

from typing import Final

from outcry.consensus.certificate import BlockId
from outcry.consensus.epoch_start import Accused, EpochStart, Turns
from outcry.primitives.codec import Bytes32, Record, Unsigned
from outcry.primitives.validator_set import PlaceMask, ValidatorSet

POSITION_INTERVAL_MS: Final = 60_000  # of block time, counted from the beginning of the epoch
POSITION_PENDING_ITEMS_MAX: Final = 150_000  # with more unordered envelopes a position is left out


class PendingEnvelope(Record):
    """An envelope that was first reported at `height`, and that no batch has held yet.

    `places` are (validator, place in its report); `openers` is a bit mask of validators.
    """

    envelope: Bytes32
    height: Unsigned
    places: list[tuple[Unsigned, Unsigned]]
    openers: PlaceMask
    waits: bool


class QueuedCircle(Record):
    """A `Circle` that waits for room in a batch."""

    height: Unsigned
    names: list[Bytes32]
    openers: list[PlaceMask]
    places: list[list[Unsigned]]


class ReportTally(Record):
    """The state of the `Sequencer`, except for the ids that batches have held.

    `ready` and `close` are (id, since which block time); `lengths` count each report's items.
    """

    pending: list[PendingEnvelope]
    ready: list[tuple[Bytes32, Unsigned]]
    close: list[tuple[Bytes32, Unsigned]]
    queue: list[QueuedCircle]
    lengths: list[Unsigned]


class CommittedTip(Record):
    """A committed block, and what follows from its ancestors; see `consensus.replica.tree.Node`."""

    block: BlockId
    height: Unsigned
    time_ms: Unsigned
    frontier: list[tuple[Unsigned, bytes, Unsigned]]
    checkpoint_height: Unsigned
    accused: list[Accused]
    dealt: PlaceMask
    standing: list[Turns]
    settled: list[Turns]
    certified: list[tuple[Unsigned, Unsigned, BlockId, PlaceMask]]
    following: ValidatorSet | None


class ReplicaPosition(Record):
    """The position after `tip`, in the epoch that began at `began_ms`.

    `start` is None in the first epoch, which begins with the genesis.
    """

    start: EpochStart | None
    began_ms: Unsigned
    tip: CommittedTip
    tally: ReportTally


def begins_interval(began_ms: int, parent_ms: int, block_ms: int, interval_ms: int) -> bool:
    """Whether a block is the first of one of the intervals that divide its epoch."""
    return (block_ms - began_ms) // interval_ms > (parent_ms - began_ms) // interval_ms
