"""The commands for funds and their treasury."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("fund", Heading.PRIVATE_MONEY, "outcry.features.funds.cli.fund", through_vault=True),
]
