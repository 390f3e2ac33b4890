"""Figures in docs/operations/keys.md."""

from outcry.cli.connect import UNREACHABLE_S_MAX
from outcry.features.staking.cli.request_file import AGE_HOURS_MAX
from outcry.features.staking.rules.registry import KEYS_RESERVED_EPOCHS
from outcry.node import keys
from outcry.node.settlement.foreign import UNKNOWN_AFTER_S

_NUMBERS = {5: "five", 8: "eight"}

FIGURES = [
    f"for {UNKNOWN_AFTER_S} seconds",
    f"creates {_NUMBERS[len(keys._NAMES)]} keys",
    f"expires after {AGE_HOURS_MAX} hours",
    f"allows it {UNREACHABLE_S_MAX // 60} minutes",
    f"For {KEYS_RESERVED_EPOCHS} epochs a thief",
    f"the first {_NUMBERS[2 * keys._NAMED_BYTES]} hex digits of the old consensus key",
]
