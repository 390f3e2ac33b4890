"""The protocol versions that this program knows, and what they mean for its node.

    check_known(upgrades, KNOWN)                    # raises before a block of an unknown version
    epoch = unknown_from(index, upgrades, KNOWN)    # at the start: from then on nothing is signed

`consensus.upgrades` says which version is in force. Programs differ in what they know, so a node
takes that as an argument, and tests can run an older program beside a newer one.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import msgspec
import structlog

from outcry.consensus.announcement import Start
from outcry.consensus.block import decode_block
from outcry.consensus.upgrades import FIRST_VERSION, Upgrades, first_unknown
from outcry.exchange.protocol import VERSIONS
from outcry.node.faults import OTHER_RULES_ADVICE, VersionUnknown
from outcry.primitives import codec
from outcry.primitives.protocol_versions import known_faults
from outcry.storage import Index, IndexView

log = structlog.get_logger(__name__)

KNOWN: Final = tuple(rules.digest for rules in VERSIONS[FIRST_VERSION:])
"""The rules of versions 2, 3 and so on that this program knows, each by the bytes that name it."""

PPM: Final = 1_000_000
STARTS_MARK: Final = "protocol/starts"  # what the index keeps of versions that are certain


@dataclass(frozen=True)
class ProtocolStatistics:
    """Versions of the protocol.

    version               version in force
    newest_known          newest version that this node knows
    following             next version; 0 if none was announced
    following_epoch       epoch with which the next version begins; 0 if that is not certain yet
    announced_ppm         part of the power that has announced the next version, in millionths
    stops_before_epoch    epoch before which the node stops, as it does not know its version; or 0
    known_faults          known ways to take money from others in the version in force
    """

    version: int
    newest_known: int
    following: int
    following_epoch: int
    announced_ppm: int
    stops_before_epoch: int
    known_faults: int


def statistics_of(upgrades: Upgrades, known: Sequence[bytes]) -> ProtocolStatistics:
    """Where a network and one of its nodes stand."""
    following, unknown = upgrades.following, first_unknown(upgrades.starts, known)
    return ProtocolStatistics(
        upgrades.version,
        newest_of(known),
        0 if following is None else following.version,
        0 if following is None else following.epoch,
        0 if following is None else PPM * following.power // following.total,
        0 if unknown is None else unknown[1],
        len(known_faults(upgrades.version)),
    )


def newest_of(known: Sequence[bytes]) -> int:
    """The highest version that a program knows."""
    return FIRST_VERSION + len(known)


def check_known(upgrades: Upgrades, known: Sequence[bytes]) -> None:
    """Whether the version in force is one that a program knows. Errors: `VersionUnknown`."""
    found = first_unknown(upgrades.starts, known)
    if found is not None and found[1] <= upgrades.epoch:
        raise VersionUnknown(*found, newest_of(known))


def starts_mark(upgrades: Upgrades) -> tuple[str, bytes]:
    """What the index keeps, so that a node which starts again knows it before it signs."""
    return STARTS_MARK, codec.encode(upgrades.starts)


def stored_starts(index: Index | IndexView) -> list[Start]:
    """Of versions 2, 3 and so on, as far as they were certain with the newest stored block."""
    found = index.mark(STARTS_MARK)
    return [] if found is None else msgspec.msgpack.decode(found, type=list[Start])


def stored_version(index: IndexView, network: bytes) -> int:
    """The version of the newest stored block; the first version if there is none."""
    newest = index.newest()
    wire = None if newest is None else index.blocks.get(newest.block)
    epoch = 0 if wire is None else decode_block(wire, network).epoch
    return FIRST_VERSION + sum(start.epoch <= epoch for start in stored_starts(index))


def unknown_from(index: Index, upgrades: Upgrades, known: Sequence[bytes]) -> int | None:
    """Like `warn_of_unknown`, for a node that starts: if all are silent, no block will come."""
    return warn_of_unknown(max(stored_starts(index), list(upgrades.starts), key=len), known)


def warn_of_unknown(starts: Sequence[Start], known: Sequence[bytes]) -> int | None:
    """Log and return the first epoch whose rules a program does not know, if there is one."""
    found = first_unknown(starts, known)
    if found is None:
        return None
    version, epoch = found
    if version > newest_of(known):
        meaning = (
            "this node stops before that epoch; install a release that knows this version, as "
            "docs/operations/upgrading.md describes"
        )
    else:
        meaning = (
            "this node signs nothing from that epoch on, because its rules for this version differ "
            f"from the network's; {OTHER_RULES_ADVICE}"
        )
    log.warning("upgrade_needed", version=version, epoch=epoch, meaning=meaning)
    return epoch
