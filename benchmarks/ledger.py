"""Processor time of a final block until it is recorded and told: `python -m benchmarks.ledger`.

Blocks without orders, and with 5, 50 and 500, go through the `Ledger` of a node in a network of
five validators with stakes, into an index on the disk. Each order has an open envelope of its own,
and one stream listens to all blocks. The indexer works later; `benchmarks.disk` measures it.

one by one    a block comes when the one before is done, as while a network trades
behind        all blocks wait, as after a restart
"""

import tempfile
from collections.abc import Sequence
from itertools import islice
from pathlib import Path
from time import process_time
from types import SimpleNamespace
from typing import Any, Final, cast

import numpy as np
import trio
from msgspec.structs import replace

from benchmarks.engine import SEED, action_of
from benchmarks.rows import Row, report
from benchmarks.support.logs import quiet_logs
from benchmarks.support.workload import ACCOUNTS, FUNDS_UNITS, MARKET, generate
from outcry.consensus import Executed, Finalized
from outcry.consensus.block import make_block
from outcry.consensus.certificate import QuorumCertificate, VoteSignature
from outcry.consensus.report import FIRST_PREVIOUS, sign_link
from outcry.consensus.sequencer import Circle
from outcry.exchange import Observation, admit
from outcry.exchange.envelope import Scope, sign_envelope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.money.inbox import deposited
from outcry.node.api.channels.blocks import BlocksChannel
from outcry.node.api.hub import Hub, Subscriber
from outcry.node.api.topics import Topic
from outcry.node.config import ApiSection
from outcry.node.genesis.document import agreement
from outcry.node.keys import create_keys
from outcry.node.tables import feature_tables
from outcry.primitives import codec
from outcry.primitives.ed25519 import SigningKey
from outcry.storage import Index
from tests.node.api.api_people import START_MS, make_genesis
from tests.node.api.api_world import LocalNode

ORDERS: Final = (0, 5, 50, 500)  # in a block
BLOCKS: Final = 200  # of each size, but at most
MESSAGES_MAX: Final = 5_000  # in all blocks of a size together
VALIDATORS: Final = 5
BLOCK_MS: Final = 50
_DEPOSITS_PER_BLOCK: Final = 64
_ALONE = np.zeros((1, 1), np.int64)


class Chain:
    """Final blocks of a network in which a thousand accounts trade."""

    def __init__(self) -> None:
        self.keys = [create_keys() for _ in range(VALIDATORS)]
        genesis = make_genesis(self.keys, staked=True)
        exchange = replace(genesis.exchange, markets=[MARKET], rollup_interval_ms=60_000)
        self.genesis = replace(genesis, exchange=exchange)
        self.network = self.genesis.network_id()
        self.traders = [SigningKey(number.to_bytes(32, "big")) for number in range(1, ACCOUNTS + 1)]
        self._signers = [key.signing() for key in self.keys]
        self._messages = iter(generate("mixed", messages=8 * MESSAGES_MAX, seed=SEED).messages)
        self._nonces = [0] * ACCOUNTS
        self._tip = agreement(self.genesis).cid
        self._height = 0

    def funding(self) -> list[Finalized]:
        """The first blocks: every account gets money."""
        accounts = [number.to_bytes(20, "big") for number in range(ACCOUNTS)]
        entries = deposited(
            (account, token, FUNDS_UNITS) for account in accounts for token in (0, 1)
        )
        total, last = len(entries), entries[-1].accumulator
        parts = [
            entries[at : at + _DEPOSITS_PER_BLOCK] for at in range(0, total, _DEPOSITS_PER_BLOCK)
        ]
        seen = [Observation(1, bytes(32), total, last, part) for part in parts]
        return [self.block([], codec.encode(item)) for item in seen]

    def envelopes(self, count: int) -> list[bytes]:
        """One for each of the next messages of the flow."""
        found = []
        for message in islice(self._messages, count):
            account = message[1]
            nonce, self._nonces[account] = self._nonces[account], self._nonces[account] + 1
            said = account.to_bytes(20, "big"), nonce, self._height + BLOCKS, [action_of(message)]
            found.append(sign_envelope(self.traders[account], self.network, *said))
        return found

    def block(self, names: list[bytes], observation: bytes = b"") -> Finalized:
        """The next one, which gives these envelopes their places."""
        certified, self._height = self._height, self._height + 1
        height, time_ms = self._height, START_MS + self._height * BLOCK_MS
        said = height, FIRST_PREVIOUS, names, time_ms, observation
        links = [
            codec.encode(sign_link(key, self.network, 1, place, *said))
            for place, key in enumerate(self._signers)
        ]
        voters = range(VALIDATORS) if certified else ()
        votes = [VoteSignature(place, bytes(64)) for place in voters]
        block = make_block(
            self._signers[0],
            self.network,
            round_=height,
            height=height,
            author=0,
            time_ms=time_ms,
            qc=QuorumCertificate(1, certified, self._tip, votes),
            tc=None,
            link_wires=links,
            checkpoint=None,
        )
        self._tip = block.cid
        circles = (Circle(height, (name,), [1], _ALONE, [1]) for name in names)
        return Finalized(block, tuple(circles))


class Ear:
    """A host of streams that sends nothing anywhere."""

    def send(self, *_arguments: object, **_keywords: object) -> None:
        """Drop a message."""

    join = begin = leave = publish = send

    def end(self, number: int, fault: Exception) -> None:  # noqa: ARG002
        raise fault


class House:
    """A node, and somebody who gives it blocks."""

    def __init__(self, chain: Chain, index: Index) -> None:
        self._chain = chain
        self._node = LocalNode(chain.genesis, chain.keys, index, ApiSection())
        self._executed = trio.Event()
        driver = SimpleNamespace(post=self._hear)
        self._node.ledger.driver = cast(Any, driver)
        services = SimpleNamespace(node=self._node, read=trio.to_thread.run_sync)
        self.hub = Hub(cast(Any, self._node), {"blocks": BlocksChannel(cast(Any, services))})

    def _hear(self, event: object) -> None:
        if isinstance(event, Executed):
            self._executed.set()

    async def fund(self) -> None:
        await self.behind(self._chain.funding())
        for number, trader in enumerate(self._chain.traders):
            account = self._node.exchange.accounts.known(number.to_bytes(20, "big"))
            key = account.keys[trader.public] = TradingKey()
            key.scope, key.expires_ms = int(Scope.TRADE), 2**60

    def prepare(self, orders: int) -> list[Finalized]:
        """Blocks whose envelopes are at hand, as after admission."""
        blocks = []
        for _ in range(min(BLOCKS, MESSAGES_MAX // max(orders, 1))):
            names = []
            for wire in self._chain.envelopes(orders):
                admitted = admit(wire, self._chain.genesis.domain())
                self._node.mempool.add(wire, admitted, self._node.ledger.height)
                names.append(admitted.id)
            blocks.append(self._chain.block(names))
        return blocks

    async def behind(self, blocks: Sequence[Finalized]) -> float:
        """Seconds of processor time for all of them together."""
        send, receive = trio.open_memory_channel[Finalized](len(blocks))
        with send:
            for block in blocks:
                send.send_nowait(block)
        begun = process_time()
        await self._node.execute(receive)
        return process_time() - begun

    async def one_by_one(self, blocks: Sequence[Finalized]) -> float:
        """Likewise."""
        send, receive = trio.open_memory_channel[Finalized](1)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._node.execute, receive)
            begun = process_time()
            async with send:
                for block in blocks:
                    self._executed = trio.Event()
                    await send.send(block)
                    await self._executed.wait()
            return process_time() - begun


async def _measure(folder: Path, sizes: Sequence[int]) -> list[Row]:
    chain, rows = Chain(), []
    index = Index.open(folder / "index.db", chain.network, tables=feature_tables())
    house = House(chain, index)
    async with trio.open_nursery() as nursery:
        await nursery.start(house.hub.run)
        await house.fund()
        await house.hub.subscribe(Topic("blocks"), Subscriber(Ear(), 0), 1)
        for orders in sizes:
            for how, run in ("one by one", house.one_by_one), ("behind", house.behind):
                blocks = house.prepare(orders)
                cost = 1e6 * await run(blocks) / len(blocks)
                name = f"a block with {orders} orders, {how}"
                rows.append(Row(name, cost, "", None, None, "µs", [cost]))
        nursery.cancel_scope.cancel()
    index.close()
    return rows


def measure(sizes: Sequence[int] = ORDERS) -> list[Row]:
    """Microseconds of processor time a block, all threads of the node together."""
    quiet_logs()
    with tempfile.TemporaryDirectory(prefix="outcry-ledger-") as folder:
        return trio.run(_measure, Path(folder), sizes)


if __name__ == "__main__":
    report(measure(), title="A block, from its place in the chain to the index and the streams")
