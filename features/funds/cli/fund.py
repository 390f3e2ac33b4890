"""`outcry fund`: liquidity whose provider nobody sees."""

from outcry.cli._option_groups import App

app = App(
    help="Provide liquidity in private, with shares of standard funds.",
    no_args_is_help=True,
    epilog="To begin: outcry fund list",
)
