"""`outcry devnet simulate --elections`: elections, checks and pay among many validators."""

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.participation import show_checks
from outcry.cli.output import check_target, counted, print_table, write_json

if TYPE_CHECKING:
    from outcry.devnet.lab.elections import Report

VALIDATORS_MIN, VALIDATORS_MAX = 100, 4_096  # with fewer, some profiles would be too small
SEATS_MIN, SEATS_MAX = 16, 64
DAYS_MAX = 3_650
EPOCH_HOURS_MAX = 168


@dataclass(frozen=True)
class ElectionOptions:
    """The options of a simulation of elections."""

    elections: Annotated[
        int | None,
        typer.Option(
            min=VALIDATORS_MIN,
            max=VALIDATORS_MAX,
            metavar="VALIDATORS",
            help="Instead, simulate elections and pay among so many validators, with the first "
            "seed. A year of 1000 takes a few minutes.",
        ),
    ] = None
    seats: Annotated[
        int, typer.Option(min=SEATS_MIN, max=SEATS_MAX, help="With --elections: number of voters.")
    ] = 52
    days: Annotated[
        int, typer.Option(min=1, max=DAYS_MAX, help="With --elections: number of days.")
    ] = 365
    epoch_hours: Annotated[
        int, typer.Option(min=1, max=EPOCH_HOURS_MAX, help="With --elections: length of an epoch.")
    ] = 24
    plot: Annotated[
        Path | None,
        typer.Option(metavar="FILE", help="With --elections: draw power and pay into FILE, a PNG."),
    ] = None


def run_elections(options: ElectionOptions, seed: int, json_file: Path | None) -> None:
    """Simulate, and print the result. Errors: `ParticipationFailed`, `PlotLibraryMissing`."""
    if options.elections is None:
        raise typer.BadParameter("--seats, --days, --epoch-hours and --plot need --elections")
    from outcry.devnet.lab.elections import Settings, draw, simulate
    from outcry.devnet.lab.participation import require_matplotlib

    check_target(options.plot)
    if options.plot is not None:
        require_matplotlib()
    settings = Settings(options.elections, options.seats, options.days, options.epoch_hours, seed)
    with counted("epochs", settings.epochs) as seen:
        report = simulate(settings, seen)
    write_json(json_file, report)
    if options.plot is not None:
        draw(report, options.plot)
    _show(report)
    show_checks(
        report.checks,
        f"outcry devnet simulate --elections {options.elections} --seats {options.seats} --days "
        f"{options.days} --epoch-hours {options.epoch_hours} --seeds {seed}",
    )


def _show(report: "Report") -> None:
    settings = report.settings
    print_table(
        f"{settings.validators} validators, {settings.seats} seats, {settings.epochs} epochs of "
        f"{settings.epoch_hours} h, seed {settings.seed}",
        ["profile", "validators>", "stake>", "mean power>", "peak>", "yield a year>"],
        [
            (
                row.profile,
                row.validators,
                *(f"{one:.2%}" for one in (row.stake, row.power, row.power_peak, row.yield_yearly)),
            )
            for row in report.rows
        ],
    )
