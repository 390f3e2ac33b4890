"""The pool's log: all that is public of private payments and loans, and all that a wallet needs.

    wire = codec.encode(entry)
    running = continued(running, wire)       # from EMPTY_LOG on; the state root binds it
    entry = decode_entry(wire)
    tree.append(leaves_of(entry))

Nodes never prune it, and rollup blocks publish it. Only a wallet knows what is in a box
(`features.notes.lib.boxes`); all boxes of a kind are equally long.
"""

from hashlib import sha256
from typing import Annotated, Final, TypeAlias

import msgspec

from outcry.primitives import codec
from outcry.primitives.bn254.field import from_word
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.notes.formulas import blank_of, note_of, origin_of
from outcry.primitives.notes.operations import (
    BySlot,
    Change,
    Conversion,
    LoanOperation,
    Opening,
    Quote,
)

SHIELD_BOX_BYTES: Final = 64
BOX_BYTES: Final = 256
ENTRY_BYTES_MAX: Final = 1_536  # longer: refused with E002
# Beyond this, E128, and only whole notes are withdrawn. The rest of the tree is spare for exits.
USABLE_LEAVES_MAX: Final = (1 << 30) - (1 << 26)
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
    """The log entry that made an account's `units` a note at `address`, in a block of `time_ms`."""

    time_ms: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    address: Bytes32
    box: ShieldBox


class Spending(Record, tag=2):
    """The log entry of a proof that spent `nullifiers` for new `leaves` and `out` public units.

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


class Dealing(Spending, tag=3):
    """The log entry of a spending that did a loan operation, its `deed`, and paid no recipient.

    For a `Conversion` the lenders gave `proceeds` units, as a fourth leaf on the `blank`; its `fee`
    is in the lent token either way.
    """

    carrier: Bytes20
    deed: LoanOperation
    fee_token: Unsigned
    proceeds: Unsigned


class Opened(Record, tag=4):
    """The log entry that makes a new position a leaf: over two thirds of the power can read it."""

    time_ms: Unsigned
    opening: Opening


class Round(Record, tag=5):
    """The log entry of a round in which the liquidator `finder` liquidated positions at a `quote`.

    positions       the nullifier of each, and the leaf of what is left of it
    taken           the units that they lost together of the `tokens` in the first slots, for so
                    many shares of `debt`
    health_percent  their mean health, 100 at the limit; the liquidator's word, which nothing proves
    """

    time_ms: Unsigned
    finder: Bytes20
    quote: Quote
    positions: list[tuple[Bytes32, Bytes32]]
    tokens: list[Unsigned]
    taken: BySlot
    debt: Unsigned
    health_percent: Unsigned


class Purchase(Record, tag=6):
    """The log entry of an account's bid buying seized `units`, for `paid` of the lent token."""

    time_ms: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned
    paid_in: Unsigned
    paid: Unsigned


class Reward(Record, tag=7):
    """The log entry of a liquidator's reward: `units` from the sale of what its rounds took."""

    time_ms: Unsigned
    account: Bytes20
    token: Unsigned
    units: Unsigned


class Sold(Record, tag=8):
    """The log entry that all seized collateral is sold, for `proceeds` against lenders' `claim`.

    Of what was left over, liquidators got `rewards` and the reserve the rest. Of what was missing,
    the reserve bore `reserve_loss` and all lenders the rest.
    """

    time_ms: Unsigned
    claim: Unsigned
    proceeds: Unsigned
    rewards: Unsigned
    reserve_loss: Unsigned


class Exposed(Record, tag=9):
    """The log entry of a validator publishing a position's `secret` z, so anybody can liquidate."""

    time_ms: Unsigned
    secret: Bytes32


class FundOpening(Record, tag=10):
    """The log entry of a new fund between two pool ticks, whose shares are the token `fund`.

    `base` and `quote` are the tokens of its market. The `factory` deploys its exit contract.
    """

    time_ms: Unsigned
    fund: Unsigned
    market: Unsigned
    base: Unsigned
    quote: Unsigned
    lower: int
    upper: int
    factory: Bytes20


class FundTrade(Spending, tag=11):
    """The log entry of a spending whose public units went to a fund, and paid no recipient.

    `proceeds` are (token, units) of further leaves on the `blank`. For a redemption they are the
    base and the quote token. A purchase is two entries: that of the base token has no proceeds, and
    the next has the change of both tokens, and the shares.
    """

    carrier: Bytes20
    fund: Unsigned
    fee_token: Unsigned
    proceeds: list[tuple[Unsigned, Unsigned]]


PoolEntry: TypeAlias = (
    Shielding
    | Spending
    | Dealing
    | Opened
    | Round
    | Purchase
    | Reward
    | Sold
    | Exposed
    | FundOpening
    | FundTrade
)


def decode_entry(wire: bytes) -> PoolEntry:
    """Decode an entry of the shielded pool's log.

    Errors: `Malformed`, `Oversized`.
    """
    entry: PoolEntry = codec.decode(
        PoolEntry,  # type: ignore[arg-type]  # a union is a form, not a class
        wire,
        bytes_max=ENTRY_BYTES_MAX,
    )
    return entry


def continued(running: bytes, wire: bytes) -> bytes:
    """The running hash of the log after one more entry."""
    return sha256(running + wire).digest()


def proceeds_of(entry: Spending) -> list[tuple[int, int]]:
    """(token, units) of the notes that the exchange has put on a spending's blank, in order."""
    if isinstance(entry, Dealing) and isinstance(entry.deed, Conversion):
        return [(entry.deed.into, entry.proceeds)]
    return entry.proceeds if isinstance(entry, FundTrade) else []


def leaves_of(entry: PoolEntry) -> list[int]:
    """What an entry appends to the tree, in order."""
    if isinstance(entry, Shielding):
        blank = blank_of(origin_of(entry.account), from_word(entry.address))
        return [note_of(entry.token, entry.units, blank)]
    if isinstance(entry, Spending):
        leaves = [] if entry.box == NO_NOTES else [from_word(leaf) for leaf in entry.leaves]
        return leaves + [note_of(*given, from_word(entry.blank)) for given in proceeds_of(entry)]
    if isinstance(entry, Round):
        return [from_word(leaf) for _, leaf in entry.positions]
    return [from_word(entry.opening.leaf)] if isinstance(entry, Opened) else []


def nullifiers_of(entry: PoolEntry) -> tuple[bytes, ...]:
    """What an entry shows as used, in order."""
    if isinstance(entry, Spending):
        return entry.nullifiers[:2] if entry.box == NO_NOTES else entry.nullifiers
    return tuple(used for used, _ in entry.positions) if isinstance(entry, Round) else ()


def hidden_by(entry: PoolEntry) -> list[tuple[int, int]]:
    """(token, units) that an entry adds to all notes and positions, or takes if below 0."""
    if isinstance(entry, Shielding):
        return [(entry.token, entry.units)]
    if isinstance(entry, Round):
        return [(token, -units) for token, units in zip(entry.tokens, entry.taken, strict=False)]
    if not isinstance(entry, Spending):
        return []
    moved = [(entry.token, -entry.out)]
    if isinstance(entry, Dealing) and isinstance(entry.deed, Change):
        moved.append((entry.token, entry.deed.lent))
    return moved + proceeds_of(entry)
