"""Has another release measure a scenario with its own benchmark, whose peers speak its protocol."""

import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import msgspec
from msgspec.structs import replace

from benchmarks.orders.options import arguments_for
from benchmarks.orders.run import Result
from benchmarks.orders.scenarios import Scenario
from benchmarks.support.releases import Release

_NAMES = "from benchmarks.orders.scenarios import SCENARIOS; print(*SCENARIOS)"


class _Report(msgspec.Struct):
    results: tuple[Result]


def measure_release(scenario: Scenario, release: Release) -> Result | None:
    """The result of one run; None if the release has no such scenario.

    Errors: `CalledProcessError`, after the release's own message.
    """
    python = [*release.prefix, sys.executable]
    if scenario.name not in subprocess.check_output([*python, "-c", _NAMES], text=True).split():
        return None
    print(f"{release.name} runs its own benchmark:", file=sys.stderr, flush=True)
    with TemporaryDirectory() as folder:
        report = Path(folder) / "report.json"
        arguments = [*arguments_for(scenario), f"--json={report}"]
        command = [*python, "-m", "benchmarks.orders", *arguments]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        (result,) = msgspec.json.decode(report.read_bytes(), type=_Report).results
    return replace(result, release=release.name)
