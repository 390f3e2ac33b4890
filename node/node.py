"""A node: constructs the components of all packages and wires them together.

    node = Node(config, genesis, keys, index, network)     # see `node.opening`
    await node.run(journal)

A validator votes; a gateway follows, serves and hands on. The order of starting is: storage is
replayed, then the journal is taken, then the network opens; nothing is signed before that.
"""

from typing import TYPE_CHECKING, Any, cast

import structlog
import trio

from outcry import consensus
from outcry.answers.node import Status
from outcry.answers.orders import EnvelopeStatus
from outcry.answers.settlement import Claims
from outcry.chat import ChatService
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.receipt import Receipt
from outcry.node.agreement.asking import JournalCheck
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.dispatch import Frames
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.flush import ENVELOPE_KIND
from outcry.node.agreement.members import Members
from outcry.node.agreement.recovery import recover_replica, split_executed
from outcry.node.chat.service import ChatNode
from outcry.node.config import Config
from outcry.node.execution.feed import Feed
from outcry.node.execution.ledger import Ledger
from outcry.node.execution.state import State
from outcry.node.faults import KeysMismatch, NotReady, VaultStopped
from outcry.node.files.downloads import Downloads
from outcry.node.files.mirror import mirror_of
from outcry.node.files.pruning import Pruning
from outcry.node.files.uploads import Files
from outcry.node.genesis.document import agreement
from outcry.node.keys import KeptElsewhere, NodeKeys
from outcry.node.orders.intake import Intake
from outcry.node.orders.mempool import Mempool
from outcry.node.orders.status import envelope_status
from outcry.node.orders.unsealing import Unsealing
from outcry.node.rest import Waker, block_time_now
from outcry.node.service import S, Service, service_types
from outcry.node.settlement.bridge import open_bridge
from outcry.node.settlement.claims import Page, claims_of
from outcry.node.settlement.gas_account import GasAccount
from outcry.node.settlement.observer import Observer
from outcry.node.settlement.rollups import Rollups
from outcry.node.sync.requests import Sync
from outcry.node.sync.snapshots.service import Snapshots
from outcry.node.sync.wire import TOPIC_ENVELOPES
from outcry.node.telemetry import vitals
from outcry.node.telemetry.metrics import Metric
from outcry.node.telemetry.pulse import Pulse
from outcry.node.telemetry.status import Settled, status_of
from outcry.node.validators.beacon import deal_seed
from outcry.node.validators.rotation import Rotation
from outcry.p2p import Network
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.storage import Index, Journal, SnapshotFolder

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.node.settlement.anchor import Anchor

log = structlog.get_logger(__name__)

CATCHING_UP_HEIGHTS = 50  # a node this far behind what it agreed on takes no orders


class Node:
    """A validator or gateway with all its components; `node.opening` makes it.

    What the API and the features' services read is public here.
    """

    driver: Driver | None = None
    anchor: "Anchor | None" = None
    observer: Observer | None = None
    gas_account: GasAccount | None = None
    rotation: Rotation | None = None
    signer: KeptElsewhere | None = None
    _nursery: trio.Nursery | None = None
    _journal: Journal | None = None
    _pulse: Pulse | None = None
    _stored = 0  # the height that storage holds at the start
    _recovered = False

    def __init__(
        self,
        config: Config,
        genesis: NetworkGenesis,
        keys: NodeKeys,
        index: Index,
        network: Network,
        state: State,
        folder: SnapshotFolder,
        clock: Clock | None = None,
    ) -> None:
        """`state` is that of the newest usable snapshot in `folder`, or of the genesis."""
        self.config = config
        self.clock = clock or Clock()
        self.name = config.node.name
        self.role = config.node.role
        self.genesis = genesis
        self.network = genesis.network_id()
        self.index = index
        self.feed = Feed()
        self.p2p = network
        self.keys = keys
        self.signer = keys.signer
        signing = keys.signing()
        self.members = Members(genesis, signing.public if self.role == "validator" else b"")
        self._check_keys()
        self.participation = state.participation
        self.mempool = Mempool()
        self.exchange = state.exchange
        self.rollups = Rollups(genesis, index, network)
        key = signing if self.role == "validator" else None
        self.unsealing = Unsealing(signing.public, keys.sealing, network)
        at_hand = self.mempool.__contains__
        timing = config.timing.timing()
        self.replica = consensus.Replica(agreement(genesis), key, at_hand, timing, self._opens_seed)
        self.ledger = Ledger(
            state,
            index,
            self.mempool,
            self.feed,
            genesis.domain(),
            unsealing=self.unsealing,
            on_rollup=self.rollups.cut,
            on_record=lambda record: self.chat_node.follow(record),
        )
        self.sync = Sync(
            network, self.replica, self.mempool, index, self.members, self.unsealing, self.network
        )
        self.intake = Intake(
            genesis.domain(),
            self.exchange,
            self.mempool,
            network,
            signing,
            members=self.members,
            keeps=self.role == "validator",
            unsealing=self.unsealing,
            epoch_ends_ms=lambda: self.replica.epoch_ends_ms,
            height=lambda: max(self.ledger.height, self._stored),
            closed=self.closed,
        )
        self.chat_node = ChatNode(genesis, index, self.exchange, network, self.feed, self.members)
        self.snapshots = Snapshots(folder, index, network, self.replica, self.network, key)
        self.ledger.before = self.snapshots.before
        self.pruning = Pruning(index, config.storage.keep, self.snapshots.restartable_at)
        self._mirror = mirror_of(config.storage.ipfs, index, folder, self.network)
        self.files = Files(index, self.network, self.exchange, config, self.pruning.request)
        self.downloads = Downloads(index.blocks, network)
        others = self.snapshots, self.rollups, self.chat_node
        self._frames = Frames(network, self.intake, self.unsealing, *others)
        self._waker = Waker(network, self.members, self.post)
        self.services: dict[type[Service], Service] = {}
        for kind in service_types():
            self.services[kind] = kind(self)

    def service(self, kind: type[S]) -> S:
        """This node's instance of a feature's service."""
        return cast(S, self.services[kind])

    def post(self, event: consensus.Event) -> None:
        """Hand an event to consensus; only while the node runs."""
        assert self.driver is not None
        self.driver.post(event)

    @property
    def chat(self) -> ChatService:
        """The rooms of this node."""
        return self.chat_node.service

    def _opens_seed(self, block: consensus.Block) -> bool:
        # An epoch's first block may come before the news of it.
        self.unsealing.groups.install(*self.replica.sets)
        return self.unsealing.opens_seed(block, self.network)

    def _check_keys(self) -> None:
        """A validator's key is in the genesis, unless it may join later. Errors: `KeysMismatch`."""
        if self.role == "gateway" or self.genesis.exchange.staking is not None:
            return
        if self.members.place is not None and self.members.name(self.members.place) == self.name:
            return
        raise KeysMismatch(
            f"the genesis has no validator {self.name} with this keystore's consensus key; "
            'correct name or keystore under [node] in node.toml, or set role = "gateway"'
        )

    # Running

    async def run(
        self, journal: Journal | None, task_status: Any = trio.TASK_STATUS_IGNORED
    ) -> None:
        """Recover, then work until cancelled. `started` comes once the recovery is done.

        The agreement comes back first and votes while storage is executed again.
        """
        self._journal = journal
        entries = await trio.to_thread.run_sync(self._read_journal, journal)
        starts = [codec.encode(start) for start in self.snapshots.starts]
        blocks = await trio.to_thread.run_sync(
            recover_replica, self.replica, self.index, entries, starts
        )
        self._stored = self.replica.height
        log.info("agreement_recovered", blocks=blocks, height=self._stored)
        driver = Driver(
            self.replica,
            journal,
            self.p2p,
            fetch_envelopes=self._fetch_envelopes,
            fetch_chain=self._fetch_chain,
            checkpoint=self._on_checkpoint,
            epoch_started=self._on_epoch,
            clock=self.clock,
        )
        self.driver = self.sync.driver = self.intake.driver = self.ledger.driver = driver
        self.ledger.fetch = self.sync.fetch_batch
        self.sync.arrived = self.intake.on_fetched
        self.unsealing.elsewhere = self.sync
        voice = (
            consensus.Voice.WATCHING
            if journal is not None and journal.watch
            else consensus.Voice.ASKING
        )
        effects = self.replica.resume(entries, driver.now_ms(), voice)
        self._install_members()
        held = driver.resume_envelopes(entries.get(ENVELOPE_KIND, {}))
        waiting, executed = await trio.to_thread.run_sync(
            split_executed, self.index, self.network, held
        )
        driver.envelopes_finished(executed)
        await self.intake.on_fetched(waiting)
        async with trio.open_nursery() as nursery:
            self._nursery = nursery
            self._start_agreement(nursery, driver, effects)
            former = await self._recall_keys()
            blocks = await trio.to_thread.run_sync(self.ledger.replay)
            log.info("replayed", blocks=blocks, height=self.ledger.height)
            await self.rollups.resume(journal, [keys.anchor for keys in (self.keys, *former)])
            if self.replica.newest_checkpoint is not None:
                self.rollups.checkpoint(self.replica.newest_checkpoint)
            if self.ledger.next_set is not None:
                driver.post(consensus.SetComputed(self.ledger.next_set))
            await self._start_execution(nursery, driver)
            task_status.started()

    async def _recall_keys(self) -> list[NodeKeys]:
        """The keys that this node had in the last sets, before they were replaced: it helps to
        open what was sealed to them, and signs rollup blocks with them."""
        if self.rotation is None:
            return []
        found = await trio.to_thread.run_sync(self.rotation.retired_keys, self.replica.sets)
        for keys in found:
            self.unsealing.recall(keys.signing().public, keys.sealing)
            await self.intake.look_again()
        return found

    def _start_agreement(
        self, nursery: trio.Nursery, driver: Driver, effects: list[consensus.Effect]
    ) -> None:
        """What voting needs. None of it looks at the exchange."""
        self.sync.serve()
        self.snapshots.serve()
        self.rollups.serve()
        journal_check = JournalCheck(self.p2p, self.replica, self.members, self.rollups, self.keys)
        journal_check.serve()
        nursery.start_soon(driver.run, effects)
        nursery.start_soon(journal_check.run, driver)
        nursery.start_soon(self.sync.run)
        nursery.start_soon(self.sync.ask_strangers)
        nursery.start_soon(self.intake.push)
        nursery.start_soon(self._frames.run, driver)
        nursery.start_soon(self._watch_links)
        idle_ms = self.config.timing.idle_interval_ms
        self._pulse = Pulse(lambda: self.replica.height, idle_ms)
        nursery.start_soon(self._pulse.run)

    async def _start_execution(self, nursery: trio.Nursery, driver: Driver) -> None:
        """What needs the exchange as storage left it."""
        if self.config.evm.endpoints:  # `outcry.testing` can do without a chain
            self.anchor, self.observer, self.gas_account = await open_bridge(
                self, self.keys, nursery
            )
        for service in self.services.values():
            await service.prepare()
        self._recovered = True
        await self.chat_node.open()
        nursery.start_soon(self.ledger.run, driver.commits)
        nursery.start_soon(self.chat_node.run)
        nursery.start_soon(self.snapshots.run)
        nursery.start_soon(self.pruning.run)
        nursery.start_soon(self._waker.run)
        self.want_blocks()  # new links let it compare its clock
        for part in (self._mirror, self.observer, self.anchor, self.gas_account):
            if part is not None:
                nursery.start_soon(part.run)
        for service in self.services.values():
            nursery.start_soon(service.run)
        nursery.start_soon(self.rollups.run)
        if self.role == "validator":
            self.p2p.subscribe(TOPIC_ENVELOPES, self.intake.on_gossip)
            nursery.start_soon(self.rollups.collect)

    def _read_journal(self, journal: Journal | None) -> dict[str, dict[bytes, bytes]]:
        if journal is None:
            return {}
        kinds = (*consensus.RESUME_KINDS, ENVELOPE_KIND)
        return {kind: journal.read(kind) for kind in kinds}

    async def _watch_links(self) -> None:
        """Repeat to a validator what it may have missed while its link was down."""
        async for link in self.p2p.links:
            if self.driver is not None:
                self.driver.post(consensus.LinkUp(link.validator))
            self.chat_node.catch_up()
            if self.members.is_member:
                self.intake.repeat(link.validator)

    # What consensus and ledger ask for

    def _on_epoch(self, started: consensus.EpochStarted) -> None:
        """An epoch has begun: from now on its validators are who this node talks with."""
        was_member = self.members.is_member
        self._install_members()
        if was_member and not self.members.is_member:
            self.intake.repeat_to_all()
        if self._nursery is not None:
            self._nursery.start_soon(self.intake.look_again)
        log.info(
            "epoch_started",
            epoch=started.epoch,
            height=started.height,
            validators=self.members.names,
            member=self.members.is_member,
        )

    def _install_members(self) -> None:
        found = self.replica.committee.set
        if found is None:
            return
        self.members.install(found)
        self.unsealing.groups.install(*self.replica.sets)
        if self.members.place is not None and self.driver is not None:
            group = self.unsealing.groups.of(found.epoch)
            seed = deal_seed(self.network, group, self.members.place)
            self.driver.post(consensus.SeedDealt(found.epoch, seed))
        if self.rotation is not None:
            self.rotation.epoch_began(found, self.replica.height)
        try:
            self.p2p.set_validators(self.members.peers())
        except ValueError as error:  # registrations were checked: whatever it is, others go on
            log.error("set_not_installed", reason=str(error))
        for address in self.members.addresses():
            try:
                self.p2p.learn(address)
            except RemoteFault as fault:
                log.warning("address_refused", code=fault.code, reason=fault.sentence)

    def _fetch_envelopes(self, effect: consensus.FetchEnvelopes) -> None:
        if self._nursery is not None:
            self._nursery.start_soon(self.sync.fetch_envelopes, effect)

    def _fetch_chain(self, effect: consensus.FetchChain) -> None:
        self.sync.want_chain(effect)

    def _on_checkpoint(self, effect: consensus.CheckpointReached) -> None:
        self.rollups.checkpoint(effect.certificate)

    # What the API asks for

    def checkpoint(self, height: int) -> consensus.CheckpointCertificate | None:
        """See `node.api.node_interface`."""
        return self.replica.checkpoint(height)

    def time_ms(self) -> int:
        """Block time, which goes on while the network rests."""
        return block_time_now(self.ledger.time_ms, self.ledger.due_ms, self.clock.now_ms())

    def want_blocks(self) -> None:
        """See `node.api.node_interface`."""
        if self.ledger.due_ms:  # else they come anyway
            self._waker.want_blocks()

    def closed(self) -> RemoteFault | None:
        """Why no orders are taken; None while the vault lives and execution keeps up."""
        if self.anchor is not None and self.anchor.is_stopped:
            return VaultStopped()
        if self.is_behind:
            return NotReady("this node is catching up; wait, or use another one")
        if self.signer is not None and not self.signer.is_there:
            return NotReady("this node's signer is away, so it gives no receipts; use another one")
        return None

    @property
    def is_behind(self) -> bool:
        """Whether execution is catching up.

        Peers may hide what is new. The chain shows up to which height there is more.
        """
        behind = max(self.replica.height, self.settled.committed) - self.ledger.height
        return not self._recovered or behind > CATCHING_UP_HEIGHTS

    @property
    def stalled_s(self) -> int:
        """See `node.api.node_interface`."""
        return 0 if self._pulse is None else self._pulse.stalled_s

    async def submit(self, wires: list[bytes]) -> list[Receipt | RemoteFault]:
        """Take envelopes from a client; a signed receipt or a fault for each, in order."""
        return await self.intake.submit(wires)

    async def say(self, wires: list[bytes]) -> list[bytes | RemoteFault]:
        """Take chat messages from a client; the CID or the fault of each, in order."""
        return await self.chat_node.say(wires)

    async def envelope(self, name: bytes) -> EnvelopeStatus | None:
        """How far an envelope has come, None for one that this node has not seen."""
        status = await envelope_status(self.index, self.mempool, self.settled, name)
        if status is not None:
            self._waker.envelope_found(name)
        elif self.ledger.due_ms is not None:  # else the network never rests
            self._waker.envelope_missing(name)
        return status

    @property
    def settled(self) -> Settled:
        """What of the history the chain has."""
        if self.anchor is None:
            return Settled()
        return Settled(self.anchor.committed_height, self.anchor.final_height)

    async def withdrawals(self, address: bytes, page: Page | None) -> Claims:
        """A page of an account's withdrawals, or an overview. Errors: `ChainFault`."""
        tokens = self.genesis.exchange.tokens
        return await claims_of(self.index, self.anchor, tokens, address, page)

    async def metrics(self) -> list[Metric]:
        """Every number that a part of this node keeps, for Prometheus."""
        parts: dict[str, Any] = {
            "consensus": self.replica,
            "ledger": self.ledger,
            "unsealing": self.unsealing,
            "mempool": self.mempool,
            "intake": self.intake,
            "sync": self.sync,
            "chat": self.chat_node,
            "feed": self.feed,
            "pruning": self.pruning,
            "mirror": self._mirror,
            "files": self.files,
            "downloads": self.downloads,
            "p2p": self.p2p,
            "exchange": self.exchange,
            "driver": self.driver,
            "observer": self.observer,
            "rollups": self.rollups,
            "anchor": self.anchor,
            "gas": self.gas_account,
            "signer": self.signer,
        }
        folder = self.config.path(self.config.node.data)
        found = [*vitals.of_node(self, parts, self.p2p.peers())]
        for service in self.services.values():
            found += service.metrics()
        return found + await trio.to_thread.run_sync(
            vitals.of_disk, self.index, self._journal, folder
        )

    @property
    def is_signing(self) -> bool:
        """Whether this node votes and reports at present."""
        has_key = self.signer is None or not self.signer.trouble
        recovered = has_key and self.members.is_member and self.driver is not None
        return recovered and not self.replica.statistics().silent

    def status(self) -> Status:
        status = status_of(self, self.p2p.peers())
        for service in self.services.values():
            status = service.extend_status(status)
        return status
