"""Gets bundles from a follower's parent and heights from its spares, and keeps them connected."""

import math
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

import structlog
import trio

from outcry.consensus import ChainArrived, Replica
from outcry.node.agreement.members import Members
from outcry.node.sync.push.buffer import PushedBatches
from outcry.node.sync.push.children import BUNDLE_MS
from outcry.node.sync.push.parents import ANSWER_MS_MAX, Parents
from outcry.node.sync.push.sender import loop_ms
from outcry.node.sync.push.tree import Tree
from outcry.node.sync.wire import (
    BUNDLE_BYTES_MAX,
    HEIGHTS_BYTES_MAX,
    PROTOCOL_BUNDLES,
    PROTOCOL_WAKE,
    Bundle,
    BundleAnswer,
    BundleWanted,
)
from outcry.p2p import Network
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault

ISOLATED_MS: Final = 60_000  # an attester without a new block for so long dials all voters again
FORMER_VOTER_MS: Final = 20_000  # a validator that has lost its seat polls for so long
WISH_PAUSE_MS: Final = 1_000  # between two wishes for blocks that go to the parent

log = structlog.get_logger(__name__)


@dataclass(frozen=True)
class ReceiverStatistics:
    """The blocks that are pushed to this node.

    is_fed      1 while a parent pushes blocks, so that this node does not poll
    bundles     bundles that came, since start
    parents     times since start that this node has taken a parent
    failures    times since start that a parent or spare was silent, refused, or sent a wrong batch
    """

    is_fed: bool
    bundles: int
    parents: int
    failures: int


class BundleReceiver:
    """Follows the tree whenever this node has no seat. `post` hands blocks to the replica."""

    def __init__(
        self,
        network: Network,
        replica: Replica,
        members: Members,
        batches: PushedBatches,
        post: Callable[[ChainArrived], None],
    ) -> None:
        self._network = network
        self._replica = replica
        self._members = members
        self._batches = batches
        self._post = post
        self._parents = Parents()
        self._tree: Tree | None = None
        self._tasks: dict[tuple[str, bool], trio.Event] = {}
        self._changed = trio.Event()
        self._wished = trio.Event()
        self._stepped = trio.lowlevel.ParkingLot()
        self._is_elected = False
        self._height = self._moved_ms = self._follows_from_ms = 0
        self._bundles = self._failures = 0
        batches.on_wrong = lambda peer: self._drop(peer, "it sent a wrong batch")

    def plan(self, tree: Tree) -> None:
        """Move to the tree of a new epoch."""
        self._tree = tree
        self._changed.set()

    def seat_changed(self) -> None:
        """Leave the tree. A former voter polls for a while: execution may wait for its shares."""
        self._follows_from_ms = loop_ms() + FORMER_VOTER_MS
        self._changed.set()

    def expect_seat(self, *, is_elected: bool) -> None:
        """Stay connected to all voters while this node may enter the next set."""
        self._is_elected = is_elected
        self._changed.set()

    def stepped(self) -> None:
        """Note that the replica has handled what was posted."""
        self._stepped.unpark_all()

    def want_blocks(self) -> None:
        """Pass a wish for blocks up the tree, where nodes may have no connection to a voter."""
        if self._tree is not None and self._tree.is_large:
            self._wished.set()

    async def run(self) -> None:
        """Keep a request open at the parent and at each spare, until cancelled."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._pass_wishes)
            while True:
                self._changed, wake_s = trio.Event(), math.inf
                if self._tree is not None:
                    self._update(self._tree, nursery)
                    if not self._members.is_member:
                        wake_s = self._parents.wake_ms(loop_ms()) / 1_000
                with trio.move_on_at(wake_s):
                    await self._changed.wait()

    def _update(self, tree: Tree, nursery: trio.Nursery) -> None:
        now_ms, height = loop_ms(), min(self._replica.height, self._batches.height)
        if height > self._height:
            self._height, self._moved_ms = height, now_ms
        follows = not self._members.is_member and now_ms >= self._follows_from_ms
        self._parents.plan(self._candidates(tree) if follows else [], now_ms)
        links = self._parents.update(height, now_ms)
        self._batches.set_fed(is_fed=self._parents.is_fed(now_ms))
        addresses = {peer: tree.addresses.get(peer, "") for peer in links}
        self._network.follow(addresses, is_exclusive=bool(links) and self._needs_no_voters(tree))
        for link in self._tasks.keys() - links.items():
            self._tasks.pop(link).set()
        for link in links.items() - self._tasks.keys():
            self._tasks[link] = trio.Event()
            nursery.start_soon(self._listen, link, self._tasks[link])

    def _candidates(self, tree: Tree) -> list[str]:
        """An attester also tries its voters' gateways; a gateway prefers voters that name it."""
        own, gateways = self._network.peer_id, self._network.gateways()
        found = list(tree.candidates(own))
        if tree.is_attester(own):
            found += [one for voter in found for one in gateways.get(voter, ())]
        else:
            found[:0] = [one for one in tree.voters_for(own) if own in gateways.get(one, ())]
        return [peer for peer in dict.fromkeys(found) if peer != own]

    def _needs_no_voters(self, tree: Tree) -> bool:
        """Whether this is one of many attesters, and does well without connections to voters."""
        if not (tree.is_large and tree.is_attester(self._network.peer_id)) or self._is_elected:
            return False
        return self._replica.is_answered and loop_ms() < self._moved_ms + ISOLATED_MS

    async def _listen(self, link: tuple[str, bool], ended: trio.Event) -> None:
        """Ask until the link has `ended`. A cancelled request would be logged as a fault there."""
        peer, wants_bundle = link
        await self._batches.wait_for_room()
        while not ended.is_set():
            height, asked_s = self._batches.height, trio.current_time()
            try:
                await self._ask(peer, ended, wants_bundle=wants_bundle)
            except RemoteFault as fault:
                if not ended.is_set():
                    self._drop(peer, fault.code)
            if not wants_bundle or self._batches.height == height:
                await trio.sleep_until(asked_s + BUNDLE_MS / 1_000)
            await self._batches.wait_for_room()

    async def _ask(self, peer: str, ended: trio.Event, *, wants_bundle: bool) -> None:
        """Take one answer. Errors: `Malformed`, those of `Network.request`."""
        wanted = BundleWanted(self._replica.height, self._batches.height, wants_bundle)
        bytes_max = BUNDLE_BYTES_MAX if wants_bundle else HEIGHTS_BYTES_MAX
        self._parents.asked(peer)
        data = await self._network.request(
            peer,
            PROTOCOL_BUNDLES,
            codec.encode(wanted),
            deadline_ms=ANSWER_MS_MAX,
            response_bytes_max=bytes_max,
        )
        if ended.is_set():
            return
        answer = codec.decode(BundleAnswer, data, bytes_max=bytes_max)
        if wants_bundle and answer.bundle is not None:
            await self._take(peer, wanted.batches + 1, answer.bundle)
        self._parents.answered(peer, answer.height, loop_ms(), has_room=answer.has_room)
        self._changed.set()

    async def _take(self, peer: str, first: int, bundle: Bundle) -> None:
        """Have the replica check the blocks, and keep the batches of those that are final."""
        chain = bundle.chain
        self._bundles += 1
        self._batches.add(peer, first, bundle.batches.batches)
        self._post(ChainArrived(tuple(chain.blocks), chain.high_qc, chain.more))
        await self._stepped.park()
        self._batches.truncate(self._replica.height)

    def _drop(self, peer: str, reason: str) -> None:
        log.debug("parent_dropped", peer=peer, reason=reason)
        self._failures += 1
        self._parents.drop(peer, loop_ms())
        for link in [link for link in self._tasks if link[0] == peer]:
            self._tasks.pop(link).set()
        self._changed.set()

    async def _pass_wishes(self) -> None:
        while True:
            await self._wished.wait()
            self._wished = trio.Event()
            if (parent := self._parents.parent) is not None:
                with suppress(RemoteFault):  # a rest also ends by itself
                    await self._network.request(
                        parent, PROTOCOL_WAKE, b"", deadline_ms=ANSWER_MS_MAX, response_bytes_max=1
                    )
            await trio.sleep(WISH_PAUSE_MS / 1_000)

    def statistics(self) -> ReceiverStatistics:
        return ReceiverStatistics(
            self._batches.is_fed, self._bundles, self._parents.changes, self._failures
        )
