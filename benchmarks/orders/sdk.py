"""Measures the SDK's processor time for a sealed order, from the call to its confirmation.

    python -m benchmarks.orders.sdk --against 311628b

Both revisions run uncompiled, and take turns at one local node of this tree, whose genesis the SDK
of 0.3.0 cannot read. The makers join five orders, as they do at 10,000 a second. Use a quiet
machine, because a slow node makes the SDK poll.
"""

import argparse
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from statistics import median

import msgspec

from benchmarks.orders import options, sdk_traders
from benchmarks.orders.sdk_traders import Workload
from benchmarks.rows import Row, show
from benchmarks.support.releases import THIS, Release
from benchmarks.support.turns import compared, in_turns
from outcry.primitives.compiled import SWITCH
from outcry.testing import LocalNode, local_node

REPETITIONS = 5
FUNDS = 1_000_000  # USD of each trader
WORKLOADS = {
    # Both releases share one address's 128 streams, and a trader without one would use HTTP.
    "50 makers, 5 orders in an envelope": Workload(traders=50, calls=5, rounds=3, join=True),
    "single orders, join=True": Workload(traders=1, calls=1, rounds=20, join=True),
    "single orders by HTTP": Workload(traders=1, calls=1, rounds=20, join=False),
}


def measure(
    against: Release | None,
    workloads: dict[str, Workload] = WORKLOADS,
    repetitions: int = REPETITIONS,
) -> Iterator[Row]:
    """A row for each workload. The SDKs of both releases take turns at one node of this tree."""
    releases = [THIS, against] if against else [THIS]
    traders = max(workload.traders for workload in workloads.values())
    with local_node() as node, ExitStack() as stack:
        programs = [stack.enter_context(_program(one, node, traders)) for one in releases]
        for name, workload in workloads.items():
            ours, *theirs = in_turns([partial(run, workload) for run in programs], repetitions)
            if against:
                yield compared(name, ours, against.name, theirs[0])
            else:
                yield Row(name, median(ours), "", None, None, "µs", ours)


@contextmanager
def _program(
    release: Release, node: LocalNode, traders: int
) -> Iterator[Callable[[Workload], float]]:
    """Start and fund traders of `release`; yields what times a workload, in µs for an order."""
    python = [*release.prefix, f"{SWITCH}=1", sys.executable, "-P"]
    command = [*python, sdk_traders.__file__, node.url, str(traders)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as it:

        def read() -> str:
            assert it.stdout is not None
            if not (line := it.stdout.readline()):
                raise RuntimeError(f"the traders of {release.name} have ended with {it.wait()}")
            return line

        def run(workload: Workload) -> float:
            node.advance(1)  # refills the owners' allowances
            print(msgspec.json.encode(workload).decode(), file=it.stdin, flush=True)
            return float(read())

        for address in read().split():
            node.deposit(address, USD=FUNDS)
        yield run


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.orders.sdk", description=__doc__)
    options.add_against(parser)
    show(list(measure(parser.parse_args().against)), title="The SDK's processor time for an order")


if __name__ == "__main__":
    main()
