"""Rollup blocks of a large exchange: `python -m benchmarks.aged.rollups [ROWS.json]`.

Each of 50,000 accounts has a position in every perpetual market. Prices move a little every second,
and one account withdraws every minute. The reference is version 7 of the protocol, whose rollup
blocks are all full. Gas is that of a real vault with sixteen signers, for the last rollup block of
each kind. Times are processor times.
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
from outcry.exchange.protocol import NEWEST
from outcry.exchange.types.actions import Withdraw
from outcry.primitives.prices import Price
from outcry.primitives.runtime.collector import collect_rarely
from outcry.settlement import publication

HOLDERS = 50_000
REFERENCE_VERSION = 7
FULL_BLOCKS = 3  # that are measured of each version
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

    def cuts(self, version: int) -> Iterator[Cut]:
        """Execute a block a second, and yield each rollup block."""
        rollups = self.exchange.rollups
        longest_s, valued = 0.0, rollups.valued_height
        while True:
            block, began = self._next_block(version), process_time()
            rollup = self.exchange.apply(block).rollup
            if rollup is not None or rollups.draft is not None:
                longest_s = max(longest_s, process_time() - began)
            if rollup is not None:
                parts = publication.parts(rollup.withdrawals, rollup.changes)
                yield Cut(parts, rollups.valued_height != valued, 1_000 * longest_s)
                longest_s, valued = 0.0, rollups.valued_height

    def _next_block(self, version: int) -> BlockInput:
        exchange, address = self.exchange, self._account.address
        height, time_ms = exchange.height + 1, exchange.time_ms + 1_000
        envelope = Envelope(exchange.network, address, _KEY, height, height, b"", bytes(64))
        action = Withdraw(self.clearing.token, 100 * USD, address)
        asked = () if height % 60 else (Admitted(height.to_bytes(32), envelope, (action,)),)
        self.move_prices()
        said = Reported(0, time_ms, [Price(*price, 0, 3) for price in self.prices.items()])
        seen = Observation(1, bytes(32), 0, bytes(32), [], exchange.rollups.number)
        return BlockInput(height, time_ms, asked, ((0, seen),), version=version, prices=(said,))


def measure(holders: int = HOLDERS, full_blocks: int = FULL_BLOCKS) -> list[Row]:
    """All rows. The first rollup block of each version is left out, as it begins the table."""
    quiet_logs()
    world = Withdrawing(holders)
    gc.freeze()  # as a node does with what lives long
    before = list(islice(world.cuts(REFERENCE_VERSION), 1, 1 + full_blocks))
    full, light = list[Cut](), list[Cut]()
    cuts = islice(world.cuts(NEWEST), 1, None)
    while len(full) < full_blocks:
        cut = next(cuts)
        (full if cut.is_full else light).append(cut)
    gc.unfreeze()

    gas = [trio.run(gas_of, kind[-1].parts) / 10**9 for kind in (full, light, before)]
    daily = HOURS_A_DAY * gas[0] + (MINUTES_A_DAY + HOURS_A_DAY) * gas[1]  # an epoch has both kinds
    times = [[one.longest_ms for one in kind] for kind in (full, light, before)]
    return [
        _row("gas of rollup blocks a day", [daily], MINUTES_A_DAY * gas[2], "billion"),
        _row("longest block of a full rollup block", times[0], median(times[2]), "ms"),
        _row("block with a light rollup block", times[1], median(times[2]), "ms"),
    ]


def _row(name: str, samples: list[float], reference: float, unit: str) -> Row:
    value, peer = median(samples), f"version {REFERENCE_VERSION}"
    ratio = round(value / reference, 4)
    return Row(name, round(value, 2), peer, round(reference, 2), ratio, unit, samples)


if __name__ == "__main__":
    collect_rarely()
    measured = measure()
    show(measured, title="Rollup blocks")
    if len(sys.argv) > 1:
        write(measured, Path(sys.argv[1]))
