"""`outcry proven`: the commands of traders, then those of operators."""

from outcry.cli.option_groups import App
from outcry.features.proven.cli import money, orders, reports
from outcry.features.proven.cli.operators import bond, opening

app = App(
    help="Trade in proven markets, where not even all validators can take your money.",
    no_args_is_help=True,
    epilog="To begin: outcry proven status. To leave without any node: outcry exit",
)
app.add_commands(reports.app, orders.app, money.app)
app.add_commands(opening.app, bond.app)
