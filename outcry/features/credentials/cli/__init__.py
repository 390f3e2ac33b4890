"""`outcry credential` for holders, and `outcry issuer`."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("credential", Heading.TRADING, "outcry.features.credentials.cli.holder"),
    Command("issuer", Heading.NETWORKS, "outcry.features.credentials.cli.issuer"),
]
