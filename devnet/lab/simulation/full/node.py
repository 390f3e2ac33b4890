"""A whole validator without network and clock: journal, index, exchange, mempool and replica.

The parts that `node.node` connects are connected here in the same order, with the pure halves of
its driver and ledger (`node.agreement.flush`, `node.execution.executor`) and a disk that may
fail. Left out are the API, chat, and the EVM chain: deposits are a list that every validator
observes alike.

Execution follows agreement by one step: what a flush committed is recorded when the next step
begins, so that a crash between finds the journal ahead of the index, as in a real node.
"""

import random
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import lru_cache

import apsw

from outcry import consensus
from outcry.consensus.upgrades import Upgrades, first_record, first_unknown
from outcry.devnet.lab.simulation.disk import SYNC_MS, Disk, Fate
from outcry.devnet.lab.simulation.full.audit import imbalance
from outcry.devnet.lab.simulation.full.files import INDEX_PATH, OpenJournal, open_journal
from outcry.devnet.lab.simulation.full.process import FullProcess
from outcry.devnet.lab.simulation.full.record import FullRecord
from outcry.devnet.lab.simulation.full.serving import chain_above, executed_wire
from outcry.devnet.lab.simulation.node import DiskFault, History, Outgoing, ProcessEnded
from outcry.devnet.lab.simulation.snapshot_check import SnapshotCheck
from outcry.exchange import Entry, Exchange, Observation, Rollup, admit, envelope_id, judge
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.agreement.driver import EVENTS_PER_FLUSH_MAX
from outcry.node.agreement.flush import ENVELOPE_KIND, perform
from outcry.node.agreement.recovery import HEIGHTS_PER_READ, recover_replica
from outcry.node.execution.contents import gather, missing
from outcry.node.execution.executor import Execution
from outcry.node.execution.state import State
from outcry.node.faults import VersionUnknown
from outcry.node.orders.admission.forwarding import REPEATED_ITEMS_MAX
from outcry.node.settlement.observer import ENTRIES_PER_VIEW_ITEMS_MAX, HEARTBEAT_MS
from outcry.node.tables import feature_tables
from outcry.node.upgrade.versions import KNOWN
from outcry.node.validators.participation import Participation
from outcry.primitives import codec
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.faults import RemoteFault
from outcry.storage import DiskFull, Index
from outcry.storage.faults import StorageUnusable

FETCH_PAUSE_MS = 250  # execution asks again for missing envelopes after this
WANTED_ITEMS_MAX = 4_096  # ids asked for and not arrived; beyond, the oldest are forgotten
VERDICTS_ITEMS_MAX = 4_096  # verdicts remembered by all nodes together; the least used goes
_KINDS = (*consensus.RESUME_KINDS, ENVELOPE_KIND)

# Verdicts are pure functions of the bytes: what one node computed, the others need not.
_admit = lru_cache(VERDICTS_ITEMS_MAX)(admit)
_judge = lru_cache(VERDICTS_ITEMS_MAX)(judge)


@dataclass(frozen=True)
class FullGenesis:
    """The knowledge that all validators of a simulated network start with.

    `agreed` is what the replica starts from, `network` the whole document; `deposits` are those
    that the chain holds, in order, with their running hash.
    """

    agreed: consensus.Genesis
    network: NetworkGenesis
    deposits: Sequence[Entry]


class FullNode:
    """Full node `index`, a `SimulatedNode` and `FaultyDisk`. The disk outlives crashes.

    `image` are the files that it begins with (`empty_image`); without, the first start makes
    them. `journal` opens the vote journal, for tests with one that is broken. `known` are the rules
    of versions 2, 3 and so on that it announces, those of a successor included.
    """

    def __init__(
        self,
        index: int,
        genesis: FullGenesis,
        key: consensus.Signer,
        timing: consensus.Timing,
        rng: random.Random,
        *,
        image: Mapping[str, bytes] | None = None,
        journal: OpenJournal = open_journal,
        known: Sequence[bytes] = KNOWN,
    ) -> None:
        self.index = index
        self.known = tuple(known)
        self.replica: consensus.Replica | None = None
        self.disk = Disk(rng, image)
        self._genesis = genesis
        self._domain = genesis.network.domain()
        self._network = self._domain.network
        self._key = key
        self._timing = timing
        self._open_journal = journal
        self._process: FullProcess | None = None
        self._execution: Execution | None = None
        self._fault = DiskFault("none")
        self._record = FullRecord()
        self._snapshot = SnapshotCheck(self._genesis.network)
        self._audited: tuple[int, str] = (-1, "")

    # The process

    def start(self, now_ms: int) -> Outgoing:
        """As `SimulatedNode.start`. Errors: also what a real node would stop with."""
        self.disk.power_on()
        with self._ending():
            process = self._open()
            self._process = process
            held = process.mempool.__contains__
            replica = consensus.Replica(self._genesis.agreed, self._key, held, self._timing)
            entries = {kind: process.journal.read(kind) for kind in _KINDS}
            recover_replica(replica, process.index, entries)
            self._replay(process)
            self._look_ahead(replica)
            voice = consensus.Voice.WATCHING if process.journal.watch else consensus.Voice.SPEAKING
            effects = replica.resume(entries, now_ms, voice)
            self.replica = replica
            self._record.in_force(replica.committee.set)
            self._keep(process.pending.resume(entries[ENVELOPE_KIND]), judged=True)
            if self._execution is not None and self._execution.next_set is not None:
                self.post(consensus.SetComputed(self._execution.next_set))
            return self._flush(effects)

    def _open(self) -> FullProcess:
        """Index first, then the journal: who has blocks and no journal has signed before."""
        network = self._network
        index = Index.open(INDEX_PATH, network, tables=feature_tables(), medium=self.disk)
        try:
            signed = index.newest() is not None
            journal = self._open_journal(self.disk, self._key.public, network, signed)
            index.blocks.put(self._genesis.agreed.cid, self._genesis.network.block())
        except BaseException:
            with suppress(apsw.Error):
                index.close()
            raise
        return FullProcess(index, journal, self._exchange())

    def _exchange(self) -> Exchange:
        network = self._genesis.network
        return Exchange(network.exchange, network.network_id(), network.validators, network.vault)

    def _replay(self, process: FullProcess) -> None:
        """Execute what storage holds; the history begins anew from it."""
        self._record.begin()

        def on_block(block: consensus.Block) -> None:
            self._record.followed(block, self._execution)
            if block.checkpoint is not None:
                self._record.checkpoints[block.checkpoint.height] = block.checkpoint.root

        network, committee = self._genesis.network, self._genesis.agreed.committee
        # Epochs are short here, so the notice is one of them.
        upgrades = Upgrades(first_record(committee, 1, KNOWN))
        self._execution = Execution(
            State(process.exchange, Participation.of(network, committee), upgrades),
            self._domain,
            on_result=process.on_result,
        )
        count = self._execution.replay(process.index, on_block)
        self._snapshot.compare(self._execution, process.index)
        for first in range(1, count + 1, HEIGHTS_PER_READ):
            last = min(count, first + HEIGHTS_PER_READ - 1)
            batches: dict[int, list[bytes]] = {}
            for height, name in process.index.sequenced(first, last):
                batches.setdefault(height, []).append(name)
            for row in process.index.heights(first, last, HEIGHTS_PER_READ):
                self._record.executed(row.block, tuple(batches.get(row.height, ())), row.root)

    def _look_ahead(self, replica: consensus.Replica) -> None:
        """Sign nothing by rules that this program does not know."""
        if self._execution is not None:
            unknown = first_unknown(self._execution.upgrades.starts, KNOWN)
            if unknown is not None:
                replica.silent_from(unknown[1])

    def crash(self) -> None:
        """The power fails."""
        self.disk.cut()
        self._end()

    def stop(self) -> None:
        """The process is killed; the machine and what it was told to write live on."""
        self.disk.cut(Fate.KEPT)
        self._end()

    def _end(self) -> None:
        process, self._process = self._process, None
        self.replica = self._execution = None
        if process is not None:
            for opened in (process.journal, process.index):
                with suppress(apsw.Error):
                    opened.close()

    @contextmanager
    def _ending(self) -> Iterator[None]:
        """A disk that fails ends the process; everything else that goes wrong is a finding."""
        try:
            yield
        except VersionUnknown as fault:
            self.stop()
            raise ProcessEnded(f"{fault.code}: {fault}") from None
        except (StorageUnusable, DiskFull, apsw.Error) as fault:
            meant = self.disk.is_cut or self._fault.kind == "full" or self.disk.failed_syncs > 0
            if not meant:
                raise
            self.disk.cut(Fate.KEPT)
            self._end()
            raise ProcessEnded(f"the disk: {fault}") from None

    # Input

    def post(self, event: consensus.Event) -> None:
        if self._process is not None:
            self._process.inbox.append(event)

    def submit(self, wires: list[bytes]) -> None:
        """Envelopes from anybody. One that was asked for by id may be wrong: a batch holds it."""
        process = self._process
        if process is None or process.mempool.is_full:
            return
        fresh = []
        for wire in wires:
            name = envelope_id(wire, self._network)
            if name in process.wanted:
                del process.wanted[name]
                self._keep([wire], judged=True)
            elif name not in process.mempool:
                fresh.append(wire)
        process.push += self._keep(fresh, judged=False)

    def _keep(self, wires: list[bytes], *, judged: bool) -> list[bytes]:
        """Verify envelopes, hold them, and have them journaled and reported; those kept."""
        process = self._process
        if process is None:
            return []
        height = 0 if self._execution is None else self._execution.height
        arrived = []
        for wire in wires:
            try:
                verdict = _judge(wire, self._domain) if judged else _admit(wire, self._domain)
            except RemoteFault:
                continue
            if process.mempool.add(wire, verdict, height):
                arrived.append((verdict.id, wire))
        if arrived:
            process.pending.arrived(arrived)
            process.pending.hurry()
            self.post(consensus.EnvelopesSeen(tuple(name for name, _ in arrived)))
        return [wire for _, wire in arrived]

    # Steps

    def step(self, now_ms: int) -> Outgoing:
        """As `SimulatedNode.step`; nothing happens while the process is down."""
        process, replica = self._process, self.replica
        if process is None or replica is None:
            return Outgoing()
        with self._ending():
            effects: list[consensus.Effect] = self._execute(process, now_ms)
            self._observe(process, now_ms)
            for _ in range(min(len(process.inbox), EVENTS_PER_FLUSH_MAX)):
                effects += _handle(replica, process.inbox.popleft(), now_ms)
            effects += _handle(replica, consensus.Tick(), now_ms)
            return self._flush(effects)

    def wake_ms(self) -> int:
        process, replica = self._process, self.replica
        if process is None or replica is None:
            return 2**62
        if process.inbox or process.pending.is_urgent:
            return 0
        wake = replica.wake_ms()
        if process.commits:
            wake = (
                0
                if process.requested_ms is None
                else min(wake, process.requested_ms + FETCH_PAUSE_MS)
            )
        if process.exchange.inbox.next_index < len(self._genesis.deposits):
            reported = process.reported_ms
            wake = 0 if reported is None else min(wake, reported + HEARTBEAT_MS)
        return wake

    def _flush(self, effects: list[consensus.Effect]) -> Outgoing:
        """One group commit, then what may leave after it."""
        process = self._process
        if process is None:
            return Outgoing()
        for write in process.pending.take(effects):
            perform(process.journal, write)
            if self._fault.kind == "behind":
                self.disk.cut()
                raise apsw.IOError("the power fails behind the journal's write")
        leaving: list[consensus.Effect] = []
        for effect in effects:
            match effect:
                case consensus.Finalized():
                    process.commits.append(effect)
                case consensus.CheckpointReached(certificate):
                    self._record.checkpoints[certificate.height] = certificate.root
                case consensus.Persist():
                    pass
                case consensus.WatchEnded():
                    process.journal.end_watch()
                case consensus.EpochStarted(_, _, found):
                    self._record.in_force(found)
                    leaving.append(effect)
                case consensus.FetchEnvelopes(ids):
                    self._want(process, ids)
                    leaving.append(effect)
                case _:
                    leaving.append(effect)
        push, process.push = process.push, []
        return Outgoing(tuple(leaving), tuple(push), self.disk.take_spent_ms())

    def _want(self, process: FullProcess, ids: Sequence[bytes]) -> None:
        process.wanted.update(dict.fromkeys(ids))
        while len(process.wanted) > WANTED_ITEMS_MAX:
            del process.wanted[next(iter(process.wanted))]

    def _observe(self, process: FullProcess, now_ms: int) -> None:
        """Report deposits that are not credited yet: new ones at once, all again at times."""
        start = process.exchange.inbox.next_index
        fresh = self._genesis.deposits[start : start + ENTRIES_PER_VIEW_ITEMS_MAX]
        if not fresh:
            return
        due = process.reported_ms is None or now_ms >= process.reported_ms + HEARTBEAT_MS
        if not due and start + len(fresh) <= process.reported:
            return
        count, last = len(self._genesis.deposits), self._genesis.deposits[-1]
        # Nothing here is about rollup blocks: the vault has all of them.
        seen = count, bytes(32), count, last.accumulator, list(fresh)
        observation = Observation(*seen, AMOUNT_MAX)
        self.post(consensus.Observed(codec.encode(observation)))
        process.reported, process.reported_ms = start + len(fresh), now_ms

    # Execution

    def _execute(self, process: FullProcess, now_ms: int) -> list[consensus.Effect]:
        """Execute and record committed blocks in order; asks for envelopes that are missing."""
        while process.commits:
            commit = process.commits[0]
            wanted = missing(process.mempool, commit.batch)
            if wanted:
                return self._ask(process, [n for n in commit.batch if n in wanted], now_ms)
            process.commits.popleft()
            self._execute_one(process, commit)
            process.requested_ms = None
        return []

    def _ask(
        self, process: FullProcess, wanted: list[bytes], now_ms: int
    ) -> list[consensus.Effect]:
        if process.requested_ms is not None and now_ms < process.requested_ms + FETCH_PAUSE_MS:
            return []
        process.requested_ms = now_ms
        nodes = range(len(self._genesis.network.validators))
        return [consensus.FetchEnvelopes(tuple(wanted), tuple(i for i in nodes if i != self.index))]

    def _execute_one(self, process: FullProcess, commit: consensus.Finalized) -> None:
        if self._execution is None:
            return
        block = commit.block
        wires, verdicts = gather(process.mempool, commit.batch, {}, self._domain)
        self._snapshot.before(block, self._execution)
        done = self._execution.execute(commit, wires, verdicts)
        process.index.record_executed([done.record])
        self._record.executed(block.cid, done.batch, done.result.root)
        self._record.followed(block, self._execution)
        process.pending.finished(process.mempool.executed(commit.batch, block.height))
        self.post(done.event())
        if done.next_set is not None:
            self.post(consensus.SetComputed(done.next_set))
        if process.announced != block.epoch:
            process.announced = block.epoch
            self.post(
                consensus.Announced(block.epoch, self._execution.upgrades.announcement(self.known))
            )
            if self.replica is not None:
                self._look_ahead(self.replica)

    # The disk

    def disk_fault(self, fault: DiskFault) -> None:
        """As `FaultyDisk.disk_fault`, on the journal's and the index' real writes."""
        self._fault = fault
        self.disk.spare()
        match fault.kind:
            case "lost":
                self.disk.cut_in_sync(Fate.LOST)
            case "torn":
                self.disk.cut_in_sync(Fate.PREFIX, fault.amount)
            case "slow":
                self.disk.sync_ms = (SYNC_MS[0] + fault.amount, SYNC_MS[1] + fault.amount)
            case "full":
                self.disk.fill()
            case "behind" | "none":
                pass

    # For peers and checks

    def chain_above(self, height: int) -> consensus.ChainArrived | None:
        process, replica = self._process, self.replica
        if process is None or replica is None:
            return None
        return chain_above(process.index, replica, height, self._network)

    def envelopes_of(self, ids: tuple[bytes, ...]) -> list[bytes]:
        process = self._process
        if process is None:
            return []
        found = []
        for name in ids:
            held = process.mempool.get(name)
            wire = (
                held.wire if held is not None else executed_wire(process.index, name, self._network)
            )
            if wire is not None:
                found.append(wire)
        return found

    def waiting(self) -> list[bytes]:
        process = self._process
        return [] if process is None else process.mempool.waiting(REPEATED_ITEMS_MAX)

    @property
    def height(self) -> int:
        """The newest recorded height, also while the process is down."""
        return len(self._record)

    def history(self) -> History:
        return self._record.history(self._imbalance())

    @property
    def exchange(self) -> Exchange | None:
        """The state machine of the running process."""
        return None if self._process is None else self._process.exchange

    @property
    def stored(self) -> Index | None:
        """The index that the running process has open."""
        return None if self._process is None else self._process.index

    @property
    def rollups(self) -> tuple[Rollup, ...]:
        """The rollup blocks that this process cut or replayed."""
        process = self._process
        return () if process is None else tuple(process.rollups)

    def _imbalance(self) -> str:
        """The imbalance of money at the present height; computed once for each."""
        process = self._process
        if process is None:
            return self._audited[1]
        if self._audited[0] != process.exchange.height:
            sentence = imbalance(process.exchange, self._genesis.deposits, process.withdrawn)
            self._audited = (process.exchange.height, sentence)
        return self._audited[1]


def _handle(
    replica: consensus.Replica, event: consensus.Event, now_ms: int
) -> list[consensus.Effect]:
    try:
        return replica.handle(event, now_ms)
    except consensus.SENDERS_FAULTS:
        if isinstance(event, consensus.Received | consensus.ChainArrived):
            return []
        raise
