"""The commands for private payments."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command(
        "private", Heading.PRIVATE_MONEY, "outcry.features.notes.cli.private", through_vault=True
    ),
]
