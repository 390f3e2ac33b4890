"""The processor time for a unit of work, in the worst envelope of each kind of action.

    python -m benchmarks.work.actions [ROWS.json]

The envelopes come from random histories (`survey`) and from states that were built to make one
loop long (`large_states`), into which `every_kind` is sent as well.

Each envelope counts with its best time in three passes. Proofs of private payments have their
verdicts beforehand, as in a node. Random histories run with few accounts and with 20,000, on four
replicas that must count the same work; their times leave out the check of the key and the end of
the block. Times in large states are those of whole blocks, less an empty one.

Every kind succeeds in a large state, and all but `Fence` are also refused. The large states are not
combined, and there is none for fund tickets, proven orders, open locks, listed perpetual markets or
full liquidation rounds. Scheduled work, such as auctions and rollup blocks, is not measured.
"""

import sys
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from itertools import chain

from benchmarks.rows import Row, report
from benchmarks.work.every_kind import every_kind
from benchmarks.work.large_states import GENESIS_CHANGES, STATES, resting_orders
from benchmarks.work.survey import survey, time_history, time_populated_history
from benchmarks.work.timing import Sample
from benchmarks.work.world import LargeWorld
from outcry.exchange.protocol import FEATURE_OF

PASSES = 3  # over the same envelopes, because the speed of a shared processor changes
SPREAD_MAX = 5
SURVEY = "random history"
POPULATED = "random history with 20,000 accounts and orders"
UNIT = "µs a unit"

Found = tuple[str, Sample]  # with the name of its state


def in_large_states(share: float = 1) -> Iterator[Found]:
    """The samples of all large states, which have this share of their full sizes."""
    for name, build in STATES.items():
        world = LargeWorld(share, **GENESIS_CHANGES.get(name, {}))
        yield from ((name, sample) for sample in chain(build(world), every_kind(world)))


def rows_of(found: Iterable[Found], reference_us: float) -> list[Row]:
    """A row for the worst envelope of each kind, the slowest first, and one for their spread."""
    worst: dict[str, Row] = {}
    for state, sample in sorted(found, key=lambda one: -one[1].unit_us):
        name = f"{sample.kind}{', refused' if sample.is_refused else ''}: {state}"
        compared = "resting orders", reference_us, sample.unit_us / reference_us
        worst.setdefault(sample.kind, Row(name, sample.unit_us, *compared, UNIT, [sample.unit_us]))
    rows = list(worst.values())
    spread = rows[0].ours / rows[-1].ours
    compared = "limit", SPREAD_MAX, spread / SPREAD_MAX
    return [*rows, Row("work: slowest kind / fastest kind", spread, *compared, "times", [spread])]


def gaps(found: Sequence[Found]) -> list[str]:
    """The notes that name the kinds of action which were not measured in some way."""
    covered = {
        "with success": {sample.kind for _, sample in found if not sample.is_refused},
        "with a refusal": {sample.kind for _, sample in found if sample.is_refused},
        "with success in a large state": {
            sample.kind for state, sample in found if state != SURVEY and not sample.is_refused
        },
    }
    kinds = {kind.__name__ for kind in FEATURE_OF}
    return [
        f"Not covered {how}: {', '.join(sorted(kinds - seen)) or 'none'}"
        for how, seen in covered.items()
    ]


def _run_pass(number: int) -> tuple[float, list[Found]]:
    """The microseconds for a unit of resting orders, and all samples."""
    reference_us, found = resting_orders(LargeWorld(1)).unit_us, list(in_large_states())
    print(f"work: pass {number + 1} of {PASSES} begins its histories", file=sys.stderr, flush=True)
    found += ((SURVEY, sample) for sample in survey(time_history))
    found += ((POPULATED, sample) for sample in survey(time_populated_history))
    return reference_us, found


def main() -> None:
    with ProcessPoolExecutor(PASSES) as pool:
        references, passes = zip(*pool.map(_run_pass, range(PASSES)), strict=True)
    best = [min(same, key=lambda one: one[1].unit_us) for same in zip(*passes, strict=True)]
    title = f"The worst of {len(best):,} envelopes for each kind of action"
    report(rows_of(best, min(references)), title=title, notes=gaps(best))


if __name__ == "__main__":
    main()
