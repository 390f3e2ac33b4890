"""The agreement's latency with faulty leaders and at a distance.

    python -m benchmarks.network.latency --voters 7 --seconds 15
    python -m benchmarks.network.latency --voters 52 --seconds 2 --case region

Real replicas run on virtual time, so the figures are the same on every machine.

The first replica takes 40 orders a second. A faulty validator dies, or begins to send a second
late, when the measurement starts. A message takes 1 or 2 ms, plus the great circle between two
cities at 120 km a millisecond, and a flush takes 2 ms. Processor time, bandwidth, execution and the
trip of the key shares are left out.
"""

import argparse
import signal
import sys
from collections.abc import Callable
from statistics import mean
from typing import NamedTuple

from outcry.devnet.lab.simulation.latency import TimedOrder, TimedWorld, distances
from outcry.devnet.report import percentile
from outcry.primitives.validator_set import VALIDATORS_ITEMS_MAX

VOTERS_MIN = 4  # fewer cannot do without one
WARM_BLOCKS = 20
FAULTY = 1  # its place
LARGE_VOTERS, LARGE_POWER = 5, 190  # of 52 unequal voters, five have 19% each and the others 0.1%


class Case(NamedTuple):
    """Where the voters are, how many orders come in a second, and what goes wrong at the start."""

    spread: str
    rate: float = 40
    disturb: Callable[[TimedWorld], None] = lambda _: None
    is_unequal: bool = False


CASES = {
    "region": Case("region"),
    "one-dead": Case("region", disturb=lambda world: world.crash(FAULTY)),
    "one-late": Case("region", disturb=lambda world: world.delay(FAULTY, 1_000)),
    "lone-orders": Case("region", rate=0.5),
    "continent": Case("continent"),
    "world": Case("world"),
    "unequal": Case("region", is_unequal=True),
}


def measure(case: Case, voters: int, seconds: int) -> list[TimedOrder]:
    """The orders of so many seconds after the disturbance."""
    large = LARGE_VOTERS if case.is_unequal else 0
    powers = tuple(LARGE_POWER if place < large else 1 for place in range(voters))
    world = TimedWorld(distances(case.spread, voters), powers=powers)
    while len(world.node(0).history().blocks) < WARM_BLOCKS:
        world.trade(round(1_000 / case.rate), case.rate)
    case.disturb(world)
    orders = world.trade(1_000 * seconds, case.rate)
    world.settle()
    return orders


def _summary(waits_ms: list[float]) -> str:
    return f"mean {mean(waits_ms):5.0f}, p99 {percentile(waits_ms, 0.99):5.0f} ms"


def main(arguments: list[str] | None = None) -> None:
    """Print a line for each case."""
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks.network.latency",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("--case", action="append", choices=CASES, help="default: all")
    parser.add_argument("--voters", type=int, default=7, help="size of the set")
    parser.add_argument("--seconds", type=int, default=15, help="of virtual time for each line")
    options = parser.parse_args(arguments)
    if not VOTERS_MIN <= options.voters <= VALIDATORS_ITEMS_MAX or options.seconds <= 1:
        parser.error(f"choose {VOTERS_MIN} to {VALIDATORS_ITEMS_MAX} voters, and 2 seconds or more")
    for name in options.case or CASES:
        orders = measure(CASES[name], options.voters, options.seconds)
        final = _summary([order.final_ms for order in orders])
        signed = _summary([order.signed_ms - order.final_ms for order in orders])
        print(f"{name:12} final: {final}  then signed: {signed}")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)
