"""The time for one order in a growing market: `python -m benchmarks.growth [ROWS.json]`.

The market has a thousand open orders, then ten thousand, a hundred thousand and a million. Each
time the processor time of single messages is measured: half of them cancel a random order, half
place a new one at a random price. This is done with all orders at 5,000 prices, and again with
nearly as many prices as orders.

With a million orders, other tasks are measured as well: a whole block, the public view of the book,
the audit, which computes all sums anew, and snapshots.
"""

import gc
import random
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from time import process_time

from benchmarks.engine import OurExchange
from benchmarks.rows import OUT_PATH, Row, show, write
from benchmarks.support.workload import ACCOUNTS, CANCEL, Message
from outcry.exchange.money.accounts import Account
from outcry.exchange.snapshots import restore, take
from outcry.exchange.types.actions import Cancel, Lifetime, Place, SelfTrade, Side

SIZES = (1_000, 10_000, 100_000, 1_000_000)
PLOT_PATH = OUT_PATH.with_name("growth.png")
SHARED, OWN = "5,000 prices", "a price each"
ROUNDS = 15
ROUND_MESSAGES = 1_000
BLOCK_MESSAGES = 500
SEED = 7

_MID_TICKS = 4_000_000
_SHARED_TICKS = 2_500
_GROWN_PER_BLOCK = 10_000
_SIZE_LOTS = 5
_SOURCE = bytes(32)


class Market:
    """One market with `size` resting orders, spread over `ticks` prices on each side."""

    def __init__(self, size: int, ticks: int) -> None:
        self._random = random.Random(SEED)
        self._ticks = ticks
        self._driver = OurExchange()
        self.exchange = self._driver.exchange
        self._live: list[tuple[Account, int]] = []
        owners = self._driver.traders
        for start in range(0, size, _GROWN_PER_BLOCK):
            for count in range(start, min(size, start + _GROWN_PER_BLOCK)):
                self._place(owners[count % ACCOUNTS], self._order())
            self.run_block([])

    def time_orders(self) -> float:
        """Microseconds of processor time for one message, in a round of them."""
        count = ROUND_MESSAGES // 2
        leaving = [self._take() for _ in range(count)]
        coming = [self._order() for _ in range(count)]
        cancel = self.exchange.engine.cancel
        started = process_time()
        for (owner, number), order in zip(leaving, coming, strict=True):
            cancel(owner, Cancel(0, number))
            self._place(owner, order)
        seconds = process_time() - started
        self.run_block([])
        return 1e6 * seconds / ROUND_MESSAGES

    def time_block(self) -> float:
        """Milliseconds of processor time for a block of orders, each in an envelope."""
        messages: list[Message] = []
        placed = self.exchange.engine.placed
        for owner, number in [self._take() for _ in range(BLOCK_MESSAGES // 2)]:
            order, account = self._order(), int.from_bytes(owner.address, "big")
            messages.append((number, account, CANCEL, 0, 0))
            placed += 1
            messages.append((placed, account, int(order.side), order.price, order.size))
            self._live.append((owner, placed))
        return self.run_block(messages)

    def run_block(self, messages: list[Message]) -> float:
        """Milliseconds of processor time for a block of `messages`."""
        block = self._driver.prepare(messages)
        milliseconds = _time(lambda: self._driver.apply(block))
        self._driver.collect()
        return milliseconds

    def _order(self) -> Place:
        side = Side.BUY if self._random.getrandbits(1) else Side.SELL
        distance = self._random.randint(1, self._ticks)
        price = _MID_TICKS - distance if side is Side.BUY else _MID_TICKS + distance
        return Place(0, side, price, _SIZE_LOTS, Lifetime.GTC, SelfTrade.CANCEL_RESTING, "")

    def _place(self, owner: Account, order: Place) -> None:
        engine = self.exchange.engine
        engine.touched.add(owner)
        engine.place(owner, order, _SOURCE)
        self._live.append((owner, engine.placed))

    def _take(self) -> tuple[Account, int]:
        """Remove a random order from the live ones."""
        place, live = self._random.randrange(len(self._live)), self._live
        live[place], live[-1] = live[-1], live[place]
        return live.pop()


def measure(sizes: tuple[int, ...] = SIZES) -> list[Row]:
    """The rows of both curves, and of other tasks with the largest market."""
    rows = []
    for spread in (SHARED, OWN):
        first = 0.0
        for size in sizes:
            market = Market(size, _SHARED_TICKS if spread == SHARED else size)
            gc.collect()
            gc.freeze()
            times = [market.time_orders() for _ in range(ROUNDS)]
            cost = median(times)
            first = first or cost
            name, peer = f"one order, {size:,} open, {spread}", f"{sizes[0]:,} open"
            rows.append(Row(name, cost, peer, first, cost / first, "µs", times))
            if spread == SHARED and size == max(sizes):
                rows += _others(market, size)
            gc.unfreeze()
            del market
    return rows


def _others(market: Market, size: int) -> Iterator[Row]:
    exchange = market.exchange
    blocks = [market.time_block() for _ in range(ROUNDS)]
    yield _row(f"block of {BLOCK_MESSAGES} orders, {size:,} open", "ms", blocks)
    views = [_time(lambda: exchange.book(0)) for _ in range(ROUNDS)]
    yield _row(f"public view of the book, {size:,} open", "ms", views)
    yield _row(f"audit, {size:,} open", "ms", [_time(exchange.audit)])
    taken: list[bytes] = []
    yield _row(
        f"taking a snapshot, {size:,} open", "ms", [_time(lambda: taken.append(take(exchange)))]
    )
    restoring = _time(lambda: restore(taken[0], exchange.genesis, exchange.network))
    yield _row(f"restoring a snapshot, {size:,} open", "ms", [restoring])


def _row(name: str, unit: str, samples: list[float]) -> Row:
    return Row(name, median(samples), "", None, None, unit, samples)


def _time(work: Callable[[], object]) -> float:
    """Milliseconds of processor time."""
    started = process_time()
    work()
    return 1e3 * (process_time() - started)


def draw(rows: list[Row], path: Path = PLOT_PATH) -> None:
    """Write both curves to `path`, a PNG. Errors: `PlotLibraryMissing`."""
    from outcry.devnet.lab.participation import require_matplotlib

    require_matplotlib()
    from matplotlib.backends.backend_agg import FigureCanvasAgg
    from matplotlib.figure import Figure

    figure = Figure((8.0, 4.2), dpi=100, layout="constrained")
    FigureCanvasAgg(figure)
    axis = figure.subplots()
    for spread, style, colour in ((SHARED, "-", "#1f5fa8"), (OWN, "--", "#b3400e")):
        picked = [row for row in rows if row.name.endswith(spread)]
        sizes = [int(row.name.split()[2].rstrip(",").replace(",", "")) for row in picked]
        costs = [row.ours for row in picked]
        axis.plot(sizes, costs, linestyle=style, color=colour, marker="o", label=spread)
    axis.set_xscale("log")
    axis.set_ylim(bottom=0)
    axis.set_xlabel("open orders in the market")
    axis.set_ylabel("processor time for one order, µs")
    axis.set_title("Time for one order in a growing market", fontsize=11, loc="left")
    axis.grid(axis="y", color="#e5e5e5", linewidth=0.8)
    for side in ("top", "right"):
        axis.spines[side].set_visible(False)
    axis.legend(frameon=False, loc="upper left")
    path.parent.mkdir(parents=True, exist_ok=True)
    figure.savefig(path, format="png")


def main() -> None:
    """Measure, print, write, and draw."""
    rows = measure()
    draw(rows)
    show(rows, title="A market that grows", notes=[f"{PLOT_PATH} shows both curves"])
    write(rows, *map(Path, sys.argv[1:2]))


if __name__ == "__main__":
    main()
