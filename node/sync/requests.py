"""Asking other nodes for what is missing; `node.sync.server` answers them.

Envelopes are asked of those whose reports name them; blocks of anybody, since certificates
prove them; batches of anybody, since their envelopes hash to ids that are already ordered; shares
in sealed envelopes of anybody, since the envelopes commit to them.
"""

import itertools
import random
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

import structlog
import trio

from outcry.consensus import ChainArrived, FetchChain, FetchEnvelopes, Replica
from outcry.exchange import envelope_id
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.members import Members
from outcry.node.execution.batch import Batch, decode_batch
from outcry.node.faults import HistoryPruned
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.push.buffer import PushedBatches
from outcry.node.sync.wire import (
    ENVELOPES_WANTED_ITEMS_MAX,
    PROTOCOL_BATCHES,
    PROTOCOL_CHAIN,
    PROTOCOL_ENVELOPES,
    PROTOCOL_SHARES,
    RESPONSE_BYTES_MAX,
    AllShares,
    BatchesAnswer,
    BatchesWanted,
    ChainAnswer,
    ChainWanted,
    EnvelopesWanted,
    Packed,
    SharesWanted,
)
from outcry.node.telemetry.repetition import Repeated
from outcry.p2p import Network
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault

if TYPE_CHECKING:
    from outcry.node.sync.sources import Sources

log = structlog.get_logger(__name__)

REQUEST_DEADLINE_MS = 5_000
NAMED_PEER_MS_MAX = 1_000  # for the validator that should have a block; then all are asked in turn
POLL_MS = 200  # how often a node without a seat and without a parent asks for new blocks
QUIET_MS_MAX = 2_000  # a validator to which nothing became final for so long asks, too
FALLBACK_PEERS_MAX = 8  # peers that are no validators, asked when the others brought nothing
CHAIN_PAUSE_MS = 50  # between two requests for blocks
CHAIN_TURN_MS_MAX = 5_000  # one peer is asked so long; then another one
CHAIN_MISSES_MAX = 3  # answers in a row that brought no block forward; then a new cause is awaited
RETRY_PAUSE_MS = 250  # after a request that brought nothing
BATCHES_AHEAD_ITEMS_MAX = 64  # batches fetched with the one that is wanted, for the next blocks
PROOFS_PEERS_MAX = 2  # asked one after the other how sealed envelopes were opened
FAR_BEHIND_HEIGHTS = 64  # with so many later blocks final, all peers are asked instead
SHARES_PEERS_MAX = 8  # asked at once for shares; each also knows what others have sent it
FETCHES_MAX = 16  # fetches of envelopes under way; further ones are asked for by the next block
SOURCES_PAUSE_S = 60  # after the sources have brought no block

SOURCES = "sources"  # in the place of a peer id: the copies of the chain in `node.sync.sources`
AWAY_TOO_LONG = "leave it running: if no peer has them, it takes a snapshot unless it is an archive"

Arrived = Callable[[list[bytes]], Awaitable[None]]


@dataclass(frozen=True)
class SyncStatistics:
    """Missing data that the node fetches from other nodes.

    chain_requests       requests for missing blocks, since start
    blocks_fetched       blocks that came, since start
    envelopes_fetched    missing envelopes that came, since start
    batches_fetched      blocks' batches of envelopes that came, since start
    failures             requests that failed, since start
    """

    chain_requests: int
    blocks_fetched: int
    envelopes_fetched: int
    batches_fetched: int
    failures: int


class Sync:
    """Fetches the blocks, envelopes, batches and key shares that this node lacks from its peers."""

    def __init__(
        self,
        network: Network,
        replica: Replica,
        members: Members,
        unsealing: Unsealing,
        network_id: bytes,
    ) -> None:
        self._network = network
        self._replica = replica
        self._members = members
        self._unsealing = unsealing
        self._network_id = network_id
        self._wanted: FetchChain | None = None
        self._wake = trio.Event()
        self._polling = trio.CancelScope()  # around what a validator asks after a silence
        self._overdue = ""  # the last validator that has missed `NAMED_PEER_MS_MAX`
        self._reached: dict[str, int] = {}  # by peer: its uncommitted blocks are held so far
        self._fetching: set[bytes] = set()
        self._shares_asked: set[tuple[str, int]] = set()  # peer and height of open requests
        self._removed = Repeated("blocks_removed", logger=log)
        self._ahead: dict[int, bytes] = {}  # one answer's batches by height
        self._counts = dict.fromkeys(
            ("chain_requests", "blocks", "envelopes", "batches", "failures"), 0
        )
        self._is_pruned = False  # whether a peer has lately said so of the next block
        self._sourced_height = 0  # of the newest block that has come from the sources
        self._tried_height = 0  # of the newest pushed batch whose proofs were handed out
        self.pushed = PushedBatches()
        self.sources: Sources | None = None
        self.driver: Driver | None = None
        self.arrived: Arrived | None = None

    # Blocks

    def want_chain(self, effect: FetchChain) -> None:
        """Ask for blocks soon; requests under way are not repeated."""
        self._wanted = effect
        self._wake.set()
        self._polling.cancel()

    async def run(self) -> None:
        """Fetch blocks whenever they are wanted. A follower asks unless they are pushed to it.

        So does a validator after a silence: the others may be in an epoch whose set does not hold
        it, or not under this key, and then they send it nothing. It stops that once certain blocks
        are wanted: if the silence came from dead connections, each would cost a deadline.
        """
        height, moved_at = -1, trio.current_time()
        while True:
            pause_ms = QUIET_MS_MAX if self._replica.is_resting else POLL_MS
            with trio.move_on_after(pause_ms / 1_000):
                await self._wake.wait()
            self._wake = trio.Event()
            wanted, self._wanted = self._wanted, None
            now = trio.current_time()
            if self._replica.height != height or self._replica.is_resting:
                height, moved_at = self._replica.height, now
            is_quiet = now > moved_at + QUIET_MS_MAX / 1_000
            hears = not is_quiet if self._members.is_member else self.pushed.is_fed
            if wanted is None and hears:
                continue
            moved_at = now
            if wanted is not None:
                await self._catch_up(wanted.peer)
            elif self._members.is_member:
                with trio.CancelScope() as self._polling:
                    await self._catch_up(None)
            else:
                await self._catch_up(None)

    async def ask_strangers(self) -> None:
        """While nothing becomes final, fetch blocks from nodes that are no validators, in turn.

        If validators were restored from backups, a gateway may have blocks that they all lack.
        And a validator that answers with no blocks must not hide an archive from a new one.
        """
        for turn in itertools.count():
            height = self._replica.height
            await trio.sleep(QUIET_MS_MAX / 1_000)
            if self._replica.is_resting:
                continue
            peers = self._network.peers()
            found = [peer.peer_id for peer in peers if peer.connected and peer.validator is None]
            if found and self._replica.height == height:
                await self._catch_up(None, only=found[turn % len(found)])

    async def ask_sources(self) -> None:
        """Fetch blocks from the sources while peers have pruned them, or there is no peer."""
        while True:
            height = self._replica.height
            await trio.sleep(QUIET_MS_MAX / 1_000)
            is_pruned, self._is_pruned = self._is_pruned, False
            is_alone = not any(peer.connected for peer in self._network.peers())
            if self._replica.height == height and (is_pruned or is_alone):
                await self._catch_up(None, only=SOURCES)
                if self._replica.height == height:
                    await trio.sleep(SOURCES_PAUSE_S)

    async def _catch_up(self, peer: int | None, only: str = "") -> None:
        """Fetch until no peer has more. A silent peer is passed over, and so is one whose answer
        brought nothing although there must be something. With `only` no other peer is asked."""
        misses_max = 1 if peer is None and not only else CHAIN_MISSES_MAX
        misses, previous = 0, "" if peer is None else self._members.peer_id(peer)
        found = await self._ask_named(previous) if previous else None
        while misses < misses_max and self.driver is not None:
            height = self._replica.height
            found = found or await self._ask_chain([only] if only else self._targets(previous))
            if found is None or await self._follow(self.driver, *found):
                return
            misses = 0 if self._replica.height > height else misses + 1
            previous, found = found[0], None

    async def _ask_named(self, peer: str) -> tuple[str, int, ChainAnswer] | None:
        """`_ask_chain` for a moment, because votes wait meanwhile. A dead link shows only after
        seconds, so a peer that was overdue is not asked first again."""
        if peer != self._overdue:
            with trio.move_on_after(NAMED_PEER_MS_MAX / 1_000):
                return await self._ask_chain([peer])
            self._overdue = peer
        return None

    async def _follow(self, driver: Driver, peer: str, above: int, answer: ChainAnswer) -> bool:
        """Take one peer's answers for as long as its turn lasts; whether it has no more blocks.

        If a full answer commits nothing, the peer is asked for what follows it, also in its next
        turn. Other peers are asked from the committed tip: they may be on another branch.
        """
        replica = self._replica
        turn_ends = trio.current_time() + CHAIN_TURN_MS_MAX / 1_000
        while True:
            committed = min(above, replica.height)
            self._counts["blocks"] += len(answer.blocks)
            if peer == SOURCES:
                self._sourced_height = above + len(answer.blocks)
            driver.post(ChainArrived(tuple(answer.blocks), answer.high_qc, answer.more))
            await trio.sleep(CHAIN_PAUSE_MS / 1_000)
            while driver.waits_for_execution:  # further answers would only fill its inbox
                await trio.sleep(CHAIN_PAUSE_MS / 1_000)
            if replica.height > committed:
                self._reached.clear()
                if not answer.more:
                    return True
            elif answer.more and (held := replica.height_of(answer.high_qc.block)) > above:
                self._reached[peer] = held
            else:
                self._reached.pop(peer, None)
                return False
            if trio.current_time() > turn_ends or (found := await self._ask_chain([peer])) is None:
                return False
            _, above, answer = found

    async def _ask_chain(self, targets: list[str]) -> tuple[str, int, ChainAnswer] | None:
        """The first of these peers that answers, the height that it was asked for, its answer."""
        self._counts["chain_requests"] += 1
        for target in targets:
            above = max(self._replica.height, self._reached.get(target, 0))
            wire = codec.encode(ChainWanted(above))
            answer: ChainAnswer | None = await self._ask(target, PROTOCOL_CHAIN, wire, ChainAnswer)
            if answer is not None:
                return target, above, answer
            self._reached.pop(target, None)
        return None

    # Envelopes

    async def fetch_envelopes(self, effect: FetchEnvelopes) -> None:
        """Get envelopes that a vote waits for, from those who reported them."""
        ids = [item for item in effect.ids if item not in self._fetching]
        ids = ids[: FETCHES_MAX * ENVELOPES_WANTED_ITEMS_MAX]
        self._fetching.update(ids)
        try:
            for start in range(0, len(ids), ENVELOPES_WANTED_ITEMS_MAX):
                part = ids[start : start + ENVELOPES_WANTED_ITEMS_MAX]
                await self._fetch_some(part, list(effect.reporters))
        finally:
            self._fetching.difference_update(ids)

    async def _fetch_some(self, ids: list[bytes], reporters: list[int]) -> None:
        wanted = list(ids)
        for target in [self._members.peer_id(place) for place in reporters]:
            wire = codec.encode(EnvelopesWanted(wanted))
            packed = await self._ask(target, PROTOCOL_ENVELOPES, wire, Packed)
            known = {envelope_id(item, self._network_id): item for item in packed or ()}
            found = [known[item] for item in wanted if item in known]
            if found and self.arrived is not None:
                self._counts["envelopes"] += len(found)
                await self.arrived(found)
            wanted = [item for item in wanted if item not in known]
            if not wanted:
                return

    # Batches

    async def fetch_batch(self, height: int, missing: set[bytes]) -> dict[bytes, bytes]:
        """The missing envelopes of an ordered batch by id, from a peer that has executed it.

        Does not return before they are all there: without them execution cannot go on. Batches
        of the next heights come along, so that a node that was away catches up at more than one
        block a round trip.
        """
        if height not in self._ahead:
            await self.pushed.wait_for(height)
        found = self._from_ahead(height, missing)
        if height not in self._ahead and not missing <= found.keys():
            self.pushed.reject(height)
        request = codec.encode(BatchesWanted(height, BATCHES_AHEAD_ITEMS_MAX))
        while not missing <= found.keys():
            for target in self._with_sources(self._targets(), height):
                await self._ask_batches(target, request, height)
                found |= self._from_ahead(height, missing)
                if missing <= found.keys():
                    self._counts["batches"] += 1
                    return found
                wanted = sorted(missing - found.keys())[:ENVELOPES_WANTED_ITEMS_MAX]
                ids = codec.encode(EnvelopesWanted(wanted))
                packed = await self._ask(target, PROTOCOL_ENVELOPES, ids, Packed)
                for wire in packed or ():
                    name = envelope_id(wire, self._network_id)
                    if name in missing:
                        found[name] = wire
                if missing <= found.keys():
                    self._counts["batches"] += 1
                    return found
            log.warning("batch_missing", height=height, missing=len(missing - found.keys()))
            await trio.sleep(RETRY_PAUSE_MS / 1_000)
        self._counts["batches"] += 1
        return found

    def _from_ahead(self, height: int, missing: set[bytes]) -> dict[bytes, bytes]:
        """What an earlier answer holds of a batch; it is believed only as far as ids agree."""
        batch = self._batch_ahead(height)
        named = {envelope_id(wire, self._network_id): wire for wire in batch.envelopes}
        return {name: wire for name, wire in named.items() if name in missing}

    def _batch_ahead(self, height: int) -> Batch:
        """The batch in an earlier answer or in a bundle, or an empty one."""
        empty = Batch(height, b"", None, b"", (), ())
        data = self._ahead.get(height, self.pushed.get(height))
        if data is None:
            return empty
        try:
            return decode_batch(data, self._network_id)
        except RemoteFault as fault:
            if self._ahead.pop(height, None) is None:
                self.pushed.reject(height)
            self._counts["failures"] += 1
            log.warning("batch_refused", height=height, code=fault.code, reason=fault.sentence)
            return empty

    # How sealed envelopes were opened

    def proofs_at_hand(self, height: int) -> dict[bytes, bytes]:
        """Those in a batch by name, as far as an earlier answer has them."""
        return self._batch_ahead(height).proofs_by_name(self._network_id)

    async def fetch_proofs(self, height: int) -> dict[bytes, bytes]:
        """Ask a few peers that may have executed the batch; likewise.

        A node that is far behind asks all of them, because only an archive may still have it.
        """
        if proofs := await self._pushed_proofs(height):
            return proofs
        request = codec.encode(BatchesWanted(height, BATCHES_AHEAD_ITEMS_MAX))
        targets = self._targets()
        if self._replica.height >= height + FAR_BEHIND_HEIGHTS:
            random.shuffle(targets)  # or validators with wrong proofs would precede all other nodes
        else:
            del targets[PROOFS_PEERS_MAX:]
        for target in self._with_sources(targets, height):
            await self._ask_batches(target, request, height)
            if proofs := self.proofs_at_hand(height):
                return proofs
        return {}

    async def _pushed_proofs(self, height: int) -> dict[bytes, bytes]:
        """Return the proofs in a bundle once: if they are wanted again, they were wrong."""
        if self._tried_height != height:
            await self.pushed.wait_for(height)
            if self.pushed.get(height) is None:
                return {}
            self._tried_height = height
            self._ahead.pop(height, None)
            if proofs := self.proofs_at_hand(height):
                return proofs
        self.pushed.reject(height)
        return {}

    def _with_sources(self, peers: list[str], height: int) -> list[str]:
        """Add the sources to those who are asked for a batch, if it is old enough for them."""
        if self.sources is None:
            return peers
        if height <= self._sourced_height:  # in any order, so that no liar always comes first
            return random.sample([*peers, SOURCES], len(peers) + 1)
        return [*peers, SOURCES] if self._replica.height >= height + FAR_BEHIND_HEIGHTS else peers

    async def _ask_batches(self, target: str, request: bytes, height: int) -> None:
        """Keep the batches from `height` on that a peer has."""
        answer = await self._ask(target, PROTOCOL_BATCHES, request, BatchesAnswer)
        if answer is not None and answer.batches:
            self._ahead = dict(enumerate(answer.batches[:BATCHES_AHEAD_ITEMS_MAX], height))

    # Shares in sealed envelopes

    async def fetch_shares(self, height: int) -> None:
        """Ask some peers for all shares in a final batch that they know.

        Chance chooses them, validators or not: those who left the set with the batch have shares
        in it, too.
        """
        await self.pushed.wait_for(height)
        connected = [peer.peer_id for peer in self._network.peers() if peer.connected]
        async with trio.open_nursery() as nursery:
            for target in random.sample(connected, min(SHARES_PEERS_MAX, len(connected))):
                nursery.start_soon(self._ask_shares, target, height)

    async def _ask_shares(self, target: str, height: int) -> None:
        """Ask a peer, unless it still owes this answer: more requests would only slow it down."""
        if (target, height) in self._shares_asked:
            return
        self._shares_asked.add((target, height))
        try:
            wire = codec.encode(SharesWanted(height))
            given = await self._ask(target, PROTOCOL_SHARES, wire, AllShares)
        finally:
            self._shares_asked.remove((target, height))
        self._unsealing.on_given(height, given or ())

    # All

    def _targets(self, previous: str = "") -> list[str]:
        """Peer ids: the connected validators, then a few others.

        A node that was away for long knows none of the present validators, and what it asks for
        proves itself, whichever peer answers. Each group is in a random order: faulty peers can
        cause requests, and could time them so that a rotation always reaches one of their own.
        The peer `previous` has just had its turn, and is the last of its group.
        """
        connected = [peer for peer in self._network.peers() if peer.connected]
        random.shuffle(connected)
        connected.sort(key=lambda peer: peer.peer_id == previous)
        validators = [peer.peer_id for peer in connected if peer.validator is not None]
        strangers = [peer.peer_id for peer in connected if peer.validator is None]
        return validators + strangers[:FALLBACK_PEERS_MAX]

    async def _ask(self, peer: str, protocol: str, request: bytes, shape: Any) -> Any:
        """One answer, or None when the peer is away, refuses, or answers nonsense."""
        try:
            if peer == SOURCES and self.sources is not None:
                return await self.sources.answer(protocol, request)
            data = await self._network.request(
                peer,
                protocol,
                request,
                deadline_ms=REQUEST_DEADLINE_MS,
                response_bytes_max=RESPONSE_BYTES_MAX,
            )
            return codec.decode(shape, data, bytes_max=RESPONSE_BYTES_MAX)
        except RemoteFault as fault:
            self._counts["failures"] += 1
            if fault.code == HistoryPruned.code:
                self._is_pruned = True
                self._removed.log(None, peer=peer, reason=fault.sentence, next=AWAY_TOO_LONG)
            else:
                log.info("request_failed", peer=peer, protocol=protocol, code=fault.code)
            return None

    def statistics(self) -> SyncStatistics:
        counts = self._counts
        return SyncStatistics(
            counts["chain_requests"],
            counts["blocks"],
            counts["envelopes"],
            counts["batches"],
            counts["failures"],
        )
