"""The pool's log: all that is public of private payments, and all that a wallet needs.

    wire = codec.encode(entry)
    running = continued(running, wire)       # from EMPTY_LOG on; the state root binds it
    entry = decode_entry(wire)
    tree.append(leaves_of(entry))

Nodes never prune it, and rollup blocks publish it. Only a wallet knows what is in a box
(`privacy.wallet.boxes`); all boxes of a kind are equally long.
"""

from hashlib import sha256
from typing import Annotated, Final, TypeAlias

import msgspec

from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.formulas import blank_of, note_of, origin_of

SHIELD_BOX_BYTES: Final = 64
BOX_BYTES: Final = 256
ENTRY_BYTES_MAX: Final = 1_024  # longer: refused with E002
KEPT_LEAVES_MAX: Final = 1 << 22  # far fewer than the tree has room for, because nodes keep their
#                                   entries in memory; then E128, and only whole notes are withdrawn
EMPTY_LOG: Final = bytes(32)
NO_RECIPIENT: Final = bytes(20)
NO_NOTES: Final = b"no notes".ljust(BOX_BYTES, b"\x00")
"""The box of a spending that takes whole notes out and makes nothing, so that it needs no room in
the tree. Units in its new notes are lost, and a position stays as it was."""

ShieldBox = Annotated[bytes, msgspec.Meta(min_length=SHIELD_BOX_BYTES, max_length=SHIELD_BOX_BYTES)]
Box = Annotated[bytes, msgspec.Meta(min_length=BOX_BYTES, max_length=BOX_BYTES)]
Three: TypeAlias = tuple[Bytes32, Bytes32, Bytes32]
"""Of two notes, and of a position."""


class Shielding(Record, tag=1):
    """`units` of an account became one note at `address`, in a block of `time_ms`."""

    time_ms: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    address: Bytes32
    box: ShieldBox


class Spending(Record, tag=2):
    """A proof turned what the `nullifiers` stand for into the `leaves` and `out` public units.

    `fee` of these paid the network and the `carrier`, the rest went to the account `recipient`.
    """

    time_ms: Unsigned
    token: Unsigned
    out: Unsigned
    fee: Unsigned
    recipient: Bytes20
    nullifiers: Three
    leaves: Three
    blank: Bytes32
    told: Bytes32
    box: Box
    carrier: Bytes20 = NO_RECIPIENT


PoolEntry: TypeAlias = Shielding | Spending


def decode_entry(wire: bytes) -> PoolEntry:
    """Errors: `Malformed`, `Oversized`."""
    entry: PoolEntry = codec.decode(
        PoolEntry,  # type: ignore[arg-type]  # a union is a form, not a class
        wire,
        bytes_max=ENTRY_BYTES_MAX,
    )
    return entry


def continued(running: bytes, wire: bytes) -> bytes:
    """The running hash of the log after one more entry."""
    return sha256(running + wire).digest()


def leaves_of(entry: PoolEntry) -> list[int]:
    """What an entry appends to the tree, in order."""
    if isinstance(entry, Spending):
        return [] if entry.box == NO_NOTES else [from_word(leaf) for leaf in entry.leaves]
    blank = blank_of(origin_of(entry.account), from_word(entry.address))
    return [note_of(entry.token, entry.units, blank)]


def nullifiers_of(entry: PoolEntry) -> tuple[bytes, ...]:
    """What an entry shows as used, in order."""
    if isinstance(entry, Shielding):
        return ()
    return entry.nullifiers[:2] if entry.box == NO_NOTES else entry.nullifiers
