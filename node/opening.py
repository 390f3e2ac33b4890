"""Opens a node's resources: genesis, index, journal and network.

finish_rotation(rotation_files(config))      # before keystore and journal are opened
async with open_node(load_config(path), keys) as (node, journal):
    await node.run(journal)
"""

import time
from collections.abc import AsyncIterator
from contextlib import ExitStack, asynccontextmanager
from functools import partial
from pathlib import Path

import structlog
import trio

from outcry.consensus import ONCE_KINDS
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.flush import ROLLUP_KIND
from outcry.node.config import Config, split_listen
from outcry.node.execution.state import State
from outcry.node.execution.upgrading import unknown_from
from outcry.node.files.blocks import reader_of
from outcry.node.genesis.document import agreement, load_genesis
from outcry.node.keys import NodeKeys, take_unused_note
from outcry.node.node import Node
from outcry.node.orders.workers import open_workers
from outcry.node.service import service_types
from outcry.node.sync.snapshots.contents import newest_state
from outcry.node.sync.snapshots.joining import Joining
from outcry.node.sync.snapshots.progress import shown
from outcry.node.sync.wire import KINDS
from outcry.node.telemetry import migrations
from outcry.node.validators.rotation import Rotation, RotationFiles
from outcry.p2p import Limits, Network, NetworkConfig, open_network
from outcry.storage import Index, Journal, SnapshotFolder

log = structlog.get_logger(__name__)

EPOCHS_WITHOUT = 2  # a network that is younger has no snapshot yet
JOURNAL_NAME = "journal.db"  # in the data directory
GENESIS_PIN = "genesis"
JOURNAL_BYTES_MAX = 2 << 30  # envelopes, links and blocks that wait to be executed, at the worst


def rotation_files(config: Config) -> RotationFiles:
    """The files that change places when a node's keys are replaced."""
    return RotationFiles(
        config.path(config.node.keystore),
        config.path(config.node.data) / JOURNAL_NAME,
        JOURNAL_BYTES_MAX,
    )


@asynccontextmanager
async def open_node(
    config: Config, keys: NodeKeys, rotation: Rotation | None = None, clock: Clock | None = None
) -> AsyncIterator[tuple[Node, Journal | None]]:
    """Open storage and network for a node; closing waits for the last write.

    The journal's `watch` says whether this validator has to wait before it signs. The node tells
    `rotation` of every epoch that begins.
    Errors: `GenesisInvalid`, `KernelMissing`, `KeysMismatch`, and those of storage and p2p.
    """
    genesis = load_genesis(config.path(config.node.genesis))
    for kind in service_types():
        await trio.to_thread.run_sync(kind.check_machine, genesis.exchange)
    data = config.path(config.node.data)
    data.mkdir(parents=True, exist_ok=True)
    network_id = genesis.network_id()
    with ExitStack() as stack:
        journal = None
        with migrations.shown() as progress:
            opening = partial(
                Index.open,
                config.index_path,
                network_id,
                pinned_bytes_max=config.storage.pinned_bytes,
                progress=progress,
            )
            index = await trio.to_thread.run_sync(opening)  # it may bring a large one up to date
        stack.callback(index.close)
        if config.node.role == "validator":
            # A key that may have signed is silent at first where its journal is missing.
            unused = take_unused_note(config.path(config.node.keystore))
            signed = not unused or index.newest() is not None
            journal = _open_journal(data, keys, network_id, watch=signed)
            stack.callback(journal.close)
        host, port = split_listen(config.p2p.listen)
        network_config = NetworkConfig(
            network=network_id,
            seed=keys.network,
            listen_host=host,
            listen_port=port,
            validators={item.peer_id: i for i, item in enumerate(genesis.validators)},
            bootstrap=config.p2p.bootstrap,
            limits=Limits(strangers_max=config.p2p.strangers),
            kinds=KINDS,
        )
        sealing = keys.sealing if config.node.role == "validator" else b""
        async with (
            open_workers(config.node.api_workers, genesis.domain(), sealing) as workers,
            open_network(network_config) as network,
        ):
            log.info("listening", p2p=network.address)
            keep_genesis(index, agreement(genesis).cid, genesis.block())
            folder = SnapshotFolder(data / "snapshots")
            network.serve_blocks(reader_of(index.blocks, folder))
            state = await _first_state(network, genesis, folder, index)
            node = Node(config, genesis, keys, index, network, state, folder, clock)
            node.rotation = rotation
            node.intake.screening.workers = workers
            node.ledger.silent_from = node.replica.silent_from
            unknown = unknown_from(index, state.upgrades, node.ledger.known)
            if unknown is not None:
                node.replica.silent_from(unknown)
            yield node, journal


async def _first_state(
    network: Network, genesis: NetworkGenesis, folder: SnapshotFolder, index: Index
) -> State:
    """What a node goes on from: what it has, what others have, or the genesis.

    Errors: `StorageMismatch`.
    """
    is_new = await trio.to_thread.run_sync(index.newest) is None
    if is_new and time.time_ns() // 1_000_000 > genesis.time_ms + EPOCHS_WITHOUT * genesis.epoch_ms:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_discard, network)
            with shown() as progress:
                state = await Joining(network, genesis, folder, index).run(progress)
            nursery.cancel_scope.cancel()
        if state is not None:
            return state
    return await trio.to_thread.run_sync(newest_state, folder, index, genesis)


async def _discard(network: Network) -> None:
    """What validators send to a node that joins is of no use yet, and must not hold them up."""
    async for _ in network.frames:
        pass


def keep_genesis(index: Index, cid: bytes, data: bytes) -> None:
    """Store the first block's parent for as long as the node exists."""
    if index.pins.get(GENESIS_PIN) is None:
        with index.pins.draft() as draft:
            draft.put(cid, data)
            draft.keep(GENESIS_PIN, cid)


def _open_journal(data: Path, keys: NodeKeys, network_id: bytes, *, watch: bool) -> Journal:
    """The vote journal; where there is none it is begun, with the given `watch`.

    Errors: `JournalExported`, `JournalMismatch`, and others of storage.
    """
    once = [*sorted(ONCE_KINDS), ROLLUP_KIND]
    with migrations.shown() as progress:
        journal = Journal.open(
            data / JOURNAL_NAME,
            keys.signing().public,
            network_id,
            once=once,
            watch=watch,
            bytes_max=JOURNAL_BYTES_MAX,
            progress=progress,
        )
    if journal.watch:
        log.warning(
            "journal_watches",
            path=str(data / JOURNAL_NAME),
            why="it was imported, resumed, or begun for a key that may have signed before",
            meaning="this validator signs nothing until the next epoch has begun",
        )
    return journal
