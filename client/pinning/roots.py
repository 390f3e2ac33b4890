"""Opens the state root of a rollup block with the parts that a node supplies.

The root is a hash over the network's id and three parts. So parts that fit it prove both that the
vault belongs to this network, and what the counters were. No validator's key is involved.
"""

from outcry.answers.settlement import RootPartsView
from outcry.client.envelopes.proofs import state_root
from outcry.client.evm.rollups import RollupRoot
from outcry.client.faults import NodeMisbehaved, NodeUnreachable, RefusedByNode
from outcry.client.transport.http import Nodes


async def parts_of(nodes: Nodes, network: bytes, rollup: RollupRoot) -> RootPartsView:
    """The parts of a rollup block's state root, from the first node that has the right ones.

    Errors: ValueError with the reason if none has.
    """
    path, reason = f"/v1/rollups/{rollup.number}/root-parts", ""
    for endpoint in tuple(nodes.endpoints):
        try:
            parts = await nodes.get_from(endpoint, path, RootPartsView)
        except (NodeMisbehaved, NodeUnreachable, RefusedByNode):
            reason = reason or f"no node shows the state of rollup block {rollup.number}"
            continue
        if state_root(network, parts) == rollup.state_root:
            return parts
        reason = f"the vault's rollup block {rollup.number} has another state than the node shows"
    raise ValueError(reason)
