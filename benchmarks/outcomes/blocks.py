"""The cost of outcome markets for a block: `python -m benchmarks.outcomes.blocks`.

Exchanges with the same accounts, with and without such markets, take turns and count processor
time. Signatures are left out.

There are 1,000 markets on the averages of two indexes, 10,000 resting orders, and 50,000 holders
with one position each.
"""

from collections.abc import Sequence
from functools import partial
from itertools import cycle
from statistics import mean
from time import process_time

from benchmarks.rows import Row, report
from benchmarks.support.turns import compared, in_turns
from benchmarks.work.outcomes import raise_stakes
from benchmarks.work.timing import without_collector
from benchmarks.work.world import PRICE, LargeWorld
from outcry.exchange import BlockInput
from outcry.exchange.money.accounts import Account
from outcry.exchange.money.valuation import value_wallets
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import Action
from outcry.features.feeds.rules import Feeds
from outcry.features.feeds.rules.timing import REAL_TIMING
from outcry.features.outcomes.rules import Outcomes
from outcry.features.outcomes.types.actions import OpenIndexOutcome
from tests.exchange import world as spot
from tests.exchange.perpetual_world import BTC, ETH, FIRST, USD, USD_TOKEN
from tests.features.outcomes.world import buy

MARKETS, HOLDERS = 1_000, 50_000
RESTING_ORDERS = 10  # in each market
BLOCKS, REPETITIONS = 5, 200
ORDERS_PER_BLOCK = 50
CLOSES_MS = REAL_TIMING.window_ms


class Betting(LargeWorld):
    """An exchange whose markets are on the averages of two indexes, all in the same window."""

    def __init__(self, markets: int, holders: int) -> None:
        super().__init__(1)
        raise_stakes(self)
        self.outcomes = self.exchange.context.the(Outcomes)
        self.exchange.context.the(Feeds).timing = REAL_TIMING
        self._traders = self.owner(), self.owner()
        self._holders = [self._open(number) for number in range(holders)]
        self._turns = cycle(self._holders)
        for number, index in zip(range(1, markets + 1), cycle((BTC, ETH))):
            target = FIRST[index] + number - markets // 2
            pair = [buy(1, answer, 50, outcome=number) for answer in ("yes", "no")]
            self._take_turns([OpenIndexOutcome(index, 2 * CLOSES_MS, target, USD)])
            self._take_turns(
                [buy(1, "yes", 1 + at, outcome=number) for at in range(RESTING_ORDERS)]
            )
            self._take_turns(pair * (holders // markets // 2))
        self.tick()

    def _open(self, number: int) -> Account:
        context = self.exchange.context
        account = context.accounts.open((10**6 + number).to_bytes(20))
        context.money.give(account, USD_TOKEN, 10**6 * USD)
        context.supply[USD_TOKEN] += 10**6 * USD
        return account

    def _take_turns(self, actions: Sequence[Action]) -> None:
        for action in actions:
            self.exchange.context.act(ActionContext(next(self._turns), action, bytes(32), 0))

    def empty_us(self) -> float:
        """The time of a block without transactions or prices."""
        return mean(self._block_us(self.exchange.time_ms) for _ in range(BLOCKS))

    def _block_us(self, time_ms: int) -> float:
        self.carry_out(BlockInput(self.exchange.height + 1, time_ms, ()))
        return 1e6 * self._seconds

    def priced_us(self) -> float:
        """The time of the first block of a second, with all voters' prices."""
        self.tick()
        return 1e6 * self._seconds

    def order_us(self, *pair: Action) -> float:
        """The time of an order in an envelope of its own, if every second one trades."""
        orders = list(zip(self._traders, pair, strict=True)) * (ORDERS_PER_BLOCK // 2)
        result = self.run(*(self.envelope(*one) for one in orders), time_ms=self.exchange.time_ms)
        assert not spot.codes(result), "an order was refused"
        return 1e6 * self._seconds / len(orders)

    def valuation_ms(self) -> float:
        """The time in which a full rollup block values the holders' wallets and contracts."""
        with without_collector():
            started = process_time()
            self.outcomes.add_holdings(value_wallets(self.exchange.accounts.by_index, None))
            return 1e3 * (process_time() - started)

    def work_off_ms(self, time_ms: int) -> list[float]:
        """The times of the blocks from `time_ms` on, until no market is due."""
        times = [self._block_us(time_ms) / 1e3]
        while self.outcomes.due_ms() <= time_ms:
            times.append(self._block_us(time_ms) / 1e3)
        return times

    def publish(self, time_ms: int) -> None:
        """Cut the rollup blocks that are due by a time, so that later blocks have none."""
        self._block_us(time_ms)
        while self.exchange.rollups.draft is not None:
            self._block_us(time_ms)


def measure(
    markets: int = MARKETS, holders: int = HOLDERS, repetitions: int = REPETITIONS
) -> list[Row]:
    """Blocks from the opening of all markets to their payout."""
    worlds = full, bare = Betting(markets, holders), Betting(0, holders)

    def beside_none(name: str, method: str, unit: str = "µs", times: int = repetitions) -> Row:
        ours, theirs = in_turns([getattr(one, method) for one in worlds], times)
        return compared(name, ours, "no markets", theirs, unit)

    for world in worlds:
        world.publish(CLOSES_MS // 2)
    rows = [beside_none(f"empty block, {markets:,} outcome markets", "empty_us")]
    rows.append(beside_none(f"valuation of {holders:,} positions", "valuation_ms", "ms", 3))
    pairs = (buy(1, "yes", 50), buy(1, "no", 50)), (spot.buy(PRICE, 1), spot.sell(PRICE, 1))
    ours, theirs = in_turns([partial(full.order_us, *pair) for pair in pairs], 15)
    bare.order_us(*pairs[1])  # so that both have had spot trades
    rows.append(compared("order on an outcome", ours, "spot order", theirs))
    closing, _ = (world.work_off_ms(CLOSES_MS) for world in worlds)
    rows.append(_longest("close all markets", closing))
    seconds = REAL_TIMING.window_ms // 1_000
    rows.append(beside_none("block with prices, in the window", "priced_us", times=seconds // 3))
    rows.append(beside_none("empty block, in the window", "empty_us"))
    full.publish(2 * CLOSES_MS)
    rows.append(beside_none("valuation with all results", "valuation_ms", "ms", 3))
    final_ms = 2 * CLOSES_MS + REAL_TIMING.delay_ms
    full.publish(final_ms - 1)
    rows.append(_longest("pay all holders", full.work_off_ms(final_ms)))
    assert not full.outcomes.markets.by_number, "a market has not paid out"
    return rows


def _longest(what: str, times: list[float]) -> Row:
    return Row(
        f"longest of {len(times)} blocks that {what}", max(times), "", None, None, "ms", times
    )


if __name__ == "__main__":
    report(measure(), title="Outcome markets")
