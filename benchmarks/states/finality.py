"""The proven trades that Ethereum's finality allows: `python -m benchmarks.states.finality`.

The exchange is real, and gets its reports in blocks. Orders go straight to its proven ledger,
without signatures. The chain, the provers and the validators' polls are simulated.

The chain has blocks of 12 seconds, and finalizes an epoch at a time. Four validators have five
cores each for proofs. Each call is mined in the next block, and building blocks and reading logs
take no time.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from math import ceil, inf
from time import process_time
from typing import NamedTuple

from msgspec import structs

from benchmarks.rows import Row, report
from outcry.evm.polling import POLL_S
from outcry.exchange import BlockInput, BlockResult
from outcry.exchange.snapshots import take
from outcry.exchange.types.actions import Lifetime, Side
from outcry.exchange.types.events import NO_SOURCE
from outcry.exchange.types.reports import ValidatorReport
from outcry.exchange.types.scopes import NOBODY
from outcry.features.proven.cli.operators.sizing import SLOTS_PER_CORE_S
from outcry.features.proven.rules.backlog import PendingBlock
from outcry.features.proven.service.duties.jobs import OWN_UNPROVED_BLOCKS_MAX
from outcry.features.proven.service.duties.reports import REPORTS_ITEMS_MAX
from outcry.features.proven.types.reports import ProvenBlockReport, ProvenEntry, ProvenHeadReport
from outcry.features.proven.types.terms import BACKLOG_SLOTS_MAX, BLOCK_SLOTS_MAX, PROVED_SLOTS_MAX
from outcry.features.states.rules.accounts import TakenOrder
from outcry.features.states.types.blocks import AuthorizedSlot
from outcry.features.states.types.slots import Slot, Source, StateOrder, Target
from tests.features.proven.rules.world import TERMS, ProvenWorld

AIM_TRADES_PER_S = 50
CHAIN_BLOCK_S = 12
EPOCH_S = 32 * CHAIN_BLOCK_S
WARM_UP_EPOCHS = 3
VALIDATORS, CORES = 4, 5  # of each for proofs
CHECK_SHARE = 1 / 20  # of a proof's processor time, to check the block before its commit
MAKERS = 16  # that a taker meets, so that a trade takes 1.06 slots


class Sizes(NamedTuple):
    """The `offers` in trades a second, each measured for so many `epochs`, and the terms."""

    offers: tuple[float, ...] = (AIM_TRADES_PER_S, 59)
    epochs: int = 6
    accounts: int = 1_000
    block_slots: int = BLOCK_SLOTS_MAX
    backlog_slots: int = BACKLOG_SLOTS_MAX


@dataclass
class _Times:
    checked_s: float
    committed_s: float = inf
    proved_s: float = inf


class SimulatedChain:
    """Mines each call in its next block. A commit is sent when a poll has shown the one before."""

    def __init__(self) -> None:
        self._times: dict[int, _Times] = {}  # by serial
        self._proofs_s = defaultdict[int, list[float]](list)  # when each validator's are ready

    def poll(self, cut: list[PendingBlock], now_s: float) -> None:
        """Send the next commit, if the validator whose turn it is can."""
        is_parent_mined = True
        for block in cut:
            core_s = len(block.draft.slots) / SLOTS_PER_CORE_S
            times = self._times.setdefault(block.serial, _Times(now_s + CHECK_SHARE * core_s))
            if is_parent_mined and times.committed_s == inf and times.checked_s <= now_s:
                ready_s = self._proofs_s[block.draft.number % VALIDATORS]
                if sum(_mined_s(one) >= now_s for one in ready_s) < OWN_UNPROVED_BLOCKS_MAX:
                    times.committed_s = _mined_s(now_s)
                    ready_s.append(max([times.committed_s + POLL_S, *ready_s]) + core_s / CORES)
                    times.proved_s = _mined_s(ready_s[-1])
            is_parent_mined = times.committed_s < now_s

    def head(self, cut: list[PendingBlock], now_s: float) -> ProvenHeadReport:
        """The report of the newest block that is proved with all before it."""
        serial = 0
        for block in cut:
            if self._times[block.serial].proved_s >= now_s:
                break
            serial = block.serial
        return ProvenHeadReport(serial)

    def confirmed(self, cut: list[PendingBlock], now_s: float) -> Iterator[ProvenBlockReport]:
        """The reports of finalized calls. An epoch's first block is final after two epochs."""
        final_s = (now_s // EPOCH_S - 2) * EPOCH_S
        for block in cut:
            times = self._times[block.serial]
            if block.state == "matched" and times.committed_s <= final_s:
                yield ProvenBlockReport(block.serial, "committed", NOBODY)
            elif block.state == "committed" and times.proved_s <= final_s:
                yield ProvenBlockReport(block.serial, "proved", NOBODY)


def _mined_s(sent_s: float) -> float:
    return (sent_s // CHAIN_BLOCK_S + 1) * CHAIN_BLOCK_S


class BusyMarket(ProvenWorld):
    """An exchange whose accounts trade in turn."""

    def __init__(self, sizes: Sizes) -> None:
        self._sizes = sizes
        super().__init__()
        slots = {"block_slots": sizes.block_slots, "backlog_slots": sizes.backlog_slots}
        self.vote(structs.replace(TERMS, **slots))
        self._market = self.ledger.terms.offered().markets[0]
        for account in range(1, sizes.accounts + 1):
            for token in 0, 1:
                slot = Slot(Source.INBOX, Target.OWN, account, buys=token, got=10**12)
                self.ledger.enter(ProvenEntry.of(slot, 0, account.to_bytes(20)))
        self.settle()

    def carry_out(self, block: BlockInput) -> BlockResult:
        """Execute a block without the tests' audits."""
        return self.exchange.apply(block)

    def trades_per_s(self, offer: float) -> float:
        """How many of an even flow of trades the exchange accepts. Refused ones are lost."""
        chain, trades, offered = SimulatedChain(), 0, 0.0
        for poll in range(ceil((WARM_UP_EPOCHS + self._sizes.epochs) * EPOCH_S / POLL_S)):
            now_s, cut = poll * POLL_S, self.ledger.backlog.cut
            chain.poll(cut, now_s)
            self._hear(chain.head(cut, now_s), *[*chain.confirmed(cut, now_s)][:REPORTS_ITEMS_MAX])
            takers, offered = divmod(offered + offer * POLL_S, MAKERS)
            accepted = sum(self._match() for _ in range(int(takers)))
            trades += accepted if now_s >= WARM_UP_EPOCHS * EPOCH_S else 0
        return trades / (self._sizes.epochs * EPOCH_S)

    def fill_backlog(self) -> None:
        """Reach both limits, as when finality stops while the provers are behind."""
        backlog = self.ledger.backlog
        while backlog.proved_slots <= PROVED_SLOTS_MAX:
            if not self._match():
                serial = next(
                    one.serial for one in backlog.cut if one.serial > backlog.proved_serial
                )
                self.report(ProvenHeadReport(serial))

    def _hear(self, *reports: ValidatorReport) -> None:
        at = self.exchange.height + 1, self.exchange.time_ms + int(1_000 * POLL_S)
        each = tuple((place, one) for place in range(VALIDATORS) for one in reports)
        self.carry_out(BlockInput(*at, (), reports=each))

    def _match(self) -> int:
        """Let a taker meet its makers, unless markets wait, and return the number of trades."""
        ledger, now_s = self.ledger, self.exchange.time_ms // 1_000
        if ledger.waiting(now_s):
            return 0
        for side, lots in *[(Side.SELL, 1)] * MAKERS, (Side.BUY, MAKERS):
            rank, account = divmod(next(self.numbers), self._sizes.accounts)
            amounts = self._market.amounts(side, 10, lots)
            order = StateOrder(account + 1, *amounts, rank + 1, now_s + 60)
            consent = AuthorizedSlot(order.slot(Source.KEY, 0, 0))
            ledger.submit(TakenOrder(order, consent, Lifetime.GTC), NO_SOURCE)
        assert not ledger.sequencer.open_count
        return MAKERS


def _row(name: str, value: float, unit: str) -> Row:
    return Row(name, value, "", None, None, unit, [value])


def _processor_ms(work: Callable[[], object]) -> float:
    before_s = process_time()
    work()
    return 1_000 * (process_time() - before_s)


def measure(sizes: Sizes) -> list[Row]:
    """The accepted trades, and the costs of the largest backlog."""
    rows = []
    for offer in sizes.offers:
        market = BusyMarket(sizes)
        name = f"accepted of {offer:g} trades a second"
        rows.append(_row(name, market.trades_per_s(offer), "trades/s"))
    market.fill_backlog()
    backlog = market.ledger.backlog
    return [
        *rows,
        _row("largest backlog", backlog.slots, "slots"),
        _row("its snapshot", _processor_ms(lambda: take(market.exchange)), "ms"),
        _row("its snapshot's size", len(take(market.exchange)) / 1e6, "MB"),
        _row(
            "its revert", _processor_ms(lambda: market.reach(backlog.cut[0].serial, "void")), "ms"
        ),
    ]


if __name__ == "__main__":
    report(measure(Sizes()), title="Proven markets under Ethereum's finality, simulated")
