"""The connections of simulated peers, and their answers to what the real validator says."""

from collections import OrderedDict, deque
from collections.abc import Callable, Sequence
from math import inf
from typing import Any, TypeVar

import trio
from msgspec.structs import replace

from benchmarks.orders.mirror._leaders import FIRST_DELAY_S, REAL, Fact, Leaders
from benchmarks.orders.mirror._reports import Reports
from benchmarks.orders.mirror._shares import ShareBook
from outcry.consensus import EpochStart, Kind, Marks, QuorumCertificate, decode_block
from outcry.consensus.certificate import Timeout, TimeoutCertificate, Vote, sign_timeout, sign_vote
from outcry.consensus.checkpoint import CheckpointVote, sign_checkpoint
from outcry.consensus.report import ReportLink, decode_link
from outcry.devnet.layout import NodeState
from outcry.exchange import envelope_id
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.genesis.document import agreement
from outcry.node.keys import NodeKeys
from outcry.node.sync import wire
from outcry.node.sync.wire import NodeKind, Shares, SharesWanted
from outcry.node.validators.beacon import seed_in
from outcry.p2p import Network, NetworkConfig, open_network
from outcry.primitives import bls, codec
from outcry.primitives.evm.anchors import rollup_digest

HEARD_ITEMS_MAX = 4_096  # messages whose copies on other connections are recognised
WRITE_S = 0.001  # the peers' messages leave before the chain is brought up to date

Message = TypeVar("Message", bound=codec.Record)


class Mirror:
    """All validators of a network but the first one."""

    def __init__(
        self,
        genesis: NetworkGenesis,
        nodes: Sequence[NodeState],
        keys: Sequence[NodeKeys],
        start: EpochStart | None = None,
    ) -> None:
        """The real validator begins with the epoch of `start`, or else with the genesis."""
        self.shares = ShareBook(genesis, keys)
        self._network = genesis.network_id()
        self._vault = genesis.exchange.chain_id, genesis.vault
        self._nodes = nodes
        self._keys = keys
        signers = [item.signing() for item in keys]
        self._signers = {place: key for place, key in enumerate(signers) if place != REAL}
        self._leaders = Leaders(agreement(genesis), signers, start)
        self._first_epoch = start.epoch if start else self.shares.group.epoch
        self._reports = Reports(self._network, self._signers)
        self._peers: dict[int, Network] = {}
        self._linked = {place: trio.Event() for place in self._signers}
        self._heard = OrderedDict[tuple[int, bytes], None]()
        self._facts = deque[tuple[list[Fact], float]]()
        self._news = trio.Event()
        self._released: dict[int, list[list[bytes]]] = {}
        # How long the real validator last took to push and to vote, and what it is timed by
        self._push_s = self._vote_s = FIRST_DELAY_S
        self._submitted_s: dict[bytes, float] = {}
        self._proposed_s: dict[bytes, float] = {}

    async def run(self, task_status: Any = trio.TASK_STATUS_IGNORED) -> None:
        """Listen for the real validator, and play its peers until cancelled."""
        async with trio.open_nursery() as self._nursery:
            for place in self._signers:
                self._peers[place] = await self._nursery.start(self._listen, place)
            task_status.started()
            await self._lead()

    def submitted(self, name: bytes) -> None:
        """Note that a client sends this envelope to the real validator now."""
        self._submitted_s[name] = trio.current_time()

    async def push(self, place: int, wires: list[bytes], ids: list[bytes]) -> None:
        """Have a peer take envelopes from a client, and push them when the real one would."""
        await trio.sleep(self._push_s)
        self._reports.entered(ids, place, -inf)
        for group in wire.pack(wires):
            self._peers[place].send(REAL, NodeKind.ENVELOPES, codec.encode(group))

    # Connections

    async def _listen(self, place: int, task_status: Any) -> None:
        node = self._nodes[place]
        config = NetworkConfig(
            self._network,
            self._keys[place].network,
            listen_port=int(node.p2p.split("/")[4]),
            validators={self._nodes[REAL].peer_id: REAL, node.peer_id: place},
            kinds=wire.KINDS,
        )
        async with open_network(config) as peer:
            peer.serve(
                wire.PROTOCOL_SIGNED,
                self._tell_marks,
                request_bytes_max=wire.REQUEST_BYTES_MAX,
                response_bytes_max=wire.SIGNED_BYTES_MAX,
                per_second=100,
            )
            task_status.started(peer)
            await peer.links.receive()
            self._linked[place].set()
            await self._all_linked()
            async for frame in peer.frames:
                self._note([fact for said in frame.messages for fact in self._answer(place, *said)])

    async def _all_linked(self) -> None:
        for linked in self._linked.values():
            await linked.wait()

    async def _tell_marks(self, _peer: str, _request: bytes) -> bytes:
        """Tell the real validator at its start that it has signed nothing yet."""
        await self._all_linked()
        return codec.encode(wire.SignedAnswer(Marks(self._first_epoch, []), []))

    def _say(self, kind: int, make: Callable[[int], Message]) -> list[Message]:
        """Have each peer send what `make` gives for its place."""
        messages = {place: make(place) for place in self._peers}
        for place, message in messages.items():
            self._peers[place].send(REAL, kind, codec.encode(message))
        return list(messages.values())

    # Leading

    def _note(self, facts: list[Fact]) -> None:
        if facts:
            self._facts.append((facts, trio.current_time()))
            self._news.set()

    async def _lead(self) -> None:
        while True:
            with trio.move_on_at(self._leaders.due_s):
                await self._news.wait()
                await trio.sleep(WRITE_S)
            self._news = trio.Event()
            while self._facts:
                self._leaders.take(*self._facts.popleft())
            if trio.current_time() >= self._leaders.due_s:
                block = self._leaders.propose()
                self._peers[block.author].send(REAL, Kind.PROPOSAL, block.wire)
                self._proposed_s[block.cid] = trio.current_time()
                self._note([block])
                await trio.sleep(WRITE_S)

    # Answers

    def _answer(self, place: int, kind: int, payload: bytes) -> Sequence[Fact]:
        """Answer a message to one peer; what leaders learn from it and from the answers.

        All peers answer a broadcast when its first copy comes. Each answers for itself what the
        real validator repeats until it is heard.
        """
        if kind == Kind.TIMEOUT:
            self._on_timeout(place, _decode(Timeout, payload))
        elif kind == NodeKind.SHARES_WANTED:
            self._give_shares(place, _decode(SharesWanted, payload).height)
        elif (kind, payload) not in self._heard:
            self._heard[kind, payload] = None
            if len(self._heard) > HEARD_ITEMS_MAX:
                self._heard.popitem(last=False)
            return self._answer_together(kind, payload)
        return ()

    def _answer_together(self, kind: int, payload: bytes) -> Sequence[Fact]:
        match kind:
            case Kind.LINK:
                link = decode_link(payload)
                return [link, *self._report(self._reports.follow(link, trio.current_time()))]
            case Kind.PROPOSAL:
                block = decode_block(payload, self._network)
                if seed := seed_in(block, self._network):
                    self.shares.remember(self.shares.in_seal(seed))
                return [block]
            case Kind.VOTE:
                return self._on_vote(_decode(Vote, payload))
            case Kind.CERTIFICATE:
                return [_decode(QuorumCertificate, payload)]
            case Kind.TIMEOUT_CERTIFICATE:
                return [_decode(TimeoutCertificate, payload)]
            case Kind.CHECKPOINT:
                self._on_checkpoint(_decode(CheckpointVote, payload))
            case NodeKind.ENVELOPES:
                self._on_envelopes(wire.unpack(payload))
            case NodeKind.SHARES:
                self._on_shares(_decode(Shares, payload))
            case NodeKind.ROLLUP_SIGNATURE:
                self._on_rollup(_decode(wire.RollupSignature, payload))
        return ()

    def _on_envelopes(self, wires: list[bytes]) -> None:
        """Time the push. To check and journal its envelopes, peers take as long as for a vote."""
        now_s = trio.current_time()
        ids = [envelope_id(item, self._network) for item in wires]
        self._reports.entered(ids, REAL, now_s + self._vote_s)
        for name, item in zip(ids, wires, strict=True):
            if name in self._submitted_s:
                self._push_s = now_s - self._submitted_s.pop(name)
            else:
                self.shares.remember(self.shares.in_envelope(item))

    def _report(self, links: list[ReportLink]) -> list[ReportLink]:
        for link in links:
            self._peers[link.author].send(REAL, Kind.LINK, codec.encode(link))
        return links

    def _on_vote(self, real: Vote) -> list[Fact]:
        """Vote at once, unless the block is the real validator's own: it has only just come."""
        if real.block not in self._proposed_s:
            self._nursery.start_soon(self._vote_later, real)
            return []
        self._vote_s = trio.current_time() - self._proposed_s.pop(real.block)
        return self._vote(real)

    async def _vote_later(self, real: Vote) -> None:
        await trio.sleep(self._vote_s)
        self._note(self._vote(real))

    def _vote(self, real: Vote) -> list[Fact]:
        links = self._report(self._reports.catch_up(trio.current_time()))
        said = self._network, real.epoch, real.round, real.block
        votes = self._say(Kind.VOTE, lambda place: sign_vote(self._signers[place], *said, place))
        return [*links, real, *votes]

    def _on_timeout(self, place: int, real: Timeout) -> None:
        said = self._network, real.round, real.high_qc, real.high_tc
        timeout = sign_timeout(self._signers[place], *said, place)
        self._peers[place].send(REAL, Kind.TIMEOUT, codec.encode(timeout))

    def _on_shares(self, real: Shares) -> None:
        self._released[real.height] = [self.shares.beside(own) for own in real.shares]
        for place in self._peers:
            self._give_shares(place, real.height)

    def _give_shares(self, place: int, height: int) -> None:
        if height in self._released:
            shares = Shares(height, [held[place] for held in self._released[height]])
            self._peers[place].send(REAL, NodeKind.SHARES, codec.encode(shares))

    def _on_checkpoint(self, real: CheckpointVote) -> None:
        said = self._network, real.epoch, real.height, real.root
        self._say(Kind.CHECKPOINT, lambda at: sign_checkpoint(self._signers[at], *said, at))

    def _on_rollup(self, real: wire.RollupSignature) -> None:
        digest = rollup_digest(*self._vault, real.number, real.content)

        def signed(place: int) -> wire.RollupSignature:
            signature = bls.AnchorKey(self._keys[place].anchor).sign(digest)
            return replace(real, signer=place, signature=signature)

        self._say(NodeKind.ROLLUP_SIGNATURE, signed)


def _decode(kind: type[Message], payload: bytes) -> Message:
    return codec.decode(kind, payload, bytes_max=len(payload))
