"""The API's responses about the shielded pool: its terms, its log, and its relayers.

Nothing here names an owner of notes, and no request for it does.
"""

import msgspec

from outcry.answers.texts import Hex, Hex20, Hex32, Number
from outcry.primitives.notes.entries import USABLE_LEAVES_MAX


class PoolTokenView(msgspec.Struct, frozen=True):
    """The shielded pool's holdings of one token, in units.

    `hidden` is in all notes and positions together, and `may_leave` can still be withdrawn today.
    The network takes `fee` for each shielding and each proof.
    """

    token: Number
    symbol: str
    hidden: Number
    may_leave: Number
    fee: Number


class PoolKeysView(msgspec.Struct, frozen=True):
    """The keys by which proofs are checked.

    `verifying` is the msgpack of all verifying keys, whose digest the validators sign with the log.
    `proving` is the SHA-256 of the file with the proving keys; if `is_served`, this node has it at
    /v1/pool/keys. `ceremony` is null for development keys, with which anybody can forge.
    """

    verifying: Hex
    proving: Hex32
    ceremony: Hex32 | None
    is_served: bool


class CarrierView(msgspec.Struct, frozen=True):
    """The account with which this node relays the proofs of others.

    `fees` has the lowest `fee` of a spend for each token, the network's part included. A spend must
    be valid for at least `heights_min` more heights when it arrives.
    """

    account: Hex20
    fees: list[Number]
    heights_min: Number


class PoolView(msgspec.Struct, frozen=True):
    """The shielded pool after the block at `height`, as this node reports it.

    The log has `entries`, which have made the `leaves` of the tree with this `root`. `keys` is null
    while the pool is not open, `carrier` if this node carries nothing at present. With
    `leaves_max` leaves the tree is full.
    """

    is_open: bool
    height: Number
    time_ms: Number
    entries: Number
    leaves: Number
    root: Hex32
    tokens: list[PoolTokenView]
    keys: PoolKeysView | None
    carrier: CarrierView | None
    leaves_max: Number = USABLE_LEAVES_MAX


class PoolPage(msgspec.Struct, frozen=True):
    """A page of the pool's log: entries from number `first` on, as bytes; the log has `total`."""

    first: Number
    total: Number
    entries: list[bytes]


class CarriedView(msgspec.Struct, frozen=True):
    """A relayer's response: a spend is on its way as the action at `position` of `envelope`.

    That envelope is executed up to the height `last_valid`, or never.
    """

    envelope: Hex32
    position: Number
    last_valid: Number
