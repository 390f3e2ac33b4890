"""What a wallet finds in the pool's log: notes, and the movements that made and spent them."""

from collections.abc import Iterable
from enum import StrEnum
from typing import Final

import msgspec

from outcry.features.notes.lib.keys import PrivateAddress
from outcry.primitives.codec import Bytes20, Bytes32, Record

GIVEN_UP: Final = bytes(20)
"""The origin of money that was paid, or was merged with money from elsewhere."""


class Note(Record):
    """A wallet's note: leaf `place`, made by log `entry`. Account `origin` shielded its money."""

    place: int
    token: int
    units: int
    origin: Bytes20
    randomness: Bytes32
    nullifier: Bytes32
    entry: int


class Kind(StrEnum):
    """The kind of a movement: what it did to the wallet."""

    SHIELDED = "shielded"
    RECEIVED = "received"
    PAID = "paid"
    WITHDRAWN = "withdrawn"
    MERGED = "merged"
    LENT = "lent"
    REDEEMED = "redeemed"
    OPENED = "opened"
    PLEDGED = "pledged"
    TAKEN_OUT = "taken out"
    BORROWED = "borrowed"
    REPAID = "repaid"
    LIQUIDATED = "liquidated"
    INVESTED = "invested"
    BOUGHT = "bought"
    DIVESTED = "divested"


class Movement(Record):
    """The effect of a log `entry` on a shielded wallet. One that pays itself is two movements, and
    a liquidation is one for each token that it takes.

    A trade with a fund is three: both tokens are `INVESTED` and shares `BOUGHT`, or shares are
    `REDEEMED` and both tokens `DIVESTED`. Shares from a queue are `SHIELDED`.

    units    what came or left, without the fee; for a merge, what the new note holds
    fee      what the notes paid for the proof
    account  that which shielded or got the withdrawal, else empty
    payee    who was paid; None also if the box was written in a way that this wallet cannot read
    origin   of the money that came or left
    spent    the places of the notes and of the position that it used
    made     the places of the wallet's new notes
    shares   the lenders' that were bought or redeemed, or those by which a debt changed
    position the number of the one that changed, else 0
    """

    entry: int
    time_ms: int
    kind: Kind
    token: int
    units: int
    fee: int = 0
    account: bytes = b""
    payee: PrivateAddress | None = None
    memo: str = ""
    origin: Bytes20 = GIVEN_UP
    spent: list[int] = msgspec.field(default_factory=list)
    made: list[int] = msgspec.field(default_factory=list)
    shares: int = 0
    position: int = 0


def common_origin(notes: Iterable[Note]) -> bytes:
    """The origin that what is made of these notes may keep."""
    origins = {note.origin for note in notes}
    return origins.pop() if len(origins) == 1 else GIVEN_UP
