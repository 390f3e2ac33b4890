"""Opens a node's resources: genesis, index, and the agreement with journal and network.

finish_rotation(rotation_files(config))      # before keystore and journal are opened
async with open_node(load_config(path), keys) as node:
    await node.run()
"""

import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from functools import partial

import structlog
import trio

from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.direct import open_direct
from outcry.node.agreement.interface import Transport
from outcry.node.agreement.resources import JOURNAL_BYTES_MAX as JOURNAL_BYTES_MAX
from outcry.node.agreement.resources import JOURNAL_NAME as JOURNAL_NAME
from outcry.node.config import Config
from outcry.node.execution.state import State
from outcry.node.files.blocks import reader_of
from outcry.node.files.deny_list import DenyList
from outcry.node.genesis.document import agreement, load_genesis
from outcry.node.history.archives import needs_all_blocks
from outcry.node.ipc.parent import AgreementProcess
from outcry.node.keys import NodeKeys
from outcry.node.node import Node
from outcry.node.service import service_types
from outcry.node.sync.repair import Repair
from outcry.node.sync.snapshots.joining import Joining
from outcry.node.sync.snapshots.progress import shown
from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME, finish_resync
from outcry.node.sync.snapshots.service import SIGNED_INTERVAL_MS
from outcry.node.sync.snapshots.starting import newest_state, remove_local_state, repair_position
from outcry.node.tables import feature_tables
from outcry.node.telemetry import migrations
from outcry.node.upgrade.predecessor import check_handed_over
from outcry.node.upgrade.successor import Successor
from outcry.node.upgrade.versions import certain_starts
from outcry.node.validators.rotation import Rotation, RotationFiles
from outcry.storage import Index, SnapshotFolder

EPOCHS_WITHOUT = 2  # a network that is younger, and under an hour old, has no snapshot yet
GENESIS_PIN = "genesis"

log = structlog.get_logger(__name__)


def rotation_files(config: Config) -> RotationFiles:
    """The files that change places when a node's keys are replaced."""
    return RotationFiles(
        config.path(config.node.keystore),
        config.path(config.node.data) / JOURNAL_NAME,
        JOURNAL_BYTES_MAX,
    )


@asynccontextmanager
async def open_node(
    config: Config,
    keys: NodeKeys,
    rotation: Rotation | None = None,
    clock: Clock | None = None,
    process: AgreementProcess | None = None,
    damaged_height: int | None = None,
    successor: Successor | None = None,
) -> AsyncIterator[Node]:
    """Open storage and network for a node; closing waits for the last write.

    The agreement runs in `process`, or without one in this process. The node tells `rotation` of
    every epoch that begins. It first mends its segments at `damaged_height`. It also announces the
    version of a `successor`.
    Errors: `GenesisInvalid`, `KernelMissing`, `KeysMismatch`, `DenyListInvalid`, `EarlierRules`,
        and those of storage and p2p.
    """
    genesis = load_genesis(config.path(config.node.genesis))
    for kind in service_types():
        await trio.to_thread.run_sync(kind.check_machine, genesis.exchange)
    data = config.path(config.node.data)
    data.mkdir(parents=True, exist_ok=True)
    await trio.to_thread.run_sync(finish_resync, config, genesis.network_id())
    await trio.to_thread.run_sync(check_handed_over, config, genesis)
    clock = clock or Clock()
    deny_list = await trio.to_thread.run_sync(DenyList, config.path(config.storage.deny_list))
    with migrations.shown() as progress:
        opening = partial(
            Index.open,
            config.index_path,
            genesis.network_id(),
            tables=feature_tables(),
            pinned_bytes_max=config.storage.pinned_bytes,
            history_url=config.history_url,
            progress=progress,
        )
        index = await trio.to_thread.run_sync(opening)  # it may bring a large one up to date
    with closing(index):
        async with (
            open_direct(config, genesis, keys, index, clock)
            if process is None
            else process.open(genesis, keys, index.segments.note_damage)
        ) as transport:
            keep_genesis(index, agreement(genesis).cid, genesis.block())
            folder = SnapshotFolder(data / SNAPSHOTS_NAME)
            transport.network.serve_blocks(reader_of(index.blocks, folder, deny_list))
            if damaged_height is not None:
                async with _discarding_frames(transport):
                    repair = Repair(index, transport.network, folder, genesis)
                    await repair.mend_for_start(damaged_height)
            state = await _first_state(config, transport, genesis, folder, index)
            node = Node(config, genesis, keys, index, transport, state, folder, deny_list, clock)
            node.rotation = rotation
            if successor is not None:
                node.ledger.known += (bytes.fromhex(successor.rules),)
            node.ledger.expect(certain_starts(index, state.upgrades))
            yield node


@asynccontextmanager
async def _discarding_frames(transport: Transport) -> AsyncIterator[None]:
    """Keep the links to validators alive before the agreement runs."""
    async with trio.open_nursery() as nursery:
        nursery.start_soon(transport.discard_frames)
        yield
        nursery.cancel_scope.cancel()


async def _first_state(
    config: Config,
    transport: Transport,
    genesis: NetworkGenesis,
    folder: SnapshotFolder,
    index: Index,
) -> State:
    """What a node goes on from: what it has, what others have, or the genesis.

    Errors: `StorageMismatch`, `EarlierRules`.
    """
    is_new = await trio.to_thread.run_sync(index.newest) is None
    age_ms = time.time_ns() // 1_000_000 - genesis.time_ms
    if is_new and await trio.to_thread.run_sync(needs_all_blocks, config, 0):
        log.info("new_archive", meaning="all blocks since the genesis are fetched and executed")
    elif is_new and age_ms > min(EPOCHS_WITHOUT * genesis.epoch_ms, SIGNED_INTERVAL_MS):
        await trio.to_thread.run_sync(remove_local_state, folder)
        async with _discarding_frames(transport):
            with shown() as progress:
                state = await Joining(transport.network, genesis, folder, index).run(progress)
        if state is not None:
            return state
    await trio.to_thread.run_sync(repair_position, folder, index, genesis.network_id())
    return await trio.to_thread.run_sync(newest_state, folder, index, genesis)


def keep_genesis(index: Index, cid: bytes, data: bytes) -> None:
    """Store the first block's parent for as long as the node exists."""
    if index.pins.get(GENESIS_PIN) is None:
        with index.pins.draft() as draft:
            draft.put(cid, data)
            draft.keep(GENESIS_PIN, cid)
