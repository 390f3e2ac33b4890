"""Rollup blocks of a large exchange: `python -m benchmarks.aged.rollups [ROWS.json]`.

Each of 50,000 accounts has a position in every perpetual market. Prices move a little every second,
and one account withdraws every minute. The reference is a full rollup block for each withdrawal.
Gas is that of a real vault with sixteen signers, for the last rollup block of each kind. Times are
processor times.
"""

import gc
import sys
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from statistics import median
from time import process_time
from typing import NamedTuple

import trio

from benchmarks.perpetuals import USD, Holders
from benchmarks.rows import Row, show, write
from benchmarks.settlement import gas_of
from benchmarks.support.logs import quiet_logs
from outcry.exchange import Admitted, BlockInput, Observation, Reported
from outcry.exchange.envelope import Envelope, Scope
from outcry.exchange.money.accounts import TradingKey
from outcry.exchange.types.actions import Withdraw
from outcry.primitives.prices import Price
from outcry.primitives.runtime.collector import collect_rarely
from outcry.settlement import publication

HOLDERS = 50_000
FULL_BLOCKS = 3  # that are measured
MINUTES_A_DAY, HOURS_A_DAY = 1_440, 24
_KEY = b"k" * 32


class Cut(NamedTuple):
    """A rollup block's published parts, and the longest block that has worked on it."""

    parts: list[bytes]
    is_full: bool
    longest_ms: float


class Withdrawing(Holders):
    """The holders, and one more account that withdraws every minute."""

    def __init__(self, accounts: int) -> None:
        super().__init__(accounts, rollup_interval_ms=60_000)
        context, token = self.exchange.context, self.clearing.token
        self._account = context.accounts.open(b"w" * 20)
        context.money.give(self._account, token, 10**6 * USD)
        context.supply[token] += 10**6 * USD
        self._account.keys[_KEY] = TradingKey()
        self._account.keys[_KEY].authorize(int(Scope.WITHDRAW), 2**50, 0)

    def cuts(self) -> Iterator[Cut]:
        """Execute a block a second, and yield each rollup block."""
        rollups = self.exchange.rollups
        longest_s, valued = 0.0, rollups.valued_height
        while True:
            block, began = self._next_block(), process_time()
            rollup = self.exchange.apply(block).rollup
            if rollup is not None or rollups.draft is not None:
                longest_s = max(longest_s, process_time() - began)
            if rollup is not None:
                parts = publication.parts(rollup.withdrawals, rollup.changes)
                yield Cut(parts, rollups.valued_height != valued, 1_000 * longest_s)
                longest_s, valued = 0.0, rollups.valued_height

    def _next_block(self) -> BlockInput:
        exchange, address = self.exchange, self._account.address
        height, time_ms = exchange.height + 1, exchange.time_ms + 1_000
        envelope = Envelope(exchange.network, address, _KEY, height, height, b"", bytes(64))
        action = Withdraw(self.clearing.token, 100 * USD, address)
        asked = () if height % 60 else (Admitted(height.to_bytes(32), envelope, (action,)),)
        self.move_prices()
        said = Reported(0, time_ms, [Price(*price, 0, 3) for price in self.prices.items()])
        seen = Observation(1, bytes(32), 0, bytes(32), [], exchange.rollups.number)
        return BlockInput(height, time_ms, asked, ((0, seen),), prices=(said,))


def measure(holders: int = HOLDERS, full_blocks: int = FULL_BLOCKS) -> list[Row]:
    """All rows. The first rollup block is left out, as it begins the table."""
    quiet_logs()
    world = Withdrawing(holders)
    gc.freeze()  # as a node does with what lives long
    full, light = list[Cut](), list[Cut]()
    cuts = islice(world.cuts(), 1, None)
    while len(full) < full_blocks:
        cut = next(cuts)
        (full if cut.is_full else light).append(cut)
    gc.unfreeze()

    full_gas, light_gas = (trio.run(gas_of, kind[-1].parts) / 10**9 for kind in (full, light))
    daily = HOURS_A_DAY * full_gas + (MINUTES_A_DAY + HOURS_A_DAY) * light_gas  # an epoch has both
    all_full = MINUTES_A_DAY * full_gas
    name = "gas of rollup blocks a day"
    return [
        Row(name, daily, "only full ones", all_full, daily / all_full, "billion", [daily]),
        _time_row("longest block of a full rollup block", full),
        _time_row("block with a light rollup block", light),
    ]


def _time_row(name: str, cuts: list[Cut]) -> Row:
    times_ms = [one.longest_ms for one in cuts]
    return Row(name, median(times_ms), "", None, None, "ms", times_ms)


if __name__ == "__main__":
    collect_rarely()
    measured = measure()
    show(measured, title="Rollup blocks")
    if len(sys.argv) > 1:
        write(measured, Path(sys.argv[1]))
