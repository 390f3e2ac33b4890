"""Runs scenarios in turns with another release, and makes the rows of the table."""

import sys
import traceback
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from statistics import median

from benchmarks.ceiling import Ceiling, measure_ceiling
from benchmarks.orders.etcd import Etcd, is_installed, measure_etcd
from benchmarks.orders.releases import ReportsTooLittle, measure_release
from benchmarks.orders.run import Result, measure
from benchmarks.orders.scenarios import ETCD, SCENARIOS, Scenario
from benchmarks.rows import Row
from benchmarks.support.releases import THIS, Release

LOAD_PERCENT_MAX = 5.0  # of the machine; a load that takes more distorts what it measures
KEPT_UP_SHARE = 0.95  # of what is offered; a network that executes so much may take more
COMPARED = "five-most"  # with the ceiling and etcd
COMPARED_RUNS = 3  # of each release: one differs from itself by up to a fifth
FIGURES = {
    "executed": ("executed", "orders/s"),
    "mean_ms": ("mean latency", "ms"),
    "p99_ms": ("p99 latency", "ms"),
    "block_ms": ("processor time of a block", "ms"),
    "memory_mb": ("memory of a validator", "MB"),
    "core_percent": ("processor", "% of a core"),
    "disk_mb_day": ("disk", "MB a day"),
}


@dataclass
class Measured:
    """The results of all runs, and the references."""

    results: list[Result] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    ceiling: Ceiling | None = None
    etcd: Etcd | None = None

    def run(
        self, scenarios: Iterable[Scenario], other: Release | None = None, runs: int | None = None
    ) -> None:
        """Measure each scenario on this tree, in turns with the `other` release."""
        if other is not None:
            other.build()
        for scenario in scenarios:
            for _ in range(runs or (1 if other is None else COMPARED_RUNS)):
                self._measure(scenario, THIS)
                if other is not None:
                    self._measure(scenario, other)

    def run_references(self) -> None:
        """Measure the ceiling, and etcd if it is installed."""
        self.ceiling = measure_ceiling()
        _tell(f"ceiling: {self.ceiling.per_second:,.0f} a second")
        if not is_installed():
            _tell("etcd is left out; bring it with: scripts/setup-extras etcd")
            return
        self.etcd = found = measure_etcd()
        _tell(
            f"etcd: {found.per_second:,.0f} writes/s, {found.write_us:.0f} µs of a member for "
            f"each; its load took {found.load_percent:.0f}% of the machine"
        )

    def rows(self) -> list[Row]:
        """Each figure beside its aim and the other release, and the most beside the references."""
        runs: dict[str, dict[str, list[Result]]] = {}
        for result in self.results:
            runs.setdefault(result.scenario, {}).setdefault(result.release, []).append(result)
        rows: list[Row] = []
        for by_release in runs.values():
            rows += _rows_of(by_release)
        for results in runs.get(COMPARED, {}).values():
            for name, most in (("ceiling", self.ceiling), (ETCD, self.etcd)):
                if most is not None:
                    rows.append(_row(results, "executed", name, most.per_second))
        return rows

    def _measure(self, scenario: Scenario, release: Release) -> None:
        try:
            result = measure(scenario) if release == THIS else measure_release(scenario, release)
        except ReportsTooLittle as error:
            sys.exit(str(error))
        except Exception:  # noqa: BLE001  # guard: one run must not cost the whole table
            traceback.print_exc()
            self.failures.append(f"{scenario.name} has failed on {release.name}; read why above")
            return
        if result is None:
            _tell(f"{release.name} has no scenario {scenario.name}")
            return
        if release == THIS:  # the other one has told its own
            _tell("\n  ".join(describe(result)))
        if result.offered and not result.executed:
            self.failures.append(f"{scenario.name} has executed nothing on {release.name}")
        else:
            self.results.append(result)


def _rows_of(by_release: Mapping[str, Sequence[Result]]) -> Iterator[Row]:
    """The figures of one scenario on this tree, beside their aims and the other release."""
    others = {name: results for name, results in by_release.items() if name != THIS.name}
    if not (ours := by_release.get(THIS.name)):
        return
    aims = dict(SCENARIOS[ours[0].scenario].aims)
    if "mean_ms" in aims:
        aims.setdefault("p99_ms", None)
    for figure, aim in aims.items():
        if aim is not None or not others:
            yield _row(ours, figure, "aim" if aim else "", aim)
        for name, results in others.items():
            yield _row(ours, figure, name, median(getattr(one, figure) for one in results))


def describe(result: Result) -> Iterator[str]:
    """Everything that a run has measured, in lines."""
    yield (
        f"{_title(result)}, {result.release}: {result.seconds:.0f} s, "
        f"{result.blocks:.1f} blocks/s, ends of epochs: {result.epochs}"
    )
    if result.offered:
        yield (
            f"{result.executed:,.0f} of {result.offered:,} orders/s, {result.batch:.1f} in an "
            f"envelope; mean {result.mean_ms:.0f} ms, p50 {result.p50_ms:.0f}, "
            f"p95 {result.p95_ms:.0f}, p99 {result.p99_ms:.0f}"
        )
    if result.joining_ms:
        yield f"sealed beforehand; the mean includes {result.joining_ms:.0f} ms in the SDK's queue"
    if result.failed:
        yield "not executed: " + ", ".join(f"{n:,} {why}" for why, n in result.failed.items())
    costs = {
        "ms a block": result.block_ms,
        "µs an envelope": result.envelope_us,
        "MB of memory": result.memory_mb,
        "MB of disk a day": result.disk_mb_day,
    }
    yield f"a validator: {result.core_percent:.1f}% of a core ({_shares(result.processes)})"
    yield ", ".join(f"{cost:,.1f} {unit}" for unit, cost in costs.items() if cost is not None)
    yield f"of the machine: {_shares(result.machine_percent)}"
    if result.machine_percent["load"] > LOAD_PERCENT_MAX:
        yield "the load does not fit into a twentieth of this machine: these figures include it"


def _title(result: Result) -> str:
    return f"{result.scenario}, aged" if result.is_aged else result.scenario


def _row(results: Sequence[Result], figure: str, peer: str, reference: float | None) -> Row:
    samples = [getattr(one, figure) for one in results]
    (title, unit), value, result = FIGURES[figure], median(samples), results[0]
    name = f"{_title(result)}: {title}"
    if result.release != THIS.name:
        name += f" by {result.release}"
    elif ratio := SCENARIOS[result.scenario].ratios.get(peer, {}).get(figure):
        peer += f" (aim: {ratio:.2f})"
    if (load := median(one.machine_percent["load"] for one in results)) > LOAD_PERCENT_MAX:
        name += f" (the load took {load:.0f}% of the machine)"
    has_kept_up = value >= KEPT_UP_SHARE * result.offered
    if figure == "executed" and SCENARIOS[result.scenario].saturates and has_kept_up:
        name += " (not saturated; give a higher --rate)"
    return Row(
        name, value, peer, reference, value / reference if reference else None, unit, samples
    )


def _shares(percent: dict[str, float]) -> str:
    return ", ".join(f"{name} {share:.1f}%" for name, share in percent.items())


def _tell(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
