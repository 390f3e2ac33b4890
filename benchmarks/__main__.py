"""`python -m benchmarks`: every benchmark; one table, and benchmarks/out/latest.json.

`joining` and `chat` run only with `--only`, because each takes up to a quarter of an hour. So does
`browser`, which needs Chromium and fetches snarkjs.

The engine and price updates are measured twice, each time in a new process: compiled, as
`make setup` leaves them, and in pure Python. docs/benchmarks.md explains how to read the table.
"""

import argparse
import os
import subprocess
import sys
import tempfile
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import msgspec

from benchmarks import (
    blocks,
    chat,
    cluster,
    commands,
    joining,
    settlement,
    simulation,
    stages,
    workers,
)
from benchmarks.growth import PLOT_PATH
from benchmarks.orders.options import add_against
from benchmarks.orders.scenarios import SCENARIOS
from benchmarks.orders.table import Measured
from benchmarks.rows import Row, show, write
from benchmarks.support.logs import quiet_logs
from benchmarks.support.releases import Release
from benchmarks.support.workload import FLOWS

MINUTES = {  # that each part takes on two cores
    "engine": 4,
    "perpetuals": 3,
    "escrows": 1,
    "outcomes": 1,
    "epochs": 1,
    "batches": 1,
    "catalog": 2,
    "liquidity": 1,
    "work": 3,
    "routing": 1,
    "connector": 1,
    "crosschain": 4,
    "stages": 1,
    "simulation": 1,
    "blocks": 1,
    "commands": 1,
    "settlement": 3,
    "rollups": 4,
    "orders": 7,
    "cluster": 6,
    "workers": 2,
    "streams": 3,
    "flood": 10,
    "proofs": 1,
    "proving": 4,
    "state-gas": 1,
    "proven": 5,
    "browser": 1,
    "notes": 1,
    "loans": 1,
    "pool": 2,
    "joining": 10,
    "chat": 15,
}
ON_REQUEST = ("browser", "joining", "chat")
PURE, COMPILED = "pure Python", "compiled"


def engine_rows() -> list[Row]:
    """The engine's rows, compiled and from sources, and those of a market that grows."""
    compiled = _name(_measure("engine"), COMPILED)
    pure = _name(_measure("engine", OUTCRY_PURE="1"), PURE)
    return [*compiled, *pure, *gains(pure, compiled), *_measure("growth")]


def perpetual_rows() -> list[Row]:
    """Those of price updates, compiled and from sources."""
    compiled, pure = _measure("perpetuals"), _measure("perpetuals", OUTCRY_PURE="1")
    return [*_name(compiled, COMPILED), *_name(pure, PURE)]


def order_rows(measured: Measured, seconds: int | None, other: Release | None) -> list[Row]:
    """The rows of sealed orders, on the mirror and on five validators."""
    scenarios = [replace(one, seconds=seconds or one.seconds) for one in SCENARIOS.values()]
    measured.run(scenarios, other)
    measured.run_references()
    return measured.rows()


def gains(pure: list[Row], compiled: list[Row]) -> list[Row]:
    """For each flow, the compiled engine with the one in pure Python as its reference."""
    before = {row.name: row.ours for row in pure}
    after = {row.name: row for row in compiled}
    rows = []
    for flow in FLOWS:
        now, then = after[f"engine, {flow} ({COMPILED})"], before[f"engine, {flow} ({PURE})"]
        name, ratio = f"engine, {flow}: speedup by compiling", now.ours / then
        rows.append(Row(name, now.ours, PURE, then, ratio, now.unit, now.samples))
    return rows


def _measure(module: str, **environment: str) -> list[Row]:
    """Run a module of this package in a new process, and return its rows."""
    with tempfile.TemporaryDirectory() as directory:
        out = Path(directory) / "rows.json"
        command = [sys.executable, "-m", f"benchmarks.{module}", str(out)]
        subprocess.run(command, check=True, env=os.environ | environment)
        return msgspec.json.decode(out.read_bytes(), type=list[Row])


def _name(rows: list[Row], how: str) -> list[Row]:
    return [msgspec.structs.replace(row, name=f"{row.name} ({how})") for row in rows]


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m benchmarks", description=__doc__)
    parser.add_argument("--seconds", type=int, help="duration of each load on a network")
    parser.add_argument("--only", choices=MINUTES, help="run this part alone")
    add_against(parser)
    arguments = parser.parse_args()
    if arguments.seconds is not None and arguments.seconds <= cluster.SETTLE_SECONDS:
        parser.error(f"--seconds must be more than {cluster.SETTLE_SECONDS}")
    quiet_logs()
    orders = Measured()
    measures: dict[str, Callable[[], list[Row]]] = {
        "engine": engine_rows,
        "perpetuals": perpetual_rows,
        "escrows": lambda: _measure("escrows"),
        "outcomes": lambda: _measure("outcomes.blocks"),
        "epochs": lambda: _measure("staking.epochs"),
        "batches": lambda: _measure("funds.batches"),
        "catalog": lambda: _measure("shop.catalog"),
        "liquidity": lambda: _measure("liquidity"),
        "work": lambda: _measure("work.actions"),
        "routing": lambda: _measure("routing", OPENBLAS_NUM_THREADS="1"),
        "connector": lambda: _measure("connector"),
        "crosschain": lambda: _measure("crosschain.swaps"),
        "stages": stages.measure,
        "simulation": simulation.measure,
        "blocks": blocks.measure,
        "commands": commands.measure,
        "settlement": settlement.measure,
        "rollups": lambda: _measure("aged.rollups"),
        "orders": lambda: order_rows(orders, arguments.seconds, arguments.against),
        "cluster": lambda: cluster.measure(arguments.seconds or cluster.SECONDS),
        "workers": workers.measure,
        "streams": lambda: _measure("streams"),
        "flood": lambda: _measure("flood"),
        "proofs": lambda: _measure("proofs"),
        "proving": lambda: _measure("states.proving"),
        "state-gas": lambda: _measure("states.gas"),
        "proven": lambda: _measure("states.validators"),
        "browser": lambda: _measure("browser.proofs"),
        "notes": lambda: _measure("notes"),
        "loans": lambda: _measure("loans"),
        "pool": lambda: _measure("pool"),
        "joining": joining.measure,
        "chat": chat.measure,
    }
    parts = [arguments.only] if arguments.only else [p for p in MINUTES if p not in ON_REQUEST]
    rows: list[Row] = []
    for number, part in enumerate(parts, 1):
        told = f"{number}/{len(parts)} {part}: about {MINUTES[part]} min"
        print(told, file=sys.stderr, flush=True)
        rows += measures[part]()
    notes = []
    if "engine" in parts:
        notes.append(f"{PLOT_PATH} shows the time for one order in a growing market")
    if "joining" in parts:
        joining.draw(rows, joining.PLOT_PATH)
        notes.append(f"{joining.PLOT_PATH} shows the time to join a network")
    show(rows, title="Outcry and comparable software", notes=notes)
    write(rows)
    sys.exit("\n".join(orders.failures) or None)


if __name__ == "__main__":
    main()
