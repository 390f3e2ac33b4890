"""`outcry shop`: the group of the marketplace's commands."""

from outcry.cli._option_groups import App

app = App(help="Buy and sell goods and services, with the money in escrow.", no_args_is_help=True)
