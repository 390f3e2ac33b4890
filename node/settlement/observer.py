"""Watches the vault's inbox on the EVM chain, and reports its entries to consensus.

    observer = Observer(chain, poll_ms=1_000, next_entry=lambda: exchange.inbox.next_index)
    observer.driver = driver
    await observer.run()

What a validator sees on its own EVM node goes into its report; the exchange consumes an entry of
the vault's inbox when two thirds of the power saw the same.

The vault assumes a rate at which entries are consumed, and anybody can end an exchange that is
slower. So that rate depends neither on how often the chain is asked nor on how long a block takes:
one look reads entries for many reports, and each report continues the one before it.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

import structlog
import trio

from outcry.consensus import Observed
from outcry.exchange import Accusation, Entry, EntryKind, Observation
from outcry.node.agreement.interface import EventSink
from outcry.primitives import codec
from outcry.primitives.faults import RemoteFault
from outcry.settlement.faults import ChainBehind, ChainContradiction

if TYPE_CHECKING:  # web3 takes a second to import: voting does not wait for it
    from outcry.settlement import Chain, ChainView

log = structlog.get_logger(__name__)

ENTRIES_PER_LOOK_ITEMS_MAX = 512  # entries of one look at the chain; the next look brings more
ENTRIES_PER_VIEW_ITEMS_MAX = 32  # entries of one report; more wait for the next one
ENTRIES_PER_VIEW_BYTES_MAX = 15_000  # more wait, too: a link has room for 16 KiB
ENTRIES_AHEAD_ITEMS_MAX = 128  # reported and not consumed yet; more wait for the exchange
REPORT_PAUSE_MS = 500  # between two reports of a backlog
ENTRY_BYTES = 112  # at most, without its actions
HEARTBEAT_MS = 10_000  # what the exchange has not taken yet is reported this often
FAILURE_PAUSE_MS_MIN = 500
FAILURE_PAUSE_MS_MAX = 10_000  # back-off stops growing here
PROGRESS_S = 10.0  # between two lines about a long history that is being read


@dataclass(frozen=True)
class ObserverStatistics:
    """The EVM chain, as the node reads it.

    reachable    1 while calls of the chain succeed
    number       number of the newest EVM block that the node has read
    entries      deposits and requests in the vault up to this block
    failures     calls of the chain that failed, since start
    head_age_ms  age of the endpoint's newest block when it was last read; 0 on development chains
    """

    reachable: bool
    number: int
    entries: int
    failures: int
    head_age_ms: int


class Observer:
    """One node's reader of the vault's inbox; without a driver it reports nothing."""

    def __init__(
        self,
        chain: "Chain",
        *,
        poll_ms: int | None,
        next_entry: Callable[[], int],
        accumulator: Callable[[], bytes | None] = lambda: None,
        accusation: Callable[[], Accusation | None] = lambda: None,
        is_linked: Callable[[bytes], bool] = lambda _observation: True,
        epoch: Callable[[], int] = lambda: 0,
        settled: Callable[[], int] = lambda: 0,
        head_age_s: Callable[[], float] = lambda: 0.0,
    ) -> None:
        """`poll_ms` None leaves it to the chain how often to look. `accusation` gives what is to be
        said against another validator, if there is anything. `is_linked` tells whether an
        observation is in a link of this validator, and `epoch` is that of its next link. `settled`
        is the newest rollup block that the exchange knows to be in the vault, and `accumulator`
        its running hash of the entries before `next_entry`."""
        self._accusation = accusation
        self._chain = chain
        self._poll_ms = poll_ms
        self._next_entry = next_entry
        self._accumulator = accumulator
        self._is_linked = is_linked
        self._epoch = epoch
        self._settled = settled
        self._head_age_s = head_age_s
        self._backlog = trio.Event()  # set while the newest view has entries
        self._view: ChainView | None = None
        self._observation = b""  # the newest report
        self._reported = 0  # the entry after its last one
        self._reported_epoch = 0
        self._heartbeat_s = -math.inf
        self._progress_s = -math.inf
        self._reachable = False
        self._number = self._entries = self._failures = 0
        self.driver: EventSink | None = None

    @property
    def view(self) -> "ChainView | None":
        """The vault at the confirmed depth, as it was last read."""
        return self._view

    async def run(self) -> None:
        """Look and report for ever."""
        async with trio.open_nursery() as nursery:
            nursery.start_soon(self._watch)
            while True:
                await self._backlog.wait()
                await trio.sleep(REPORT_PAUSE_MS / 1_000)
                self._report_more()

    async def _watch(self) -> None:
        """Look for ever; an unreachable chain is asked again later."""
        failure_ms = FAILURE_PAUSE_MS_MIN
        while True:
            try:
                await self.look()
                self._reachable, failure_ms = True, FAILURE_PAUSE_MS_MIN
                pause_ms = 1_000 * self._chain.pause_s if self._poll_ms is None else self._poll_ms
            except ChainBehind as progress:
                self._reachable, pause_ms = True, 0
                if trio.current_time() > self._progress_s + PROGRESS_S:
                    self._progress_s = trio.current_time()
                    log.info("reading_history", progress=progress.sentence)
            except RemoteFault as fault:
                self._reachable = False
                self._failures += 1
                pause_ms = failure_ms = min(2 * failure_ms, FAILURE_PAUSE_MS_MAX)
                log.warning("chain_unreachable", code=fault.code, reason=fault.sentence)
            await trio.sleep(pause_ms / 1_000)

    async def look(self) -> None:
        """Read the vault's inbox once, and report what is new. Errors: those of `Chain`."""
        limit = 0 if self.driver is None else ENTRIES_PER_LOOK_ITEMS_MAX
        try:
            view = await self._chain.entries_view(self._next_entry(), limit, self._accumulator())
        except ChainContradiction:
            # The exchange stops cutting rollup blocks unless it learns that the vault has them.
            self._take(await self._chain.entries_view(0, 0, None))
            raise
        self._take(view)

    def _take(self, view: "ChainView") -> None:
        self._view = view
        self._number, self._entries = view.number, view.count
        if view.entries:
            self._backlog.set()
        elif self._backlog.is_set():
            self._backlog = trio.Event()
        is_due = trio.current_time() > self._heartbeat_s + HEARTBEAT_MS / 1_000
        if is_due and (view.entries or view.rollup > self._settled() or self._accusation()):
            self._heartbeat_s = trio.current_time()
            self._report(view, _fitting(view, self._next_entry()))
        else:
            self._report_more()

    def _report_more(self) -> None:
        """Report entries that were read and not reported yet, if there are any."""
        view, first = self._view, self._next_entry()
        if view is None or not view.entries:
            return
        if self._reported_epoch != self._epoch():
            self._reported = 0  # the last links of an epoch get into no block
        start, end = max(first, self._reported), view.entries[-1].index + 1
        if start >= min(end, first + ENTRIES_AHEAD_ITEMS_MAX):
            return
        entries = _fitting(view, first)
        if start == first or first + len(entries) == end:
            self._report(view, entries)
        elif self._is_linked(self._observation):  # else this would replace it, and leave a gap
            self._report(view, _fitting(view, start))

    def _report(self, view: "ChainView", entries: list[Entry]) -> None:
        if self.driver is None:
            return
        seen = view.number, view.hash, view.count, view.accumulator
        observation = Observation(*seen, entries, view.rollup, self._accusation())
        self._observation = codec.encode(observation)
        self.driver.post(Observed(self._observation))
        self._reported = entries[-1].index + 1 if entries else 0
        self._reported_epoch = self._epoch()

    def statistics(self) -> ObserverStatistics:
        age_ms = round(1_000 * self._head_age_s())
        return ObserverStatistics(
            self._reachable, self._number, self._entries, self._failures, age_ms
        )


def _fitting(view: "ChainView", start: int) -> list[Entry]:
    """The entries of a view from number `start` on, as many as a report has room for."""
    entries: list[Entry] = []
    size = 0
    for item in (item for item in view.entries if item.index >= start):
        size += ENTRY_BYTES + len(item.actions)
        if size > ENTRIES_PER_VIEW_BYTES_MAX or len(entries) == ENTRIES_PER_VIEW_ITEMS_MAX:
            break
        fields = item.account, item.token, item.units, item.accumulator, item.actions
        entries.append(Entry(item.index, EntryKind(item.kind), *fields))
    return entries
