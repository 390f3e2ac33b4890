"""Executes what was agreed: committed blocks in order, through the exchange, into storage.

Blocks come from `node.orders.mempool` with their envelopes, which are open by then. The proofs of
private payments in them are checked away from the event loop. After execution the block, its batch
and all that it did are recorded by a thread, while the next blocks are executed; those then share
one transaction. Only after that do subscribers hear of a block, and are its state root and its
rollup block signed. What a block does is in `node.execution.executor`; here is the waiting.

Subscribers run under `node.supervision`, so a failure in one does not stop blocks being recorded.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from copy import copy
from dataclasses import dataclass, replace

import structlog
import trio

from outcry.consensus import Announced, Finalized, SetComputed
from outcry.consensus.announcement import Start
from outcry.consensus.upgrades import Upgrades, first_unknown
from outcry.exchange import Admitted, Event, Exchange, Refused
from outcry.node.agreement.interface import EventSink
from outcry.node.execution.contents import Verdicts
from outcry.node.execution.executor import NO_PROOFS, ExecutedBlock, Execution
from outcry.node.execution.fee_shares import FeeShare, fee_shares, fee_totals
from outcry.node.execution.feed import BlockUpdate, Feed
from outcry.node.execution.recent_blocks import Checkpointed, RecentBlocks
from outcry.node.execution.state import State
from outcry.node.execution.write_queue import WriteQueue
from outcry.node.orders.mempool.batches import BatchSource, ReadyBatch
from outcry.node.orders.unsealing.groups import Groups
from outcry.node.supervision import Supervisor
from outcry.node.upgrade.versions import (
    KNOWN,
    ProtocolStatistics,
    check_known,
    statistics_of,
    warn_of_unknown,
)
from outcry.primitives.evm.eip712 import Domain
from outcry.storage import ChainRecord, Index, RollupRow

log = structlog.get_logger(__name__)

UNRECORDED_BLOCKS_MAX = 16  # execution waits for the index at this distance
LARGE_BLOCK_EVENTS = 500  # a block with so many is published before the next is executed,
HEAD_START_SHARE = 0.5  # unless recording it takes more than this share of its execution time
PUBLICATION_TURNS = 3  # of the event loop bring an update from the feed to the sockets

VerifyProofs = Callable[
    [Exchange, Sequence[Admitted | Refused], int], Awaitable[Mapping[bytes, bool]]
]
Before = Callable[[Finalized, Callable[[], State]], None]


@dataclass(frozen=True, slots=True)
class _PendingUpdate:
    """A block that was executed, and what there is to tell of it once it is recorded."""

    commit: Finalized
    verdicts: Verdicts
    done: ExecutedBlock
    fees: tuple[FeeShare, ...]


def _nothing(_commit: Finalized, _state: Callable[[], State]) -> None:
    """No-op callback."""


def _unheard(_news: object) -> None:
    """No-op callback."""


@dataclass(frozen=True)
class LedgerStatistics:
    """Executed blocks.

    height                  height of the newest executed block
    time_ms                 time of the newest executed block
    transactions            transactions executed since start, also those that were replayed
    events                  events of these transactions, such as trades
    fetched                 envelopes that had to be fetched from other nodes, since start
    observations_refused    reports about the EVM chain that the exchange refused, since start
    protocol                versions of the protocol
    """

    height: int
    time_ms: int
    transactions: int
    events: int
    fetched: int
    observations_refused: int
    protocol: ProtocolStatistics


class Ledger:
    """Runs committed blocks through one node's exchange, and stores the results."""

    def __init__(
        self,
        state: State,
        index: Index,
        batches: BatchSource,
        feed: Feed,
        domain: Domain,
        *,
        on_rollup: Callable[[RollupRow], None],
        on_record: Callable[[ChainRecord], Awaitable[None]],
        supervisor: Supervisor | None = None,
    ) -> None:
        """`on_record` must not wait for anything but the next turn of the event loop."""
        self._containing = (supervisor or Supervisor()).containing
        self.exchange = state.exchange
        self._execution = Execution(state, domain, containing=self._containing)
        self._index = index
        self._batches = batches
        self._feed = feed
        self._on_rollup = on_rollup
        self._on_record = on_record
        self._thread = trio.CapacityLimiter(1)
        self._unrecorded = WriteQueue(self._record)
        self._is_within_block = False
        self._first_height = state.exchange.height
        self._fetched = 0
        self._fee_totals = fee_totals(self.exchange)  # after the newest block that had events
        self.recent = RecentBlocks()
        self.driver: EventSink | None = None
        self.verify: VerifyProofs | None = None
        """Checks a block's proofs away from the event loop; otherwise the exchange checks them."""
        self.before: Before = _nothing
        """Hears of every new block before it is executed, and may ask for the state."""
        self.at_checkpoint: list[Callable[[ChainRecord], None]] = []
        """They hear of every new block whose root is signed, before the next one is executed."""
        self.after: Callable[[Verdicts], None] = _unheard
        """Hears of the transactions of every new block once it is recorded."""
        self.silent_from: Callable[[int], None] = _unheard
        """Hears from which epoch on rules hold that this program does not know."""
        self.known: tuple[bytes, ...] = KNOWN
        """The rules that this node announces: those of this release, and of its successor."""
        self._announced = 0  # the epoch in which this node has said what it knows

    @property
    def height(self) -> int:
        """The newest executed height; 0 before the first."""
        return self._execution.height

    @property
    def time_ms(self) -> int:
        """The block time at `height`."""
        return self._execution.time_ms

    @property
    def due_ms(self) -> int:
        """The block time up to which the network may rest."""
        return self._execution.due_ms

    @property
    def upgrades(self) -> Upgrades:
        """By which version of the protocol blocks are executed, and which one comes."""
        return self._execution.upgrades

    @property
    def next_set(self) -> bytes | None:
        """The newest set that execution computed, for the epoch after that of `height`."""
        return self._execution.next_set

    def work(self) -> int:
        """Count the blocks, transactions and events since the state was loaded."""
        execution = self._execution
        return execution.height - self._first_height + execution.transactions + execution.events

    def rehearse_at(self, height: int) -> None:
        """Find the pauses for the block at this height, which has failed, before it is executed."""
        self._execution.failed_height = height

    def replay(self) -> int:
        """Execute everything that storage holds again; the number of blocks.

        Errors: `StorageMismatch` when the result is not what was recorded.
        """
        return self._execution.replay(self._index)

    @property
    def groups(self) -> Groups:
        """Whose sealed envelopes can be opened, as far as execution has come."""
        return self._execution.groups

    async def run(self) -> None:
        """Execute final blocks in order until cancelled. Errors: `BlockFailed`, in a group."""
        self._fee_totals = fee_totals(self.exchange)
        participation = self._execution.participation
        seeds = None if participation is None else copy(participation.seeds)
        unrecorded = self._unrecorded
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._batches.follow, seeds)
            nursery.start_soon(unrecorded.run)
            while taken := await self._batches.take():
                for ready in taken:
                    if ready is not taken[0]:
                        await trio.lowlevel.checkpoint()  # clients are served between blocks
                    await unrecorded.drain(self._unrecorded_before(ready.commit))
                    begun_s = trio.current_time()
                    executed = await self._execute(ready)
                    unrecorded.put(executed)
                    if len(executed.done.result.events) >= LARGE_BLOCK_EVENTS:
                        await self._yield_to_publication(trio.current_time() - begun_s)
            await unrecorded.drain()
            nursery.cancel_scope.cancel()

    async def _yield_to_publication(self, execution_s: float) -> None:
        """Let the newest block reach the streams before the next one occupies the event loop.

        Beside a busy loop, the recording thread waits for the GIL after each of its statements.
        If the disk is behind already, waiting for it would only cost throughput.
        """
        if len(self._unrecorded.waiting) > 1:
            return
        with trio.move_on_after(HEAD_START_SHARE * execution_s):
            await self._unrecorded.drain()
        for _ in range(PUBLICATION_TURNS):
            await trio.lowlevel.checkpoint()

    async def final_state(self) -> State | None:
        """Record the last executed blocks after `run` was cancelled, and return their state.

        Returns None if a block was interrupted, because the state is half changed then.
        """
        if self._is_within_block:
            return None
        if self._unrecorded.waiting:
            await self._write(self._unrecorded.waiting)
        return self._execution.state

    def _unrecorded_before(self, commit: Finalized) -> int:
        """How many blocks the index may lack when this one is executed.

        A signed snapshot needs a complete index. A rehearsed block has to come from storage,
        with its pauses, if a later one fails too.
        """
        block = commit.block
        may_take_snapshot = block.handover is not None or commit.position is not None
        if may_take_snapshot or block.height - 1 == self._execution.failed_height:
            return 0
        return UNRECORDED_BLOCKS_MAX - 1

    async def _execute(self, ready: ReadyBatch) -> _PendingUpdate:
        await trio.lowlevel.checkpoint_if_cancelled()  # no task would finish a snapshot then
        commit, wires, verdicts, fetched, openings = ready
        block = commit.block
        check_known(self.upgrades, KNOWN, block.epoch)  # while the state is whole
        self._fetched += fetched
        with self._containing("before_block"):
            self.before(commit, lambda: self._execution.state)
        self._is_within_block = True
        self._execution.begin(block)
        if openings is None:
            openings = await self._batches.openings(block.height, self.groups)
        arranged = self._execution.arrange(commit, wires, verdicts, openings)
        proofs = NO_PROOFS
        if self.verify is not None:
            with self._containing("proofs"):
                proofs = await self.verify(self.exchange, arranged.transactions, block.time_ms)
        done = self._execution.complete(arranged, proofs)
        exchange, checkpointed = self.exchange, None
        if done.is_checkpoint:
            checkpointed = Checkpointed(exchange.height, exchange.root, *exchange.root_parts)
        self.recent.add(done.result, checkpointed)
        for hear in self.at_checkpoint if done.is_checkpoint else ():
            with self._containing("at_checkpoint"):
                hear(done.record)
        self._is_within_block = False
        return _PendingUpdate(commit, verdicts, done, self._fee_shares(done.result.events))

    def _fee_shares(self, events: tuple[Event, ...]) -> tuple[FeeShare, ...]:
        """The fee shares that no event of a block reports; without events, nothing was paid."""
        if not events:
            return ()
        with self._containing("accounting"):
            before, self._fee_totals = self._fee_totals, fee_totals(self.exchange)
            return fee_shares(before, self._fee_totals, self.exchange, events)
        return ()

    async def _record(self, executed: Sequence[_PendingUpdate]) -> None:
        """Keep these blocks, then tell everybody of each."""
        await self._write(executed)
        for item in executed:
            await self._publish(item)

    async def _write(self, executed: Sequence[_PendingUpdate]) -> None:
        records = [item.done.record for item in executed]
        # If a later block fails, the node must not serve its half-changed exchange while it waits
        # for this thread. `Index.close` waits for it.
        await trio.to_thread.run_sync(  # type: ignore[call-arg]
            self._store, records, limiter=self._thread, abandon_on_cancel=True
        )

    def _store(self, records: Sequence[ChainRecord]) -> None:
        """Record blocks. One whose features' rows cannot be encoded is recorded without those."""
        try:
            self._index.record_executed(records)
        except (OverflowError, TypeError, ValueError):
            for record in records:
                with self._containing("feature_rows"):
                    self._index.record_executed([record])
                    continue
                self._index.record_executed([replace(record, feature_rows=[])])

    async def _publish(self, item: _PendingUpdate) -> None:
        block, done = item.commit.block, item.done
        for row in done.record.rollups:
            self._on_rollup(row)
        self.after(item.verdicts)
        self._batches.executed(block.height, item.commit.batch)
        fields = block.height, block.cid, block.time_ms, done.result, done.batch, item.fees
        self._feed.publish(BlockUpdate(*fields, done.refused))
        if self.driver is not None:
            self.driver.post(done.event())
            if done.next_set is not None:
                self.driver.post(SetComputed(done.next_set))
            if self._announced != block.epoch:
                self._announced = block.epoch
                self._announce(self.driver, block.epoch)
        with self._containing("chat"):  # last, so that all notices to the agreement leave together
            await self._on_record(done.record)

    def _announce(self, driver: EventSink, epoch: int) -> None:
        """Say once an epoch which versions this node knows."""
        announcement = self.upgrades.announcement(self.known)
        if announcement:
            driver.post(Announced(epoch, announcement))
        self.expect(self.upgrades.starts)

    def expect(self, starts: Sequence[Start]) -> None:
        """Have the node sign nothing under the first of these versions that it cannot execute."""
        warn_of_unknown(starts, self.known)
        if unknown := first_unknown(starts, KNOWN):
            self.silent_from(unknown[1])

    def statistics(self) -> LedgerStatistics:
        execution = self._execution
        return LedgerStatistics(
            execution.height,
            execution.time_ms,
            execution.transactions,
            execution.events,
            self._fetched,
            execution.observations_refused,
            statistics_of(self.upgrades, self.known),
        )
