"""`outcry order follow`: the states of an order, or of any other request, until it is final."""

from typing import TYPE_CHECKING, Annotated

import typer

from outcry.cli.connect import open_viewer
from outcry.cli.option_groups import App, QueryOptions
from outcry.cli.options import envelope_id
from outcry.cli.output import print_json_line

if TYPE_CHECKING:
    from outcry.client import EnvelopeView

POLL_S = 0.5
STATES = ("accepted", "sequenced", "executed", "committed", "final")


def register(app: App) -> None:
    """Add the command to `app`."""
    app.command("follow", epilog="Example: outcry order follow 0x1f..9c --until executed")(follow)


def follow(
    options: QueryOptions,
    envelope: Annotated[
        str, typer.Argument(help="Envelope id, as the command that sent the order printed it.")
    ],
    until: Annotated[
        str,
        typer.Option("--until", metavar="STATE", help=f"Stop at this state: {', '.join(STATES)}."),
    ] = STATES[-1],
) -> None:
    """Show the state of an order, and each further state as it is reached.

    A node accepts the order, validators sequence and execute it, and a rollup block commits it to
    the EVM chain. It is final once that block is deep enough. Exit code 1: it was rejected.
    """
    import trio

    from outcry.cli.running import run

    if until not in STATES:
        raise typer.BadParameter(f"--until must be one of {', '.join(STATES)}")
    identity = envelope_id(envelope)

    async def work() -> str:
        async with open_viewer(options.node) as viewer:
            state = ""
            while True:
                found = await viewer.envelope(identity)
                if found.state != state:
                    state = found.state
                    _print_status(found, as_json=options.as_json)
                if state not in STATES or STATES.index(state) >= STATES.index(until):
                    return state
                await trio.sleep(POLL_S)

    if run(work) not in STATES:
        raise typer.Exit(1)


def _print_status(found: "EnvelopeView", *, as_json: bool) -> None:
    if as_json:
        print_json_line(found)
        return
    where = "" if found.height is None else f" at height {found.height}"
    if found.last_valid is not None:
        where = f", and executed up to height {found.last_valid} or never"
    why = f", {found.code}" if found.code else ""
    typer.echo(f"{found.state}{where}{why}")
