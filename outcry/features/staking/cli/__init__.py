"""The commands for staking."""

from outcry.cli.registry import Command, Heading

COMMANDS = [
    Command(
        "validator", Heading.VALIDATING, "outcry.features.staking.cli.validator", through_vault=True
    ),
    Command("stake", Heading.VALIDATING, "outcry.features.staking.cli.stake", through_vault=True),
    Command("score", Heading.VALIDATING, "outcry.features.staking.cli.score"),
    Command("vote", Heading.VALIDATING, "outcry.features.staking.cli.vote"),
    Command("evidence", Heading.VALIDATING, "outcry.features.staking.cli.evidence"),
]
