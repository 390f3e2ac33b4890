"""Answers the requests of nodes that are catching up; see `node.sync.requests`."""

from collections.abc import Callable

import trio

from outcry.consensus import Replica, decode_block
from outcry.node.agreement.members import Members
from outcry.node.execution.recording import stored_wires
from outcry.node.faults import HistoryPruned
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.wire import (
    CHAIN_BLOCKS_ITEMS_MAX,
    CHAIN_BYTES_MAX,
    PACKED_ITEMS_MAX,
    PROTOCOL_BATCHES,
    PROTOCOL_CHAIN,
    PROTOCOL_ENVELOPES,
    PROTOCOL_SHARES,
    REQUEST_BYTES_MAX,
    RESPONSE_BYTES_MAX,
    SHARES_WANTED_BYTES_MAX,
    BatchesAnswer,
    BatchesWanted,
    ChainAnswer,
    ChainWanted,
    EnvelopesWanted,
    SharesWanted,
)
from outcry.p2p import Network
from outcry.primitives import codec
from outcry.storage import IndexView

REQUESTS_PER_SECOND = 200.0  # of one peer and protocol; more are refused
SERVING_THREADS_MAX = 2  # validators' requests that read from the disk at once; more wait
STRANGERS_THREADS_MAX = 1  # the same limit for other nodes


class SyncServer:
    """Serves blocks, envelopes, batches and key shares to any peer, within rate limits."""

    def __init__(
        self,
        network: Network,
        replica: Replica,
        mempool: Mempool,
        index: IndexView,
        members: Members,
        unsealing: Unsealing,
        network_id: bytes,
    ) -> None:
        self._network = network
        self._replica = replica
        self._mempool = mempool
        self._index = index
        self._members = members
        self._unsealing = unsealing
        self._network_id = network_id
        self._serving = trio.CapacityLimiter(SERVING_THREADS_MAX)
        self._serving_strangers = trio.CapacityLimiter(STRANGERS_THREADS_MAX)
        self.on_follower: Callable[[str], None] = lambda _peer: None
        """Hears of each peer that gets blocks from here."""

    def serve(self) -> None:
        """Answer other nodes from now on."""
        for protocol, handler in (
            (PROTOCOL_ENVELOPES, self._serve_envelopes),
            (PROTOCOL_CHAIN, self._serve_chain),
            (PROTOCOL_BATCHES, self._serve_batches),
            (PROTOCOL_SHARES, self._serve_shares),
        ):
            self._network.serve(
                protocol,
                handler,
                request_bytes_max=REQUEST_BYTES_MAX,
                response_bytes_max=RESPONSE_BYTES_MAX,
                per_second=REQUESTS_PER_SECOND,
            )

    async def _serve_chain(self, peer: str, request: bytes) -> bytes:
        """Blocks above a height, and a certificate for the last of them.

        From: any node.
        Checks: shape.
        Effects: none.
        Errors: `Malformed`, `HistoryPruned`.
        """
        wanted = codec.decode(ChainWanted, request, bytes_max=REQUEST_BYTES_MAX)
        return codec.encode(await self.chain(peer, wanted.height))

    async def chain(self, peer: str, above: int) -> ChainAnswer:
        """Read the blocks above a height for a peer. Errors: `HistoryPruned`."""
        self.on_follower(peer)
        stored = await trio.to_thread.run_sync(
            self._stored_blocks, above, limiter=self._threads_for(peer)
        )
        full = len(stored) > CHAIN_BLOCKS_ITEMS_MAX
        tail, high_qc = self._replica.tail(above + len(stored))
        if full:
            tail = []
        blocks: list[bytes] = []
        size = 0
        for number, wire in enumerate(stored + tail):
            size += len(wire)
            if number == CHAIN_BLOCKS_ITEMS_MAX or (blocks and size > CHAIN_BYTES_MAX):
                # The next block carries the certificate of the last one that fits.
                following = decode_block(wire, self._network_id)
                return ChainAnswer(blocks, following.qc, more=True)
            blocks.append(wire)
        return ChainAnswer(blocks, high_qc, more=False)

    async def _serve_envelopes(self, _peer: str, request: bytes) -> bytes:
        """Envelopes by id, those that are at hand.

        From: any node.
        Checks: shape, number of ids.
        Effects: none.
        Errors: `Malformed`.
        """
        wanted = codec.decode(EnvelopesWanted, request, bytes_max=REQUEST_BYTES_MAX)
        found = [self._mempool.get(item) for item in wanted.ids]
        wires, size = [], 0
        for held in found[:PACKED_ITEMS_MAX]:
            if held is None:
                continue
            size += len(held.wire)
            if size > CHAIN_BYTES_MAX:
                break
            wires.append(held.wire)
        return codec.encode(wires)

    async def _serve_batches(self, peer: str, request: bytes) -> bytes:
        """Executed batches from a height on.

        From: any node.
        Checks: shape, count.
        Effects: none.
        Errors: `Malformed`.
        """
        wanted = codec.decode(BatchesWanted, request, bytes_max=REQUEST_BYTES_MAX)
        return codec.encode(await self.batches(peer, wanted.first, wanted.count))

    async def batches(self, peer: str, first: int, count: int) -> BatchesAnswer:
        """Read up to `count` executed batches from a height on for a peer."""
        batches = await trio.to_thread.run_sync(
            self._stored_batches, first, count, limiter=self._threads_for(peer)
        )
        out: list[bytes] = []
        size = 0
        for data in batches:
            size += len(data)
            if out and size > CHAIN_BYTES_MAX:
                break
            out.append(data)
        return BatchesAnswer(out)

    async def _serve_shares(self, _peer: str, request: bytes) -> bytes:
        """Everybody's shares in a final batch, those that are at hand.

        From: any node.
        Checks: shape.
        Effects: none.
        Errors: `Malformed`, `Oversized`.
        """
        wanted = codec.decode(SharesWanted, request, bytes_max=SHARES_WANTED_BYTES_MAX)
        return self._unsealing.known(wanted.height)

    def _threads_for(self, peer: str) -> trio.CapacityLimiter:
        """Validators never wait for what others ask."""
        return self._serving if peer in self._members.peers() else self._serving_strangers

    def _stored_blocks(self, above: int) -> list[bytes]:
        count = CHAIN_BLOCKS_ITEMS_MAX + 1
        found = stored_wires(self._index, above + 1, count, batches=False)
        oldest = None if found else self._index.oldest()
        if oldest is not None and oldest.height > above + 1:
            raise HistoryPruned(oldest.height)
        return found

    def _stored_batches(self, first: int, count: int) -> list[bytes]:
        return stored_wires(self._index, first, count, batches=True, bytes_max=CHAIN_BYTES_MAX + 1)
