"""Processor time of one validator for one order, stage by stage: `python -m benchmarks.stages`.

Each stage carries out the functions that a node uses for a sealed order with an envelope of its
own, in blocks of 500, without the network, threads and waiting between them. To add a stage, write
a method of `Orders`; rows are in the order of the methods.
"""

import tempfile
from collections.abc import Callable, Iterator
from dataclasses import replace
from itertools import islice
from pathlib import Path
from time import process_time

from nacl.bindings import crypto_scalarmult_base

from benchmarks.disk import Chain, catch_up
from benchmarks.engine import BLOCK_MESSAGES, SEED, OurExchange
from benchmarks.rows import Row, report
from benchmarks.support.workload import generate
from outcry.consensus import final_order
from outcry.consensus.committee import Committee, Validator
from outcry.consensus.sequencer import Sequencer
from outcry.exchange import admission
from outcry.exchange.envelope import SealedEnvelope, seal_envelope
from outcry.exchange.types.actions import Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.receipt import sign_receipts
from outcry.node.tables import feature_tables
from outcry.primitives import codec, ed25519
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.sealing import (
    Group,
    Sealer,
    SecretCache,
    allocate,
    check_shape,
    check_shares,
    open_box,
    open_box_by,
    open_many,
)
from outcry.storage import Index

ORDERS = 5_000
VALIDATORS = 5
HELPERS = (1, 2)  # whose shares open an envelope, together with those of validator 0
NETWORK = bytes(32)
Work = Callable[[], object]


class Orders:
    """The same number of orders at each stage. A method prepares its stage and returns the work."""

    def __init__(self, count: int) -> None:
        self.total = count  # orders
        self._keys = [ed25519.SigningKey(bytes([1 + place]) * 32) for place in range(VALIDATORS)]
        self._boxes = [bytes([1 + place]) * 32 for place in range(VALIDATORS)]
        public = tuple(crypto_scalarmult_base(key) for key in self._boxes)
        self._group = Group(1, public, allocate([1] * VALIDATORS))
        order = Place(0, Side.BUY, 10_000, 5, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")
        said, sealer = (NETWORK, bytes(20)), Sealer()
        self._wires = [
            seal_envelope(self._keys[0], *said, nonce, 1_000, [order], self._group, sealer)
            for nonce in range(count)
        ]
        self._domain = Domain(1, NETWORK)
        self._admitted = [admission.claimed(wire, self._domain) for wire in self._wires]
        self._envelopes = [
            item.transaction
            for item in self._admitted
            if isinstance(item.transaction, SealedEnvelope)
        ]

    def decode(self) -> Work:
        return lambda: [admission.claimed(wire, self._domain) for wire in self._wires]

    def signature(self) -> Work:
        return lambda: ed25519.verify_many(
            [(item.key, item.signed, item.signature) for item in self._envelopes]
        )

    def box(self) -> Work:
        """Opening the validator's own box: its shares of the key."""
        secrets = SecretCache(self._boxes[0])

        def work() -> None:
            for item in self._envelopes:
                check_shape(item.sealed, self._group)
                secret = secrets.secret(item.sealed.ephemeral)
                open_box_by(item.sealed, item.context, self._group, 0, secret)

        return work

    def shares(self) -> Work:
        """Checking the shares of as many others as it needs."""
        given = [(item, self._shares(item)) for item in self._envelopes]

        def work() -> None:
            for item, shares in given:
                for place in HELPERS:
                    check_shares(item.sealed, item.context, self._group, place, shares[place])

        return work

    def opening(self) -> Work:
        shares = [self._shares(item) for item in self._envelopes]
        return lambda: open_many(self._envelopes, self._group, shares)

    def order(self) -> Work:
        """From the reports of all validators to the places of the batch."""
        names = iter([item.id for item in self._admitted])
        members = [Validator(key.public, 1) for key in self._keys]
        sequencer, chain = Sequencer(Committee(NETWORK, 1, members)), Chain(0)
        batches = iter(lambda: list(islice(names, BLOCK_MESSAGES)), [])
        blocks = [chain.block(at, 25 * at, part) for at, part in enumerate(batches, 1)]
        return lambda: [final_order(sequencer.commit(block), {}, NETWORK) for block in blocks]

    def execute(self) -> Work:
        """Matching, accounts and the state root."""
        ours, messages = OurExchange(), generate("mixed", messages=self.total, seed=SEED).messages
        parts = (messages[at : at + BLOCK_MESSAGES] for at in range(0, self.total, BLOCK_MESSAGES))
        blocks = [
            replace(block, height=block.height + later, time_ms=block.time_ms + later)
            for later, block in enumerate(map(ours.prepare, parts))
        ]
        return lambda: [ours.exchange.apply(block) for block in blocks]

    def record(self) -> Work:
        """Into the index, with all that can be asked later."""
        records = list(Chain(self.total).records(self.total))

        def work() -> None:
            with tempfile.TemporaryDirectory(prefix="outcry-stages-") as folder:
                index = Index.open(Path(folder, "index.db"), NETWORK, tables=feature_tables())
                for record in records:
                    index.record_block(record)
                catch_up(index)
                index.close()

        return work

    def answer(self) -> Work:
        """The signed receipt."""
        taken = [(item.id, 1, 1) for item in self._admitted]
        return lambda: list(map(codec.encode, sign_receipts(self._keys[0], NETWORK, taken)))

    def _shares(self, item: SealedEnvelope) -> dict[int, bytes]:
        return {
            place: open_box(item.sealed, item.context, self._group, place, self._boxes[place])
            for place in (0, *HELPERS)
        }


def measure(orders: int = ORDERS) -> list[Row]:
    """A row for each stage, and their sum."""
    costs = dict(_costs(Orders(orders)))
    costs["all stages"] = sum(costs.values())
    return [
        Row(f"one order, {stage}", cost, "", None, None, "µs", [cost])
        for stage, cost in costs.items()
    ]


def _costs(orders: Orders) -> Iterator[tuple[str, float]]:
    for stage, prepare in vars(Orders).items():
        if not stage.startswith("_"):
            work = prepare(orders)
            begun = process_time()
            work()
            yield stage, 1e6 * (process_time() - begun) / orders.total


if __name__ == "__main__":
    report(measure(), title="Processor time of one validator for one order")
