"""The commands for loans."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("lend", Heading.PRIVATE_MONEY, "outcry.features.loans.cli.lend", through_vault=True),
    Command("loan", Heading.PRIVATE_MONEY, "outcry.features.loans.cli.loan", through_vault=True),
    Command("exit-settle", Heading.EXITS, "outcry.features.loans.cli.exit_settle"),
]
