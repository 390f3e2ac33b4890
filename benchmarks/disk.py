"""What orders cost a node's storage: `python -m benchmarks.disk [ORDERS [ROWS.json]]`.

Blocks of the `mixed` flow are executed and recorded as in a node. Each order has its own envelope,
as large as one sealed to five validators, and each block has the five report links that name its
envelopes. Then all blocks but the newest are pruned, and as many orders are recorded again, to show
whether the freed space is used. Written bytes are those that the process passes to the system.

The indexer commits once a second here, and writes more if queries make it commit sooner. Pages have
1 KB. An `index.db` from 0.3.0 or earlier keeps its pages of 4 KB, with which recording writes 1.7
KB for an envelope instead of 1.3.
"""

import os
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from time import process_time
from typing import NamedTuple

import apsw
import psutil
from nacl.bindings import crypto_scalarmult_base

from benchmarks.engine import BLOCK_MESSAGES, SEED, OurExchange
from benchmarks.rows import Row, show, write
from benchmarks.support.workload import CANCEL, Message, generate
from outcry.consensus.block import Block, make_block
from outcry.consensus.certificate import VoteSignature, genesis_certificate
from outcry.consensus.report import link_hash, sign_link
from outcry.exchange import Admitted
from outcry.exchange.envelope import seal_envelope
from outcry.exchange.types.actions import CancelAll
from outcry.node.execution.batch import Batch
from outcry.node.execution.recording import chain_record
from outcry.node.tables import feature_tables
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.runtime.collector import quiet_collector
from outcry.primitives.sealing import KEY_BYTES, Group, allocate
from outcry.storage import ChainRecord, Index
from outcry.storage.history.database import HISTORY_SUFFIX

ORDERS = 200_000
VALIDATORS = 5
BLOCK_ENVELOPES = 40
COMMIT_BLOCKS = 25  # share a commit of the indexer, as at 1,000 envelopes a second
KEPT_HEIGHTS = 1
EMPTY_BLOCKS = 5_000
_MB = 1_000_000  # so a byte for each is a MB for a million
_NETWORK = bytes(32)


class Chain:
    """Blocks one after the other, with all that a node records of them."""

    def __init__(self, orders: int) -> None:
        """Made for at most so many orders."""
        self._messages = iter(generate("mixed", messages=2 * orders, seed=SEED).messages)
        self._exchange = OurExchange()
        self._keys = [SigningKey(bytes([place]) * 32) for place in range(VALIDATORS)]
        self._links = [(0, bytes(32))] * VALIDATORS
        self._certificate = genesis_certificate(1, cid_of(b"genesis"))
        self.envelopes = 0
        self._previous: bytes | None = None
        self._envelope_bytes = len(self._sealed())

    def records(self, orders: int, block_envelopes: int = BLOCK_MESSAGES) -> Iterator[ChainRecord]:
        """As many blocks as it takes to place `orders`."""
        while orders > 0:
            part = list(islice(self._messages, block_envelopes))
            orders -= sum(message[2] != CANCEL for message in part)
            yield self.record(part)

    def record(self, part: Sequence[Message]) -> ChainRecord:
        """The next block, with these messages."""
        given = self._exchange.prepare(part)
        result = self._exchange.exchange.apply(given)
        transactions = [item for item in given.transactions if isinstance(item, Admitted)]
        block = self.block(given.height, given.time_ms, [item.id for item in transactions])
        wires = tuple(os.urandom(self._envelope_bytes) for _ in part)
        proofs = tuple(os.urandom(KEY_BYTES) for _ in part)
        batch = Batch(given.height, block.cid, self._previous, result.root, wires, proofs)
        record = chain_record(block, batch, _NETWORK, transactions, result, 0, None)
        self.envelopes += len(part)
        self._previous = record.block.batch
        return record

    def block(self, height: int, time_ms: int, names: list[bytes]) -> Block:
        """One in which all validators report these envelopes."""
        links = []
        for place, key in enumerate(self._keys):
            sequence, previous = self._links[place]
            link = sign_link(key, _NETWORK, 1, place, sequence + 1, previous, names, time_ms, b"")
            links.append(codec.encode(link))
            self._links[place] = sequence + 1, link_hash(_NETWORK, links[-1])
        block = make_block(
            self._keys[0],
            _NETWORK,
            round_=height,
            height=height,
            author=0,
            time_ms=time_ms,
            qc=self._certificate,
            tc=None,
            link_wires=links,
            checkpoint=None,
        )
        votes = [VoteSignature(place, os.urandom(64)) for place in range(VALIDATORS - 1)]
        self._certificate = type(self._certificate)(1, height, block.cid, votes)
        return block

    def _sealed(self) -> bytes:
        keys = tuple(crypto_scalarmult_base(bytes([1 + place]) * 32) for place in range(VALIDATORS))
        group = Group(1, keys, allocate([1] * VALIDATORS))
        return seal_envelope(self._keys[0], _NETWORK, bytes(20), 0, 1, [CancelAll(None)], group)


@dataclass
class Cost:
    """The processor time and the written bytes of one kind of work."""

    seconds: float = 0.0
    written_bytes: int = 0

    @contextmanager
    def counting(self) -> Iterator[None]:
        process = psutil.Process()
        written, begun = process.io_counters().write_chars, process_time()
        yield
        self.seconds += process_time() - begun
        self.written_bytes += process.io_counters().write_chars - written

    def rows(self, name: str, envelopes: int) -> Iterator[Row]:
        yield _row(f"an envelope, {name}: time", 1e6 * self.seconds / envelopes, "µs")
        yield _row(f"an envelope, {name}: written", self.written_bytes / envelopes, "bytes")


class _Sizes(NamedTuple):
    bytes: int
    free_bytes: int
    block_bytes: int


def _sizes(index: Index) -> _Sizes:
    """Measure all parts of an index, as if their write-ahead logs had been written back."""
    size, free = sum(path.stat().st_size for path in index.segments.folder.glob("*")), 0
    for suffix in ("", HISTORY_SUFFIX):
        with closing(apsw.Connection(f"{index.path}{suffix}")) as database:
            size += database.pragma("page_count") * database.pragma("page_size")
            free += database.pragma("freelist_count") * database.pragma("page_size")
    return _Sizes(size, free, index.blocks.statistics().bytes)


def measure(orders: int = ORDERS, empty_blocks: int = EMPTY_BLOCKS) -> list[Row]:
    """The space for a million orders, and the costs of an envelope."""
    chain, pruning = Chain(2 * orders), Cost()
    with (
        tempfile.TemporaryDirectory(prefix="outcry-disk-") as folder,
        Index.open(Path(folder, "index.db"), _NETWORK, tables=feature_tables()) as index,
        quiet_collector(),
    ):
        _record(index, (chain.record([]) for _ in range(empty_blocks)))
        empty = _sizes(index)
        recording, indexing = _record(index, chain.records(orders, BLOCK_ENVELOPES))
        full, envelopes = _sizes(index), chain.envelopes
        newest = index.history.newest_height
        with pruning.counting():
            list(index.prune(newest - KEPT_HEIGHTS, restartable_at=newest))
            catch_up(index)
        pruned = _sizes(index)
        _record(index, chain.records(orders, BLOCK_ENVELOPES))
        before, after = full.bytes / _MB, _sizes(index).bytes / _MB
    reports = (full.block_bytes - empty.block_bytes) / orders
    again = f"files after {orders:,} more orders"
    return [
        _row("a million blocks without orders", empty.bytes / empty_blocks, "MB"),
        _row("a million orders", (full.bytes - empty.bytes) / orders, "MB"),
        _row("a million orders: envelopes and reports", reports, "MB"),
        _row(f"{orders:,} orders after pruning", (pruned.bytes - pruned.free_bytes) / _MB, "MB"),
        Row(again, after, "before pruning", before, after / before, "MB", [after]),
        *recording.rows("order path", envelopes),
        *indexing.rows("indexer with merges", envelopes),
        *pruning.rows("pruning", envelopes),
    ]


def catch_up(index: Index) -> None:
    """Do all the work that the indexer has left."""
    index.history.current(index.history.newest_height)
    while index.history.compact():
        pass


def _record(index: Index, records: Iterator[ChainRecord]) -> tuple[Cost, Cost]:
    """Record and index blocks; return the costs of these two."""
    recording, indexing = Cost(), Cost()
    while group := list(islice(records, COMMIT_BLOCKS)):
        with recording.counting():
            for record in group:
                index.record_executed([record])
        with indexing.counting():
            catch_up(index)
    return recording, indexing


def _row(name: str, value: float, unit: str) -> Row:
    return Row(name, value, "", None, None, unit, [value])


def main() -> None:
    """Measure, print, write."""
    rows = measure(*map(int, sys.argv[1:2]))
    show(rows, title="Storage of a node")
    write(rows, *map(Path, sys.argv[2:3]))


if __name__ == "__main__":
    main()
