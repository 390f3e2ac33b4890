"""The start of an epoch as one record: where a restarted replica may begin to replay.

All that an epoch inherits is in it: the start block and its proof, the highest checkpoint carried,
who was accused, how leaders stand, and who decides in it and did in the epoch before. Reports
and their tally start anew with every epoch, so
nothing before the start block is needed but the ids of envelopes that have their place already.
A validator journals the record when the epoch begins; it trusts its own journal.
"""

from typing import Annotated

import msgspec

from outcry.consensus.block import HANDOVER_BYTES_MAX
from outcry.consensus.certificate import BlockId
from outcry.consensus.committee import VALIDATORS_ITEMS_MAX
from outcry.consensus.evidence import Index
from outcry.consensus.leaders import Failures, Standing
from outcry.primitives import codec
from outcry.primitives.codec import Record, Unsigned
from outcry.primitives.validator_set import SET_BYTES_MAX, ValidatorSet, decode_validator_set

SETS_ITEMS_MAX = 2  # of this epoch and the one before; more: E001
EPOCH_START_BYTES_MAX = (
    HANDOVER_BYTES_MAX + SETS_ITEMS_MAX * SET_BYTES_MAX + 16_384
)  # larger: refused with E351


class Accused(Record):
    epoch: Unsigned
    signer: Index


class Turns(Record):
    """A leader's failures in a row, and the first round in which it may lead again."""

    count: Unsigned
    until: Unsigned


class EpochStart(Record):
    """The record of the start of `epoch` on `block` of `height` and `time_ms`, the end block of the
    epoch before, which began above height `before`. `sets` are those of the epoch before and of
    this one, empty where the set never changes."""

    epoch: Unsigned
    block: BlockId
    height: Unsigned
    time_ms: Unsigned
    before: Unsigned
    handover: bytes
    checkpoint_height: Unsigned
    accused: Annotated[list[Accused], msgspec.Meta(max_length=2 * VALIDATORS_ITEMS_MAX)]
    standing: Annotated[list[Turns], msgspec.Meta(max_length=VALIDATORS_ITEMS_MAX)]
    sets: Annotated[list[bytes], msgspec.Meta(max_length=SETS_ITEMS_MAX)]

    def leaders_standing(self) -> Standing:
        return tuple(Failures(item.count, item.until) for item in self.standing)

    def validator_sets(self) -> tuple[ValidatorSet, ValidatorSet] | None:
        """Those of the epoch before and of this one. Errors: of `decode_validator_set`."""
        if not self.sets:
            return None
        before, now = (decode_validator_set(wire) for wire in self.sets)
        return before, now


def decode_epoch_start(wire: bytes) -> EpochStart:
    """Decode the record that starts an epoch.

    Errors: `Malformed`, `Oversized`.
    """
    return codec.decode(EpochStart, wire, bytes_max=EPOCH_START_BYTES_MAX)
