"""The commands for proven markets, of traders and of operators."""

from outcry.cli.registry import Command, Heading

COMMANDS = [Command("proven", Heading.TRADING, "outcry.features.proven.cli.group")]
