"""Chat for one node: messages from clients and other nodes, and catching up with those.

Whatever comes in meanwhile is taken at once, in one thread and one transaction; what is to be
passed on leaves packed. So the cost of a busy room lies in its messages, not in their arrival, and
chat never has more than one thread of the node.

Validators push packs to each other over their streams, and gossip them to gateways; gateways gossip
theirs to all.
"""

import time
from collections import deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Annotated, Final

import msgspec
import structlog
import trio

from outcry import chat
from outcry.chat.faults import KeyNotAuthorized, RateLimited
from outcry.exchange import Exchange
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.interface import PeerNetwork
from outcry.node.agreement.members import Members
from outcry.node.chat.follower import ChainFollower
from outcry.node.chat.speakers import Speakers
from outcry.node.execution.feed import ChatUpdate, Feed
from outcry.node.faults import NotReady
from outcry.node.reading import read
from outcry.node.supervision import Supervisor
from outcry.node.sync.wire import PROTOCOL_CHAT, TOPIC_CHAT, NodeKind
from outcry.p2p import GossipMessage
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.primitives.runtime.ticks import next_tick
from outcry.storage import ChainRecord, Index

log = structlog.get_logger(__name__)

SYNC_PAUSE_MS = 3_000  # between two rounds of comparing rooms with some other node
SYNC_QUIET_ROUNDS = 5  # after so many without a message or a connection, pauses are as many times
#                        as long
COMPARE_MS_MAX = 20_000  # with one node; longer: the next one's turn, and the rest another time
SYNC_YOUNG_MS = 5_000  # younger messages are compared only once: gossip brings them
SYNC_STEP_MS = 5_000  # what is compared ends at a multiple of this, so that digests are made once
TICK_PAUSE_MS = 1_000
SYNC_DEADLINE_MS = 5_000
SYNC_PER_SECOND = 20.0  # requests of one peer; more are refused
TURN_PAUSE_MS = 50  # after messages were taken: those that come meanwhile are taken together
PACK_PAUSE_MS = 100  # after messages left: those that come meanwhile leave together
PACK_ITEMS_MAX = 32  # more leave in the next one; they are checked between two steps of the node
WAITING_ITEMS_MAX = 2_048  # messages to be taken; more: posts of clients are refused with E494
OTHERS_ITEMS_MAX = 1_024  # likewise; more: those of other nodes are left until rooms are compared
TAKEN_ITEMS_MAX = 256  # at once; the others wait for the next turn
ANSWER_PAUSES = 3  # so many times as long as an answer took the next one waits
ANSWER_PAUSE_S_MAX = 1.0  # a slow disk is no reason to keep others waiting for longer
CHECK_PAUSES = 5  # so many times as long as a check takes the node has for itself, on the long run
CHECK_AHEAD_S = 1.0  # of that may be owed; more: gossip is left, and comes when rooms are compared

_Pack = Annotated[list[bytes], msgspec.Meta(min_length=1, max_length=PACK_ITEMS_MAX)]
_PACK_BYTES_MAX: Final = PACK_ITEMS_MAX * (chat.WIRE_BYTES_MAX + 8)


@dataclass(frozen=True)
class ChatNodeStatistics:
    """The exchange of chat messages with other nodes.

    synchronised    rooms that were compared with those of another node, since start
    absorbed        messages that these comparisons brought, since start
    failures        comparisons that failed, since start
    taken           new messages from clients and nodes, since start
    waiting         messages that wait to be checked
    """

    synchronised: int
    absorbed: int
    failures: int
    taken: int
    waiting: int


@dataclass(eq=False)
class _Arrival:
    """Messages that came together, and what becomes of them.

    `is_pack` says that another validator sent them.
    """

    messages: Sequence[bytes | chat.Admitted]
    is_pack: bool = False
    outcomes: list[chat.Accepted | RemoteFault] = field(default_factory=list)
    done: trio.Event = field(default_factory=trio.Event)

    def shown(self) -> Iterator[chat.KeptMessage]:
        """What the histories gained."""
        for outcome in self.outcomes:
            if isinstance(outcome, chat.Accepted):
                yield from outcome.shown


class ChatNode:
    """The rooms of a node: one per market, and those of communities."""

    def __init__(
        self,
        genesis: NetworkGenesis,
        index: Index,
        exchange: Exchange,
        network: PeerNetwork,
        feed: Feed,
        members: Members,
        supervisor: Supervisor | None = None,
    ) -> None:
        self._supervisor = supervisor or Supervisor()
        self._network_id = genesis.network_id()
        self._network = network
        self._feed = feed
        self._members = members
        self._serving = trio.Lock()  # whatever others ask, orders find a thread
        self._served_until_s = 0.0
        self._turn = 0
        self._counts = {"synchronised": 0, "absorbed": 0, "failures": 0, "taken": 0}
        self._arrivals: deque[_Arrival] = deque()
        self._waiting = 0
        self._arrived = trio.Event()
        self._outgoing: list[bytes] = []
        self._wake = trio.Event()
        self._checked_until_s = 0.0
        self._quiet_rounds = 0
        self._connected = trio.Event()
        markets = [market.symbol for market in genesis.exchange.markets]
        self.speakers = Speakers(index, exchange, markets)
        self.service = chat.ChatService(index, self._network_id, self.speakers)
        self._follower = ChainFollower(self.service, self.speakers)

    async def say(self, wires: Sequence[bytes]) -> list[bytes | RemoteFault]:
        """Take messages from a client and pass them on; the CID or the fault of each, in order."""
        if self._waiting + len(wires) > WAITING_ITEMS_MAX:
            return [
                NotReady(
                    "too many messages wait at this node; send this one again in a few seconds"
                )
            ] * len(wires)
        arrival = _Arrival(wires)
        self._expect(arrival)
        await arrival.done.wait()
        if not arrival.outcomes:
            return [NotReady("this node's chat has failed; use another node")] * len(wires)
        return [
            outcome if isinstance(outcome, RemoteFault) else outcome.cid
            for outcome in arrival.outcomes
        ]

    async def follow(self, record: ChainRecord) -> None:
        """A block was executed: keys may have lost the scope to chat, rooms opened or closed."""
        self._follower.note(record)

    async def open(self) -> None:
        """Open the rooms that there are, and answer other nodes' requests for history from now on.

        The exchange has to be where the node goes on.
        """
        with self._supervisor.containing("chat"):  # `run` tries again
            self.speakers.follow(())  # the rooms of markets that were opened since the genesis
            await self._follower.catch_up()
        self._network.serve(
            PROTOCOL_CHAT,
            self._serve,
            request_bytes_max=chat.SYNC_REQUEST_BYTES_MAX,
            response_bytes_max=chat.SYNC_RESPONSE_BYTES_MAX,
            per_second=SYNC_PER_SECOND,
        )

    async def run(self) -> None:
        """Take messages, pass them on, compare rooms with others now and then; for ever."""
        self._network.subscribe(TOPIC_CHAT, self.on_gossip, linked=True)
        async with trio.open_nursery() as nursery:
            for task in self._follower.run, self._take, self._push, self._synchronise, self._tick:
                nursery.start_soon(self._supervisor.keep, "chat", task)

    # ---- messages that come in -----------------------------------------------------------------

    def on_pack(self, payload: bytes) -> None:
        """Take messages that another validator pushes, if there is room.

        From: a validator over its stream.
        Checks: shape; in a thread later all that `ChatService` checks.
        Effects: those that pass are kept, and gossiped to gateways.
        Errors: `Malformed`, `Oversized`.
        """
        wires = _unpack(payload)
        if self._waiting + len(wires) <= OTHERS_ITEMS_MAX:
            self._expect(_Arrival(wires, is_pack=True))

    async def on_gossip(self, message: GossipMessage) -> float:
        """Take a pack that somebody gossips, before it goes any further.

        Signatures and stamps are checked between two steps of the node, so whatever peers send,
        only a share of its time is for that.

        From: anybody.
        Checks: shape, room, time; the signature of each message that may be new.
        Effects: those are taken; where some were not checked, the others are gossiped anew.
        Errors: `Malformed`, `Oversized`, those of `ChatService.admit`.
        """
        began_s = time.perf_counter()
        if self._checked_until_s > began_s + CHECK_AHEAD_S:
            return 0
        try:
            wires = _unpack(message.payload)
            freshness = [self._is_fresh(wire) for wire in wires]
            fresh = [wire for wire, is_fresh in zip(wires, freshness, strict=True) if is_fresh]
            admitted = [self.service.admit(wire) for wire in fresh]
        finally:
            spent_s = time.perf_counter() - began_s
            self._checked_until_s = max(self._checked_until_s, began_s) + spent_s * CHECK_PAUSES
        if not admitted or self._waiting + len(admitted) > OTHERS_ITEMS_MAX:
            return 0
        if None in freshness:
            self._expect(_Arrival(fresh, is_pack=True))
            return len(fresh) / len(wires)
        self._expect(_Arrival(admitted))
        return 1

    def _is_fresh(self, wire: bytes) -> bool | None:
        """Whether a message is to be checked; None for one that nobody may bring now.

        Errors: `MessageTooLong`, `MalformedMessage`.
        """
        try:
            return self.service.screen(wire, _now_ms())
        except (KeyNotAuthorized, RateLimited):
            return None

    def _expect(self, arrival: _Arrival) -> None:
        self._arrivals.append(arrival)
        self._waiting += len(arrival.messages)
        self._arrived.set()

    async def _take(self) -> None:
        """Take whatever has come since the last turn."""
        while True:
            await self._arrived.wait()
            taken = [self._arrivals.popleft()]
            items = len(taken[0].messages)
            while self._arrivals and items < TAKEN_ITEMS_MAX:
                taken.append(self._arrivals.popleft())
                items += len(taken[-1].messages)
            if not self._arrivals:
                self._arrived = trio.Event()
            try:
                await trio.to_thread.run_sync(self._accept, taken)
                self._counts["taken"] += items
                self._publish([kept for arrival in taken for kept in arrival.shown()])
                for arrival in taken:
                    await self._pass_on(arrival)
            finally:
                self._waiting -= items
                for arrival in taken:
                    arrival.done.set()
            await trio.sleep(TURN_PAUSE_MS / 1_000)

    def _accept(self, arrivals: Sequence[_Arrival]) -> None:
        """Have the rooms take all messages. Blocks: in a thread."""
        now_ms = _now_ms()
        admitted: list[chat.Admitted | RemoteFault] = []
        for arrival in arrivals:
            for message in arrival.messages:
                if isinstance(message, chat.Admitted):
                    admitted.append(message)
                    continue
                try:
                    self.service.screen(message, now_ms)
                    admitted.append(self.service.admit(message))
                except RemoteFault as fault:
                    admitted.append(fault)
        right = [item for item in admitted if isinstance(item, chat.Admitted)]
        results = iter(self.service.accept(right, now_ms))
        answers = iter(
            [item if isinstance(item, RemoteFault) else next(results) for item in admitted]
        )
        for arrival in arrivals:
            arrival.outcomes = [next(answers) for _ in arrival.messages]

    async def _pass_on(self, arrival: _Arrival) -> None:
        """Let others know what is new: all of what a client has posted, gateways of a pack."""
        fresh = [
            message
            for message, outcome in zip(arrival.messages, arrival.outcomes, strict=True)
            if isinstance(message, bytes) and isinstance(outcome, chat.Accepted) and outcome.is_new
        ]
        if fresh and arrival.is_pack:  # without what else came in it: gateways take all or nothing
            await self._network.publish(TOPIC_CHAT, codec.encode(fresh))
        elif fresh:
            self._outgoing += fresh
            self._wake.set()

    async def _push(self) -> None:
        """Hand on what clients have posted here, packed."""
        while True:
            await self._wake.wait()
            self._wake = trio.Event()
            wires, self._outgoing = self._outgoing, []
            for start in range(0, len(wires), PACK_ITEMS_MAX):
                pack = codec.encode(wires[start : start + PACK_ITEMS_MAX])
                self._network.broadcast(NodeKind.TALK, pack)
                await self._network.publish(TOPIC_CHAT, pack)
            await trio.sleep(PACK_PAUSE_MS / 1_000)

    def _publish(self, shown: Sequence[chat.KeptMessage]) -> None:
        if shown:
            self._quiet_rounds = 0
            visible = (kept for kept in shown if not self.speakers.hides(kept.message))
            self._feed.publish(ChatUpdate(tuple(visible)))

    async def _tick(self) -> None:
        while True:
            await next_tick(TICK_PAUSE_MS / 1_000)
            self._publish(await read(self.service.tick, _now_ms()))

    # ---- what other nodes have -----------------------------------------------------------------

    def catch_up(self) -> None:
        """Compare rooms at once: a validator can be reached again, or this node was away."""
        self._quiet_rounds = 0
        self._connected.set()

    async def _serve(self, _peer: str, request: bytes) -> bytes:
        """Which rooms differ, or a page of messages that the asking node lacks.

        From: any node.
        Checks: shape, network, room.
        Effects: none.
        Errors: `MalformedSync`, `UnknownRoom`.
        """
        async with self._serving:
            await trio.sleep_until(self._served_until_s)
            began_s = trio.current_time()
            try:
                return await trio.to_thread.run_sync(self.service.answer, request)
            finally:
                now_s = trio.current_time()
                pause_s = min(ANSWER_PAUSE_S_MAX, (now_s - began_s) * ANSWER_PAUSES)
                self._served_until_s = now_s + pause_s

    async def _synchronise(self) -> None:
        """Compare rooms with one other node after the other."""
        while True:
            connected = {peer.peer_id for peer in self._network.peers() if peer.connected}
            others = [item for item in self._members.peers() if item in connected]
            if not (others or self._members.is_member):  # most attesters reach no voter
                others = sorted(connected)
            self._connected = trio.Event()
            if others:
                self._turn += 1
                with trio.move_on_after(COMPARE_MS_MAX / 1_000):
                    await self._compare(others[self._turn % len(others)])
                self._quiet_rounds += 1
            pauses = SYNC_QUIET_ROUNDS if self._quiet_rounds > SYNC_QUIET_ROUNDS else 1
            with trio.move_on_after(pauses * SYNC_PAUSE_MS / 1_000):
                await self._connected.wait()

    async def _compare(self, peer: str) -> None:
        """Take from a peer what this node lacks; what it lacks itself it will ask for."""
        before_ms = _now_ms()
        if self._counts["synchronised"]:
            before_ms = (before_ms - SYNC_YOUNG_MS) // SYNC_STEP_MS * SYNC_STEP_MS
        try:
            overview = await trio.to_thread.run_sync(self.service.overview, before_ms)
            body = await self._ask(peer, overview)
            for room in self.service.differing(body):
                await self._catch_up(peer, room, before_ms)
            self._counts["synchronised"] += 1
        except RemoteFault as fault:
            self._counts["failures"] += 1
            log.info("chat_sync_failed", peer=peer, code=fault.code)

    async def _catch_up(self, peer: str, room: str, before_ms: int) -> None:
        service = self.service
        request: bytes | None = await read(service.sync_request, room, before_ms)
        for _ in range(chat.SYNC_PAGES_MAX):
            if request is None:
                return
            response = await self._ask(peer, request)
            absorbed = await read(service.absorb, response, before_ms, _now_ms())
            self._counts["absorbed"] += len(absorbed.kept)
            self._publish(absorbed.shown)
            request = absorbed.next_request

    async def _ask(self, peer: str, request: bytes) -> bytes:
        return await self._network.request(
            peer,
            PROTOCOL_CHAT,
            request,
            deadline_ms=SYNC_DEADLINE_MS,
            response_bytes_max=chat.SYNC_RESPONSE_BYTES_MAX,
        )

    def statistics(self) -> ChatNodeStatistics:
        """What went through, and what waits."""
        return ChatNodeStatistics(**self._counts, waiting=self._waiting)


def _unpack(payload: bytes) -> list[bytes]:
    """Decode a payload into its individual chat messages.

    Errors: `Malformed`, `Oversized`.
    """
    wires: list[bytes] = codec.decode(_Pack, payload, bytes_max=_PACK_BYTES_MAX)
    return wires


def _now_ms() -> int:
    return time.time_ns() // 1_000_000
