"""The generator for the pieces that attesters show, and for the leases that have to come first."""

from outcry.exchange.types.actions import Action
from outcry.features.keepers.rules import Keepers
from outcry.features.keepers.types import ShowPiece
from outcry.features.leases.types import Lease
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.pieces import PIECE_BYTES, PieceTree
from tests.all_features.actions import generates
from tests.all_features.values import Draw

PIECE, PIECES = bytes(PIECE_BYTES), 20
FILES_WANTED = 6  # so that one of them is likely to lie on an attester's arc
_TREE = PieceTree()
_TREE.add(PIECE * PIECES)
_ROOT = _TREE.finish()


@generates(ShowPiece, "staking", 2, "owner")
def _show_piece(draw: Draw) -> Action:
    keepers = draw.exchange.context.get(Keepers)
    awaited = {} if keepers is None else keepers.awaited
    asked = [(lease, *one) for lease, owing in awaited.items() for one in owing.items()]
    if not asked and keepers is not None and len(draw.exchange.leases) < FILES_WANTED:
        return Lease(cid_of(draw.randbytes(1)), PIECE_BYTES * PIECES, _ROOT, 100)
    lease, operator, index = draw.choice(asked or [(1, draw.account.address, 0)])
    if draw.chance(0.9):
        draw.account = draw.exchange.accounts.known(operator)
    return ShowPiece(operator, lease, PIECE, _TREE.proof(index % PIECES))
