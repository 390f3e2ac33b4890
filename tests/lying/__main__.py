"""Plays seeded calls of the SDK and of commands through a lying node; see CONTRIBUTING.md.

    python -m tests.lying --calls 10000 --seed 1 --json F
    python -m tests.lying --seed 1 --first 4711 --calls 1       # replays a call, with its lies
    python -m tests.lying --only 'liquidity.*' --honest         # each scenario once, without lies

Exits with 1 if there is a finding.
"""

import argparse
import logging
import shlex
import sys
import time
from collections import Counter, defaultdict
from contextlib import nullcontext
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

import msgspec
import structlog

from tests.lying.mistakes import MISTAKES
from tests.lying.scenarios import SCENARIOS
from tests.lying.search import Result, Search

OUTCOMES_SHOWN_ITEMS_MAX = 5


def main() -> int:
    given = _arguments()
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    chosen = [one for one in SCENARIOS if any(fnmatchcase(one.title, it) for it in given.only)]
    chosen = [one for one in chosen if not (given.sdk and one.is_command)]
    if not chosen:
        print(f"no scenario matches {given.only}; see tests/lying/scenarios")
        return 2
    results = []
    with MISTAKES[given.plant].planted() if given.plant else nullcontext(), Search() as search:
        if given.honest:
            chosen.sort(key=lambda one: one.world_kind)
            played = (search.play(one, None) for one in chosen)
        else:
            played = search.run(chosen, given.seed, range(given.first, given.first + given.calls))
        for result in played:
            results.append(result)
            for finding in result.findings:
                what = f"{result.scenario.title}: {finding.check}: {finding.sentence}"
                print(f"{_replay(given, result)}  # {what}", flush=True)
            if given.calls == 1:
                print(*result.lies, f"{result.ending.word} {result.ending.text}", sep="\n")
    report = _report(given, results)
    _print(report)
    if given.json:
        given.json.write_bytes(msgspec.json.format(msgspec.json.encode(report)) + b"\n")
    return 1 if report["findings"] else 0


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.lying", description="a lying node")
    parser.add_argument("--calls", type=int, default=1_000, metavar="N", help="how many to play")
    parser.add_argument("--seed", type=int, default=0, metavar="N")
    parser.add_argument("--first", type=int, default=0, metavar="N", help="the first call's number")
    parser.add_argument(
        "--only", nargs="+", default=["*"], metavar="PATTERN", help="scenarios, as in 'outcry *'"
    )
    parser.add_argument("--sdk", action="store_true", help="leave the commands out")
    parser.add_argument("--honest", action="store_true", help="play each once, without lies")
    parser.add_argument("--plant", choices=MISTAKES, metavar="NAME", help="a mistake in the SDK")
    parser.add_argument("--json", type=Path, metavar="F", help="write the report to a file too")
    return parser.parse_args()


def _replay(given: argparse.Namespace, result: Result) -> str:
    if given.honest:
        return f"python -m tests.lying --honest --only {shlex.quote(result.scenario.title)}"
    only = "" if given.only == ["*"] else f" --only {shlex.join(given.only)}"
    only += " --sdk" if given.sdk else ""
    only += f" --plant {given.plant}" if given.plant else ""
    return f"python -m tests.lying --seed {given.seed} --first {result.number} --calls 1{only}"


def _report(given: argparse.Namespace, results: list[Result]) -> dict[str, Any]:
    by_title = defaultdict(list)
    for result in results:
        by_title[result.scenario.title].append(result)
    findings = [
        {"replay": _replay(given, one), "scenario": one.scenario.title, "lies": one.lies}
        | {"check": finding.check, "sentence": finding.sentence}
        for one in results
        for finding in one.findings
    ]
    crashes = {
        one.ending.text.splitlines()[-1]: {"replay": _replay(given, one), "text": one.ending.text}
        for one in results
        if one.ending.word == "crash"
    }
    return {
        "seed": given.seed,
        "processor_s": round(time.process_time()),
        "sdk": _counts([one for one in results if not one.scenario.is_command]),
        "commands": _counts([one for one in results if one.scenario.is_command]),
        "scenarios": {title: _counts(some) for title, some in sorted(by_title.items())},
        "findings": findings,
        "crashes": list(crashes.values()),
    }


def _counts(results: list[Result]) -> dict[str, Any]:
    return {
        "calls": len(results),
        "lied_to": sum(bool(one.lies) for one in results),
        "signed": sum(one.signed for one in results),
        "executed": sum(one.executed for one in results),
        "outcomes": dict(Counter(one.ending.word for one in results).most_common()),
    }


def _print(report: dict[str, Any]) -> None:
    print(f"{'':48} calls lied to signed executed  outcomes")
    rows = report["scenarios"] | {
        "all of the SDK": report["sdk"],
        "all commands": report["commands"],
    }
    for title, row in rows.items():
        common = list(row["outcomes"].items())[:OUTCOMES_SHOWN_ITEMS_MAX]
        figures = f"{row['calls']:5} {row['lied_to']:7} {row['signed']:6} {row['executed']:8}"
        print(f"{title:48} {figures}  {', '.join(f'{word} {n}' for word, n in common)}")
    print(f"{len(report['findings'])} findings, {report['processor_s']} s of processor time")


if __name__ == "__main__":
    sys.exit(main())
