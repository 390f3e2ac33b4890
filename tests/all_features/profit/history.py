"""A history in which strategies and random traders try to gain from honest owners.

outcome = run_for_profit(seed)
"""

from collections import Counter
from dataclasses import replace

from outcry.exchange import BlockInput, BlockResult, Exchange, Refused, Void
from outcry.exchange.money.conservation import DAY_MS
from outcry.primitives.text.intervals import HOUR_MS
from tests.all_features.blocks import Blocks
from tests.all_features.findings import Finding, Outcome
from tests.all_features.history import History, started
from tests.all_features.profit.costs import StoredFiles, StoredState, Work
from tests.all_features.profit.exits import ExitTrial
from tests.all_features.profit.gains import Losses, Payments
from tests.all_features.profit.honest import ROLES, has_deep_book
from tests.all_features.profit.owners import Owners, ProfitDraw, Script
from tests.all_features.profit.setting import profit_scenario
from tests.all_features.profit.strategies import STRATEGIES
from tests.all_features.scenario import USD, XOM, Scenario
from tests.all_features.traffic import Transaction
from tests.all_features.work import steps_by_owner

SAMPLE_BLOCKS = 25  # between two runs of the checks that need a snapshot
BUSY_MS = 100  # between blocks while envelopes are carried over


def run_for_profit(seed: int) -> Outcome:
    """Run the history of a seed up to its first finding."""
    with started(ProfitHistory, profit_scenario(seed)) as history:
        return history.run()


class ProfitBlocks(Blocks):
    """Blocks with the transactions of random traders, then of a strategy, then of honest owners.

    At most a day passes between two blocks, so that honest owners can meet their deadlines.
    """

    def __init__(self, draw: ProfitDraw, outcome: Outcome) -> None:
        super().__init__(draw)
        self.owners, self._seen = Owners(self.traffic), outcome.seen
        self._roles = [role(self.owners) for role in ROLES]
        self._strategies = self._play()
        self._wait_ms: int | None = None
        self._activity = 0.0

    def _play(self) -> Script:
        """Wait for the maker, and then play one strategy after the other."""
        draw, strategy = self._draw, STRATEGIES[self._scenario.seed % len(STRATEGIES)]
        while not has_deep_book(self.owners):
            yield
        self._activity = draw.one(0.1, 0.3, 1)
        while True:
            self._seen[f"strategy {strategy.__name__}"] += 1
            yield from strategy(self.owners)
            yield from [None] * draw.randint(1, 60)
            strategy, self._activity = draw.one(*STRATEGIES), 1

    def _pause_ms(self) -> int:
        if self._exchange.scheduler.carried():
            return BUSY_MS
        return self._wait_ms or min(super()._pause_ms(), DAY_MS)

    def _begins_epoch(self, time_ms: int) -> bool:
        return time_ms >= self._exchange.time_ms + HOUR_MS or super()._begins_epoch(time_ms)

    def _move_prices(self) -> None:
        """Outside prices are fixed."""

    def _transactions(self, height: int) -> list[Transaction]:
        owners = self.owners
        is_active = height == 1 or self._draw.chance(self._activity)
        drawn = super()._transactions(height) if is_active else []
        owners.sent = [item for item in drawn if _sender(item) not in owners.honest]
        if not self._exchange.scheduler.carried():
            self._wait_ms = next(self._strategies)
        for role in self._roles:
            next(role, None)
        return owners.sent


def _sender(item: Transaction) -> bytes | None:
    admitted = item.admitted if isinstance(item, Void) else item
    return None if isinstance(admitted, Refused) else admitted.transaction.account


class ProfitHistory(History):
    """A history with all usual checks, and with those of gains, costs and exits."""

    def __init__(self, *given) -> None:
        super().__init__(*given)
        self.owners: Owners = self._blocks.owners
        self._losses, self._payments = Losses(self._ledger, self.owners), Payments(self._ledger)
        self._files = StoredFiles(self._ledger, self._payments)
        self._work, self._state = Work(self._ledger, self._payments), StoredState(self._exchange)
        self._steps = Counter[bytes]()

    def step(self) -> Finding | None:
        finding = super().step()
        return finding and replace(finding, options=" --profit")

    def _make_blocks(self, scenario: Scenario, exchange: Exchange) -> Blocks:
        return ProfitBlocks(ProfitDraw(scenario, exchange), self.outcome)

    def _execute(self, block: BlockInput) -> tuple[BlockResult, int]:
        with steps_by_owner() as self._steps:
            return super()._execute(block)

    def _check_more(self, block: BlockInput, result: BlockResult) -> None:
        self._check = "profit"
        self._losses.check(result)
        self._check = "privileges"
        self._payments.book(result)
        self._payments.check_services()
        self._payments.check_tiers(result)
        self._check = "work"
        self._work.check(self._steps)
        self._check = "storage"
        self._state.steps += self._steps.total()
        self._files.check(block)
        if block.height % SAMPLE_BLOCKS == 0:
            self._state.check()
            self._check = "exits"
            owner = self._rng.choice([one for one in self._exchange.accounts.by_index if one.keys])
            trial = ExitTrial(self.owners, owner.address, self._rng.choice([XOM, USD]))
            trial.check(self._rng.choice(trial.pauses()))
