"""How keys, notes, positions and nullifiers follow from their secrets. H is Poseidon.

    owner     = H(H(a, 0), n)                         a spends, n reads
    address   = H(owner, r)                           r is random, and new for each note
    blank     = H(origin, address)                    origin: who shielded the money, or 0
    note      = H(token, units, blank)
    position  = H(c0, c1, c2, c3, debt, z, since)     z is a blank, and never changes
    nullifier = H(n, note, place)   or   H(z, position, place)

`since` is the nullifier of what the position was before, and 0 for a new one: without it a position
that holds the same again would be the same leaf again. `privacy.statements` has these formulas as
constraints.
"""

from collections.abc import Sequence
from typing import Final

from outcry.primitives.bn254.poseidon import poseidon

COLLATERAL_SLOTS: Final = 4  # tokens that one position can hold
UNITS_BITS: Final = 63  # of every amount in a note or a position
NO_ORIGIN: Final = 0


def authority_of(spending: int) -> int:
    """What a viewing key has instead of the secret that spends."""
    return poseidon(spending, 0)


def owner_of(authority: int, reading: int) -> int:
    """What a payer needs to make a note that only these keys can spend."""
    return poseidon(authority, reading)


def address_of(owner: int, randomness: int) -> int:
    """The place of one note of an owner: it does not show whose it is."""
    return poseidon(owner, randomness)


def origin_of(account: bytes) -> int:
    """The origin of what this account shields."""
    return int.from_bytes(account, "big")


def blank_of(origin: int, address: int) -> int:
    """A note without token and amount."""
    return poseidon(origin, address)


def note_of(token: int, units: int, blank: int) -> int:
    """The leaf of a note."""
    return poseidon(token, units, blank)


def position_of(collateral: Sequence[int], debt: int, secret: int, since: int) -> int:
    """The leaf of a position with `COLLATERAL_SLOTS` amounts."""
    return poseidon(*collateral, debt, secret, since)


def nullifier_of(secret: int, leaf: int, place: int) -> int:
    """What shows the leaf at a place as used: `secret` is n for a note, and z for a position."""
    return poseidon(secret, leaf, place)
