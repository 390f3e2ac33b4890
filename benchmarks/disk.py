"""The space that orders need on a node's disk: `python -m benchmarks.disk [ORDERS [ROWS.json]]`.

Blocks of the `mixed` flow are executed and recorded as in a node. Each order has its own envelope,
as large as one sealed to five validators, and each block has the five report links that name its
envelopes. Then all blocks but the newest are pruned, and as many orders are recorded again, to show
whether the database uses the freed space.
"""

import os
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from pathlib import Path
from time import perf_counter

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
from outcry.primitives.sealing import KEY_BYTES, Group, allocate
from outcry.storage import ChainRecord, Index

ORDERS = 200_000
VALIDATORS = 5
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
        self._previous: bytes | None = None
        self._envelope_bytes = len(self._sealed())

    def records(self, orders: int) -> Iterator[ChainRecord]:
        """As many blocks as it takes to place `orders`."""
        while orders > 0:
            part = list(islice(self._messages, BLOCK_MESSAGES))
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


def measure(orders: int = ORDERS, empty_blocks: int = EMPTY_BLOCKS) -> list[Row]:
    """The rows, in MB for a million orders, and the speed of recording and pruning."""
    with tempfile.TemporaryDirectory(prefix="outcry-disk-") as folder:
        index = Index.open(Path(folder, "index.db"), _NETWORK, tables=feature_tables())
        chain = Chain(2 * orders)
        _record(index, (chain.record([]) for _ in range(empty_blocks)))
        empty = index.statistics()
        record_s = _record(index, chain.records(orders))
        full = index.statistics()
        begun = perf_counter()
        newest = full.height or 0
        for _ in index.prune(newest - KEPT_HEIGHTS, restartable_at=newest):
            pass
        prune_s = perf_counter() - begun
        pruned = index.statistics()
        _record(index, chain.records(orders))
        again = index.statistics()
        index.close()
    cost = (full.bytes - empty.bytes) / orders
    reports = (full.blocks.bytes - empty.blocks.bytes) / orders
    left = pruned.bytes - pruned.free_bytes
    before, after = full.bytes / _MB, again.bytes / _MB
    return [
        _row("a million blocks without orders", empty.bytes / empty_blocks, "MB"),
        _row("a million orders", cost, "MB"),
        _row("a million orders: envelopes and reports", reports, "MB"),
        _row(f"{orders:,} orders after pruning", left / _MB, "MB"),
        Row(
            f"file after {orders:,} more orders",
            after,
            "before pruning",
            before,
            after / before,
            "MB",
            [after],
        ),
        _row("recording", orders / record_s, "orders/s"),
        _row("pruning", orders / prune_s, "orders/s"),
    ]


def _record(index: Index, records: Iterable[ChainRecord]) -> float:
    """Seconds that the index took."""
    seconds = 0.0
    for record in records:
        begun = perf_counter()
        index.record_block(record)
        seconds += perf_counter() - begun
    return seconds


def _row(name: str, value: float, unit: str) -> Row:
    return Row(name, value, "", None, None, unit, [value])


def main() -> None:
    """Measure, print, write."""
    rows = measure(*map(int, sys.argv[1:2]))
    show(rows, title="Disk space of a node")
    write(rows, *map(Path, sys.argv[2:3]))


if __name__ == "__main__":
    main()
