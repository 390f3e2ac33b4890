"""`outcry devnet participation`: how validators gain and lose power over many epochs."""

from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import JsonFileOption, SeedOption
from outcry.cli.output import check_target, counted, print_table, write_json
from outcry.cli.running import sigterm_interrupts

if TYPE_CHECKING:
    from outcry.devnet.lab.participation import Check, Report

EPOCHS_MIN, EPOCHS_MAX = 2, 2_000
BLOCKS_MIN, BLOCKS_MAX = 16, 200
EXAMPLES = (
    "Examples: outcry devnet participation | "
    "outcry devnet participation --json participation.json --plot participation.png | "
    "outcry devnet participation --epochs 60 --seed 7"
)


def participation(
    epochs: Annotated[
        int, typer.Option(min=EPOCHS_MIN, max=EPOCHS_MAX, help="Number of epochs to simulate.")
    ] = 200,
    blocks: Annotated[
        int,
        typer.Option(
            min=BLOCKS_MIN, max=BLOCKS_MAX, help="Approximate number of blocks in an epoch."
        ),
    ] = 24,
    seed: SeedOption = 1,
    json_file: JsonFileOption = None,
    plot: Annotated[
        Path | None,
        typer.Option(metavar="FILE", help="Draw the power of each profile into FILE, a PNG."),
    ] = None,
) -> None:
    """Simulate Proof of Participation with diligent, flaky, lazy, colluding and other validators.

    Every validator runs the real consensus and exchange, on virtual time: 200 epochs take about
    half an hour. Exit code: 1 if a check fails.
    """
    check_target(json_file)
    check_target(plot)
    with sigterm_interrupts():
        _run(epochs, blocks, seed, json_file, plot)


def _run(epochs: int, blocks: int, seed: int, json_file: Path | None, plot: Path | None) -> None:
    from outcry.devnet.lab.participation import draw, require_matplotlib, simulate

    if plot is not None:
        require_matplotlib()
    with counted("epochs", epochs) as seen:
        outcome = simulate(epochs=epochs, blocks=blocks, seed=seed, progress=seen)
    report = outcome.report
    write_json(json_file, report)
    if plot is not None:
        draw(outcome.history, outcome.cast.calendar, plot)
    _show(report)
    command = f"outcry devnet participation --epochs {epochs} --blocks {blocks} --seed {seed}"
    show_checks(report.checks, command)


def show_checks(checks: "Sequence[Check]", command: str) -> None:
    """Print the checks of the simulation that `command` repeats. Errors: `ParticipationFailed`."""
    from outcry.devnet.faults import ParticipationFailed

    marks = {True: "holds", False: "BROKEN", None: "not reached"}
    for check in checks:
        typer.echo(f"{marks[check.passed]}  {check.asked}")
        typer.echo(f"       {check.seen}")
    broken = [check for check in checks if check.passed is False]
    if broken:
        raise ParticipationFailed(
            f"{len(broken)} of {len(checks)} checks failed, first {broken[0].name}: "
            f"{broken[0].seen}; {ParticipationFailed.advice}: {command}"
        )
    unreached = sum(check.passed is None for check in checks)
    typer.echo(
        f"{len(checks) - unreached} of {len(checks)} checks hold"
        + (f"; {unreached} need more epochs." if unreached else ".")
    )


def _show(report: "Report") -> None:
    print_table(
        f"{report.epochs_run} epochs, {report.blocks} blocks, {report.messages} messages, seed "
        f"{report.seed}; power of one validator",
        [
            "profile",
            "validators>",
            "first>",
            "last>",
            "lowest>",
            "score>",
            "jailed in",
            "slashed in",
            "yield a year>",
        ],
        [
            (
                row.profile,
                row.operators,
                f"{row.first:.2%}",
                f"{row.last:.2%}",
                f"{row.lowest:.2%}",
                "-" if row.score is None else f"{row.score:.3f}",
                _epochs(row.jailed),
                _epochs(row.slashed),
                f"{row.yield_yearly:.2%}",
            )
            for row in report.rows
        ],
    )


def _epochs(found: list[int], shown_max: int = 6) -> str:
    """Epochs as text; only the first few of many."""
    text = " ".join(str(epoch) for epoch in found[:shown_max])
    return text + (" ..." if len(found) > shown_max else "") or "-"
