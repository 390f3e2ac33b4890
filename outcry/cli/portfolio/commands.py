"""`outcry portfolio`: all money of an owner, and what it is worth."""

from typing import TYPE_CHECKING, Any

import typer

from outcry.cli.option_groups import App
from outcry.cli.options import ShownArgument
from outcry.cli.output import print_json, print_table
from outcry.cli.parsing.group import ShowsByDefault
from outcry.cli.portfolio.reading import ValueOptions, read_holdings, with_account
from outcry.cli.portfolio.texts import holdings_fields, summary_lines, table_row, value_places
from outcry.cli.routing import portfolio as rebalancing

if TYPE_CHECKING:
    from outcry.client import Viewer

app = App(
    cls=ShowsByDefault,
    help="Show all your money, or keep your tokens at target weights.",
    epilog="Example: outcry portfolio --json",
)


@app.command("show", epilog="Example: outcry portfolio show --in BTC")
def show(options: ValueOptions, address: ShownArgument = None) -> None:
    """Show the holdings of all your accounts, their total value, and your PnL.

    This includes your private money, and money in transit. Of others you see the public holdings.
    """

    async def work(viewer: "Viewer", at: bytes) -> dict[str, Any]:
        return holdings_fields(viewer, await read_holdings(viewer, at, options.reference))

    result = with_account(options, address, work)
    if options.as_json:
        print_json(result)
        return
    places = value_places(result, options.reference)
    if rows := [table_row(row, places) for row in result["holdings"]]:
        columns = ["place", "amount>", "token", f"in {result['reference']}>", "locked"]
        print_table(result["owner"], columns, rows)
    else:
        typer.echo("no holdings found; for your tokens on the chain, see: outcry wallet balance")
    typer.echo("\n".join(summary_lines(result, places)))


app.add_commands(rebalancing.app)
