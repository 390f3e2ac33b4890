"""`outcry liquidity`: the commands of providers and sponsors."""

from outcry.cli.option_groups import App
from outcry.features.amm.cli import providing, reports, sponsoring

app = App(help="Provide liquidity to a market's pool, and earn its fees.", no_args_is_help=True)
app.add_commands(providing.app, reports.app, sponsoring.app)
