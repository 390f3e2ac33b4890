"""Opens what the agreement owns: the journal, the network, and the workers of admission."""

from collections.abc import AsyncIterator
from contextlib import ExitStack, asynccontextmanager
from pathlib import Path
from typing import NamedTuple

import structlog

from outcry.consensus import ONCE_KINDS
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.flush import ROLLUP_KIND
from outcry.node.config import Config, parse_networks, split_listen
from outcry.node.keys import NodeKeys, take_unused_note
from outcry.node.orders.admission.workers import Workers, open_workers
from outcry.node.sync.wire import KINDS
from outcry.node.telemetry import migrations
from outcry.p2p import Limits, Network, NetworkConfig, open_network
from outcry.storage import IndexView, Journal

log = structlog.get_logger(__name__)

JOURNAL_NAME = "journal.db"  # in the data directory
ADDRESS_BOOK_NAME = "addresses.bin"  # in the data directory
JOURNAL_BYTES_MAX = 2 << 30  # envelopes, links and blocks that wait to be executed, at the worst


class Resources(NamedTuple):
    """All that an agreement is made of; a gateway has no journal."""

    config: Config
    genesis: NetworkGenesis
    keys: NodeKeys
    stored: IndexView
    journal: Journal | None
    network: Network
    workers: Workers

    async def discard_frames(self) -> None:
        """Drop what validators send, until cancelled."""
        async for _ in self.network.frames:
            pass


@asynccontextmanager
async def open_resources(
    config: Config, genesis: NetworkGenesis, keys: NodeKeys, index: IndexView
) -> AsyncIterator[Resources]:
    """Open journal and network; closing waits for the last write.

    The journal's `watch` says whether this validator has to wait before it signs.
    Errors: those of storage and p2p.
    """
    data, network_id = config.path(config.node.data), genesis.network_id()
    with ExitStack() as stack:
        journal = None
        if config.node.role == "validator":
            # A key that may have signed is silent at first where its journal is missing.
            unused = take_unused_note(config.path(config.node.keystore))
            signed = not unused or index.newest() is not None
            journal = open_journal(data, keys, network_id, watch=signed)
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
            sentries=config.p2p.sentries,
            announce=None if config.p2p.announce == "auto" else config.p2p.announce,
            private_networks=parse_networks("private_networks", config.p2p.private_networks),
            relay=config.p2p.relay,
            address_book=data / ADDRESS_BOOK_NAME,
        )
        sealing = keys.sealing if config.node.role == "validator" else b""
        async with (
            open_workers(config.node.api_workers, genesis.domain(), sealing) as workers,
            open_network(network_config) as network,
        ):
            log.info("listening", p2p=network.address)
            yield Resources(config, genesis, keys, index, journal, network, workers)


def open_journal(data: Path, keys: NodeKeys, network_id: bytes, *, watch: bool) -> Journal:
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
