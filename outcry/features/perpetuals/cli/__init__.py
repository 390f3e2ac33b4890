"""The commands for perpetual futures."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command(
        "position", Heading.TRADING, "outcry.features.perpetuals.cli.position", through_vault=True
    ),
    Command("margin", Heading.TRADING, "outcry.features.perpetuals.cli.margin", through_vault=True),
    Command("oracle", Heading.REPORTS, "outcry.features.perpetuals.cli.oracle"),
]
