"""Load a validator on a small disk, and kill its processes: see docs/internals/soak.md.

The load lasts up to 20 minutes longer if it has not filled the disk three times. The disk has to
hold what a node always keeps, which grows with the rate. A short run takes only the public steps,
and does not judge the curves. The exit code is 0 if the test has passed, 1 if it has failed, and 2
if this machine cannot run it. Ctrl-C ends all processes, and plots the samples so far.

The load has no liquidations, disputes, moderation, calls, new tokens, new validators, outcome
markets, or swaps in outside pools. The disk is a tmpfs, which flushes at once, so the latency is
not that of a real disk. A node's storage limits are scaled to it; to test the usual ones, give
--disk-mb 3000 and enough --minutes.
"""

import argparse
import math
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

import msgspec

from outcry.devnet.check import Finding
from tests.rehearsal import sandbox
from tests.soak.report import SHORT, Report, Size, say

PASSED, FAILED, REFUSED, INTERRUPTED = 0, 1, 2, 130
ROOT = Path(__file__).parents[2]
AS_ROOT = ["--map-root-user"] if os.geteuid() else []
SIZE_OPTIONS = {
    "minutes": (float, "the least duration of the load"),
    "rate": (int, "orders a second"),
    "disk_mb": (int, "the size of the validator's disk"),
    "validators": (int, "the number of validators, of which the first is tested"),
}


def parse(arguments: list[str] | None) -> tuple[Size, argparse.Namespace]:
    parser = argparse.ArgumentParser(
        prog="python -m tests.soak",
        description=__doc__,
        epilog='Example: make soak ARGS="--minutes 240"',
    )
    for name, (kind, meaning) in SIZE_OPTIONS.items():
        parser.add_argument(
            _option(name), type=kind, help=f"{meaning} (default: {getattr(Size(), name)})"
        )
    parser.add_argument("--short", action="store_true", help="a few minutes, on a smaller disk")
    parser.add_argument("--json", action="store_true", help="print the result as JSON")
    parser.add_argument("--keep", action="store_true", help="keep the logs, as after a failure")
    parser.add_argument(
        "--out", type=Path, default=ROOT / "build", metavar="DIR", help="for soak.png and soak.json"
    )
    options = parser.parse_args(arguments)
    given = {name: value for name in SIZE_OPTIONS if (value := getattr(options, name)) is not None}
    for name, value in given.items():
        if not 0 < value < math.inf:
            parser.error(f"{_option(name)} is {value}; give a number above 0")
    try:
        options.out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        parser.error(f"cannot create {options.out}: {error.strerror}; give another --out")
    return msgspec.structs.replace(SHORT if options.short else Size(), **given), options


def _option(name: str) -> str:
    return f"--{name.replace('_', '-')}"


def can_mount() -> bool:
    """Whether this user may mount a file system in a private namespace."""
    with tempfile.TemporaryDirectory() as folder:
        mount = ["mount", "-t", "tmpfs", "tmpfs", folder]
        try:
            return sandbox.run_contained(mount, *AS_ROOT, stderr=subprocess.DEVNULL) == 0
        except FileNotFoundError:
            return False


def main(arguments: list[str] | None = None) -> int:
    size, options = parse(arguments)
    if not can_mount():
        say("The soak test needs util-linux and mount namespaces; repeat the command with sudo.")
        return REFUSED
    temporary = Path(tempfile.gettempdir())
    sandbox.remove_leftovers(temporary)
    with sandbox.run_folder(temporary) as folder:
        say(f"The network and its logs are in {folder}")
        if options.keep:
            sandbox.keep(folder)
        Report(size).save(folder)
        command = [sys.executable, "-m", "tests.soak.scenario", str(folder)]
        try:
            code = sandbox.run_contained(command, *AS_ROOT, cwd=ROOT)
        except KeyboardInterrupt:
            code = INTERRUPTED
        report = Report.load(folder)
        if code:
            seen = "it was interrupted" if code == INTERRUPTED else f"its process ended with {code}"
            report.findings.append(Finding("the run reached its end", False, seen))
            report.passed = False
        if not report.passed and code != INTERRUPTED:
            sandbox.keep(folder)
            say(f"The logs stay in {folder}")
    report.save(options.out)
    if report.samples:
        report.plot(options.out / "soak.png")
        say(f"The plot is in {options.out / 'soak.png'}")
    print(msgspec.json.encode(report).decode() if options.json else report.table())
    return INTERRUPTED if code == INTERRUPTED else PASSED if report.passed else FAILED


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    sys.exit(main())
