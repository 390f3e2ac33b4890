"""Proofs of locks, and of their absence, under the state roots that validators have signed."""

from collections import deque
from collections.abc import Callable
from typing import Final, NamedTuple

import trio

from outcry.answers.accounts import ProofView
from outcry.features.crosschain.rules.table import LockTable
from outcry.features.crosschain.types.queries import signed_since
from outcry.features.crosschain.types.responses import LockProofView
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.routes.account_state import account_proof, hexed_path, with_signatures
from outcry.node.api.texts import hexed
from outcry.primitives import codec
from outcry.primitives.merkle import MerkleTree

STATES_ITEMS_MAX: Final = 16  # older ones prove nothing to later requests
LOOK_S: Final = 0.02  # between two looks for signatures


class _State(NamedTuple):
    locks_root: bytes
    time_ms: int
    proof: ProofView


class LockProofs:
    """The newest states that validators sign. Each proves all locks until any lock changes."""

    def __init__(self, node: NodeInterface) -> None:
        self._node = node
        self._states: deque[_State] = deque(maxlen=STATES_ITEMS_MAX)

    def keep_state(self, table: LockTable) -> None:
        """Keep the parts of the present state root."""
        exchange = self._node.exchange
        proof = account_proof(self._node, exchange.genesis.fee_account)  # is always there
        self._states.append(_State(table.tree.root, exchange.time_ms, proof))

    async def prove(
        self,
        table: LockTable,
        tree: MerkleTree,
        find: Callable[[], tuple[int, codec.Record]],
        since_ms: int,
    ) -> LockProofView:
        """A leaf as `find` gives it now or later, in the newest signed state; it waits for one.

        Any state will do, because a gateway does not get the signatures of each.
        Errors: those of `find`.
        """
        node, since_ms = self._node, signed_since(min(since_ms, self._node.time_ms()))
        candidates = {}
        while True:
            index, record = find()
            for root, time_ms, proof in self._states:
                if (
                    proof.height not in candidates
                    and root == table.tree.root
                    and time_ms >= since_ms
                ):
                    candidates[proof.height] = proof, record, index, tree.proof(index)
            for proof, record, index, path in reversed(candidates.values()):
                if signed := with_signatures(node, proof):
                    wire = hexed(codec.encode(record))
                    return LockProofView(signed, wire, index, hexed_path(path))
            node.want_blocks()
            await trio.sleep(LOOK_S)
