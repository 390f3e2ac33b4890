"""The commands for liquidity pools and conversions."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("convert", Heading.TRADING, "outcry.features.amm.cli.convert", through_vault=True),
    Command("liquidity", Heading.TRADING, "outcry.features.amm.cli.liquidity", through_vault=True),
]
