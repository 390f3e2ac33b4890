"""Measure what the tests protect, and where their time goes. Do it before and after you cut tests.

    python -m tests.protection build/before
    python -m tests.protection build/after --against build/before

It runs all tests with a probe in each branch of the product, and then tries seeded mutants of the
code that moves money, signs, or agrees. If the folder has a measurement, it only reports that.
"""

import argparse
import json
import os
import subprocess
import sys
from collections import Counter
from dataclasses import astuple
from pathlib import Path

from tests.protection import instrument
from tests.protection.records import Measurement

MUTANTS = 300
SLOWEST_FILES = 20
PYTEST = sys.executable, "-m", "pytest", "-q", "-m", "not lint"


def measure(folder, earlier, seed):
    folder.mkdir(parents=True)
    environment = os.environ | {"PROTECTION_FOLDER": str(folder)}
    recording = "-p", "tests.protection.recorder", "-n", "4", "--dist", "loadgroup"
    killing = "-p", "tests.protection.killing", *([f"--earlier={earlier}"] if earlier else [])
    try:
        probes = instrument.instrument(MUTANTS, seed)
        (folder / "probes.json").write_text(json.dumps(list(map(astuple, probes))))
        subprocess.run([*PYTEST, *recording], env=environment, check=False)
        cores = range(os.cpu_count())
        for worker in [subprocess.Popen([*PYTEST, *killing], env=environment) for _ in cores]:
            worker.wait()
    finally:
        instrument.restore()


def share(label, flags):
    flags = list(map(bool, flags))
    print(f"{label}: {sum(flags):,} of {len(flags):,}, {sum(flags) / max(len(flags), 1):.1%}")


def report(measurement):
    seconds = Counter()
    for run in measurement.runs:
        seconds[run.test.partition("::")[0]] += run.processor_s
    for file, used_s in seconds.most_common(SLOWEST_FILES):
        print(f"{used_s:6.0f} s  {file}")
    print(f"{seconds.total():6.0f} s of processor time in all")
    branches = measurement.branches
    share("branches reached", branches.values())
    share("critical branches reached", (branches[one] for one in branches if one.is_critical))
    share("mutants killed", measurement.killers.values())


def report_losses(before, after):
    reached = {probe.name for probe, is_reached in before.branches.items() if is_reached}
    for probe, is_reached in after.branches.items():
        if probe.name in reached and not is_reached:
            print(f"no longer reached: line {probe.line} of {probe.name}")
    killers = before.killers
    for mutant, killer in after.killers.items():
        if killers.get(mutant) and not killer:
            print(f"no longer killed: {mutant}, which {killers[mutant]} killed")


def main():
    parser = argparse.ArgumentParser(
        prog="python -m tests.protection",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("folder", type=Path, help="keeps the measurement")
    parser.add_argument("--against", type=Path, metavar="FOLDER", help="list what was lost since")
    parser.add_argument("--seed", type=int, default=1, help="selects the mutants")
    options = parser.parse_args()
    if options.against and not (options.against / "probes.json").exists():
        parser.error(f"{options.against} has no measurement; make one before you change the tests")
    if not options.folder.exists():
        measure(options.folder.resolve(), options.against, options.seed)
    if options.against:
        report_losses(Measurement(options.against), Measurement(options.folder))
    report(Measurement(options.folder))


if __name__ == "__main__":
    main()
