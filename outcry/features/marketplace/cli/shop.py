"""`outcry shop`: the group of the marketplace's commands."""

from outcry.cli.option_groups import App
from outcry.features.marketplace.cli import (
    browsing,
    buying,
    featured,
    listing,
    members,
    purchases,
    sheets,
    steps,
    talking,
)
from outcry.features.moderation import cli as moderation

app = App(
    help="Buy and sell goods and services, with the money in escrow.",
    epilog="Example: outcry shop search lamp",
    no_args_is_help=True,
)
app.add_commands(browsing.app, buying.app, listing.app, purchases.app, steps.app, talking.app)
app.add_commands(sheets.app, members.app, featured.app, moderation.app)
app.add_typer(members.arbiter_app, name="arbiter")
