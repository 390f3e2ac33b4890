"""Synchronous block execution: runs committed blocks, makes their rows, and replays storage.

    execution = Execution(State.first(genesis), domain)
    execution.replay(index)                          # after a restart
    wires, verdicts = gather(mempool, commit.batch, fetched, domain)
    done = execution.execute(commit, wires, verdicts, openings)
    index.record_executed([done.record])

A node takes `execute` in two steps, `arrange` and `complete`, and has proofs checked in between.

The caller supplies the envelopes, and the openings of sealed ones; `missing` tells which
envelopes to fetch first.

If a block raises `BlockFailed`, the exchange is half changed. The caller makes a new execution from
stored blocks, and sets its `failed_height`: that one rehearses the block before it executes it.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import dataclass, replace

import structlog

from outcry.consensus import Block, Executed, Finalized, ReplicaPosition, decode_block, final_order
from outcry.consensus.checkpoint_schedule import CheckpointSchedule
from outcry.consensus.upgrades import notice_epochs
from outcry.exchange import (
    Admitted,
    BlockInput,
    BlockResult,
    EpochInput,
    Observation,
    Refused,
    Reported,
    claimed,
    envelope_id,
    judge,
)
from outcry.exchange.due import NOW
from outcry.exchange.protocol import decode_report
from outcry.node.accounting.posting import BeforeBlock, before_block, with_postings
from outcry.node.execution.batch import Batch, decode_batch
from outcry.node.execution.contents import Openings, Verdicts, opened, sealed_in, verified_openings
from outcry.node.execution.marks import (
    parts_mark,
    position_mark,
    reasons_mark,
    tree_mark,
    with_stored_reasons,
)
from outcry.node.execution.recorder import recorders
from outcry.node.execution.recording import chain_record, refused_whole, stored_wires
from outcry.node.execution.rehearsal import is_failure_of_block, rehearse
from outcry.node.execution.state import State
from outcry.node.faults import BlockFailed, StorageMismatch
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.supervision import Containing
from outcry.node.telemetry.repetition import Repeated
from outcry.node.upgrade.versions import KNOWN, check_known, starts_mark
from outcry.node.validators.beacon import Seed
from outcry.primitives import codec
from outcry.primitives.evm.eip712 import Domain
from outcry.primitives.evm.guard import SAME_TREE, decode_terms
from outcry.primitives.faults import RemoteFault
from outcry.primitives.prices import decode_prices, is_price_report
from outcry.storage import BlockRow, ChainRecord, Index

log = structlog.get_logger(__name__)

CHECKPOINT_HEIGHTS = 10  # roots are signed every N heights, and for envelopes, rollups, recorders
OBSERVATION_BYTES_MAX = 16_384
REPLAY_BLOCKS_PER_READ = 256

NOTHING_SEALED: Openings = {}
NO_PROOFS: Mapping[bytes, bool] = {}


def _nothing(_block: Block) -> None:
    """No-op callback."""


def _unheard(_result: BlockResult) -> None:
    """No-op callback."""


@dataclass(frozen=True, slots=True)
class Arranged:
    """The next block, with the envelopes of its batch in their final order, and opened."""

    block: Block
    wires: tuple[bytes, ...]
    transactions: Verdicts
    openings: Openings
    position: ReplicaPosition | None


@dataclass(frozen=True, slots=True)
class ExecutedBlock:
    """What one block did, and everything that the index keeps of it.

    `next_set` is the set of the next epoch, as bytes, where the block is the first of its epoch.
    `refused` are the accounts of the envelopes that were refused whole, by id.
    `due_ms` is the block time up to which the network may rest.
    `is_awaited` means that its envelopes are to have a checkpoint soon.
    """

    result: BlockResult
    record: ChainRecord
    is_checkpoint: bool
    next_set: bytes | None
    refused: Mapping[bytes, bytes]
    due_ms: int = NOW
    is_awaited: bool = False

    def event(self) -> Executed:
        """What the agreement is told of the block."""
        height, root = self.record.block.height, self.result.root
        return Executed(height, root, self.is_checkpoint, self.due_ms, self.is_awaited)

    @property
    def batch(self) -> tuple[bytes, ...]:
        """The ids of its envelopes in their final order."""
        return tuple(row.source for row in self.record.transactions)


class Execution:
    """Executes committed blocks in order on a node's exchange; there is one per exchange."""

    def __init__(
        self,
        state: State,
        domain: Domain,
        *,
        on_result: Callable[[BlockResult], None] = _unheard,
        containing: Containing = nullcontext,
    ) -> None:
        """`on_result` hears of every block at once, replayed ones included. `containing` decides
        whether a block is recorded without the rows of a recorder that fails."""
        self._containing = containing
        self.exchange = state.exchange
        self.upgrades = state.upgrades
        self.participation = participation = state.participation
        self.height = state.exchange.height
        self.time_ms = state.exchange.time_ms
        self.transactions = 0
        self.events = 0
        self.observations_refused = 0
        self.failed_height = 0
        self._due_failures = Repeated("due_time_failed", logger=log)
        self.due_ms = self._next_due_ms()
        self._domain = domain
        self._network = domain.network
        self._on_result = on_result
        self._previous = state.batch
        self._schedule = CheckpointSchedule(CHECKPOINT_HEIGHTS)
        self.groups = Groups(() if participation is None else participation.sets)
        """The validators who can open sealed envelopes, as far as execution has come."""
        self._begun: tuple[int, EpochInput | None] = 0, None
        self._is_upgrade = False  # whether the block that was begun is the first of its version

    @property
    def state(self) -> State:
        """What it has led to; later blocks change it."""
        return State(self.exchange, self.participation, self.upgrades, self._previous)

    @property
    def next_set(self) -> bytes | None:
        """The newest set that was computed, for the epoch after that of the newest block."""
        return None if self.participation is None else self.participation.next_set

    def replay(self, index: Index, on_block: Callable[[Block], None] = _nothing) -> int:
        """Execute everything that storage holds again; the number of blocks.

        `on_block` hears of each of them.
        Errors: `StorageMismatch` when the result is not what was recorded; those of `begin`.
        """
        if self.participation is not None and self.participation.election is not None:
            self.participation.election = with_stored_reasons(self.participation.election, index)
        count = 0
        while True:
            first = self.height + 1
            last = self.height + REPLAY_BLOCKS_PER_READ
            rows = index.heights(first, last, REPLAY_BLOCKS_PER_READ)
            newest = index.newest()
            if newest is None or newest.height < first:
                return count
            if not rows or rows[0].height != first:
                raise StorageMismatch(
                    f"the block of height {first} was removed, and the stored state is older"
                )
            wires = stored_wires(index, rows[0].height, len(rows), batches=False)
            batches = stored_wires(index, rows[0].height, len(rows), batches=True)
            for row, wire, data in zip(rows, wires, batches, strict=True):
                block = decode_block(wire, self._network)
                outcomes = index.recorded_transactions(row.height, row.height)
                self._replay_one(row, block, data, {one.source for one in outcomes if not one.code})
                on_block(block)
                count += 1

    def _replay_one(self, row: BlockRow, block: Block, data: bytes, accepted: set[bytes]) -> None:
        """The root binds the batch: other envelopes, or another order, give another one. So the
        signatures of those that were `accepted` are not checked again, nor the pauses."""
        batch, domain = decode_batch(data, self._network), self._domain
        verdicts = [
            (claimed if envelope_id(wire, self._network) in accepted else judge)(wire, domain)
            for wire in batch.envelopes
        ]
        given, openings = self._recorded(block, batch, verdicts)
        try:
            result = self._apply(block, replace(given, pauses=batch.pauses), openings)
        except BlockFailed as fault:
            raise StorageMismatch(f"the stored {fault.sentence}") from fault
        if result.root != row.root:
            raise StorageMismatch(
                f"the block of height {row.height} leads to a different state than the stored one"
            )
        self._previous = row.batch

    def repeat(self, block: Block, batch: Batch) -> BlockResult:
        """Execute the next block with a batch that somebody recorded; nothing of it is believed.

        Errors: `BadOpening` when a proof does not open its envelope.
        """
        verdicts = [judge(wire, self._domain) for wire in batch.envelopes]
        given, openings = self._recorded(block, batch, verdicts)
        return self._apply(block, self._rehearsed(given) if batch.pauses else given, openings)

    def record_again(self, block: Block, batch: Batch) -> ChainRecord:
        """Execute the next block with its stored batch; return its record, without the position.

        Errors: `BadOpening`, and those of `complete`.
        """
        verdicts = [judge(wire, self._domain) for wire in batch.envelopes]
        given, openings = self._recorded(block, batch, verdicts)
        self._previous = batch.previous
        self.failed_height = block.height if batch.pauses else 0
        arranged = Arranged(block, batch.envelopes, tuple(given.transactions), openings, None)
        return self.complete(arranged, NO_PROOFS).record

    def _recorded(
        self, block: Block, batch: Batch, verdicts: Sequence[Admitted | Refused]
    ) -> tuple[BlockInput, Openings]:
        """What the exchange gets of a recorded batch, and its openings. Errors: `BadOpening`."""
        self.begin(block)
        proofs, sealed = batch.proofs_by_name(self._network), sealed_in(verdicts, self._due)
        openings = verified_openings(proofs, sealed, block.epoch, self.groups)
        return self._input(block, opened(verdicts, openings), NO_PROOFS), openings

    def execute(
        self,
        commit: Finalized,
        wires: Sequence[bytes],
        verdicts: Sequence[Admitted | Refused],
        openings: Openings = NOTHING_SEALED,
    ) -> ExecutedBlock:
        """Execute the next block with the envelopes of `commit.batch`, verdicts on them, and the
        openings of sealed ones."""
        return self.complete(self.arrange(commit, wires, verdicts, openings), NO_PROOFS)

    def arrange(
        self,
        commit: Finalized,
        wires: Sequence[bytes],
        verdicts: Sequence[Admitted | Refused],
        openings: Openings,
    ) -> Arranged:
        """What `execute` would execute; the exchange stays as it is."""
        block = commit.block
        self.begin(block)
        # All that can be opened must be: to take one for void would fork the chain.
        sealed = sealed_in(verdicts, self._due).items()
        openings = {name: openings[name] for name, *_ in self.groups.openable(sealed, block.epoch)}
        keys = {name: opening.key for name, opening in openings.items() if opening.key}
        names = final_order(commit.circles, keys, self._network)
        places = {verdict.id: place for place, verdict in enumerate(verdicts)}
        order = [places[name] for name in names]
        transactions = opened([verdicts[place] for place in order], openings)
        ordered = tuple(wires[place] for place in order)
        return Arranged(block, ordered, transactions, openings, commit.position)

    def complete(self, arranged: Arranged, proofs: Mapping[bytes, bool]) -> ExecutedBlock:
        """Execute the block, with verdicts on its `proofs`; the exchange reaches those it lacks.

        Errors: `BlockFailed`; at the `failed_height` those of `rehearse`.
        """
        block, transactions, openings = arranged.block, arranged.transactions, arranged.openings
        given = self._input(block, transactions, proofs)
        if block.height == self.failed_height:
            given = self._rehearsed(given)
        before: BeforeBlock = ()
        with self._containing("accounting"):
            before = before_block(self.exchange)
        result = self._apply(block, given, openings)
        seeds = [seed.context for seed in self._due if seed.context in openings]
        batch = Batch(
            block.height,
            block.cid,
            self._previous,
            result.root,
            arranged.wires,
            tuple(openings[item.id].proof if item.id in openings else b"" for item in transactions),
            tuple((name, openings[name].proof) for name in seeds),
            given.pauses,
        )
        staking = self.exchange.genesis.staking
        stake_token = 0 if staking is None else staking.token
        in_force = None if self.participation is None else self.participation.in_force
        record = chain_record(
            block,
            batch,
            self._network,
            transactions,
            result,
            stake_token,
            in_force,
            self._containing,
        )
        with self._containing("accounting"):
            record = with_postings(record, result, self.exchange, before)
        if marks := list(self._marks(arranged, result)):
            record = replace(record, marks=[*record.marks, *marks])
        self._previous = record.block.batch
        signed = self._schedule.wants_checkpoint(block.height) or result.rollup is not None
        for recorder in recorders():
            with self._containing(type(recorder).__name__):
                record = recorder.add_state(record, result.events, self.exchange)
                signed = signed or recorder.wants_checkpoint(record, self.exchange)
        next_set = self.next_set if given.epoch is not None else None
        refused = refused_whole((*result.carried, *transactions), record)
        return ExecutedBlock(
            result, record, signed, next_set, refused, self.due_ms, self._schedule.is_awaited
        )

    def _marks(self, arranged: Arranged, result: BlockResult) -> Iterator[tuple[str, bytes]]:
        """What a restarted node has to find in the index after this block."""
        if result.rollup and (root := decode_terms(result.rollup.terms).validators) != SAME_TREE:
            yield tree_mark(root, self.exchange.validator_trees[root])
        if result.rollup:
            yield parts_mark(result.rollup.number, self.exchange.root_parts)
        if arranged.position is not None:
            yield position_mark(arranged.position)
        if arranged.block.handover is not None:
            if self.upgrades.starts:
                yield starts_mark(self.upgrades)
            if self.participation is not None and self.participation.election is not None:
                yield reasons_mark(self.participation.election)

    def begin(self, block: Block) -> EpochInput | None:
        """Look at the next block, once: from then on `groups` knows who opens its envelopes.

        Returns the exchange's input if an epoch begins with it.
        Errors: `VersionUnknown` before the first block by rules that this program does not know.
        """
        if self._begun[0] == block.height:
            return self._begun[1]
        check_known(self.upgrades, KNOWN, block.epoch)
        epoch = committee = None
        if self.participation is not None:
            excused = self.upgrades.unaware if block.epoch > self.upgrades.epoch else ()
            leases, owed_reports = self.exchange.leases, self.exchange.owed_reports
            epoch = self.participation.before(block, excused, leases, owed_reports)
            committee = self.participation.committee
            self.groups.install(self.participation.in_force)
        self._begun = block.height, epoch
        version = self.upgrades.version
        self._is_upgrade = self.upgrades.see(block, committee) != version
        return epoch

    @property
    def _due(self) -> tuple[Seed, ...]:
        """The seeds that are opened with the newest block."""
        return () if self.participation is None else self.participation.due

    def _input(self, block: Block, verdicts: Verdicts, proofs: Mapping[bytes, bool]) -> BlockInput:
        """What the exchange gets of the next block."""
        epoch = self.begin(block)
        observations, prices, reports = [], [], []
        for link in block.links:
            observation = self._observation(link.observation)
            if observation is not None:
                observations.append((link.author, observation))
            if link.answer and (reported := decode_prices(link.answer)):
                prices.append(Reported(link.author, link.time_ms, reported))
            elif link.answer and (report := decode_report(link.answer)):
                reports.append((link.author, report))
        return BlockInput(
            block.height,
            block.time_ms,
            verdicts,
            tuple(observations),
            epoch,
            tuple(prices),
            proofs,
            reports=tuple(reports),
            clocks=tuple((link.author, link.time_ms) for link in block.links),
            is_upgrade=self._is_upgrade,
        )

    def _rehearsed(self, given: BlockInput) -> BlockInput:
        """The same block with the pauses that it needs. Errors: those of `rehearse`."""
        pauses = rehearse(self.exchange, given)
        log.warning("block_recovered", height=given.height, paused=[str(one) for one in pauses])
        return replace(given, pauses=pauses)

    def _apply(self, block: Block, given: BlockInput, openings: Openings) -> BlockResult:
        try:
            result = self.exchange.apply(given)
        except Exception as error:  # guard: a defect must not stop the network
            if is_failure_of_block(error):
                raise BlockFailed(block.height, error) from error
            raise
        if self.participation is not None:
            for link in block.links:
                if link.answer and not is_price_report(link.answer):
                    self.participation.challenges.take(link.author, link.answer)
            beacon = self.participation.mix_beacon(openings, self.exchange.leases, block.time_ms)
            if beacon is not None:
                self.exchange.hear_beacon(beacon)
            self.participation.count_in_days(self.exchange.genesis.validator_day_ms, block.time_ms)
            if given.epoch is not None:
                self.participation.follow_parameters(self.exchange)
                self.participation.after(self.exchange.roster())
                if epoch_ms := self.exchange.changed_epoch_ms:
                    self.upgrades.notice = notice_epochs(epoch_ms, self.exchange.genesis.chain_id)
        envelopes = len(given.transactions) + len(result.carried)
        self._schedule.see(block.height, block.time_ms, envelopes)
        self.height, self.time_ms = block.height, block.time_ms
        self.due_ms = self._next_due_ms()
        self.transactions += len(given.transactions)
        self.events += len(result.events)
        self._on_result(result)
        return result

    def _next_due_ms(self) -> int:
        """The block time at which the exchange, the beacon or a challenge needs a block."""
        try:
            due_ms = self.exchange.due_ms()
        except Exception:  # noqa: BLE001  # guard: nothing has changed; it only costs the rest
            self._due_failures.exception(None, height=self.height)
            return NOW
        participation = self.participation
        if participation is None:
            return due_ms
        return min(due_ms, participation.seeds.due_ms(), participation.challenges.due_ms())

    def _observation(self, data: bytes) -> Observation | None:
        """What a validator reported of the chain; a malformed report counts as none."""
        if not data:
            return None
        try:
            return codec.decode(Observation, data, bytes_max=OBSERVATION_BYTES_MAX)
        except RemoteFault as fault:
            self.observations_refused += 1
            log.warning("observation_refused", code=fault.code, reason=fault.sentence)
            return None
