"""The commands of feeds."""

from outcry.cli.registry import Command, Heading

COMMANDS = [Command("feed", Heading.REPORTS, "outcry.features.feeds.cli.group")]
