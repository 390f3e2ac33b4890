"""`outcry fund`: liquidity whose provider nobody sees."""

from outcry.cli.option_groups import App
from outcry.features.funds.cli import monitor, opening, reports, trading, treasury

app = App(
    help="Provide liquidity in private, with shares of standard funds.",
    no_args_is_help=True,
    epilog="To begin: outcry fund list",
)
app.add_commands(reports.app, trading.app, monitor.app, opening.app)
app.add_typer(treasury.app, name="treasury")
