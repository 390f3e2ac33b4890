"""Sends bundles to a node's children, and heights to those for which it is a spare."""

from dataclasses import dataclass
from typing import Final

import trio

from outcry.node.sync.push.children import RANK_NAMED, Children, Subscription
from outcry.node.sync.push.tree import RANK_REGISTERED, RANK_UNKNOWN, Tree
from outcry.node.sync.server import SyncServer
from outcry.node.sync.wire import (
    BUNDLE_BYTES_MAX,
    CHAIN_BLOCKS_ITEMS_MAX,
    HEIGHTS_BYTES_MAX,
    PROTOCOL_BUNDLES,
    Bundle,
    BundleAnswer,
    BundleWanted,
)
from outcry.p2p import Network
from outcry.primitives import codec

REQUESTS_PER_SECOND: Final = 100.0  # of one peer; more are refused


@dataclass(frozen=True)
class SenderStatistics:
    """The blocks that this node pushes to others.

    children    nodes that get bundles from this one, named gateways included
    watchers    nodes that get only heights
    bundles     bundles that were sent, since start
    bytes       bytes of bundles and heights that were sent, since start
    """

    children: int
    watchers: int
    bundles: int
    bytes: int


def loop_ms() -> int:
    """Return the time of the event loop."""
    return round(trio.current_time() * 1_000)


class BundleSender:
    """Answers each follower's open request as soon as this node has executed further blocks."""

    def __init__(self, network: Network, server: SyncServer) -> None:
        self._network = network
        self._server = server
        self._children = Children()
        self._executed = trio.lowlevel.ParkingLot()
        self._tree: Tree | None = None
        self._bundles = self._bytes = 0

    def serve(self) -> None:
        """Answer followers from now on."""
        self._network.serve(
            PROTOCOL_BUNDLES,
            self._answer,
            request_bytes_max=HEIGHTS_BYTES_MAX,
            response_bytes_max=BUNDLE_BYTES_MAX,
            per_second=REQUESTS_PER_SECOND,
        )

    def plan(self, tree: Tree) -> None:
        """Give slots and connections first to those that have this node as a candidate."""
        self._tree = tree
        self._network.expect(lambda peer: tree.rank(self._network.peer_id, peer) < RANK_REGISTERED)

    def executed(self, height: int) -> None:
        """Note that the blocks up to a height are executed and recorded."""
        self._children.height = height
        self._executed.unpark_all()

    async def _answer(self, peer: str, request: bytes) -> bytes:
        """Send the next bundle or height when it is due.

        From: any node.
        Checks: shape, a free slot, the time since the last answer.
        Effects: the peer holds a slot, which one of a worse rank may lose.
        Errors: `Malformed`, `Oversized`, `NoRoomForFollower`, `HistoryPruned`.
        """
        wanted = codec.decode(BundleWanted, request, bytes_max=HEIGHTS_BYTES_MAX)
        children = self._children
        asking = children.admit(
            peer, self._rank(peer), wanted.batches, loop_ms(), wants_bundle=wanted.wants_bundle
        )
        await self._wait(asking, wanted)
        height, bundle = children.height, None
        if asking.is_child and wanted.wants_bundle:
            # Blocks are read last, so that they prove all these batches final.
            batches = await self._server.batches(peer, wanted.batches + 1, CHAIN_BLOCKS_ITEMS_MAX)
            bundle = Bundle(await self._server.chain(peer, wanted.blocks), batches)
            self._bundles += 1
        answer = codec.encode(BundleAnswer(height, children.has_room(asking), bundle))
        self._bytes += len(answer)
        return answer

    async def _wait(self, asking: Subscription, wanted: BundleWanted) -> None:
        """Wait until an answer is due, or until a request for a bundle has replaced this one."""
        while wanted.wants_bundle or not asking.is_child:
            now_ms, due_ms = loop_ms(), self._children.due_ms(asking)
            if now_ms >= due_ms:
                asking.sent_ms = now_ms
                return
            if now_ms < asking.earliest_ms:
                await trio.sleep_until(asking.earliest_ms / 1_000)
                continue
            with trio.move_on_at(due_ms / 1_000):
                await self._executed.park()

    def _rank(self, peer: str) -> int:
        if self._tree is not None and self._tree.is_attester(peer):
            return self._tree.rank(self._network.peer_id, peer)
        return RANK_NAMED if self._network.is_configured(peer) else RANK_UNKNOWN

    def statistics(self) -> SenderStatistics:
        served = self._children.current(loop_ms())
        children = sum(one.is_child for one in served)
        return SenderStatistics(children, len(served) - children, self._bundles, self._bytes)
