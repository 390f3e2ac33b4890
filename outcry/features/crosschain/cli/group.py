"""`outcry crosschain`: quotes, solvers, and swaps that have begun."""

from outcry.cli.option_groups import App
from outcry.features.crosschain.cli import chains, reports, swaps, watch

app = App(
    help="Follow deposits from other chains, and withdrawals to them.",
    no_args_is_help=True,
    epilog="To begin: outcry crosschain quotes",
)
app.add_commands(reports.app, swaps.app, chains.app, watch.app)
