"""The association statement: a transaction's money was shielded by one of a set of accounts.

Nobody learns by which.

The leaves of the set's tree are the origins themselves. The verifier must check the
claim: the root is that of the set, and the blank that of the transaction.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from outcry.primitives.notes import formulas
from outcry.primitives.notes.claims import AssociationClaim
from outcry.primitives.notes.tree import Siblings, root_above
from outcry.privacy.circuit import Circuit, Statement, gadgets
from outcry.privacy.statements._formulas import blank_of

ASSOCIATION_DEPTH: Final = 10  # a set has room for 2^20 accounts


@dataclass(frozen=True, slots=True)
class AssociationSecrets:
    """An association proof's secrets: the blank's parts, and its origin's place in the set."""

    origin: int
    address: int
    place: int
    path: Sequence[Siblings] = field(repr=False)


def association_claim(secrets: AssociationSecrets, *, context: int) -> AssociationClaim:
    """What these secrets would prove; whether it is true shows when somebody tries."""
    root = root_above(secrets.origin, secrets.place, secrets.path)
    return AssociationClaim(root, formulas.blank_of(secrets.origin, secrets.address), context)


def _choose(_claim: AssociationClaim, secrets: AssociationSecrets) -> dict[str, int]:
    path = gadgets.path_secrets("the origin", secrets.place, secrets.path)
    return path | {"origin": secrets.origin, "address": secrets.address}


def _describe(circuit: Circuit) -> None:
    claimed_root, blank, _context = circuit.inputs
    origin, address = circuit.secret("origin"), circuit.secret("address")
    root, _place = gadgets.climb("the origin", origin, ASSOCIATION_DEPTH)
    circuit.equal("the origin is in the set", root, claimed_root)
    circuit.nonzero("the origin was not given up", origin)  # every empty leaf is 0, too
    circuit.equal("the blank is the claimed one", blank_of(origin, address), blank)


ASSOCIATION: Final = Statement("association", len(AssociationClaim._fields), _describe, _choose)
