"""`outcry devnet payments`: private payments on a running network, while a validator cheats."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import UP_DIRECTORY, DirectoryOption, JsonFileOption, running_cluster
from outcry.cli.output import check_target, print_table, say, write_json
from outcry.cli.running import run

if TYPE_CHECKING:
    from outcry.devnet.lab.payments.scenario import ScenarioReport

PAYMENTS_MAX = 100_000
WRONG_PROOFS_MAX = 100
EXAMPLE = "Example: outcry devnet payments --count 200 --wrong 20 --cheat v4"


def payments(
    directory: DirectoryOption = UP_DIRECTORY,
    count: Annotated[
        int, typer.Option(min=1, max=PAYMENTS_MAX, help="Private payments, each with a real proof.")
    ] = 200,
    wrong: Annotated[
        int, typer.Option(min=0, max=WRONG_PROOFS_MAX, help="Wrong proofs that come in between.")
    ] = 20,
    cheat: Annotated[
        str,
        typer.Option(metavar="NAME", help="The validator that brings them. Default: the last one."),
    ] = "",
    json_file: JsonFileOption = None,
) -> None:
    """Let people pay each other privately while a validator brings wrong proofs, and see who pays.

    Then their wallets, the validator's account and all nodes are checked.
    """
    check_target(json_file)
    cluster = running_cluster(directory)

    from outcry.devnet.faults import MoneyMissing
    from outcry.devnet.lab.payments.scenario import Scenario, run_scenario

    report = run(lambda: run_scenario(cluster, Scenario(count, wrong, cheat), say))
    write_json(json_file, report)
    _show(report)
    for check in report.checks:
        if not check.holds:
            raise MoneyMissing(f"it is not true that {check.what}: {check.seen}")
    typer.echo(f"Nothing has stopped, and {report.cheat} has paid for its {wrong} wrong proofs.")


def _show(report: "ScenarioReport") -> None:
    carried = ", ".join(f"{name} {count}" for name, count in report.carried.items())
    print_table(
        "private payments, from the proof until validators have signed them",
        ["payments>", "seconds>", "median s>", "longest s>", "carried by"],
        [(report.payments, report.seconds, report.median_s, report.longest_s, carried)],
    )
    print_table(
        "checks",
        ["", "what", "seen"],
        [("ok" if one.holds else "FAIL", one.what, one.seen) for one in report.checks],
    )
