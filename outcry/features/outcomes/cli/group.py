"""`outcry outcome`: markets on prices, weather and matches."""

from outcry.cli.option_groups import App
from outcry.features.outcomes.cli import opening, reports, trading

app = App(
    help="Trade contracts that pay one dollar if an event happens, or if it does not.",
    no_args_is_help=True,
    epilog="Example: outcry outcome list",
)
app.add_commands(reports.app, trading.app, opening.app)
