"""Proofs of a feature's records under the state roots that validators have signed.

The feature keeps its records in a Merkle tree, whose root is among its `counters`.
"""

from collections import deque
from collections.abc import Callable
from typing import Final, NamedTuple

import trio

from outcry.answers.accounts import ProofView, SignedProofView
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.routes.account_state import account_proof, hexed_path, with_signatures
from outcry.node.api.texts import hexed
from outcry.primitives import codec
from outcry.primitives.merkle import MerkleTree

STATES_ITEMS_MAX: Final = 16  # older ones prove nothing to later requests
LOOK_S: Final = 0.02  # between two looks for signatures


class _State(NamedTuple):
    root: bytes
    time_ms: int
    proof: ProofView


class SignedStates:
    """The newest states that validators sign. Each proves all records until `root` changes."""

    def __init__(self, node: NodeInterface, root: Callable[[], bytes]) -> None:
        self._node, self._root = node, root
        self._states: deque[_State] = deque(maxlen=STATES_ITEMS_MAX)

    def keep_state(self) -> None:
        """Keep the parts of the present state root. Call it in `Service.at_checkpoint`."""
        exchange = self._node.exchange
        proof = account_proof(self._node, exchange.genesis.fee_account)  # is always there
        self._states.append(_State(self._root(), exchange.time_ms, proof))

    async def prove(
        self, tree: MerkleTree, find: Callable[[], tuple[int, codec.Record]], since_ms: int = 0
    ) -> tuple[SignedProofView, str, int, list[list[str]]]:
        """The newest signed state, a record as `find` gives it now or later, its index and path.

        It waits for one until the request's deadline. Any state from `since_ms` on will do, because
        a gateway does not get the signatures of each.
        Errors: those of `find`.
        """
        candidates = {}
        while True:
            (index, record), present = find(), self._root()
            for root, time_ms, proof in self._states:
                if proof.height not in candidates and root == present and time_ms >= since_ms:
                    candidates[proof.height] = proof, record, index, tree.proof(index)
            for proof, record, index, path in reversed(candidates.values()):
                if signed := with_signatures(self._node, proof):
                    return signed, hexed(codec.encode(record)), index, hexed_path(path)
            self._node.want_checkpoint()
            await trio.sleep(LOOK_S)
