"""`outcry motto`: an account's motto."""

from outcry.cli.connect import send
from outcry.cli.option_groups import App, SendOptions

app = App(help="Publish a motto.", no_args_is_help=True)


@app.command("set", epilog='Example: outcry motto set "Buy low"')
def set_motto(options: SendOptions, text: str) -> None:
    """Replace your account's motto."""
    send(lambda trader: trader.mottos.set(text), "the motto is set", options)
