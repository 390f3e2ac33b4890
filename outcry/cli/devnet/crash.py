"""`outcry devnet crash`: the prices of a running network fall, and you see who pays."""

import re
from fractions import Fraction
from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, JsonFileOption, running_cluster
from outcry.cli.output import check_target, print_table, say, write_json
from outcry.cli.running import run
from outcry.devnet.lab.crash.sizes import BORROWERS_MAX, CROWD_TRADERS_MAX

if TYPE_CHECKING:
    from outcry.devnet.check import Finding
    from outcry.devnet.lab.crash import CrashReport, Liquidated, LoanReport

FALL_PERCENT = 40
FALL_PERCENT_MAX = 99
RISE_PERCENT_MAX = 900
MOVE_S_MAX = 3_600
WAIT_S_MAX = 86_400
EXAMPLE = "Example: outcry devnet crash --fall 40% --market BTC-PERP --json crash.json"

_PERCENT = re.compile(r"(\d{1,6}(?:\.\d{1,4})?)%?", re.ASCII)

LoansOption = Annotated[
    int,
    typer.Option(
        min=0,
        max=BORROWERS_MAX,
        help="This many people first borrow against private positions, with real proofs.",
    ),
]
KillOption = Annotated[
    bool, typer.Option(help="With --loans, kill the first validator that proposes a round.")
]


def crash(
    directory: DirectoryOption = UP_DIRECTORY,
    fall: Annotated[
        str | None,
        typer.Option(
            metavar="PERCENT",
            help=f"How far prices fall, up to {FALL_PERCENT_MAX}%. Default: {FALL_PERCENT}%.",
        ),
    ] = None,
    rise: Annotated[
        str | None,
        typer.Option(metavar="PERCENT", help=f"Let them rise instead, up to {RISE_PERCENT_MAX}%."),
    ] = None,
    markets: Annotated[
        list[str] | None,
        typer.Option(
            "--market", help="A perpetual market; repeat it for several. Default: all of them."
        ),
    ] = None,
    seconds: Annotated[
        int,
        typer.Option(
            min=1, max=MOVE_S_MAX, help="How long it takes. Over 10% in a second halts a market."
        ),
    ] = 20,
    crowd: Annotated[
        int | None,
        typer.Option(
            min=0,
            max=CROWD_TRADERS_MAX,
            help="This many traders first open positions that will lose; 0 for none. Default: a "
            "few, if nobody holds a position and there are no --loans.",
        ),
    ] = None,
    wait_s: Annotated[
        int,
        typer.Option(
            "--wait",
            metavar="SECONDS",
            min=1,
            max=WAIT_S_MAX,
            help="How long to wait for good prices, before the move and after it.",
        ),
    ] = 120,
    loans: LoansOption = 0,
    kill: KillOption = True,
    json_file: JsonFileOption = None,
) -> None:
    """Move the prices of a running network fast, show who is liquidated, and count all money.

    The prices stay at their new level. After Ctrl-C they stay where they are at that moment.
    """
    factor = _factor(fall, rise)
    check_target(json_file)
    cluster = running_cluster(directory)

    from outcry.devnet.faults import MoneyMissing
    from outcry.devnet.lab.crash import CrashPlan, run_crash

    plan = CrashPlan(factor, markets or (), seconds, crowd, wait_s, loans, kill)
    report = run(lambda: run_crash(cluster, plan, say, _show_liquidation))
    write_json(json_file, report)
    _show(report)
    for check in _checks(report):
        if not check.holds:
            raise MoneyMissing(f"it is not true that {check.what}: {check.seen}")
    typer.echo("All money is there.")


def _factor(fall: str | None, rise: str | None) -> Fraction:
    """What prices are multiplied by. Errors: BadParameter."""
    if rise is None:
        return 1 - _part("--fall", str(FALL_PERCENT) if fall is None else fall, FALL_PERCENT_MAX)
    if fall is not None:
        raise typer.BadParameter("prices cannot fall and rise; give either --fall or --rise")
    return 1 + _part("--rise", rise, RISE_PERCENT_MAX)


def _part(option: str, text: str, percent_max: int) -> Fraction:
    found = _PERCENT.fullmatch(text.strip())
    if found is None or not 0 < Fraction(found[1]) <= percent_max:
        raise typer.BadParameter(
            f"{option} cannot be {text!r}; give more than 0% and at most {percent_max}%, as in 40%"
        )
    return Fraction(found[1]) / 100


def _show_liquidation(one: "Liquidated") -> None:
    how = "deleveraged" if one.deleveraged else "liquidated"
    trade = f"{one.side}s {one.size} {one.market} at {one.price}"
    mean = f", the mean of {one.trades} trades" if one.trades > 1 else ""
    typer.echo(f"{one.seconds:6.1f} s  {one.name} is {how}: {trade}{mean}")


def _show(report: "CrashReport") -> None:
    print_table(
        f"marks, after {report.seconds:g} s",
        ["market", "before>", "after>", "state"],
        [(one.market, one.before, one.after, one.state) for one in report.markets],
    )
    if report.accounts:
        _show_accounts(report)
    hit = {one.account for one in report.liquidations}
    forced = {one.account for one in report.liquidations if one.deleveraged}
    typer.echo(f"Accounts liquidated: {len(hit)}, of them deleveraged: {len(forced)}.")
    if not hit and report.loans is None:
        typer.echo(
            "To see some, let traders take risks first: --crowd 6. For loans: outcry loan rounds"
        )
    for one in report.markets:
        if one.resting:
            typer.echo(
                f"Liquidations that rest in the book of {one.market} until somebody takes them: "
                f"{one.resting}."
            )
    token = report.token
    typer.echo(
        f"The insurance paid {report.insurance_paid} {token}, and has {report.insurance} {token} "
        f"left. Traders shared a loss of {report.shared} {token}."
    )
    if "0" not in (report.shared, report.insurance):
        typer.echo(
            "The insurance pays only so much for a market in a day; see docs/trading/perpetuals.md."
        )
    if report.loans is not None:
        _show_rounds(report.loans, token)
    print_table(
        "checks",
        ["", "what", "seen"],
        [("ok" if one.holds else "FAIL", one.what, one.seen) for one in _checks(report)],
    )


def _checks(report: "CrashReport") -> list["Finding"]:
    return [*report.checks, *(report.loans.checks if report.loans else ())]


def _show_rounds(loans: "LoanReport", token: str) -> None:
    rows = [
        (
            one.number,
            one.finder,
            "1, disclosed" if one.positions == 1 else one.positions,
            f"{float(one.debt):,.2f}",
            ", ".join(f"{amount} {name}" for name, amount in one.seized.items() if amount != "0"),
            f"{one.health_percent}%",
            " + ".join(map(str, one.took_ms)) if one.took_ms else "-",
        )
        for one in loans.rounds
    ]
    took = "ms to begin + prove + execute>"
    columns = ["round>", "finder", "positions>", f"debt, {token}>", "seized", "health>", took]
    print_table(f"liquidation rounds among {loans.loans} private loans", columns, rows)


def _show_accounts(report: "CrashReport") -> None:
    def sizes(by_market: dict[str, str]) -> str:
        found = [f"{size} {market.removesuffix('-PERP')}" for market, size in by_market.items()]
        return ", ".join(found) or "-"

    def money(amount: str) -> str:
        return "-" if amount == "0" else f"{float(amount):,.2f}"

    print_table(
        f"accounts, in {report.token}; 'given up' was closed against the deleveraged",
        ["name", "position>", "after>", "margin>", "after>", "given up>", "debt>", "shared>"],
        [
            (
                one.name,
                sizes(one.positions_before),
                sizes(one.positions_after),
                money(one.value_before),
                money(one.value_after),
                sizes(one.given_up),
                money(one.debt),
                money(one.shared),
            )
            for one in report.accounts
        ],
    )
