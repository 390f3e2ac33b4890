"""The action by which an attester shows that it keeps a file."""

from typing import Annotated, Final

import msgspec

from outcry.exchange.types.actions import Action
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned
from outcry.primitives.ipfs.pieces import PIECE_BYTES
from outcry.primitives.merkle import ARITY

PROOF_LEVELS_MAX: Final = 5  # enough for the largest file; more are refused with E101

Siblings = Annotated[list[Bytes32], msgspec.Meta(max_length=ARITY - 1)]


class ShowPiece(Action, tag=220):
    """Show the piece of a leased file that `operator`'s validator is asked for.

    Its node sends this by itself. `proof` leads from the piece to the root in the lease.
    """

    scope = Scope.TRADE
    weight = 20

    operator: Bytes20
    lease: Unsigned
    piece: Annotated[bytes, msgspec.Meta(max_length=PIECE_BYTES)]
    proof: Annotated[list[Siblings], msgspec.Meta(max_length=PROOF_LEVELS_MAX)]
