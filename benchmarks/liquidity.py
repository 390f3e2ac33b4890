"""What liquidity pools cost: `python -m benchmarks.liquidity`.

Orders go to the engine of a whole exchange, with balances, fees and events. Each position has an
account of its own. All measurements take turns, and count processor time.

A swap is an order that trades 100 lots with a pool. Routes are sought among 200 markets of 21
tokens, without fetching their depths.
"""

import gc
from collections.abc import Sequence
from functools import partial
from statistics import median
from time import process_time

from benchmarks.rows import Row, report
from benchmarks.support.routes import MARKETS, Markets
from benchmarks.support.turns import compared, in_turns
from outcry.exchange import BlockInput, Exchange
from outcry.exchange.money.accounts import Account
from outcry.exchange.orders.action_context import ActionContext
from outcry.exchange.types.actions import PRICE_TICKS_MAX, Lifetime, Place, SelfTrade, Side
from outcry.exchange.types.genesis import ExchangeGenesis, Market, Token
from outcry.features.amm.types.actions import AddLiquidity
from outcry.primitives.evm.guard import GUARDED_VERSION

FEW, MANY = 100, 10_000  # positions
ROUNDS = 200  # of one measurement, each with a purchase and a sale
REPETITIONS = 25
SWAP_AIM_US, ROLLUP_AIM_MS, ROUTE_AIM_MS = 50, 300, 20
PRICE, SPACING = 1_000_000, 60
START_TICK = 30  # between two bounds
_SOURCE = bytes(32)
_GENESIS = ExchangeGenesis(
    31_337,
    [Token("XOM", 6), Token("USD", 6)],
    [Market("XOM-USD", 0, 1, PRICE, 1, 1_000, 2_000)],
    b"\xfe" * 20,
    [1],
    10**12,
    vault_version=GUARDED_VERSION,
)


def order(side: Side, tick: int, lots: int, lifetime: Lifetime = Lifetime.IOC) -> Place:
    """An order with its limit at a pool tick."""
    return Place(0, side, round(PRICE * 1.0001**tick), lots, lifetime, SelfTrade.CANCEL_RESTING, "")


def crossing(bounds: int) -> list[Place]:
    """A purchase and a sale that each cross so many bounds; the pool's fee is 30 pool ticks."""
    far = START_TICK + bounds * SPACING
    return [order(Side.BUY, far + 30, 10**9), order(Side.SELL, START_TICK - 30, 10**9)]


LIMIT_ORDERS = [order(side, START_TICK, 10, Lifetime.GTC) for side in (Side.BUY, Side.SELL)]
SWAPS = [order(Side.BUY, 200, 100), order(Side.SELL, -200, 100)]


class Providers:
    """An exchange whose pool has so many positions, each range wider than the one before."""

    def __init__(self, positions: int) -> None:
        self.exchange = Exchange(_GENESIS, b"n" * 32)
        self.exchange.apply(BlockInput(1, 1, ()))
        self._traders = self._account(2**60), self._account(2**60)
        price = order(Side.BUY, START_TICK, 1).price
        for number in range(1, positions + 1):
            reach, units = number * SPACING, 10**10
            action = AddLiquidity(0, -reach, reach, units, units, price, PRICE_TICKS_MAX)
            self.exchange.context.act(ActionContext(self._account(units), action, _SOURCE, 0))
        self.exchange.apply(BlockInput(2, 2, ()))
        self.exchange.rollups.cut()

    def _account(self, units: int) -> Account:
        context = self.exchange.context
        account = context.accounts.open(len(context.accounts).to_bytes(20, "big"))
        for token in range(len(context.supply)):
            context.money.give(account, token, units)
            context.supply[token] += units
        return account

    def trade(self, orders: Sequence[Place], rounds: int) -> float:
        """Let two traders repeat an order each; microseconds for one."""
        engine, turns = self.exchange.engine, list(zip(self._traders, orders, strict=True)) * rounds
        engine.drain()
        engine.touched.update(self._traders)
        place, started = engine.place, process_time()
        for account, action in turns:
            place(account, action, _SOURCE)
        return 1e6 * (process_time() - started) / len(turns)

    def rollup(self) -> float:
        """The milliseconds for a rollup block after trades that have changed every position."""
        self.trade(crossing(1), 1)
        started = process_time()
        self.exchange.rollups.cut()
        return 1e3 * (process_time() - started)


def measure(
    positions: int = MANY, rounds: int = ROUNDS, repetitions: int = REPETITIONS
) -> list[Row]:
    """Orders beside a pool, swaps, bounds, a rollup block, and a route."""
    none, few, many = Providers(0), Providers(FEW), Providers(positions)
    gc.collect()
    gc.freeze()
    works = [
        *(partial(one.trade, LIMIT_ORDERS, 10 * rounds) for one in (none, few)),
        *(partial(one.trade, SWAPS, rounds) for one in (few, many)),
        *(partial(few.trade, crossing(bounds), 1 + rounds // 20) for bounds in (10, 90)),
        *(partial(Markets().route, lots) for lots in (100, 5_000)),
    ]
    plain, beside, swap, crowded, ten, ninety, small, large = in_turns(works, repetitions)
    rollups = [many.rollup() for _ in range(min(5, repetitions))]
    gc.unfreeze()
    of_ten = [(time - median(swap)) / 10 for time in ten]
    of_ninety = [(time - median(swap)) / 90 for time in ninety]
    return [
        compared("limit order inside a pool's spread", beside, "without a pool", plain),
        compared("swap that crosses no bound", swap, "aim", [SWAP_AIM_US]),
        compared("swap, in limit orders", swap, "a limit order", plain),
        compared(f"swap, {positions:,} positions", crowded, f"{FEW} positions", swap),
        compared("each of 90 bounds crossed", of_ninety, "each of 10", of_ten),
        compared(f"rollup block, {positions:,} positions", rollups, "aim", [ROLLUP_AIM_MS], "ms"),
        compared(f"route among {MARKETS} markets, 100 USD", small, "aim", [ROUTE_AIM_MS], "ms"),
        compared(f"route among {MARKETS} markets, 5,000 USD", large, "aim", [ROUTE_AIM_MS], "ms"),
    ]


if __name__ == "__main__":
    report(measure(), title="Liquidity pools")
