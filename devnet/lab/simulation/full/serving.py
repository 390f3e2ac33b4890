"""The answers of a simulated validator, from its storage, to others that lack data."""

from outcry.consensus import ChainArrived, Replica, decode_block
from outcry.node.execution.batch import decode_batch
from outcry.node.execution.recording import stored_wires
from outcry.node.sync.wire import CHAIN_BLOCKS_ITEMS_MAX
from outcry.storage import Index


def chain_above(index: Index, replica: Replica, height: int, network: bytes) -> ChainArrived:
    """Blocks above a height, as many as fit into an answer, with a certificate for the last."""
    stored = stored_wires(index, height + 1, CHAIN_BLOCKS_ITEMS_MAX + 1, batches=False)
    tail, high_qc = replica.tail(height + len(stored))
    if len(stored) > CHAIN_BLOCKS_ITEMS_MAX:
        tail = []
    blocks = stored + tail
    if len(blocks) > CHAIN_BLOCKS_ITEMS_MAX:
        # The next block carries the certificate of the last one that fits.
        following = decode_block(blocks[CHAIN_BLOCKS_ITEMS_MAX], network)
        return ChainArrived(tuple(blocks[:CHAIN_BLOCKS_ITEMS_MAX]), following.qc)
    return ChainArrived(tuple(blocks), high_qc)


def executed_wire(index: Index, name: bytes, network: bytes) -> bytes | None:
    """An envelope out of the stored batch that executed it."""
    row = index.transaction(name)
    if row is None:
        return None
    (data,) = stored_wires(index, row.height, 1, batches=True)
    return decode_batch(data, network).envelopes[row.position]
