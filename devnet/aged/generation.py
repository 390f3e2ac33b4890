"""Generates an aged network: its chain, its keys, and one copy of the data of its nodes.

Everything runs in this process, so a kill leaves no other one behind. The second epoch is already
overdue: a copy starts in the same way now and days later, and a new node asks for a snapshot.
"""

import time
from collections.abc import Iterable, Iterator
from contextlib import closing
from itertools import islice
from pathlib import Path
from typing import TypeVar

import trio

from outcry import settlement
from outcry.consensus import SEQUENCED_HEIGHTS_MAX
from outcry.devnet import creation, traders
from outcry.devnet.aged.first_epoch import FirstEpoch
from outcry.devnet.aged.population import FUNDS_UNITS, Population
from outcry.devnet.aged.size import AgedSize
from outcry.devnet.cluster import Progress
from outcry.devnet.layout import Layout
from outcry.devnet.plan import Plan
from outcry.exchange import Exchange
from outcry.features.perpetuals.rules.feature import UPDATE_MS
from outcry.features.perpetuals.rules.guards import DEVELOPMENT_OPENING_UPDATES
from outcry.features.perpetuals.rules.terms import terms_of
from outcry.features.perpetuals.service.oracle.walk import FIRST_PRICES
from outcry.node.agreement.resources import open_journal
from outcry.node.creation import KEYSTORE_NAME
from outcry.node.genesis.document import agreement, deployment_of, load_genesis
from outcry.node.keys import NodeKeys, load_keys
from outcry.node.opening import EPOCHS_WITHOUT, keep_genesis
from outcry.node.sync.snapshots.resync import SNAPSHOTS_NAME
from outcry.node.tables import feature_tables
from outcry.primitives.prices import Price
from outcry.primitives.runtime.collector import quiet_collector
from outcry.settlement import dev_key
from outcry.settlement.evm import local_chain
from outcry.storage import Index, SnapshotFolder

BLOCK_ENVELOPES = 200  # fit a batch, and a block's budget of work
BLOCK_MS = 40
PROGRESS_S = 3.0  # between two messages about one step

T = TypeVar("T")


def generate(layout: Layout, data: Path, plan: Plan, size: AgedSize, progress: Progress) -> None:
    """Make a stopped network. The index and the snapshot that all nodes need go into `data`.

    Errors: `AgedNetworkFailed`, OSError, and those of storage and settlement.
    """
    progress("deploying contracts, creating keys and the genesis")
    with local_chain(layout.evm) as evm:
        state = creation.create(layout, plan, evm, age_ms=EPOCHS_WITHOUT * plan.epoch_ms)
        genesis = load_genesis(layout.genesis)
        network, vault = genesis.network_id(), deployment_of(genesis)
        keys = [_with_journal(layout, one.name, network) for one in genesis.validators]
        data.mkdir()
        with (
            Index.open(data / "index.db", network, tables=feature_tables()) as index,
            closing(settlement.Chain([evm], vault, key=dev_key(0), confirmations=0)) as chain,
        ):
            keep_genesis(index, agreement(genesis).cid, genesis.block())
            epoch = FirstEpoch(genesis, keys, index)
            progress(f"creating the keys of {size.accounts:,} accounts")
            people = Population(genesis, epoch.exchange, size.accounts)
            for token, units in FUNDS_UNITS.items():
                traders.fund(evm, genesis, token, [(people.depositor, units * size.accounts)])
            funded_height = trio.run(_write_history, epoch, chain, people, size, progress)
            progress("checking the state, and writing its snapshot")
            epoch.end(SnapshotFolder(data / SNAPSHOTS_NAME))
            epoch.exchange.audit()
            progress("indexing the history")
            list(index.prune(funded_height + 1, restartable_at=epoch.exchange.height))
            index.history.current(epoch.exchange.height)
            while index.history.compact():
                pass
    state.keep = f"{SEQUENCED_HEIGHTS_MAX} heights"
    layout.save(state)


def _with_journal(layout: Layout, name: str, network: bytes) -> NodeKeys:
    """Create a validator's empty journal, without which it would not sign; return its keys."""
    keys = load_keys(layout.node(name) / KEYSTORE_NAME, layout.passphrase.read_text())
    data = layout.node(name) / "data"
    data.mkdir()
    open_journal(data, keys, network, watch=False).close()
    return keys


async def _write_history(
    epoch: FirstEpoch,
    chain: settlement.Chain,
    people: Population,
    size: AgedSize,
    progress: Progress,
) -> int:
    """Add all blocks but the last; return the height of the one that cannot be replayed."""
    await epoch.settle(chain)
    epoch.prices = _first_prices(epoch.exchange)
    for _ in range(DEVELOPMENT_OPENING_UPDATES + 1):
        epoch.advance(UPDATE_MS)
        epoch.add_block()
    with quiet_collector():
        people.distribute_funds()
        epoch.add_block()
        funded_height = epoch.exchange.height
        for step, count, envelopes in (
            ("authorizing keys", size.accounts, people.authorizations()),
            ("trading", 2 * size.trades, people.trades(size.trades)),
            ("opening positions", size.holders, people.positions(size.holders, epoch.prices)),
            ("placing open orders", (size.orders + 1) // 2, people.open_orders(size.orders)),
        ):
            wires = _with_progress(envelopes, count, step, progress)
            while batch := list(islice(wires, BLOCK_ENVELOPES)):
                epoch.advance(BLOCK_MS)
                epoch.add_block(batch)
    epoch.add_block([people.withdrawal()])
    progress("publishing all balances in the vault")
    await epoch.settle(chain)
    blocks = range(size.idle_blocks, 0, -1)
    for left in _with_progress(blocks, len(blocks), "adding idle blocks", progress):
        epoch.advance(min(BLOCK_MS, epoch.left_ms // left))
        epoch.add_idle_block()
    await epoch.settle(chain)
    return funded_height


def _first_prices(exchange: Exchange) -> list[Price]:
    """The prices around which the simulated sources move."""
    symbols = [market.symbol for market in exchange.markets]
    return [
        Price(symbols.index(terms.market.symbol), FIRST_PRICES[terms.asset] // terms.tick, 0, 1)
        for terms in terms_of(exchange.genesis)
    ]


def _with_progress(items: Iterable[T], count: int, step: str, progress: Progress) -> Iterator[T]:
    due_s = time.monotonic()
    for number, item in enumerate(items):
        if time.monotonic() >= due_s:
            progress(f"{step}: {number / count:.0%}")
            due_s = time.monotonic() + PROGRESS_S
        yield item
