"""A node without a network: real exchange, ledger, storage, intake and chat, driven by hand.

async with open_world(tmp_path) as world:
    await world.fund(trader)
    await world.submit(trader.place(...))
    await world.block()
"""

import math
import os
import time
from collections.abc import AsyncIterator, Collection, Sequence
from contextlib import asynccontextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import Any, cast

import numpy as np
import trio

from outcry.answers.node import CheckpointView, EvmView, PeerView, ProtocolView, Status
from outcry.answers.orders import EnvelopeStatus
from outcry.answers.settlement import Claims
from outcry.chat import ChatService
from outcry.consensus import Block, Evidence, Finalized, Member, QuorumCertificate
from outcry.consensus.block import make_block
from outcry.consensus.certificate import VoteSignature
from outcry.consensus.checkpoint import CheckpointCertificate, CheckpointSignature, sign_checkpoint
from outcry.consensus.evidence import Said, Slot, statement
from outcry.consensus.report import FIRST_PREVIOUS, sign_link
from outcry.consensus.sequencer import Circle
from outcry.consensus.set_agreement import sign_set
from outcry.exchange import BlockInput, Entry, EntryKind, Observation, admit
from outcry.exchange.envelope import Admitted, SealedEnvelope, sign_authorization
from outcry.exchange.types.actions import Action
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.receipt import Receipt
from outcry.features.notes.service.service import Pool
from outcry.features.staking.service.directory import Validators
from outcry.node.agreement.members import Members
from outcry.node.chat.speakers import Speakers
from outcry.node.config import ApiSection, Config, EvmSection, NodeSection
from outcry.node.execution.feed import BlockUpdate, ChatUpdate, Feed
from outcry.node.execution.ledger import Ledger
from outcry.node.execution.recent_blocks import RecentBlocks
from outcry.node.execution.state import State
from outcry.node.files.deny_list import DenyList
from outcry.node.files.downloads import Downloads
from outcry.node.files.pruning import Pruning
from outcry.node.files.uploads import Files
from outcry.node.genesis.document import agreement
from outcry.node.keys import NodeKeys, create_keys
from outcry.node.orders.admission.intake import Intake
from outcry.node.orders.admission_state import LocalState
from outcry.node.orders.mempool.batches import Batches
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.orders.mempool.status import held_status, recorded_status
from outcry.node.service import S, Service, service_types
from outcry.node.settlement.claims import Page, claims_of
from outcry.node.tables import feature_tables
from outcry.node.telemetry.metrics import Metric, from_statistics
from outcry.node.telemetry.status import Settled
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.evm.anchors import entry_accumulator
from outcry.primitives.faults import RemoteFault
from outcry.primitives.hashing import digest
from outcry.primitives.ipfs.cid import cid_of
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.sealing import BadSeal
from outcry.primitives.validator_set import SetCertificate, SetSignature
from outcry.storage import ChainRecord, Index
from tests.node.api.api_people import ALL_SCOPES as ALL_SCOPES
from tests.node.api.api_people import CALL as CALL
from tests.node.api.api_people import MARKET as MARKET
from tests.node.api.api_people import STAKE_MIN as STAKE_MIN
from tests.node.api.api_people import STAKE_TOKEN as STAKE_TOKEN
from tests.node.api.api_people import START_MS as START_MS
from tests.node.api.api_people import Trader as Trader
from tests.node.api.api_people import buy as buy
from tests.node.api.api_people import make_genesis as make_genesis
from tests.node.api.api_people import operator as operator
from tests.node.api.api_people import sell as sell
from tests.node.api.api_people import withdraw as withdraw
from tests.node.crowd import Crowd

BLOCK_MS = 1_000
FUNDS = 1_000_000_000_000
PULSE_S = 0.05
EPOCH_BLOCKS = 12  # of a world that lives by itself


class NoPeers:
    """The network of a node that is alone."""

    def peers(self) -> list[Any]:
        return []


class Vault:
    """A vault that has every rollup block, and has `paid` these (rollup block, leaf)."""

    committed = payable = AMOUNT_MAX

    def __init__(self) -> None:
        self.paid: set[tuple[int, int]] = set()

    async def claimed(self, numbers: Collection[int]) -> dict[int, int]:
        found = dict.fromkeys(numbers, 0)
        for number, leaf in self.paid:
            if number in found:
                found[number] |= 1 << leaf
        return found


class LocalNode:
    """What the API sees of a node (`node.api.node_interface.NodeInterface`), without peers and
    chain."""

    def __init__(
        self,
        genesis: NetworkGenesis,
        keys: Sequence[NodeKeys],
        index: Index,
        api: ApiSection,
        **sections: Any,
    ) -> None:
        self.config = Config(
            NodeSection("solo", data="."), EvmSection(["http://127.0.0.1:1"]), api=api, **sections
        )
        self._keys = keys
        self.keys = keys[0]
        self.role = "gateway"  # for the services: it reports nothing
        self.genesis = genesis
        self.network = genesis.network_id()
        self.index = index
        self.feed = Feed()
        state = State.first(genesis)
        self.exchange, self.participation = state.exchange, state.participation
        self.rollups = SimpleNamespace(is_awaited=lambda _key: False)
        self.mempool = Mempool()
        self.waiting: list[bytes] = []
        self.why_closed: RemoteFault | None = None
        self.stalled_s = 0
        self.settlement_trouble = ""
        self.wishes = 0
        self.epoch_ends_ms = 2**62
        self.settled = self.anchored = Settled()
        self.vault = Vault()
        self.unsealing = Crowd(keys)
        self.batches = Batches(self.mempool, self.unsealing, genesis.domain())
        self.ledger = Ledger(
            state,
            index,
            self.batches,
            self.feed,
            genesis.domain(),
            on_rollup=lambda _row: None,
            on_record=self._on_record,
        )
        self.groups = self.unsealing.groups = self.ledger.groups
        signing = keys[0].signing()
        self.p2p, self.members = NoPeers(), Members(genesis, signing.public)
        self.intake = Intake(
            genesis.domain(),
            LocalState(self.exchange),
            self.mempool,
            cast(Any, None),  # there is nobody to hand envelopes on to
            signing,
            members=self.members,
            keeps=True,
            unsealing=self.unsealing,
            epoch_ends_ms=lambda: self.epoch_ends_ms,
            height=lambda: self.ledger.height,
            closed=self.closed,
        )
        self.intake._gate._now_ms = lambda: 0  # tests make blocks when they like
        rooms = [market.symbol for market in genesis.exchange.markets]
        self.speakers = Speakers(index, self.exchange, rooms)
        self.chat = ChatService(index, self.network, self.speakers)
        self.chat.set_rooms(rooms)
        self.chat_node = self  # services look for the speakers there
        self.pruning = Pruning(index, "all", lambda: 0)
        self.deny_list = DenyList()
        self.files = Files(
            index, self.network, self.exchange, self.config, self.deny_list, self.pruning.request
        )
        self.downloads = Downloads(index.blocks, cast(Any, self.p2p), self.deny_list)
        self.services: dict[type[Service], Any] = {}
        for kind in service_types():
            self.services[kind] = kind(self)
        self.pool, self.validators = self.service(Pool), self.service(Validators)

    def service(self, kind: type[S]) -> S:
        return self.services[kind]

    async def execute(self, commits: trio.abc.ReceiveChannel[Finalized]) -> None:
        self.batches.commits = commits
        await self.ledger.run()

    async def _on_record(self, record: ChainRecord) -> None:
        if self.speakers.follow(record.rooms):
            await trio.to_thread.run_sync(self.chat.set_rooms, self.speakers.rooms)
        for row in record.keys:
            await trio.to_thread.run_sync(self.chat.recheck, row.account, row.key, row.time_ms)

    async def submit(self, wires: list[bytes]) -> Any:
        answers = await self.intake.submit(wires, self.exchange)
        for answer in answers:
            if isinstance(answer, Receipt) and answer.envelope not in self.waiting:
                self.waiting.append(answer.envelope)
        return answers

    async def say(self, wires: list[bytes]) -> list[bytes | RemoteFault]:
        now_ms = time.time_ns() // 1_000_000
        told: list[bytes | RemoteFault] = []
        for wire in wires:
            try:
                admitted = self.chat.admit(wire)
            except RemoteFault as fault:
                told.append(fault)
                continue
            [answer] = await trio.to_thread.run_sync(self.chat.accept, [admitted], now_ms)
            if isinstance(answer, RemoteFault):
                told.append(answer)
                continue
            told.append(answer.cid)
            self.feed.publish(ChatUpdate(answer.shown))
        return told

    async def envelope(self, name: bytes) -> EnvelopeStatus | None:
        recorded = await recorded_status(self.index, self.settled, name)
        return recorded or held_status(self.mempool, name)

    async def withdrawals(self, address: bytes, page: Page | None) -> Claims:
        return await claims_of(self.index, self.vault, self.exchange, address, page)

    async def vault_window(self, _token: int) -> None:
        """Its vault has no window."""

    recent_blocks = RecentBlocks()

    def checkpoint(self, height: int) -> CheckpointCertificate | None:
        """The founders have always signed the present state already."""
        root = self.exchange.root
        if height != self.exchange.height:
            return None
        votes = [
            sign_checkpoint(key.signing(), self.network, 1, height, root, place)
            for place, key in enumerate(self._keys)
        ]
        signatures = [CheckpointSignature(one.voter, one.signature) for one in votes]
        return CheckpointCertificate(1, height, root, signatures)

    def time_ms(self):
        return self.exchange.time_ms

    def want_blocks(self):
        self.wishes += 1

    want_checkpoint = want_blocks

    def closed(self) -> RemoteFault | None:
        return self.why_closed

    async def status(self) -> Status:
        status = Status(
            name="solo",
            role="validator",
            version="0",
            network=self.network.hex(),
            pid=os.getpid(),
            rss_mb=1.5,
            ready=self.why_closed is None,
            signing=True,
            height=self.ledger.height,
            epoch=1,
            round=self.ledger.height,
            time_ms=self.ledger.time_ms,
            root=self.exchange.root.hex(),
            checkpoint=CheckpointView(self.ledger.height, self.exchange.root.hex()),
            validators=1,
            agreement_faults_max=0,
            fairness_faults_max=0,
            passed_over=[],
            accused=[],
            peers_connected=1,
            peers=[PeerView("12D3KooWpeer", 1, True, "/ip4/127.0.0.1/tcp/4009")],
            evm=EvmView(False, 0, 0, self.exchange.inbox.next_index, stopped=False),
            rollup=0,
            mempool=self.mempool.statistics().waiting,
            stalled_s=self.stalled_s,
            protocol=ProtocolView(PROTOCOL_VERSION, PROTOCOL_VERSION),
        )
        return self.pool.extend_status(status)

    async def metrics(self) -> list[Metric]:
        parts = ("exchange", "mempool", "ledger", "intake", "chat", "feed", "index")
        return [
            metric
            for name in parts
            for metric in from_statistics(f"outcry_{name}", getattr(self, name).statistics())
        ] + [*self.validators.metrics()]


class World:
    """A node whose blocks the test makes.

    All validators whose keys are known sign all that they owe, unless told otherwise; `epoch` and
    `round` are those of the newest block.
    """

    def __init__(self, node: LocalNode, keys: list[NodeKeys]) -> None:
        self.node = node
        self.network = node.network
        self._keys = {key.signing().public: key.signing() for key in keys}
        self._tip = agreement(node.genesis).cid
        self._entries: list[Entry] = []
        self._accumulator = node.exchange.inbox.accumulator
        self._commits, commits = trio.open_memory_channel[Finalized](1)
        self._received = commits
        self.turn = trio.Lock()  # held while a block is made
        self.epoch, self.round = 1, 0
        self._is_epoch_ending = False
        self.last_epoch = math.inf  # `live` begins no later one
        self.habits: dict[str, Any] = {}
        self.answers: dict[int, bytes] = {}  # what each link of a place carries, such as prices

    def add_keys(self, key: SigningKey) -> None:
        """A validator that joined signs what it owes, too."""
        self._keys[key.public] = key

    @property
    def members(self) -> list[Member]:
        """Those of the running epoch, or of the genesis where the set never changes."""
        if self.node.participation is not None:
            known = self.node.participation
            following = known.election.set if known.election else None
            if self.epoch == known.epoch or following is None or following.epoch != self.epoch:
                return known.in_force.members
            return following.members
        genesis = self.node.genesis.validators
        return [Member(bytes(20), i, v.consensus, 1, 0, b"") for i, v in enumerate(genesis)]

    def next_epoch(self) -> None:
        """The next block begins another epoch."""
        self.epoch, self.round = self.epoch + 1, 0

    def agreement_on_set(self) -> SetCertificate:
        """More than two thirds of the power agree on the set that was computed."""
        assert self.node.participation is not None
        assert self.node.participation.election is not None
        following = self.node.participation.election.set
        content = following.digest(self.network)
        signatures = []
        for item in (item for item in self.members if item.consensus in self._keys):
            vote = sign_set(self._signer(item), self.network, self.epoch, content, item.place)
            signatures.append(SetSignature(item.place, vote.signature))
        return SetCertificate(self.epoch, codec.encode(following), signatures)

    def contradiction(self, place: int, number: int = 7) -> Evidence:
        """The validator at `place` votes for two blocks in round `number` of this epoch."""
        member = next(item for item in self.members if item.place == place)
        said = []
        for content in (b"\x01" * 36, b"\x02" * 36):
            body = statement(self.epoch, number, content)
            signed = digest(Slot.VOTE.domain, self.network, body)
            said.append(Said(content, self._signer(member).sign(signed)))
        return Evidence(int(Slot.VOTE), self.epoch, number, place, *said)

    def _signer(self, member: Member) -> SigningKey:
        return self._keys[member.consensus]

    async def run(self) -> None:
        await self.node.pool.prepare()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self.node.pool.run)
            await self.node.execute(self._received)

    def deposit(self, trader: Trader, token: int, units: int) -> None:
        """To be credited by the next block; none may be under way."""
        index = self.node.exchange.inbox.next_index + len(self._entries)
        told = index, EntryKind.DEPOSIT, trader.address, token, units
        self._accumulator = entry_accumulator(self._accumulator, *told)
        self._entries.append(Entry(*told, self._accumulator))

    async def fund(self, *traders: Trader) -> None:
        """Money in all tokens, and a key with every scope."""
        for trader in traders:
            for token in range(3):
                self.deposit(trader, token, FUNDS)
        await self.block()
        for trader in traders:
            await self.submit(self.authorization(trader))
        await self.block()

    def authorization(self, trader: Trader, sequence: int = 1) -> bytes:
        domain = self.node.genesis.domain()
        expires_ms = time.time_ns() // 1_000_000 + 10**9
        return sign_authorization(
            trader.owner, domain, trader.key.public, ALL_SCOPES, expires_ms, sequence
        )

    async def submit(self, *wires: bytes) -> list[bytes]:
        """Envelopes for the next block; their ids. A refusal is an error of the test."""
        answers = await self.node.submit(list(wires))
        refused = [answer for answer in answers if isinstance(answer, Exception)]
        assert not refused, refused
        return [answer.envelope for answer in answers]

    async def do(self, trader: Trader, *actions: Action) -> bytes:
        """One envelope, executed in a block of its own; its id."""
        (name,) = await self.submit(trader.sign(self.network, *actions))
        await self.block()
        return name

    async def block(self, **told: Any) -> BlockUpdate:
        """Execute everything that was admitted and not executed, as the next block.

        `told` is as in `_make_block`. One that is being made is finished first, so what was done
        before the call is in the block that it returns.
        """
        async with self.turn:
            return await self._next_block(told)

    async def make_blocks(self) -> None:
        """Execute whatever is sent, until cancelled; no block is made while nothing waits."""
        while True:
            async with self.turn:
                if self.node.waiting:
                    await self._next_block({})
            await trio.sleep(0.005)

    async def _next_block(self, told: dict[str, Any]) -> BlockUpdate:
        node = self.node
        waiting = [name for name in node.waiting if not node.mempool.is_executed(name)]
        node.waiting.clear()
        made = self._make_block(waiting, **told)
        alone = np.zeros((1, 1), np.int64)
        circles = (Circle(made.height, (name,), [1], alone, [1]) for name in waiting)
        commit = Finalized(made, tuple(circles))
        with node.feed.subscribe() as updates:
            await self._commits.send(commit)
            async for update in updates:
                if isinstance(update, BlockUpdate) and update.height == commit.block.height:
                    return update
        raise AssertionError("the feed ended")

    def execute_unheard(self, *wires: bytes) -> BlockUpdate:
        """Execute a block that nobody has heard of yet; storage never will."""
        exchange = self.node.exchange
        height, time_ms = exchange.height + 1, exchange.time_ms + BLOCK_MS
        admitted = tuple(admit(wire, self.node.genesis.domain()) for wire in wires)
        result = exchange.apply(BlockInput(height, time_ms, admitted))
        names = tuple(item.id for item in admitted)
        return BlockUpdate(height, cid_of(b"%d" % height), time_ms, result, names)

    def _make_block(
        self,
        names: list[bytes],
        *,
        silent: tuple[int, ...] = (),
        skipped: int = 0,
        evidence: tuple[Evidence, ...] = (),
        change: SetCertificate | None = None,
    ) -> Block:
        """The validators at the places `silent` neither vote nor report; `skipped` rounds were
        led by nobody."""
        node, height = self.node, self.node.ledger.height + 1
        count = node.exchange.inbox.next_index + len(self._entries)
        seen = Observation(height, bytes(32), count, self._accumulator, self._entries, AMOUNT_MAX)
        self._entries = []
        time_ms = START_MS + height * BLOCK_MS
        working = [
            item
            for item in self.members
            if item.place not in silent and item.consensus in self._keys
        ]
        certified, self.round = self.round, self.round + 1 + skipped
        links = [
            sign_link(
                self._signer(item),
                self.network,
                self.epoch,
                item.place,
                height,
                FIRST_PREVIOUS,
                names,
                time_ms,
                codec.encode(seen),
                answer=self.answers.get(item.place, b""),
            )
            for item in working
        ]
        voted = [VoteSignature(item.place, bytes(64)) for item in working] if certified else []
        block = make_block(
            self._signer(working[0]),
            self.network,
            round_=self.round,
            height=height,
            author=working[0].place,
            time_ms=time_ms,
            qc=QuorumCertificate(self.epoch, certified, self._tip, voted),
            tc=None,
            link_wires=[codec.encode(link) for link in links],
            checkpoint=None,
            change=change,
            evidence=list(evidence),
        )
        self._tip = block.cid
        return block

    def _check_seal_time(self, admitted: Admitted) -> None:
        """Refuse a seal that may be too old in its turn; a real node goes by its clock for that."""
        envelope, groups = admitted.transaction, self.node.groups
        is_at_risk = self._is_epoch_ending and isinstance(envelope, SealedEnvelope)
        if is_at_risk and groups.opening(envelope, groups.newest).epoch < groups.newest:
            raise BadSeal(groups.newest)

    async def live(self) -> None:
        """Make blocks and epochs without end; each epoch but the first agrees on the next set.

        `habits` tells meanwhile how blocks are made, see `_make_block`.
        """
        self.node.intake._rules._check_seal_time = self._check_seal_time
        while True:
            for number in range(EPOCH_BLOCKS):
                self._is_epoch_ending = number >= EPOCH_BLOCKS // 2 or number == 0
                agreed = number == 1 and self.epoch > 1
                change = self.agreement_on_set() if agreed else None
                await self.block(change=change, **self.habits)
                await trio.sleep(PULSE_S)
            while self.epoch >= self.last_epoch:
                await self.block(**self.habits)
                await trio.sleep(PULSE_S)
            self.next_epoch()


@asynccontextmanager
async def open_world(
    directory: Path, *, validators: int = 1, staked: int = True, **api: int
) -> AsyncIterator[World]:
    """A world with an empty index in `directory`; `api` changes the [api] section."""
    keys = [create_keys() for _ in range(validators)]
    genesis = make_genesis(keys, staked=bool(staked))
    index = Index.open(directory / "index.db", genesis.network_id(), tables=feature_tables())
    try:
        world = World(LocalNode(genesis, keys, index, ApiSection(**api)), keys)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(world.run)
            yield world
            nursery.cancel_scope.cancel()
    finally:
        index.close()
