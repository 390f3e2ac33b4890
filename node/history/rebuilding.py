"""Rebuilds the damaged parts of a segment's entries from blocks and batches, without a network.

Rows are never taken from another node. Damaged ones are first replaced by the ids of their batch,
which is all that a start needs. If the indexer asks for the others, the blocks are executed again.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Final

from outcry.consensus import decode_block
from outcry.exchange import envelope_id
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.batch import decode_batch
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State, read_state
from outcry.node.faults import EarlierRules, SnapshotInvalid
from outcry.node.supervision import Supervisor
from outcry.node.sync.snapshots.contents import read_history
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import matches
from outcry.storage import BlockDamaged, Index, SnapshotFolder, SnapshotMalformed
from outcry.storage.faults import BlockMissing, RowsLost

INTACT_HEIGHTS_MAX: Final = 1_000  # in a row with all their rows end an execution


def mend_from_batches(index: Index, network: bytes, wires: Iterable[bytes]) -> None:
    """Mend the batches and rows of the heights whose batches, of any node, are among `wires`.

    Once two nodes differ in one batch, all their later ones link to different predecessors. So
    the link is replaced by this node's, and then the batch must have the stored CID.
    """
    for wire in wires:
        try:
            batch = decode_batch(wire, network)
            row, before = index.block(batch.height), index.block(max(0, batch.height - 1))
        except RemoteFault:
            continue
        own = wire if before is None else replace(batch, previous=before.batch).encode(network)
        if row is not None and matches(row.batch, own):
            index.mend_block(row.batch, own)
            mend_ids(index, network, row.height)


def mend_ids(index: Index, network: bytes, height: int) -> None:
    """Replace the rows of a height by the ids in its batch, if they are damaged and it is not."""
    with suppress(BlockDamaged):
        if (row := index.block(height)) and (wire := index.blocks.get(row.batch)):
            envelopes = decode_batch(wire, network).envelopes
            index.mend_ids(row, [envelope_id(envelope, network) for envelope in envelopes])


def rebuild_rows(
    index: Index, folder: SnapshotFolder, genesis: NetworkGenesis, first: int
) -> Iterator[int]:
    """Execute stored blocks again to restore the rows from `first` on; yield each height.

    Errors: `RowsLost`, `BlockDamaged`, `BlockMissing`, and those of `Execution.record_again`.
    """
    network, last_mended = genesis.network_id(), first
    state = _state_before(index, folder, genesis, first)
    execution = Execution(state, genesis.domain(), containing=Supervisor().containing)
    while execution.height < last_mended + INTACT_HEIGHTS_MAX:
        if (row := index.block(execution.height + 1)) is None:
            return
        block, batch = _stored(index, row.block), _stored(index, row.batch)
        record = execution.record_again(decode_block(block, network), decode_batch(batch, network))
        if record.block != row:
            raise RowsLost(first, f"the block of height {row.height} has another result now")
        if row.height >= first and index.mend_rows(record):
            last_mended = row.height
        yield row.height


def _stored(index: Index, cid: bytes) -> bytes:
    if (data := index.blocks.get(cid)) is None:
        raise BlockMissing(cid)
    return data


def _state_before(
    index: Index, folder: SnapshotFolder, genesis: NetworkGenesis, height: int
) -> State:
    """Local snapshots are of no use here, because the running node writes to their page files."""
    for snapshot in list(folder):
        if snapshot.manifest.height < height and index.block(snapshot.manifest.height + 1):
            with suppress(SnapshotInvalid, SnapshotMalformed):
                return read_state(read_history(snapshot)[1], genesis)
    if index.block(1) is None:
        raise RowsLost(height, "this node has neither an older signed snapshot nor all blocks")
    try:
        return State.first(genesis)
    except EarlierRules:
        raise RowsLost(height, "this node has no older signed snapshot of this version") from None
