"""The group of all `outcry storage` commands."""

from outcry.cli.operating.storage import car_files, pins, pruning, stat, verify
from outcry.cli.option_groups import App

app = App(
    help="Show, check, repair, prune and shrink the data that a node stores.",
    no_args_is_help=True,
    epilog="Example: outcry storage stat --config alice/node.toml",
)
app.add_commands(stat.app, pruning.app, pins.app, car_files.app, verify.app)
