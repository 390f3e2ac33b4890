"""The commands for proven states, and the trusted setup for them and for the shielded pool."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command("state", Heading.TRADING, "outcry.features.states.cli.group"),
    Command("ceremony", Heading.NETWORKS, "outcry.features.states.cli.ceremony"),
]
