"""The half of a node that agrees: replica, journal and peers, and the envelopes that votes need.

    await agreement.recover(starts)
    await agreement.run()

It only reads the index, and knows the other half only by `node.agreement.interface`. Nothing is
signed before the journal is taken.
"""

from collections import deque
from collections.abc import Sequence
from contextlib import suppress
from functools import partial
from hashlib import sha256
from typing import Any

import structlog
import trio

from outcry import consensus
from outcry.answers.orders import EnvelopeStatus
from outcry.exchange.types.receipt import Receipt
from outcry.node.agreement.asking import JournalCheck
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.dispatch import Frames
from outcry.node.agreement.driver import Driver
from outcry.node.agreement.flush import ENVELOPE_KIND
from outcry.node.agreement.interface import AgreementStatus, Epoch, ExecutionInterface, Progress
from outcry.node.agreement.members import Members
from outcry.node.agreement.recovery import recover_replica, split_executed
from outcry.node.agreement.resources import Resources
from outcry.node.faults import NotReady
from outcry.node.genesis.document import agreement
from outcry.node.orders.admission.intake import Intake
from outcry.node.orders.admission_state import AdmissionState, Checks
from outcry.node.orders.mempool.batches import Batches
from outcry.node.orders.mempool.mempool import Mempool
from outcry.node.orders.mempool.status import held_status
from outcry.node.orders.unsealing.unsealing import Unsealing
from outcry.node.sync.push.receiver import BundleReceiver
from outcry.node.sync.push.sender import BundleSender
from outcry.node.sync.push.tree import Tree, TreeNode
from outcry.node.sync.requests import Sync
from outcry.node.sync.server import SyncServer
from outcry.node.sync.snapshots.signing import Signatures
from outcry.node.sync.wire import TOPIC_ENVELOPES, NodeKind
from outcry.node.validators.beacon import deal_seed
from outcry.primitives.faults import RemoteFault
from outcry.primitives.signer import SignerAway

log = structlog.get_logger(__name__)

SIGNER_AWAY = "this node's signer is away, so it gives no receipts; use another one"
UNSIGNED_SNAPSHOTS_MAX = 4  # that wait until this validator signs; older ones are forgotten


class Agreement:
    """A node's `AgreementInterface`; a gateway's has no journal, and only follows."""

    _nursery: trio.Nursery
    _stored = 0  # the height that storage holds at the start
    _takes_gossip = False

    def __init__(
        self,
        resources: Resources,
        execution: ExecutionInterface,
        state: AdmissionState,
        clock: Clock | None = None,
    ) -> None:
        config, genesis, keys, index, journal, p2p, workers = resources
        self._index = index
        self._p2p = p2p
        self._keys = keys
        self._network = genesis.network_id()
        self._execution = execution
        self._progress, self._told_height = Progress(), 0
        self._observation = self._observation_hash = b""
        self._first_effects: list[consensus.Effect] = []
        self._unsigned = deque[tuple[consensus.Committee, int, bytes]](
            maxlen=UNSIGNED_SNAPSHOTS_MAX
        )
        self.journal = journal
        signing = keys.signing()
        key = None if journal is None else signing
        self.members = Members(genesis, b"" if key is None else key.public)
        self.mempool = Mempool(self._ordered_by, lambda address: state.account(address)[0])
        self.unsealing = Unsealing(signing.public, keys.sealing, p2p)
        at_hand, timing = self.mempool.__contains__, config.timing.timing()
        self.replica = consensus.Replica(agreement(genesis), key, at_hand, timing, self._opens_seed)
        self.sync = Sync(p2p, self.replica, self.members, self.unsealing, self._network)
        if config.storage.sources:
            from outcry.node.sync.sources import Sources  # other nodes need no HTTP client here

            self.sync.sources = Sources(config, self._network)
        self._sync_server = SyncServer(
            p2p, self.replica, self.mempool, index, self.members, self.unsealing, self._network
        )
        self.intake = Intake(
            genesis.domain(),
            state,
            self.mempool,
            p2p,
            signing,
            members=self.members,
            keeps=journal is not None,
            unsealing=self.unsealing,
            epoch_ends_ms=lambda: self.replica.epoch_ends_ms,
            height=lambda: max(state.height, self._stored),
            closed=lambda: NotReady(SIGNER_AWAY) if self._is_signer_away else None,
            own_account=keys.evm_address() if keys.evm else b"",
        )
        self.intake.screening.workers = workers
        self.batches = Batches(self.mempool, self.unsealing, genesis.domain())
        self.driver = Driver(
            self.replica,
            journal,
            p2p,
            fetch_envelopes=self._fetch_envelopes,
            fetch_chain=self.sync.want_chain,
            checkpoint=lambda effect: execution.checkpoint_reached(effect.certificate),
            epoch_started=self._on_epoch,
            stepped=self._on_step,
            clock=clock,
        )
        self._sender = BundleSender(p2p, self._sync_server)
        self._receiver = BundleReceiver(
            p2p, self.replica, self.members, self.sync.pushed, self.driver.post
        )
        self._check = JournalCheck(p2p, self.replica, self.members, execution, keys)
        if not config.evm.endpoints:
            self.anchored(0)
        self._connect_parts()

    def _connect_parts(self) -> None:
        self.batches.on_executed = self._on_executed
        self.sync.driver = self.intake.driver = self.batches.driver = self.driver
        self.batches.commits = self.driver.commits
        self.batches.fetch = self.sync.fetch_batch
        self.sync.arrived = self.intake.on_fetched
        self.unsealing.elsewhere = self.sync

    # Running

    async def recover(self, starts: list[bytes]) -> None:
        entries = await trio.to_thread.run_sync(self._journal_entries)
        blocks = await trio.to_thread.run_sync(
            recover_replica, self.replica, self._index, entries, starts
        )
        self._stored = self.replica.height
        self._on_executed(self._stored)
        log.info("agreement_recovered", blocks=blocks, height=self._stored)
        is_watching = self.journal is not None and self.journal.watch
        voice = consensus.Voice.WATCHING if is_watching else consensus.Voice.ASKING
        self._first_effects = self.replica.resume(entries, self.driver.now_ms(), voice)
        self._install_members()
        self._tell_progress()
        if self.replica.newest_checkpoint is not None:
            self._execution.checkpoint_reached(self.replica.newest_checkpoint)
        held = self.driver.resume_envelopes(entries.get(ENVELOPE_KIND, {}))
        waiting, executed = await trio.to_thread.run_sync(
            split_executed, self._index, self._network, held
        )
        self.driver.envelopes_finished(executed)
        await self.intake.on_fetched(waiting)

    def _journal_entries(self) -> dict[str, dict[bytes, bytes]]:
        if self.journal is None:
            return {}
        kinds = (*consensus.RESUME_KINDS, ENVELOPE_KIND)
        return {kind: self.journal.read(kind) for kind in kinds}

    async def run(self) -> None:
        frames = Frames(self._p2p, self.intake, self.unsealing, self._execution)
        self._sync_server.serve()
        self._sender.serve()
        self._check.serve()
        async with trio.open_nursery() as nursery:
            self._nursery = nursery
            nursery.start_soon(self.driver.run, self._first_effects)
            nursery.start_soon(self._check.run, self.driver)
            nursery.start_soon(self.sync.run)
            nursery.start_soon(self.sync.ask_strangers)
            nursery.start_soon(self._receiver.run)
            if self.sync.sources is not None:
                nursery.start_soon(self.sync.sources.run)
                nursery.start_soon(self.sync.ask_sources)
            nursery.start_soon(self.intake.forwarder.run)
            nursery.start_soon(frames.run, self.driver)
            nursery.start_soon(self._watch_links)

    async def _watch_links(self) -> None:
        """Repeat to a validator what it may have missed while its link was down."""
        async for link in self._p2p.links:
            self.driver.post(consensus.LinkUp(link.validator))
            self._execution.link_up()
            if self.members.is_member:
                self.intake.forwarder.repeat(link.validator)

    # What replica and driver ask for

    def _ordered_by(self, envelope: bytes) -> int | None:
        return self.replica.ordered_by(envelope)

    def _opens_seed(self, block: consensus.Block) -> bool:
        # An epoch's first block may come before the news of it.
        self.unsealing.groups.install(*self.replica.sets)
        return self.unsealing.opens_seed(block, self._network)

    def _fetch_envelopes(self, effect: consensus.FetchEnvelopes) -> None:
        self._nursery.start_soon(self._fetch_missing, effect)

    async def _fetch_missing(self, effect: consensus.FetchEnvelopes) -> None:
        """Fetch the envelopes that a vote needs, except those that only wait to be verified."""
        await self.intake.pushes.wait_for_queued()
        if ids := tuple(name for name in effect.ids if name not in self.mempool):
            await self.sync.fetch_envelopes(consensus.FetchEnvelopes(ids, effect.reporters))

    def _on_epoch(self, started: consensus.EpochStarted) -> None:
        """An epoch has begun: from now on its validators are who this node talks with."""
        was_member = self.members.is_member
        self._install_members()
        if was_member and not self.members.is_member:
            self.intake.forwarder.repeat_to_all()
        if was_member != self.members.is_member:
            self._receiver.seat_changed()
        self._nursery.start_soon(self.intake.look_again)
        log.info(
            "epoch_started",
            epoch=started.epoch,
            height=started.height,
            validators=self.members.names,
            member=self.members.is_member,
        )

    def _install_members(self) -> None:
        replica, found = self.replica, self.replica.committee.set
        epoch = Epoch(replica.committee, replica.sets, replica.epoch_start, replica.height)
        self._execution.epoch_began(epoch)
        if found is None:
            return
        self.members.install(found)
        self.unsealing.groups.install(*replica.sets)
        if self.members.place is not None:
            group = self.unsealing.groups.of(found.epoch)
            seed = deal_seed(self._network, group, self.members.place)
            self.driver.post(consensus.SeedDealt(found.epoch, seed))
        try:
            self._p2p.set_validators(self.members.peers())
        except ValueError as error:  # registrations were checked: whatever it is, others go on
            log.error("set_not_installed", reason=str(error))
        for address in self.members.addresses():
            try:
                self._p2p.learn(address)
            except RemoteFault as fault:
                log.warning("address_refused", code=fault.code, reason=fault.sentence)

    def _on_executed(self, height: int) -> None:
        self.sync.pushed.executed(height)
        self._sender.executed(height)

    def _on_step(self) -> None:
        self._tell_progress()
        self._receiver.stepped()
        self._sign_snapshots()

    def _tell_progress(self) -> None:
        replica = self.replica
        if replica.height != self._told_height:
            self._told_height = replica.height
            self._execution.committed(replica.height)
        linked = self._observation_hash if replica.is_linked(self._observation) else b""
        progress = Progress(replica.is_answered, self._is_signer_away, linked, replica.is_silent)
        if progress != self._progress:
            self._progress = progress
            self._execution.progressed(progress)

    @property
    def _is_signer_away(self) -> bool:
        return self._keys.signer is not None and not self._keys.signer.is_there

    # What execution asks for

    def post(self, event: consensus.Event) -> None:
        if isinstance(event, consensus.Observed):
            self._observation = event.observation
            self._observation_hash = sha256(event.observation).digest()
        elif isinstance(event, consensus.BlocksWanted):
            self._receiver.want_blocks()
        self.driver.post(event)

    async def recall_key(self, consensus_key: bytes, sealing: bytes) -> None:
        self.unsealing.recall(consensus_key, sealing)
        await self.intake.look_again()

    def silent_from(self, epoch: int) -> None:
        self.replica.silent_from(epoch)
        self.batches.unknown_from = epoch

    def anchored(self, height: int) -> None:
        self._check.note_anchored(height)

    def registered(self, nodes: list[TreeNode]) -> None:
        if self.members.set is not None:
            tree = Tree(self.members.set.seed, self.members.peers(), nodes)
            self._sender.plan(tree)
            self._receiver.plan(tree)
            self._sync_server.on_follower = partial(self._on_follower, tree)

    def _on_follower(self, tree: Tree, peer: str) -> None:
        """A gateway that serves an attester, as a sentry does, has to pass its answers on."""
        if tree.is_attester(peer):
            self.take_gossip()

    def expect_seat(self, *, is_elected: bool) -> None:
        self._receiver.expect_seat(is_elected=is_elected)

    def take_gossip(self) -> None:
        if not self._takes_gossip:
            self._takes_gossip = True
            self._p2p.subscribe(TOPIC_ENVELOPES, self.intake.on_gossip)

    async def submit(self, wires: list[bytes], checks: Checks) -> list[Receipt | RemoteFault]:
        return await self.intake.submit(wires, checks)

    def count_refused(self, code: str, envelopes: int) -> None:
        self.intake.count_refused(code, envelopes)

    async def held(self, name: bytes) -> EnvelopeStatus | None:
        return held_status(self.mempool, name)

    def sign_snapshot(self, committee: consensus.Committee, epoch: int, root: bytes) -> None:
        if self.journal is not None:
            self._unsigned.append((committee, epoch, root))
            self._sign_snapshots()

    def _sign_snapshots(self) -> None:
        while self._unsigned and not self.replica.is_silent:
            self._send_signature(*self._unsigned.popleft())

    def _send_signature(self, committee: consensus.Committee, epoch: int, root: bytes) -> None:
        key = self._keys.signing()
        if (place := committee.place_of(key.public)) is None:
            return
        with suppress(SignerAway):  # other validators sign the same
            if wire := Signatures(self._network, lambda _: committee).sign(key, epoch, root):
                self._p2p.broadcast(NodeKind.SNAPSHOT_SIGNATURE, wire)
                self._execution.received(NodeKind.SNAPSHOT_SIGNATURE, wire, place)

    async def read_journal(self, kind: str) -> dict[bytes, bytes]:
        assert self.journal is not None
        return await trio.to_thread.run_sync(self.journal.read, kind)

    async def write_journal(self, entries: Sequence[tuple[str, bytes, bytes]]) -> None:
        assert self.journal is not None
        await trio.to_thread.run_sync(self.journal.write, entries)

    async def status(self) -> AgreementStatus:
        self._tell_progress()  # a signer comes and goes without an event
        replica, signer = self.replica, self._keys.signer
        trouble = "" if signer is None else signer.trouble
        return AgreementStatus(
            replica=replica.statistics(),
            peers=self._p2p.peers(),
            port=self._p2p.port,
            announced=self._p2p.announced,
            accused=replica.accused,
            checkpoint=replica.newest_checkpoint,
            epoch_ends_ms=replica.epoch_ends_ms,
            is_signing=not trouble and self.members.is_member and not replica.is_silent,
            is_asking=replica.is_asking,
            is_resting=replica.is_resting,
            signer_trouble=trouble,
            waiting=self.mempool.statistics().waiting,
            wait_ms=self.intake.statistics().wait_ms,
        )

    async def statistics(self) -> dict[str, object]:
        parts: dict[str, Any] = {
            "unsealing": self.unsealing,
            "mempool": self.mempool,
            "intake": self.intake,
            "sync": self.sync,
            "push_in": self._receiver,
            "push_out": self._sender,
            "p2p": self._p2p,
            "driver": self.driver,
            "signer": self._keys.signer,
        }
        found = {name: part.statistics() for name, part in parts.items() if part is not None}
        if self.journal is not None:
            found["journal"] = await trio.to_thread.run_sync(self.journal.statistics)
        return found
