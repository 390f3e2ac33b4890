"""Limits and defaults in docs/operations/upgrading.md."""

from outcry.consensus.participation.rules import Rules
from outcry.consensus.upgrades import DEVELOPMENT_CHAINS, NOTICE_MS, is_enough
from outcry.primitives.protocol_versions import PREDECESSOR, PROTOCOL_VERSION

_NUMBERS = {3: "three"}
assert is_enough(4, 5)
assert not is_enough(79, 100)

FIGURES = [
    "If four fifths of the power know the next version",
    f"at least {NOTICE_MS // 3_600_000} hours later",
    f"(chain ids {' and '.join(map(str, sorted(DEVELOPMENT_CHAINS)))})",
    f"After {_NUMBERS[Rules(1).idle_epochs_max]} epochs without a vote it is jailed",
    f"this one has version {PROTOCOL_VERSION}",
    f"That *predecessor* is {PREDECESSOR}",
]
