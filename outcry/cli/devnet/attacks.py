"""`outcry devnet attacks`: how often attacks on the order succeed under five ordering rules."""

from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import JsonFileOption, SeedOption
from outcry.cli.output import check_target, counted, print_table, write_json
from outcry.cli.running import sigterm_interrupts

if TYPE_CHECKING:
    from outcry.devnet.lab.attacks import Report

VALIDATORS = (5, 9, 13)
TRIALS_MIN, TRIALS_MAX = 500, 10_000_000
EXAMPLES = (
    "Examples: outcry devnet attacks | "
    "outcry devnet attacks --json attacks.json --plot attacks.png | "
    "outcry devnet attacks --validators 9 --trials 5000 --seed 7"
)


def attacks(
    validators: Annotated[
        int, typer.Option(help="Number of validators: 5, 9 or 13, of which 1, 2 or 3 collude.")
    ] = 5,
    trials: Annotated[
        int,
        typer.Option(
            min=TRIALS_MIN, max=TRIALS_MAX, help="Number of attackers that try to read an order."
        ),
    ] = 100_000,
    seed: SeedOption = 1,
    json_file: JsonFileOption = None,
    plot: Annotated[
        Path | None, typer.Option(metavar="FILE", help="Draw the success rates into FILE, a PNG.")
    ] = None,
) -> None:
    """Simulate front-running, sandwiches, censorship and more under five ordering rules.

    Outcry's own rule runs its real code. 100,000 trials take a few minutes. Exit code: 1 if attacks
    succeed more often than allowed, or fail even without protection.
    """
    if validators not in VALIDATORS:
        raise typer.BadParameter(f"--validators cannot be {validators}; choose 5, 9 or 13")
    check_target(json_file)
    check_target(plot)
    with sigterm_interrupts():
        _run(validators, trials, seed, json_file, plot)


def _run(
    validators: int, trials: int, seed: int, json_file: Path | None, plot: Path | None
) -> None:
    from outcry.devnet.faults import AttacksSucceeded
    from outcry.devnet.lab.attacks import attack, draw
    from outcry.devnet.lab.attacks.trials import steps

    if plot is not None:
        from outcry.devnet.lab.participation import require_matplotlib

        require_matplotlib()
    with counted("trials", steps(trials)) as seen:
        report = attack(validators=validators, trials=trials, seed=seed, progress=seen)
    write_json(json_file, report)
    if plot is not None:
        draw(report, plot)
    _show(report)
    missed = [figure for figure in report.figures if not figure.holds]
    if missed:
        raise AttacksSucceeded(
            f"{len(missed)} of {len(report.figures)} checks failed, first {missed[0].name}: "
            f"{missed[0].seen}; {AttacksSucceeded.advice}: outcry devnet attacks --validators "
            f"{validators} --trials {trials} --seed {seed}"
        )
    typer.echo(f"All {len(report.figures)} checks hold.")


def _show(report: "Report") -> None:
    rules = list(report.rows[0].cells)
    print_table(
        f"successful attacks by {report.colluders} of {report.validators} validators, "
        f"{report.trials} trials, seed {report.seed}",
        ["uses", "attack", *(f"{rule}>" for rule in rules)],
        [
            (
                row.goes_by,
                row.attack,
                *("-" if cell is None else f"{cell.share:.1%}" for cell in row.cells.values()),
            )
            for row in report.rows
        ],
    )
    print_table(
        "sandwiches in a liquidity pool, mean USD of an attempt",
        ["attacker", "succeeds>", "profit>", "victim's loss>"],
        [
            (one.attacker, f"{one.share:.1%}", f"{one.profit:z.2f}", f"{one.victim_loss:z.2f}")
            for one in report.sandwiches
        ],
    )
    for figure in report.figures:
        typer.echo(f"{'holds' if figure.holds else 'MISSED'}  {figure.asked}")
        typer.echo(f"       {figure.seen}")
    for aim in report.aims:
        typer.echo(
            f"{'reached' if aim.holds else 'not reached'}, an aim and no promise: {aim.asked}"
        )
        typer.echo(f"       {aim.seen}")
