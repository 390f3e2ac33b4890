"""Rehearse the operators' manual on isolated hosts: see docs/operations/rehearsal.md."""

import argparse
import os
import signal
import sys
import tempfile
from pathlib import Path

import msgspec

from tests.rehearsal import installation, sandbox
from tests.rehearsal.checks import Failure
from tests.rehearsal.excerpts import ROOT
from tests.rehearsal.report import Report, log_endings
from tests.rehearsal.requirements import unmet_requirement
from tests.rehearsal.scenario import STEPS

PASSED, FAILED, REFUSED, INTERRUPTED = 0, 1, 2, 130


def parse(arguments: list[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="python -m tests.rehearsal",
        description=__doc__,
        epilog='Example: make rehearsal ARGS="--short --installation .setup/rehearsal"',
    )
    parser.add_argument("--short", action="store_true", help="the same steps with shorter times")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    parser.add_argument("--keep", action="store_true", help="keep all files, as after a failure")
    parser.add_argument(
        "--installation",
        type=Path,
        metavar="DIR",
        help="keep the installation in DIR, and reuse it while the sources stay the same",
    )
    parser.add_argument(
        "--alarms", action="store_true", help="only the founding, each theft, and a false alarm"
    )
    steps = [step.__name__ for step in STEPS]
    parser.add_argument("--until", choices=steps, metavar="STEP", help="end after it, such as join")
    return parser.parse_args(arguments)


def main(arguments: list[str] | None = None) -> int:
    options = parse(arguments)
    report = Report("short" if options.short else "full", options.until, options.alarms)
    if reason := unmet_requirement():
        report.failure = f"the rehearsal cannot run here: {reason}"
        print(report.failure, file=sys.stderr)
        if options.json:
            print(msgspec.json.encode(report).decode())
        return REFUSED
    temporary = Path(tempfile.gettempdir())
    for leftover in sandbox.remove_leftovers(temporary):
        report.say(f"Removed {leftover}, which a killed run had left.")
    with sandbox.run_folder(temporary) as folder:
        (folder / "logs").mkdir()
        report.say(f"Logs are in {folder / 'logs'}")
        if options.keep:
            sandbox.keep(folder)
        report = rehearse(report, folder, (options.installation or folder).resolve() / "installed")
        if options.keep or not report.passed:
            sandbox.keep(folder)
            report.folder = str(folder)
        if not report.passed:
            print(*log_endings(folder), sep="\n", file=sys.stderr)
    print(msgspec.json.encode(report).decode() if options.json else f"\n{report.table()}")
    return PASSED if report.passed else FAILED


def rehearse(report: Report, folder: Path, installed: Path) -> Report:
    """Install Outcry if necessary, and run the scenario in a network namespace of its own."""
    try:
        if installation.is_current(installed):
            report.say(f"Reusing the installation in {installed}")
        else:
            with report.step("install", "Install Outcry, which takes some minutes."):
                installation.install(installed, folder)
    except (Failure, OSError) as failure:
        report.failure = str(failure)
        return report
    report.save(folder)
    arguments = folder, installed, os.stat("/proc/self/ns/net").st_ino
    code = sandbox.run_contained(
        [sys.executable, "-m", "tests.rehearsal.scenario", *map(str, arguments)],
        "--net",
        cwd=ROOT,
        env=os.environ | {"PATH": f"{sandbox.SYSTEM_PATH}:{os.environ['PATH']}"},
        stdout=sys.stderr,
    )
    report = Report.load(folder)
    if not report.passed and not report.failure:
        report.failure = f"its process ended with {code}"
    return report


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        print("\nThe rehearsal was interrupted, and its hosts are gone.", file=sys.stderr)
        sys.exit(INTERRUPTED)
