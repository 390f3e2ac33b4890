"""The commands of the marketplace."""

from outcry.cli.registry import Command, Heading

COMMANDS = [Command("shop", Heading.TRADING, "outcry.features.marketplace.cli.shop")]
