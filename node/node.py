"""A node: constructs the components that execute and serve, and wires them to the agreement.

    async with open_node(config, keys) as node:     # see `node.opening`
        await node.run()

A validator votes; a gateway follows, serves and hands on. The agreement may run in another process,
so it is known here only by `node.agreement.interface`.
"""

import math
from collections.abc import Awaitable, Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any, cast

import structlog
import trio

from outcry import consensus
from outcry.answers.node import Status
from outcry.answers.orders import EnvelopeStatus
from outcry.answers.settlement import Claims, VaultWindowView
from outcry.chat import ChatService
from outcry.exchange.types.network import NetworkGenesis
from outcry.exchange.types.receipt import Receipt
from outcry.node.agreement.agreement import SIGNER_AWAY
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.interface import Transport
from outcry.node.agreement.members import Members
from outcry.node.agreement.view import JournalAccess, ReplicaView
from outcry.node.chat.service import ChatNode
from outcry.node.config import Config
from outcry.node.execution.feed import Feed
from outcry.node.execution.ledger import Ledger
from outcry.node.execution.state import State
from outcry.node.faults import KeysMismatch, NotReady, VaultStopped
from outcry.node.files.deny_list import DenyList
from outcry.node.files.downloads import Downloads
from outcry.node.files.mirror import mirror_of
from outcry.node.files.pruning import Pruning
from outcry.node.files.uploads import Files
from outcry.node.genesis.document import agreement
from outcry.node.history.service import IndexerService
from outcry.node.keys import NodeKeys
from outcry.node.listener import Listener
from outcry.node.orders.mempool.status import recorded_status
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.rest import Waker, block_time_now
from outcry.node.service import S, Service, service_types
from outcry.node.settlement.anchored import tell_anchored_height
from outcry.node.settlement.bridge import open_bridge
from outcry.node.settlement.charging import charge_after_drop
from outcry.node.settlement.claims import Page, claims_of
from outcry.node.settlement.collector import SignatureCollector
from outcry.node.settlement.gas_account import GasAccount
from outcry.node.settlement.observer import Observer
from outcry.node.settlement.rollups import Rollups
from outcry.node.settlement.tables import BalanceTables
from outcry.node.supervision import Supervisor
from outcry.node.sync.progress import report_catching_up
from outcry.node.sync.push.registrations import Registrations
from outcry.node.sync.repair import Repair
from outcry.node.sync.snapshots.local import LocalSnapshots, local_folder
from outcry.node.sync.snapshots.service import Snapshots
from outcry.node.telemetry import vitals
from outcry.node.telemetry.metrics import Metric
from outcry.node.telemetry.pulse import Pulse
from outcry.node.telemetry.status import Settled, status_of
from outcry.node.validators.reports import ReportSender
from outcry.node.validators.rotation import Rotation
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.storage import Index, SnapshotFolder
from outcry.storage.faults import HISTORY_FAILURES

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.node.alarms.service import WatchdogService
    from outcry.node.settlement.anchor import Anchor
    from outcry.node.settlement.health import SettlementHealth

log = structlog.get_logger(__name__)

CATCHING_UP_HEIGHTS = 50  # a node this far behind what it agreed on takes no orders


class Node:
    """A validator or gateway with all its components; `node.opening` makes it.

    What the API and the features' services read is public here.
    """

    anchor: "Anchor | None" = None
    observer: Observer | None = None
    gas_account: GasAccount | None = None
    settlement: "SettlementHealth | None" = None
    watchdog: "WatchdogService | None" = None
    rotation: Rotation | None = None
    _pulse: Pulse | None = None
    _recovered = False

    def __init__(
        self,
        config: Config,
        genesis: NetworkGenesis,
        keys: NodeKeys,
        index: Index,
        transport: Transport,
        state: State,
        folder: SnapshotFolder,
        deny_list: DenyList,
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
        self.supervisor = Supervisor()
        self.p2p = network = transport.network
        self.keys = keys
        signing = keys.signing()
        self.members = Members(genesis, signing.public if self.role == "validator" else b"")
        self._check_keys()
        self.participation = state.participation
        self.exchange = state.exchange
        self.replica = ReplicaView(agreement(genesis).committee)
        self.groups = Groups()
        """The validators for which envelopes may be sealed, as far as agreement has come."""
        self._transport = transport
        self.agreement, batches = transport.connect(Listener(self), self.exchange)
        self.rollups = Rollups(genesis, index, network)
        self.rollups.may_sign = lambda: self.replica.progress.is_answered
        self.rollups.is_silent = lambda: self.replica.progress.is_silent
        self._collector = SignatureCollector(self.rollups, network)
        self.ledger = Ledger(
            state,
            index,
            batches,
            self.feed,
            genesis.domain(),
            on_rollup=self.rollups.cut,
            on_record=lambda record: self.chat_node.follow(record),
            supervisor=self.supervisor,
        )
        self.ledger.driver = self.agreement
        self.ledger.silent_from = self.agreement.silent_from
        self.ledger.after = transport.state_changed
        self.chat_node = ChatNode(
            genesis, index, self.exchange, network, self.feed, self.members, self.supervisor
        )
        self.snapshots = Snapshots(
            folder, index, network, self.replica, genesis, self.agreement.sign_snapshot
        )
        self.local_snapshots = LocalSnapshots(local_folder(folder), self.ledger.work)
        self._registrations = Registrations(self.exchange, self.agreement, keys.peer_id())
        self.ledger.before = self._before_block
        self.pruning = Pruning(index, config.storage.keep, self.snapshots.restartable_at)
        self._indexing = IndexerService(index, self.network)
        self._repair = Repair(index, network, folder, genesis)
        self._mirror = mirror_of(config.storage.ipfs, index, folder, self.network)
        self.deny_list = deny_list
        self.files = Files(
            index, self.network, self.exchange, config, deny_list, self.pruning.request
        )
        self.downloads = Downloads(index.blocks, network, deny_list)
        self._waker = Waker(network, self.members, self.post)
        self.reports = ReportSender(self)
        self.services: dict[type[Service], Service] = {}
        for kind in service_types():
            self.services[kind] = kind(self)
        self.ledger.at_checkpoint = [service.at_checkpoint for service in self.services.values()]
        self.recent_blocks = self.ledger.recent

    def service(self, kind: type[S]) -> S:
        """This node's instance of a feature's service."""
        return cast(S, self.services[kind])

    def post(self, event: consensus.Event) -> None:
        """Hand an event to consensus; only while the node runs."""
        self.agreement.post(event)

    @property
    def chat(self) -> ChatService:
        """The rooms of this node."""
        return self.chat_node.service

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
        self, *beside: Callable[[], Awaitable[None]], task_status: Any = trio.TASK_STATUS_IGNORED
    ) -> None:
        """Recover, then work until cancelled. `started` comes once the recovery is done.

        The agreement comes back first and votes while storage is executed again. A node that is
        cancelled saves its state, so that its next start executes no block again. The tasks
        `beside` begin after the recovery, and end the node if they fail.
        """
        try:
            await self._run(beside, task_status)
        finally:
            if self._recovered and trio.current_effective_deadline() == -math.inf:
                with trio.CancelScope(shield=True):
                    if (state := await self.ledger.final_state()) is not None:
                        await self.local_snapshots.take_at_stop(state)

    async def _run(self, beside: Sequence[Callable[[], Awaitable[None]]], task_status: Any) -> None:
        await self.agreement.recover([codec.encode(start) for start in self.snapshots.starts])
        async with trio.open_nursery() as nursery:
            self._start_agreement(nursery)
            former = await self._recall_keys()
            blocks = await trio.to_thread.run_sync(self.ledger.replay)
            log.info("replayed", blocks=blocks, height=self.ledger.height)
            self._transport.state_changed(())
            journal = JournalAccess(self.agreement) if self.role == "validator" else None
            await self.rollups.resume(journal, [keys.anchor for keys in (self.keys, *former)])
            if self.replica.newest_checkpoint is not None:
                self.rollups.checkpoint(self.replica.newest_checkpoint)
            if self.ledger.next_set is not None:
                self.post(consensus.SetComputed(self.ledger.next_set))
            await self._start_execution(nursery)
            for task in beside:
                nursery.start_soon(task)
            task_status.started()

    def _before_block(self, commit: consensus.Finalized, state: Callable[[], State]) -> None:
        self._registrations.before_block(commit.block.epoch)
        if self.rotation is not None:
            self._follow_registry(self.rotation)
        self._take_snapshots(commit, state)

    def _follow_registry(self, rotation: Rotation) -> None:
        staking, known = self.exchange.staking, self.participation
        if staking is not None and known is not None and known.election is not None:
            sets = known.in_force, known.election.set
            rotation.follow_registry(staking.registry.holder_of, sets)

    def _take_snapshots(self, commit: consensus.Finalized, state: Callable[[], State]) -> None:
        """Begin a snapshot before a block, if one is due; the signed one comes first."""
        self.snapshots.before(commit, state)
        if not self.snapshots.is_busy:
            self.local_snapshots.take_if_due(state)

    async def _recall_keys(self) -> list[NodeKeys]:
        """The keys that this node had in the last sets, before they were replaced: it helps to
        open what was sealed to them, and signs rollup blocks with them."""
        if self.rotation is None:
            return []
        found = await trio.to_thread.run_sync(self.rotation.retired_keys, self.replica.sets)
        for keys in found:
            await self.agreement.recall_key(keys.signing().public, keys.sealing)
        return found

    def _start_agreement(self, nursery: trio.Nursery) -> None:
        """What voting needs. None of it looks at the exchange."""
        self.snapshots.serve()
        self._collector.serve()
        nursery.start_soon(self.agreement.run)
        idle_ms = self.config.timing.idle_interval_ms
        self._pulse = Pulse(lambda: self.replica.height, idle_ms)
        nursery.start_soon(self._pulse.run)

    async def _start_execution(self, nursery: trio.Nursery) -> None:
        """What needs the exchange as storage left it."""
        if self.config.evm.endpoints:  # `outcry.testing` can do without a chain
            self.anchor, self.observer, self.gas_account, self.settlement = await open_bridge(
                self, self.keys, nursery
            )
        for service in self.services.values():
            with self.supervisor.containing(type(service).__name__):
                await service.prepare()
        self._recovered = True
        await self.chat_node.open()
        nursery.start_soon(self.ledger.run)
        nursery.start_soon(self.chat_node.run)
        nursery.start_soon(self._waker.run)
        self.want_blocks()  # new links let it compare its clock
        for name, task in self._supervised_tasks().items():
            nursery.start_soon(self.supervisor.keep, name, task)
        nursery.start_soon(self.rollups.run)
        if self.anchor is not None:
            nursery.start_soon(tell_anchored_height, self.anchor, self.agreement, self.replica)
        if self.role == "validator":
            self.agreement.take_gossip()

    def _supervised_tasks(self) -> dict[str, Callable[[], Awaitable[object]]]:
        """The background work that blocks do not depend on, by the name of its part."""
        parts = (
            *(self.snapshots, self.local_snapshots, self._indexing, self.pruning, self._repair),
            *(self.deny_list, self._mirror),
            *(self.observer, self.anchor, self.gas_account, self.settlement),
            self.anchor and BalanceTables(self, self.anchor.chain),
            self._collector if self.role == "validator" else None,
            *self.services.values(),
        )
        tasks: dict[str, Callable[[], Awaitable[object]]] = {
            type(part).__name__: part.run for part in parts if part is not None
        }
        tasks["snapshot_signatures"] = self.snapshots.collect_signatures
        tasks["catching_up"] = partial(report_catching_up, self.ledger, self.clock.now_ms())
        if self.anchor is not None:
            tasks["charging"] = partial(charge_after_drop, self, self.anchor)
        return tasks

    # What the API asks for

    def checkpoint(self, height: int) -> consensus.CheckpointCertificate | None:
        """See `node.api.node_interface`."""
        return self.replica.checkpoint(height)

    def time_ms(self) -> int:
        """See `node.api.node_interface`."""
        return block_time_now(self.ledger.time_ms, self.ledger.due_ms, self.clock.now_ms())

    def want_blocks(self) -> None:
        """See `node.api.node_interface`."""
        if self.ledger.due_ms:  # else they come anyway
            self._waker.want_blocks()

    def want_checkpoint(self) -> None:
        """See `node.api.node_interface`."""
        self.want_blocks()
        self.clock.want_checkpoint()

    @contextmanager
    def at_checkpoints(self, hear: Callable[[], None]) -> Iterator[None]:
        """See `node.api.node_interface`."""
        self.ledger.at_checkpoint.append(listener := lambda _: hear())
        try:
            yield
        finally:
            self.ledger.at_checkpoint.remove(listener)

    def closed(self) -> RemoteFault | None:
        """Why no orders are taken; None while the vault lives and execution keeps up."""
        if self.anchor is not None and self.anchor.is_stopped:
            return VaultStopped()
        if self.is_behind:
            return NotReady("this node is catching up; wait, or use another one")
        if self.replica.progress.is_signer_away:
            return NotReady(SIGNER_AWAY)
        return None

    @property
    def is_behind(self) -> bool:
        """Whether execution is catching up.

        Peers may hide what is new. The chain shows up to which height there is more.
        """
        behind = max(self.replica.height, self.anchored.committed) - self.ledger.height
        return not self._recovered or behind > CATCHING_UP_HEIGHTS

    @property
    def stalled_s(self) -> int:
        """See `node.api.node_interface`."""
        return 0 if self._pulse is None else self._pulse.stalled_s

    @property
    def settlement_trouble(self) -> str:
        """See `node.api.node_interface`."""
        return "" if self.settlement is None else self.settlement.trouble

    async def submit(self, wires: list[bytes]) -> list[Receipt | RemoteFault]:
        """Take envelopes from a client; a signed receipt or a fault for each, in order."""
        closed = self.closed()
        if closed is not None:
            self.agreement.count_refused(closed.code, len(wires))
            return [closed] * len(wires)
        return await self.agreement.submit(wires, await self._transport.checks(wires))

    async def say(self, wires: list[bytes]) -> list[bytes | RemoteFault]:
        """Take chat messages from a client; the CID or the fault of each, in order."""
        return await self.chat_node.say(wires)

    async def envelope(self, name: bytes) -> EnvelopeStatus | None:
        """How far an envelope has come, None for one that this node has not seen."""
        try:
            recorded = await recorded_status(self.index, self.settled, name)
            status = recorded or await self.agreement.held(name)
        except HISTORY_FAILURES:
            if (status := await self.agreement.held(name)) is None:
                raise
        if status is not None:
            self._waker.envelope_found(name)
        else:
            self._waker.envelope_missing(name)
        return status

    @property
    def settled(self) -> Settled:
        """The heights up to which an emergency exit would include everything."""
        return Settled(*map(self.exchange.included_height, self.anchored))

    @property
    def anchored(self) -> Settled:
        """The heights at which the vault's rollup blocks were cut, light ones included."""
        if self.anchor is None:
            return Settled()
        return Settled(self.anchor.committed_height, self.anchor.final_height)

    async def withdrawals(self, address: bytes, page: Page | None) -> Claims:
        """A page of an account's withdrawals, or an overview. Errors: `ChainFault`."""
        schedule = None if self.anchor is None else self.anchor.schedule
        return await claims_of(self.index, schedule, self.exchange, address, page)

    async def vault_window(self, token: int) -> VaultWindowView | None:
        """When the vault would pay a token; None if it has no window."""
        return None if self.anchor is None else await self.anchor.schedule.window(token)

    async def metrics(self) -> list[Metric]:
        """Every number that a part of this node keeps, for Prometheus."""
        parts: dict[str, Any] = {
            "ledger": self.ledger,
            "chat": self.chat_node,
            "feed": self.feed,
            "supervisor": self.supervisor,
            "indexer": self._indexing,
            "pruning": self.pruning,
            "repair": self._repair,
            "mirror": self._mirror,
            "files": self.files,
            "downloads": self.downloads,
            "exchange": self.exchange,
            "observer": self.observer,
            "rollups": self.rollups,
            "anchor": self.anchor,
            "watchdog": self.watchdog,
            "gas": self.gas_account,
            "settlement": self.settlement,
        }
        folder = self.config.path(self.config.node.data)
        found = [*vitals.of_node(self, parts, await self.agreement.status())]
        found += vitals.of_parts(await self.agreement.statistics())
        for service in self.services.values():
            found += service.metrics()
        return found + await trio.to_thread.run_sync(vitals.of_disk, self.index, folder)

    async def status(self) -> Status:
        status = status_of(self, await self.agreement.status())
        for service in self.services.values():
            status = service.extend_status(status)
        return status
