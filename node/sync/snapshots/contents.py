"""The contents of a snapshot: writing them, loading them, and installing them on a node.

    snapshot = folder.write(head.height, head.encode(network), parts(history, path))
    state, history = load(snapshot, genesis)
    state = install(state, history, blocks, index, sets)     # an empty index

The head of its manifest holds the network, the start of the next block's epoch for the
agreement, and a link to the newest block. Its value is the ids that have their place already and
the newest withdrawals (`node.sync.snapshots.history`), then the state (`node.execution.state`).
"""

from collections.abc import Container, Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple

import msgspec

from outcry import storage
from outcry.consensus import EpochStart, decode_epoch_start
from outcry.exchange import Exchange
from outcry.exchange.orders.brackets import Exit
from outcry.exchange.orders.offers import PrivateOffer
from outcry.exchange.orders.parents import Parent
from outcry.exchange.types.network import FIRST_EPOCH, NetworkGenesis
from outcry.exchange.types.subaccounts import subaccount_address
from outcry.node.execution.history import KINDS, waiting_row
from outcry.node.execution.marks import tree_mark
from outcry.node.execution.recorder import recorders
from outcry.node.execution.state import State, read_state
from outcry.node.faults import SnapshotInvalid
from outcry.node.sync.snapshots.history import History
from outcry.node.upgrade.versions import handover_mark, starts_mark
from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.ipfs.dagcbor import Link
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.runtime.collector import quiet_collector
from outcry.storage.file_buffer import FileBuffer

_LENGTH_BYTES = 8


class Head(NamedTuple):
    """Where a snapshot was taken: after `block` of `height`, at or after the `start` of its epoch.

    `start` is None in the first epoch, which begins with the genesis.
    """

    start: EpochStart | None
    block: bytes
    height: int

    @property
    def epoch(self) -> int:
        """The epoch whose validators sign the snapshot."""
        return FIRST_EPOCH if self.start is None else self.start.epoch

    def encode(self, network: bytes) -> list[Any]:
        """Return the head of the snapshot's manifest."""
        return [network, b"" if self.start is None else codec.encode(self.start), Link(self.block)]


def parts(history: History, state: Path) -> list[bytes | Path]:
    """Its value, where a file holds the state."""
    wire = history.encode()
    return [len(wire).to_bytes(_LENGTH_BYTES, "big") + wire, state]


def read_head(snapshot: storage.Snapshot, network: bytes) -> Head:
    """Return where a snapshot was taken.

    Errors: `SnapshotInvalid` for that of another network, and for anything else.
    """
    match snapshot.manifest.head:
        case [bytes(named), bytes(wire), Link(block)] if named == network:
            try:
                start = decode_epoch_start(wire) if wire else None
            except (Malformed, Oversized) as fault:
                raise SnapshotInvalid(fault.sentence) from None
            height = snapshot.manifest.height
            if not start or start.height < height or (start.block, start.height) == (block, height):
                return Head(start, block, height)
    raise SnapshotInvalid("it belongs to another network, or its head is malformed")


def epoch_starts(folder: storage.SnapshotFolder, network: bytes) -> list[EpochStart]:
    """Return the starts of epochs that a node's snapshots hold, the newest first."""
    return [start for item in folder if (start := read_head(item, network).start) is not None]


def read_history(snapshot: storage.Snapshot) -> tuple[History, BinaryIO]:
    """Return a snapshot's history, and a stream of its state. Errors: `SnapshotInvalid`."""
    value = snapshot.open()
    try:
        length = min(int.from_bytes(value.read(_LENGTH_BYTES), "big"), snapshot.manifest.size)
        return msgspec.msgpack.decode(value.read(length), type=History), value
    except (storage.SnapshotMalformed, *codec.UNDECODABLE) as error:
        raise SnapshotInvalid(f"it is damaged: {error}") from None


def load(snapshot: storage.Snapshot, genesis: NetworkGenesis) -> tuple[State, History]:
    """The state, and what belongs to it. Takes seconds where there are a million orders.

    Errors: `SnapshotInvalid`; `DiskFull`, `StorageUnusable`.
    """
    network = genesis.network_id()
    head = read_head(snapshot, network)
    history, value = read_history(snapshot)
    try:
        state = read_state(value, genesis, partial(FileBuffer, snapshot.path.parent))
    except (storage.SnapshotMalformed, *codec.UNDECODABLE) as error:
        raise SnapshotInvalid(f"it is damaged: {error}") from None
    if (state.exchange.height, state.exchange.network) != (head.height, network):
        raise SnapshotInvalid("its state belongs to another height")
    return state, history


def install(
    state: State,
    history: History,
    blocks: Sequence[bytes],
    index: storage.Index,
    sets: Sequence[tuple[str, bytes]],
) -> State:
    """Let an empty index begin with what a snapshot holds, in one durable transaction; the state.

    `blocks` are the newest block and its batch; `sets` the certificates that prove who has
    signed it, as the index keeps them. Of the past the index knows
    `node.sync.snapshots.history` then, and all that is open.
    Errors: those of `Index.record_block`.
    """
    exchange, (block, batch) = state.exchange, map(cid_of, blocks)
    trees = [tree_mark(*tree) for tree in exchange.validator_trees.items()]
    with quiet_collector():
        record = storage.ChainRecord(
            storage.BlockRow(exchange.height, block, batch, exchange.time_ms, exchange.root),
            blocks=list(zip((block, batch), blocks, strict=True)),
            orders=[*_open_orders(exchange), *_waiting_orders(exchange)],
            keys=[
                *_keys(exchange, {(row.account, row.key) for row in history.keys}),
                *history.keys,
            ],
            rooms=history.rooms,
            transactions=history.transactions(),
            rollups=history.rollup_rows(),
            withdrawals=history.withdrawal_rows(),
            marks=[
                *sets,
                *history.marks(),
                *trees,
                starts_mark(state.upgrades),
                handover_mark(PROTOCOL_VERSION),
            ],
        )
        for recorder in recorders():
            record = recorder.add_snapshot(record, exchange)
        index.record_block(record)
    return replace(state, batch=batch)


def _open_orders(exchange: Exchange) -> Iterator[storage.OrderRow]:
    """Those in the books, oldest first; which envelope they came with is not known any more."""
    for book in exchange.engine.books:
        orders = [order for side in (book.bids, book.asks) for order in side.orders()]
        for order in sorted(orders, key=lambda order: order.number):
            yield storage.OrderRow(
                order=order.number,
                account=order.account.address,
                market=book.market,
                side=int(order.level.side.side),
                price=order.level.price,
                size=order.size,
                filled=order.size - order.remaining,
                status="open",
                client_id=order.client_id,
                source=b"",
                height=exchange.height,
            )


def _waiting_orders(exchange: Exchange) -> Iterator[storage.OrderRow]:
    """Those outside the books, of which no more is known."""
    for account in exchange.accounts.by_index:
        for item in account.waiting.values():
            kind = "exit" if isinstance(item, Exit) else KINDS.get(type(item.action), "offer")
            whose = item.number, account.address
            row = waiting_row(*whose, item.action, kind, b"", exchange.height)
            if isinstance(item, Parent | PrivateOffer):
                row = row._replace(filled=row.size - item.left)
            yield row


def _keys(exchange: Exchange, known: Container[tuple[bytes, bytes]]) -> Iterator[storage.KeyRow]:
    """What keys may do of which nothing better is known, as if they always had."""
    for account in exchange.accounts.by_index:
        if account.number:
            continue  # its keys are with its owner
        for public, key in sorted(account.keys.items()):
            address = subaccount_address(exchange.network, account.address, key.subaccount)
            if (address, public) not in known:
                yield storage.KeyRow(address, public, 0, key.scope, key.expires_ms)
