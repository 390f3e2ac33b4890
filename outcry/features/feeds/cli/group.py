"""`outcry feed`: the numbers and choices on which voters agree."""

from outcry.cli.option_groups import App
from outcry.features.feeds.cli import check, reports

app = App(
    help="Show the numbers and choices that validators report, such as weather and scores.",
    no_args_is_help=True,
    epilog="Example: outcry feed list",
)
app.add_commands(reports.app)
app.add_commands(check.app)
