"""Measures sealed orders on the mirror and on five validators; see docs/benchmarks.md."""

import argparse
import sys
from pathlib import Path

import msgspec

from benchmarks.orders import options
from benchmarks.orders.scenarios import SCENARIOS
from benchmarks.orders.table import COMPARED_RUNS, Measured
from benchmarks.rows import show
from benchmarks.support.logs import quiet_logs

REFERENCES = "references"  # the ceiling and etcd
NAMES = (*SCENARIOS, REFERENCES)


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks.orders", description=__doc__)
    parser.add_argument("names", nargs="*", default=NAMES, help=f"some of {', '.join(NAMES)}")
    parser.add_argument("--json", type=Path, metavar="FILE", help="write all figures there")
    options.add_against(parser)
    parser.add_argument(
        "--runs", type=options.positive, help=f"of each scenario ({COMPARED_RUNS} with --against)"
    )
    options.add_changes(parser)
    arguments = parser.parse_args()
    if unknown := [name for name in arguments.names if name not in NAMES]:
        parser.error(f"there is no {unknown[0]}; choose among {', '.join(NAMES)}")
    if arguments.json and (arguments.json.is_dir() or not arguments.json.parent.is_dir()):
        parser.error(f"{arguments.json} cannot be written; name a file in a folder that exists")
    scenarios = [options.changed(name, arguments) for name in arguments.names if name in SCENARIOS]
    quiet_logs()
    measured = Measured()
    try:
        measured.run(scenarios, arguments.against, arguments.runs)
        if REFERENCES in arguments.names:
            measured.run_references()
    finally:  # also after Ctrl-C
        show(measured.rows(), title="Sealed orders")
        if arguments.json:
            arguments.json.write_bytes(msgspec.json.format(msgspec.json.encode(measured)))
    sys.exit("\n".join(measured.failures) or None)


if __name__ == "__main__":
    main()
