"""Versions of the protocol that several layers depend on, and those with known faults."""

from typing import Final, NamedTuple

PROTOCOL_VERSION: Final = 9  # the rules of this release

ADAPTIVE_VERSION: Final = 6  # from it on, blocks follow the demand, and may wait until they are due
BALLOTS_VERSION: Final = 9  # from it on, all validators elect the voters, and are paid by stake
HELD_FILES_VERSION: Final = 7  # from it on, features hold files, and challenges weigh their sizes
HOURLY_SNAPSHOTS_VERSION: Final = 8  # from it on, validators also sign snapshots within an epoch
RESPONSIVE_VERSION: Final = 8  # from it on, timeouts follow the rounds, and checkpoints the orders
TRIMMED_WALLETS_VERSION: Final = 8  # from it on, a stored account ends with its last used wallet


class KnownFault(NamedTuple):
    """A way to take other people's money, from version `since` until a version has fixed it."""

    since: int
    fixed_in: int
    effect: str


KNOWN_FAULTS: Final = (
    KnownFault(2, 6, "a trader can take the free balance of any seller"),
    KnownFault(3, 6, "a trader can move a debt in perpetual futures to others"),
    KnownFault(
        7, 8, "a trader can trigger others' stop orders, and take cover or a disputed escrow"
    ),
)
"""All warnings of nodes, commands, the SDK and the trading page follow from this table."""

OPERATOR_ADVICE: Final = "have all validators install the newest release, and warn the traders"
TRADER_ADVICE: Final = "do not deposit or trade until it has upgraded, and cancel your open orders"


def known_faults(version: int) -> list[str]:
    """The effects of the known faults of a version."""
    return [fault.effect for fault in KNOWN_FAULTS if fault.since <= version < fault.fixed_in]


def first_safe_version(version: int) -> int:
    """The first version from `version` on that has no known fault, and leads to none."""
    return max(version, *(fault.fixed_in for fault in KNOWN_FAULTS))


def describe_faults(version: int, *, is_reported: bool = False) -> str:
    """The warning about a network that runs this version; empty if it has no known fault.

    `is_reported` means that a node, which may be of a later release, knows of a fault. Its words
    are not repeated, because a dishonest node could give instructions with them.
    """
    effects = ", and ".join(known_faults(version))
    if not effects and not is_reported:
        return ""
    effects = effects or "the node reports a fault that this release does not know"
    return f"this network runs version {version} of the protocol, which is UNSAFE: {effects}"
