"""Streams final blocks and their opened batches from the agreement's process to the main process.

    BatchSender(batches, channel)                # in the agreement's process
    source = RemoteBatches(channel, domain)      # in the main process

The ledger does not ask for each block, because its request would wait for a busy event loop.
Instead the sender stays a bounded distance ahead of the blocks that the ledger has recorded.
"""

from collections import deque
from collections.abc import Collection, Mapping
from itertools import starmap
from operator import attrgetter
from typing import Any, Final, NamedTuple, Protocol

import msgspec
import trio

from outcry.consensus import Block, Finalized, ReplicaPosition
from outcry.consensus.sequencer import Circle
from outcry.exchange import Admitted, Refused, SealedEnvelope, claimed
from outcry.node.execution.ledger import UNRECORDED_BLOCKS_MAX
from outcry.node.ipc.channel import Channel
from outcry.node.orders.mempool.batches import BatchSource, ReadyBatch
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.validators.beacon import Seeds
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.sealing import Opening

UNRECORDED_ITEMS_MAX: Final = 2_000  # envelopes that were sent; then further batches wait

_circle_fields: Final = attrgetter("height", "names", "openers", "places", "powers")
_decode_sealed: Final = msgspec.msgpack.Decoder(SealedEnvelope).decode


class PackedBatch(NamedTuple):
    """A `ReadyBatch` with plain values for each envelope, which pickle much faster than objects.

    An admitted transaction crosses only as its wire. In place of its verdict, a sealed envelope
    has its id, and any other transaction has None.
    """

    block: Block
    circles: list[tuple[Any, ...]]
    position: ReplicaPosition | None
    wires: tuple[bytes, ...]
    verdicts: list[Refused | bytes | None]
    fetched: int
    openings: list[tuple[bytes, bytes | None, bytes]] | None


def pack(ready: ReadyBatch) -> PackedBatch:
    """Return a batch in the form in which it crosses."""
    commit, openings = ready.commit, None
    circles = list(map(_circle_fields, commit.circles))
    verdicts = list(map(_pack_verdict, ready.verdicts))
    if ready.openings is not None:
        openings = [(name, one.plain, one.proof) for name, one in ready.openings.items()]
    return PackedBatch(
        commit.block, circles, commit.position, ready.wires, verdicts, ready.fetched, openings
    )


def _pack_verdict(verdict: Admitted | Refused) -> Refused | bytes | None:
    if isinstance(verdict, Admitted):
        return verdict.id if isinstance(verdict.transaction, SealedEnvelope) else None
    return verdict


def unpack(packed: PackedBatch, domain: Domain) -> ReadyBatch:
    """Return the batch that the other process has verified and packed."""
    commit = Finalized(packed.block, tuple(starmap(Circle, packed.circles)), packed.position)
    verdicts = [
        Admitted(verdict, _decode_sealed(wire))
        if isinstance(verdict, bytes)
        else verdict or claimed(wire, domain)
        for wire, verdict in zip(packed.wires, packed.verdicts, strict=True)
    ]
    openings = None
    if packed.openings is not None:
        openings = {name: Opening(plain, proof) for name, plain, proof in packed.openings}
    return ReadyBatch(commit, packed.wires, tuple(verdicts), packed.fetched, openings)


class _BatchSending(Protocol):
    """The sender's side of `BatchSource`. It remembers the ids in each batch."""

    async def follow(self, seeds: Seeds | None) -> None: ...
    async def openings(self, height: int, groups: Groups) -> Mapping[bytes, Opening]: ...
    def executed(self, height: int) -> None: ...


class _BatchReceiving(Protocol):
    """The main process' side, which gets the result of each `BatchSource.take`."""

    def deliver(self, taken: list[PackedBatch]) -> None: ...


class BatchSender:
    """Sends the batches of a source to the main process, for as long as that follows them."""

    def __init__(self, source: BatchSource, channel: Channel) -> None:
        self._source = source
        self._main = channel.proxy(_BatchReceiving)
        self._unrecorded: dict[int, tuple[bytes, ...]] = {}  # the ids in each batch, by height
        self._recorded = trio.lowlevel.ParkingLot()
        self.openings = source.openings
        channel.serve(_BatchSending)(self)

    async def follow(self, seeds: Seeds | None) -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._source.follow, seeds)
            while taken := await self._source.take():
                self._main.deliver(list(map(pack, taken)))
                for ready in taken:
                    self._unrecorded[ready.commit.block.height] = ready.commit.batch
                is_unopened = taken[-1].openings is None  # see `ReadyBatch`
                while self._is_full(1 if is_unopened else UNRECORDED_BLOCKS_MAX):
                    await self._recorded.park()
            self._main.deliver([])

    def _is_full(self, blocks_max: int) -> bool:
        batches = self._unrecorded.values()
        return len(batches) >= blocks_max or sum(map(len, batches)) >= UNRECORDED_ITEMS_MAX

    def executed(self, height: int) -> None:
        self._source.executed(height, self._unrecorded.pop(height))
        self._recorded.unpark()


class RemoteBatches:
    """The `BatchSource` of a main process whose agreement is in another one."""

    def __init__(self, channel: Channel, domain: Domain) -> None:
        self._domain = domain
        self._sender = channel.proxy(_BatchSending)
        self._delivered: deque[list[PackedBatch]] = deque()  # bounded by the sender
        self._arrived = trio.lowlevel.ParkingLot()
        self.follow = self._sender.follow
        self.openings = self._sender.openings
        channel.serve(_BatchReceiving)(self)

    def deliver(self, taken: list[PackedBatch]) -> None:
        self._delivered.append(taken)
        self._arrived.unpark()

    async def take(self) -> list[ReadyBatch]:
        if self._delivered:
            await trio.lowlevel.checkpoint()
        else:
            await self._arrived.park()
        return [unpack(packed, self._domain) for packed in self._delivered.popleft()]

    def executed(self, height: int, batch: Collection[bytes]) -> None:  # noqa: ARG002
        self._sender.executed(height)
