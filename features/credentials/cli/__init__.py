"""`outcry credential` for holders, and `outcry issuer`."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("credential", Heading.TRADING, f"{__name__}.holder"),
    Command("issuer", Heading.NETWORKS, f"{__name__}.issuer"),
]
