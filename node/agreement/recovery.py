"""Bringing the agreement back after a restart, before anything is executed again.

    recover_replica(replica, index, journal_entries)   # the blocks of the last minute
    effects = replica.resume(journal_entries, now_ms)  # from here on it votes

A replica needs only the blocks since the start of the epoch, which the journal holds, or since its
last position, which the index holds. The index also knows which envelopes have their place. So a
validator votes again after a time that grows neither with the history nor with the length of an
epoch, and executes what storage holds meanwhile.
"""

from collections.abc import Iterable, Iterator, Mapping

from outcry.consensus import EPOCH_KIND, SEQUENCED_HEIGHTS_MAX, Replica, decode_epoch_start
from outcry.consensus.replica.state import RECENT_BLOCKS_MAX
from outcry.exchange import envelope_id
from outcry.node.execution.marks import has_block, stored_position
from outcry.node.execution.recording import stored_wires
from outcry.node.faults import StorageMismatch
from outcry.storage import IndexView

BLOCKS_PER_READ = 256
HEIGHTS_PER_READ = 500

Entries = Mapping[str, Mapping[bytes, bytes]]


def recover_replica(
    replica: Replica, index: IndexView, entries: Entries, starts: Iterable[bytes] = ()
) -> int:
    """Replay the blocks since the newest epoch start or position; the number of blocks.

    `starts` are those of epochs that snapshots know, beside those of the journal.
    Errors: `JournalContradiction` when journal and storage do not fit each other,
        `StorageMismatch` when blocks that the replica needs were pruned.
    """
    above = _begin(replica, index, [*starts, *entries.get(EPOCH_KIND, {}).values()])
    if not above and (oldest := index.oldest()) is not None and oldest.height > 1:
        raise StorageMismatch(
            f"the stored blocks begin at height {oldest.height}, within an epoch, and no position "
            "of the replica after it is intact; let the node join the network again as "
            "docs/operations/storage.md describes"
        )
    count = 0
    while True:
        wires = stored_wires(index, above + count + 1, BLOCKS_PER_READ, batches=False)
        for wire in wires:
            replica.replay(wire)
        count += len(wires)
        if len(wires) < BLOCKS_PER_READ:
            return count


def _begin(replica: Replica, index: IndexView, wires: Iterable[bytes]) -> int:
    """Begin with the newest epoch start or position whose block was executed here; its height."""
    position = stored_position(index)
    height = 0 if position is None else position.tip.height
    starts = [(decode_epoch_start(wire), wire) for wire in wires]
    for start, wire in sorted(starts, key=lambda item: item[0].epoch, reverse=True):
        if has_block(index, start.height, start.block) and start.height >= height:
            return replica.begin_at(wire, sequenced_up_to(index, start.height))
    if position is not None:
        replica.begin_within(position, sequenced_up_to(index, height), _recent(index, height))
    return height


def _recent(index: IndexView, last: int) -> Iterator[bytes]:
    """The blocks up to height `last` that a replica keeps in memory, as far as they are stored."""
    oldest = index.oldest()
    assert oldest is not None
    for first in range(max(oldest.height, last - RECENT_BLOCKS_MAX + 1), last + 1, BLOCKS_PER_READ):
        yield from stored_wires(index, first, min(BLOCKS_PER_READ, last + 1 - first), batches=False)


def sequenced_up_to(index: IndexView, last: int) -> Iterator[tuple[int, bytes]]:
    """(height, id) of what must be remembered after height `last`, ascending."""
    first = max(1, last - SEQUENCED_HEIGHTS_MAX)
    for page in range(first, last + 1, HEIGHTS_PER_READ):
        yield from index.sequenced(page, min(last, page + HEIGHTS_PER_READ - 1))


def split_executed(
    index: IndexView, network: bytes, wires: Iterable[bytes]
) -> tuple[list[bytes], list[bytes]]:
    """Those envelopes that wait to be executed, and the ids of those that storage has."""
    waiting, newest = {envelope_id(wire, network): wire for wire in wires}, index.newest()
    recorded = sequenced_up_to(index, newest.height) if waiting and newest else ()
    executed = [name for _, name in recorded if waiting.pop(name, None) is not None]
    return [*waiting.values()], executed
