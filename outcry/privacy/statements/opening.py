"""The opening statement, for the vault: what a position holds.

If the claim says so, it also shows that the position is the prover's.

The verifier must check the claim: the root is the last one of the tree, and the
nullifier was not used.
"""

from dataclasses import asdict, dataclass, field
from typing import Final

from outcry.primitives.notes.claims import OpeningClaim
from outcry.primitives.notes.tree import DEPTH
from outcry.privacy.circuit import Circuit, Statement, gadgets
from outcry.privacy.statements._formulas import (
    address_of,
    blank_of,
    nullifier_of,
    owner_of,
    position_of,
)
from outcry.privacy.statements.positions import Position


@dataclass(frozen=True, slots=True)
class Ownership:
    """The owner's secrets, of which a position's secret z is the blank."""

    spending: int = field(repr=False)
    reading: int = field(repr=False)
    origin: int
    randomness: int = field(repr=False)


@dataclass(frozen=True, slots=True)
class OpeningSecrets:
    """The secrets of an opening proof; a watcher has no `ownership`."""

    position: Position
    ownership: Ownership | None


def opening_claim(secrets: OpeningSecrets, *, context: int) -> OpeningClaim:
    """What these secrets would prove; whether it is true shows when somebody tries."""
    position, mine = secrets.position, int(secrets.ownership is not None)
    return OpeningClaim._make(
        (position.root, position.nullifier, mine, context, *position.pledges, position.debt)
    )


def _choose(_claim: OpeningClaim, secrets: OpeningSecrets) -> dict[str, int]:
    position = secrets.position
    return {
        **asdict(secrets.ownership or Ownership(0, 0, 0, 0)),
        **gadgets.path_secrets("the position", position.place, position.path),
        "secret": position.secret,
        "since": position.since,
    }


def _describe(circuit: Circuit) -> None:
    claimed_root, nullifier, mine, _context, *collateral, debt = circuit.inputs
    secret = circuit.secret("secret")
    leaf = position_of(collateral, debt, secret, circuit.secret("since"))
    root, place = gadgets.climb("the position", leaf, DEPTH)
    circuit.equal("the position is in the tree", root, claimed_root)
    circuit.equal(
        "the position has the claimed nullifier", nullifier_of(secret, leaf, place), nullifier
    )

    owner = owner_of(circuit.secret("spending"), circuit.secret("reading"))
    blank = blank_of(circuit.secret("origin"), address_of(owner, circuit.secret("randomness")))
    circuit.either_zero("the position is the prover's", mine, blank - secret)


OPENING: Final = Statement("opening", len(OpeningClaim._fields), _describe, _choose)
