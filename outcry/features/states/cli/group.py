"""The `state` group."""

from outcry.cli.option_groups import App
from outcry.features.states.cli import deploy, money, owning, run, showing, tokens, trading

app = App(
    help="Use and run proven states, whose operators cannot take your balance.",
    epilog="Example: outcry state deploy",
    no_args_is_help=True,
)
app.add_commands(money.app, trading.app, showing.app)
app.add_commands(deploy.app, run.app, owning.app, tokens.app)
app.add_typer(tokens.group, name="token")
