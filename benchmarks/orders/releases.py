"""Has another release measure a scenario with its own benchmark, whose peers speak its protocol."""

import subprocess
import sys
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

import msgspec
from msgspec.structs import replace

from benchmarks.orders.options import arguments_for
from benchmarks.orders.run import Result
from benchmarks.orders.scenarios import BASELINE, Scenario
from benchmarks.support.releases import Release

_NAMES = "from benchmarks.orders.scenarios import SCENARIOS; print(*SCENARIOS)"


class ReportsTooLittle(Exception):
    """A release's benchmark lacks figures that are compared."""

    def __init__(self, release: Release, why: str) -> None:
        advice = f"name {BASELINE} or a later revision"
        super().__init__(f"{release.name} reports too little ({why}); {advice}")


class _Report(msgspec.Struct):
    results: tuple[Result]


def measure_release(scenario: Scenario, release: Release) -> Result | None:
    """The result of one run; None if the release has no such scenario.

    Errors: `CalledProcessError`, after the release's own message; `ReportsTooLittle`.
    """
    if scenario.name not in _scenario_names(release):
        return None
    print(f"{release.name} runs its own benchmark:", file=sys.stderr, flush=True)
    with TemporaryDirectory() as folder:
        report = Path(folder) / "report.json"
        arguments = [*arguments_for(scenario), f"--json={report}"]
        command = [*release.prefix, sys.executable, "-m", "benchmarks.orders", *arguments]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        try:
            (result,) = msgspec.json.decode(report.read_bytes(), type=_Report).results
        except msgspec.ValidationError as error:
            raise ReportsTooLittle(release, str(error)) from None
    return replace(result, release=release.name)


@cache
def _scenario_names(release: Release) -> list[str]:
    if not (release.tree / "benchmarks" / "orders" / "scenarios.py").exists():
        raise ReportsTooLittle(release, "it has no benchmark of orders")
    command = [*release.prefix, sys.executable, "-c", _NAMES]
    return subprocess.check_output(command, text=True).split()
