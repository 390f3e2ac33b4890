"""`outcry devnet linking`: how often an observer finds out whose money a withdrawal is."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.devnet.cluster import JsonFileOption, SeedOption
from outcry.cli.output import check_target, counted, print_table, write_json

if TYPE_CHECKING:
    from outcry.devnet.lab.linking import Simulation, Survey

PEOPLE_DEFAULT = 700
PERSONS_MIN, PERSONS_MAX = 7, 20_000  # one for each habit; the time grows with the square
EXAMPLES = (
    "Examples: outcry devnet linking | outcry devnet linking --people 7000 --json linking.json | "
    "outcry devnet linking --node http://127.0.0.1:8001"
)


def linking(
    people: Annotated[
        int, typer.Option(min=PERSONS_MIN, max=PERSONS_MAX, help="Number of simulated people.")
    ] = PEOPLE_DEFAULT,
    seed: SeedOption = 1,
    node: Annotated[
        str | None,
        typer.Option(metavar="URL[,URL]", help="Observe this network instead of a simulated one."),
    ] = None,
    json_file: JsonFileOption = None,
) -> None:
    """Try to link private withdrawals to those who shielded the money, from what is public.

    Shows how often that succeeds at each habit of simulated people, and what their wallets said.
    """
    check_target(json_file)
    write_json(json_file, _simulate(people, seed) if node is None else _observe(node))


def _simulate(people: int, seed: int) -> "Simulation":
    from outcry.devnet.lab.linking import simulate

    with counted("people", people) as seen:
        found = simulate(people, seed, seen)
    print_table(
        f"withdrawals of {people} people in one pool, seed {seed}",
        ["withdraws", "found out>", "wallets expect>", "owners>", "warned>"],
        [
            (
                row.habit,
                f"{row.found_out:.1%}",
                f"{row.expected:.1%}",
                row.owners,
                f"{row.warned:.0%}",
            )
            for row in found.rows
        ],
    )
    typer.echo("owners: among how many the wallet said that a withdrawal hides, the median")
    return found


def _observe(node: str) -> "Survey":
    from outcry.devnet.lab.linking import survey
    from outcry.features.notes.cli.shielded_wallet import with_viewer
    from outcry.primitives.notes.entries import decode_entry

    log = with_viewer(node, lambda viewer, line: viewer.notes.log(progress=line))
    with counted("entries", len(log)) as seen:
        found = survey([decode_entry(wire) for wire in log], seen)
    if not found.rows:
        typer.echo(f"the pool's log has {found.entries} entries, and no withdrawal yet")
        return found
    print_table(
        f"the latest {found.judged} of {found.withdrawals} withdrawals",
        ["best clue", "withdrawals>", "with one suspect>", "suspects, median>"],
        [(row.clue, row.withdrawals, row.singled_out, row.suspects) for row in found.rows],
    )
    typer.echo("A clue may be a coincidence: only the owners know whether a suspect is right.")
    return found
