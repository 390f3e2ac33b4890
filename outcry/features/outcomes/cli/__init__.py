"""The commands of outcome markets."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("outcome", Heading.TRADING, "outcry.features.outcomes.cli.group", through_vault=True)
]
