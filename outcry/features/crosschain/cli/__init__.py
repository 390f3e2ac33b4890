"""The commands for swaps with other chains, and for solvers."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("crosschain", Heading.TRADING, "outcry.features.crosschain.cli.group"),
    Command("solver", Heading.OPERATING, "outcry.features.crosschain.cli.solver"),
]
