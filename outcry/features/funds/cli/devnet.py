"""`outcry devnet providers`: how often an observer names the providers of a fund."""

from typing import Annotated

import typer

from outcry.cli.devnet.cluster import JsonFileOption, SeedOption
from outcry.cli.option_groups import App
from outcry.cli.output import check_target, counted, print_table, write_json

PEOPLE_DEFAULT = 200
PERSONS_MAX = 2_000  # the time grows with the square

app = App()


@app.command(epilog="Example: outcry devnet providers --people 500 --seed 2 --json providers.json")
def providers(
    people: Annotated[
        int,
        typer.Option(min=1, max=PERSONS_MAX, help="Providers from notes, and at each level."),
    ] = PEOPLE_DEFAULT,
    seed: SeedOption = 1,
    json_file: JsonFileOption = None,
) -> None:
    """Try to name simulated providers of a fund, from what is public.

    Shows how often that succeeds for each habit and level, and what their privacy scores said.
    """
    from outcry.devnet.lab.linking.funds import STEPS, simulate_providers
    from outcry.features.funds.types.terms import LEVELS

    check_target(json_file)
    total = sum(people // size * size for size in (1, *LEVELS))
    with counted("providers", total) as seen:
        rows = simulate_providers(people, seed, seen)
    columns = ["buys", "moves", *(f"{step}>" for step in STEPS)]
    print_table(f"linked steps of {total} providers", columns, [row.cells() for row in rows])
    typer.echo("in brackets: what their scores expect, the mean of 1 / score")
    write_json(json_file, {"people": people, "seed": seed, "rows": rows})
