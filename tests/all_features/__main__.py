"""Runs seeded histories that mix all features of the exchange, and checks each block.

    python -m tests.all_features --minutes 10 --workers 2
    python -m tests.all_features --seeds 5000: --blocks 1000000 --json report.json
    python -m tests.all_features --seeds 4711       one history, with the details of its finding
    python -m tests.all_features --profit --seeds 0:100      look for gains at fixed outside prices

Each finding is one line: the command that replays it. Exits with 1 if there is a finding, and with
3 if the Dask cluster fails.
"""

import argparse
import os
import re
import sys
from math import inf
from pathlib import Path

import msgspec
from rich.console import Console
from rich.progress import Progress, TimeElapsedColumn

import tests.pure  # noqa: F401  # before anything of the exchange
from outcry.primitives.faults import Fault
from tests.all_features.findings import Outcome
from tests.all_features.scenario import TOPICS, seeds_of
from tests.all_features.search import Report, run_profit_seed, run_seed, run_with_circuit, search

USUAL_BLOCKS = 25_000  # if neither the seeds, nor --blocks, nor --minutes end the search
NO_END = sys.maxsize


def seed_range(text: str) -> range:
    """`A:B`, `A:` or `A`."""
    found = re.fullmatch(r"(\d{1,18})(:(\d{0,18}))?", text)
    seeds = found and range(int(found[1]), int(found[3] or NO_END) if found[2] else int(text) + 1)
    if not seeds:
        raise argparse.ArgumentTypeError(f"{text!r} has no seeds; write 0:100, 100: or 7")
    return seeds


def positive(text: str) -> float:
    """A number above 0."""
    if not float(text) > 0:
        raise argparse.ArgumentTypeError(f"{text} is too small; give a number above 0")
    return float(text)


def count(text: str) -> int:
    """A whole number above 0."""
    return int(positive(str(int(text))))


def writable(text: str) -> Path:
    """A file in a folder that exists."""
    path = Path(text)
    if path.is_dir() or not os.access(path.parent, os.W_OK):
        raise argparse.ArgumentTypeError(f"{text} cannot be written; name a file in your folder")
    return path


def parser() -> argparse.ArgumentParser:
    """The options of the command."""
    made = argparse.ArgumentParser(
        prog="python -m tests.all_features",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = made.add_argument
    add("--seeds", type=seed_range, default="0:", metavar="A:B", help="A up to B, A: or one seed")
    add("--blocks", type=positive, default=inf, metavar="N", help="stop after so many blocks")
    add("--minutes", type=positive, default=inf, metavar="N", help="stop after so many minutes")
    add("--topic", choices=TOPICS, metavar="NAME", help="only the seeds with this main topic")
    either = made.add_mutually_exclusive_group().add_argument
    either("--circuit", action="store_true", help="check proven blocks with the real circuit")
    either("--profit", action="store_true", help="look for gains at fixed outside prices")
    add("--workers", type=count, default=1, metavar="N", help="the number of processes")
    add("--dask", metavar="ADDRESS", help="a scheduler whose workers have this checkout")
    add("--json", type=writable, metavar="FILE", help="write the report to this file")
    return made


def run(options: argparse.Namespace) -> Report:
    """Search, with a progress bar on a terminal, and print each finding at once."""
    seeds, blocks, seconds = options.seeds, options.blocks, 60 * options.minutes
    if seeds.stop == NO_END and blocks == seconds == inf:
        blocks = USUAL_BLOCKS
    if options.topic is not None:
        seeds = seeds_of(options.topic, seeds)
    console, sums = Console(stderr=True), Report()
    columns = *Progress.get_default_columns(), TimeElapsedColumn()
    with Progress(*columns, console=console, transient=True, redirect_stdout=False) as bar:
        task = bar.add_task("starting", total=1)

        def show(outcome: Outcome) -> None:
            sums.add(outcome)
            elapsed = bar.tasks[0].elapsed or 0
            part = max(sums.histories / len(seeds), sums.blocks / blocks, elapsed / seconds)
            bar.update(task, completed=part, description=f"{sums.blocks:,} blocks")
            if outcome.finding is not None:
                print(outcome.finding.line, flush=True)

        spread = {"workers": options.workers, "dask": options.dask}
        each = run_with_circuit if options.circuit else run_seed
        if options.profit:
            each = run_profit_seed
        return search(seeds, run=each, blocks=blocks, seconds=seconds, progress=show, **spread)


def main(arguments: list[str]) -> int:
    """The exit code."""
    options = parser().parse_args(arguments)
    try:
        report = run(options)
    except Fault as fault:
        print(f"error {fault}", file=sys.stderr)
        return 3
    if len(options.seeds) == 1 and report.findings:
        print(report.findings[0].details)
    if options.circuit:
        names = "blocks", "slots", "trades", "reverts"
        print("proven:", ", ".join(f"{report.seen[f'proven {name}']:,} {name}" for name in names))
    counts = f"{report.histories} histories, {report.blocks:,} blocks in {report.seconds} s"
    print(f"{counts}, {len(report.findings)} findings")
    if options.json is not None:
        options.json.write_bytes(msgspec.json.encode(report))
    return int(bool(report.findings))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
