"""Drives the replica: feeds it events, makes its state durable, and sends its messages.

Everything that happened since the last flush is handled together and made durable in one
transaction (group commit); only then does anything leave.

The task that has read a frame also steps the replica, writes the journal and sends, unless that
would have to wait. If the disk is slow, the flush runs in a thread, and frames are read meanwhile.
"""

import time
from collections import deque
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import partial

import structlog
import trio

from outcry import consensus
from outcry.consensus.faults import DoppelgangerSeen
from outcry.node.agreement.clock import Clock
from outcry.node.agreement.flush import JournalWrite, PendingWrites, perform
from outcry.node.agreement.pace import Pace
from outcry.node.faults import ClockStepped
from outcry.node.telemetry.repetition import Repeated
from outcry.p2p import Network
from outcry.storage import Journal

log = structlog.get_logger(__name__)

INBOX_EVENTS_MAX = 16_384  # more messages of validators are dropped
EVENTS_PER_FLUSH_MAX = 512  # more wait for the next flush
STEPS_HERE_MAX = 8  # steps that readers take in a row; further messages share one step
UNEXECUTED_BLOCKS_MAX = 512  # agreement waits for execution at this distance
IDLE_MS_MAX = 1_000  # the replica is asked again after this, whatever it says
QUICK_FLUSH_MS_MAX = 2.0  # a slower disk is written in a thread
STALLED_FLUSH_MS = 100.0  # after a slower write, the next one is in a thread on any disk
RECENT_FLUSHES = 64  # the quickest of so many shows the disk; others waited for a core or the GIL

_WATCHES = consensus.WatchBegan, consensus.WatchEnded  # write the journal by themselves


@dataclass(frozen=True)
class DriverStatistics:
    """The work of the agreement since the node started.

    events            events that were handled since start
    flushes           times since start that the journal was written to disk
    flush_ms_last     how long the newest write to disk took
    flush_ms_max      how long the longest write to disk took
    flush_ms_total    how long all writes to disk took together
    inbox             events that wait to be handled
    refused           messages of other validators that broke a rule, since start
    busy_share        the share of its time, from 0 to 1, in which the node's event loop is busy
    pause_ms          how much longer than usual this node waits between two blocks
    """

    events: int
    flushes: int
    flush_ms_last: float
    flush_ms_max: float
    flush_ms_total: float
    inbox: int
    refused: int
    busy_share: float
    pause_ms: int


class Driver:
    """The driver of one replica, which connects it to its journal and the network.

    `fetch_envelopes` and `fetch_chain` start work elsewhere and return at once. `stepped` is called
    whenever the replica may have changed, once that is durable.
    """

    def __init__(
        self,
        replica: consensus.Replica,
        journal: Journal | None,
        network: Network,
        *,
        fetch_envelopes: Callable[[consensus.FetchEnvelopes], None],
        fetch_chain: Callable[[consensus.FetchChain], None],
        checkpoint: Callable[[consensus.CheckpointReached], None],
        epoch_started: Callable[[consensus.EpochStarted], None],
        stepped: Callable[[], None] = lambda: None,
        clock: Clock | None = None,
    ) -> None:
        self._replica = replica
        self._journal = journal
        self._network = network
        self._fetch_envelopes = fetch_envelopes
        self._fetch_chain = fetch_chain
        self._checkpoint = checkpoint
        self._epoch_started = epoch_started
        self._stepped = stepped
        self._sleeps_until_ms: int | None = None  # while `run` waits for an event
        self._left: list[consensus.Effect] = []  # by `step`, for `run`
        self._failure: Exception | None = None  # likewise
        self._steps_here = 0  # since `run` has stepped
        self._inbox: deque[consensus.Event] = deque()
        self._pending = PendingWrites()
        self._thread = trio.CapacityLimiter(1)  # nobody else's work delays the journal
        self._durable = 0
        self._flushed = trio.Event()
        self._wake = trio.Event()
        self._clock = clock or Clock()
        self._pace = Pace()
        self._refusals = Repeated("refused", logger=log)
        self._counts = {"events": 0, "flushes": 0, "refused": 0}
        self._flush_ms_last = self._flush_ms_max = self._flush_ms_total = 0.0
        self._recent_flushes_ms = deque[float](maxlen=RECENT_FLUSHES)
        send, receive = trio.open_memory_channel[consensus.Finalized](UNEXECUTED_BLOCKS_MAX)
        self._commit_sender = send
        self.commits: trio.MemoryReceiveChannel[consensus.Finalized] = receive

    def now_ms(self) -> int:
        """Wall-clock milliseconds; see `node.agreement.clock`."""
        return self._clock.now_ms()

    def post(self, event: consensus.Event) -> None:
        """Hand over an event of this node itself; those are few and never wait."""
        self._inbox.append(event)
        self._wake.set()

    @property
    def waits_for_execution(self) -> bool:
        """Whether no event is handled, because too many final blocks are not executed yet."""
        return bool(self.commits.statistics().tasks_waiting_send)

    def offer(self, event: consensus.Received) -> bool:
        """Hand over a message of a validator, before `step`; False when the inbox is full."""
        if len(self._inbox) >= INBOX_EVENTS_MAX:
            return False
        self._inbox.append(event)
        return True

    def step(self) -> None:
        """Have the messages handled that were offered: in this task if possible, else by `run`."""
        if not self._inbox or self._wake.is_set():
            return
        if self._sleeps_until_ms is not None and self._steps_here < STEPS_HERE_MAX:
            self._steps_here += 1
            try:
                if not self._step_here(self._sleeps_until_ms):
                    return
            except Exception as error:  # noqa: BLE001  # guard: `run` raises it, and signs no more
                self._failure = error
        self._wake.set()

    def _step_here(self, sleeps_until_ms: int) -> bool:
        """Handle the inbox as far as that needs no waiting; return whether `run` has to wake."""
        now_ms = self.now_ms()
        if not self._take_inbox(now_ms):
            return bool(self._inbox)
        effects = self._tick(now_ms)
        if self._would_wait(effects):
            self._left = effects
            return True
        for write in self._writes(effects):
            write()
        self._stepped()
        for effect in effects:
            self._carry_out(effect)
        return bool(self._inbox) or self._replica.wake_ms() < sleeps_until_ms

    def _would_wait(self, effects: list[consensus.Effect]) -> bool:
        """Whether these effects wait for the disk, or for execution."""
        kinds = [type(effect) for effect in effects]
        if not self._writes_here and consensus.Persist in kinds:
            return True
        final = kinds.count(consensus.Finalized)
        if final and final + self.commits.statistics().current_buffer_used > UNEXECUTED_BLOCKS_MAX:
            return True
        return any(kind in _WATCHES for kind in kinds)

    @property
    def _writes_here(self) -> bool:
        is_quick = min(self._recent_flushes_ms, default=0) <= QUICK_FLUSH_MS_MAX
        return is_quick and self._flush_ms_last <= STALLED_FLUSH_MS

    def envelopes_arrived(
        self,
        arrived: list[tuple[bytes, bytes]],
        shut: Collection[bytes] = (),
        later: frozenset[bytes] = frozenset(),
    ) -> None:
        """(id, bytes) of envelopes in the order in which they were first seen here.

        This validator could not help to open those whose ids are in `shut`, and does not report
        those in `later` yet. All become durable with the report link that names them: after a
        blackout of everybody a reported envelope must still be somewhere. `durable` has them
        written at once.
        """
        if self._journal is not None:
            self._pending.arrived(arrived)
        names = tuple(name for name, _ in arrived)
        self.post(consensus.EnvelopesSeen(names, tuple(shut), later))

    def resume_envelopes(self, entries: Mapping[bytes, bytes]) -> list[bytes]:
        """The envelopes among the journal's entries, oldest first; before `run`.

        Errors: `Malformed`.
        """
        return self._pending.resume(entries)

    async def durable(self) -> None:
        """Wait until every envelope that arrived so far would survive a power cut."""
        target = self._pending.arrivals
        while self._durable < target:
            self._pending.hurry()
            self._wake.set()
            await self._flushed.wait()

    def envelopes_finished(self, names: list[bytes]) -> None:
        """Envelopes that nobody will ask this node's journal for any more."""
        if self._journal is not None:
            self._pending.finished(names)

    async def run(self, first: list[consensus.Effect]) -> None:
        """Work until cancelled. `first` are the effects of `Replica.resume`."""
        try:
            await self._flush(first)
            with self._pace.measuring():
                while True:
                    await self._step()
        except DoppelgangerSeen:
            await self._begin_watch()
            raise
        finally:
            self._refusals.flush()

    async def _step(self) -> None:
        await self._wait()
        if self._failure is not None:
            raise self._failure
        effects, self._left, self._steps_here = self._left, [], 0
        now_ms = self.now_ms()
        self._take_inbox(now_ms)
        effects += self._tick(now_ms)
        self._refusals.flush_due()
        await self._flush(effects)

    def _check_clock(self) -> None:
        """Raise `ClockStepped` if the instants that the replica remembers have become wrong.

        A step back would delay all its timers. A step forward, as after a suspension of the
        machine, only makes them due. But a replica that does not sign yet would then mistake
        its key's earlier signatures for those of a second process.
        """
        step_ms = self._clock.take_step_ms()
        if step_ms < 0 or (step_ms > 0 and self._replica.is_silent):
            raise ClockStepped(step_ms)

    def _take_inbox(self, now_ms: int) -> bool:
        """Give the replica the waiting events; return whether anything may follow from them."""
        self._check_clock()
        if not self._clock.is_virtual:
            self._replica.slow_down(self._pace.pause_ms(), is_occupied=self._pace.is_occupied)
        matters = False
        for _ in range(min(len(self._inbox), EVENTS_PER_FLUSH_MAX)):
            matters |= self._take(self._inbox.popleft(), now_ms)
        return matters

    def _tick(self, now_ms: int) -> list[consensus.Effect]:
        self._counts["events"] += 1
        return self._replica.handle(consensus.Tick(), now_ms)

    async def _wait(self) -> None:
        """Until an event comes or the replica wants to be woken."""
        if self._inbox or self._pending.is_urgent:
            await trio.lowlevel.checkpoint()
            return
        self._wake = trio.Event()
        pause_ms = min(self._replica.wake_ms() - self.now_ms(), IDLE_MS_MAX)
        self._sleeps_until_ms = self.now_ms() + pause_ms
        try:
            await self._clock.wait(self._wake, pause_ms)
        finally:
            self._sleeps_until_ms = None

    def _take(self, event: consensus.Event, now_ms: int) -> bool:
        self._counts["events"] += 1
        try:
            return self._replica.take(event, now_ms)
        except consensus.SENDERS_FAULTS as fault:
            self._counts["refused"] += 1
            who = event.sender if isinstance(event, consensus.Received) else None
            if isinstance(event, consensus.Received | consensus.ChainArrived):
                self._refusals.log(
                    (who, fault.code), validator=who, code=fault.code, reason=fault.sentence
                )
                return True
            raise

    async def _flush(self, effects: list[consensus.Effect]) -> None:
        """Make durable what must be, then carry the effects out in order."""
        for write in self._writes(effects):
            if self._writes_here:
                write()
            else:
                await trio.to_thread.run_sync(write, limiter=self._thread)
        self._stepped()
        for effect in effects:
            if isinstance(effect, consensus.Finalized):
                await self._commit_sender.send(effect)
            elif isinstance(effect, _WATCHES):
                await self._change_watch(effect)
            else:
                self._carry_out(effect)
        self._network.flush()

    def _writes(self, effects: list[consensus.Effect]) -> Iterator[Callable[[], None]]:
        """The writes that come before these effects. Perform each before taking the next: after
        the last, their envelopes count as durable."""
        if self._journal is None:
            return
        writes = self._pending.take(effects)
        durable = self._pending.arrivals if self._pending.is_empty else self._durable
        for write in writes:
            yield partial(self._write, self._journal, write)
        if self._durable < durable:
            self._durable = durable
            self._flushed.set()
            self._flushed = trio.Event()

    def _write(self, journal: Journal, write: JournalWrite) -> None:
        started = time.perf_counter()
        perform(journal, write)
        self._counts["flushes"] += 1
        self._flush_ms_last = (time.perf_counter() - started) * 1_000
        self._flush_ms_max = max(self._flush_ms_max, self._flush_ms_last)
        self._flush_ms_total += self._flush_ms_last
        self._recent_flushes_ms.append(self._flush_ms_last)

    def _carry_out(self, effect: consensus.Effect) -> None:
        match effect:
            case consensus.Broadcast(kind, payload):
                self._network.broadcast(kind, payload)
            case consensus.Send(to, kind, payload):
                self._network.send(to, kind, payload)
            case consensus.Finalized():
                self._commit_sender.send_nowait(effect)
            case consensus.FetchEnvelopes():
                self._fetch_envelopes(effect)
            case consensus.FetchChain():
                self._fetch_chain(effect)
            case consensus.CheckpointReached():
                self._checkpoint(effect)
            case consensus.EpochStarted():
                self._epoch_started(effect)
            case consensus.DoubleSeen(evidence):
                raise DoppelgangerSeen(
                    f"another process signed for slot {evidence.number} of epoch {evidence.epoch} "
                    "with this validator's key"
                )
            case consensus.Persist():
                pass  # durable already

    async def _change_watch(self, effect: consensus.WatchBegan | consensus.WatchEnded) -> None:
        match effect:
            case consensus.WatchBegan(mark):
                log.warning(
                    "journal_lacks_signatures",
                    slot=consensus.Slot(mark.slot).name.lower(),
                    number=mark.number,
                    why="it was restored from a backup, or another process used this key",
                    meaning="this validator signs nothing until the next epoch has begun",
                )
                await self._begin_watch()
            case consensus.WatchEnded():
                log.info(
                    "signing", meaning="this validator knows what it has signed, and signs again"
                )
                if self._journal is not None and self._journal.watch:
                    await trio.to_thread.run_sync(self._journal.end_watch, limiter=self._thread)

    async def _begin_watch(self) -> None:
        """The journal lacks what its key has signed: a further start has to know that, too."""
        if self._journal is not None:
            await trio.to_thread.run_sync(self._journal.begin_watch, limiter=self._thread)

    def statistics(self) -> DriverStatistics:
        return DriverStatistics(
            self._counts["events"],
            self._counts["flushes"],
            self._flush_ms_last,
            self._flush_ms_max,
            self._flush_ms_total,
            len(self._inbox),
            self._counts["refused"],
            round(self._pace.busy_share, 2),
            self._pace.pause_ms(),
        )
