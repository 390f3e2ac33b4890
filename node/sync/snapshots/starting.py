"""Chooses the state with which a node starts again, among its signed and local snapshots."""

from contextlib import suppress
from dataclasses import replace
from functools import partial

import structlog

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.execution.marks import has_block, position_mark, stored_position
from outcry.node.execution.state import State
from outcry.node.faults import EarlierRules, SnapshotInvalid, SnapshotOutdated, StorageMismatch
from outcry.node.sync.snapshots.contents import load, read_head, read_history
from outcry.node.sync.snapshots.local import files_of, load_local, local_folder
from outcry.primitives.runtime.durable import sync_directory
from outcry.storage import Index, Snapshot, SnapshotFolder
from outcry.storage.file_buffer import FileBuffer, page_files, remove_files

log = structlog.get_logger(__name__)


def newest_state(folder: SnapshotFolder, index: Index, genesis: NetworkGenesis) -> State:
    """Return the state of the newest snapshot that fits the index, or that of the genesis.

    If the shielded pool's log is in files, local snapshots come before newer signed ones, from
    which the whole log would have to be read. Files that the state does not use are removed.
    Local snapshots that turn out to be unusable are removed, so that they displace no new ones.
    Errors: `EarlierRules` if only the predecessor can go on, from a signed snapshot or the genesis;
        `StorageMismatch` if no snapshot is usable, and the index lacks the first block.
    """
    local, files = local_folder(folder), page_files(folder.directory)
    snapshots, has_outdated = [*local, *folder], False
    if not files:
        snapshots.sort(key=lambda item: -item.manifest.height)
    for snapshot in snapshots:
        if not (is_local := snapshot in local):
            remove_files(files)  # the new ones need the room
        try:
            state = (_local_state if is_local else _signed_state)(snapshot, index, genesis)
            if state is not None:
                if files:
                    _keep_only(snapshot, local)
                    remove_files(files.difference(files_of(state)))
                return state
        except SnapshotInvalid as fault:
            log.warning("snapshot_refused", file=str(snapshot.path), reason=fault.sentence)
            has_outdated |= isinstance(fault, SnapshotOutdated) and not is_local
        if is_local:
            local.drop(snapshot)
    remove_files(files)
    if has_outdated:
        raise EarlierRules
    oldest = index.oldest()
    if oldest is not None and oldest.height > 1:
        raise StorageMismatch(
            f"the stored blocks begin at height {oldest.height}, and no snapshot in "
            f"{folder.directory} is intact; restore that folder from a backup, or let the node "
            "join the network again as docs/operations/storage.md describes"
        )
    return State.first(genesis, partial(FileBuffer, folder.directory))


def remove_local_state(folder: SnapshotFolder) -> None:
    """Remove local snapshots and their page files, which are useless once the index is gone."""
    _keep_only(None, local_folder(folder))
    remove_files(page_files(folder.directory))


def _keep_only(snapshot: Snapshot | None, local: SnapshotFolder) -> None:
    """Remove all other local snapshots durably, because their pages will be overwritten."""
    for other in list(local):
        if other is not snapshot:
            local.drop(other)
    sync_directory(local.directory)


def repair_position(folder: SnapshotFolder, index: Index, network: bytes) -> None:
    """Replace a damaged position in the index with that of the newest signed snapshot.

    A node that has joined or pruned within the epoch cannot replay it from its start.
    """
    if stored_position(index) is not None:
        return
    for snapshot in folder:
        with suppress(SnapshotInvalid):
            head = read_head(snapshot, network)
            if has_block(index, head.height, head.block):
                is_within = head.start is None or head.start.height < head.height
                if is_within and (position := read_history(snapshot)[0].position):
                    index.record_marks([position_mark(position)])
                return


def oldest_intact_height(folder: SnapshotFolder, index: Index, network: bytes) -> int:
    """Return the height of the oldest signed snapshot that is intact and fits the index, or 0."""
    for snapshot in reversed(list(folder)):
        with suppress(SnapshotInvalid):
            head = read_head(snapshot, network)
            if has_block(index, head.height, head.block) and not snapshot.missing():
                return head.height
    return 0


def _local_state(snapshot: Snapshot, index: Index, genesis: NetworkGenesis) -> State | None:
    row = index.block(snapshot.manifest.height)
    if row is None or row.batch != snapshot.manifest.head:
        return None
    state = load_local(snapshot, genesis)
    return state if state.exchange.root == row.root else None


def _signed_state(snapshot: Snapshot, index: Index, genesis: NetworkGenesis) -> State | None:
    head = read_head(snapshot, genesis.network_id())
    row = index.block(head.height)
    if row is None or row.block != head.block:
        return None
    state, _ = load(snapshot, genesis)
    return replace(state, batch=row.batch) if state.exchange.root == row.root else None
