"""The protocol versions that this program knows, and what they mean for its node.

    check_known(upgrades, KNOWN, block.epoch)       # raises before a block of an unknown version

`consensus.upgrades` says which version is in force.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import msgspec
import structlog

from outcry.consensus.announcement import Start
from outcry.consensus.upgrades import FIRST_VERSION, Upgrades, first_unknown
from outcry.exchange.protocol import RULES
from outcry.exchange.types.network import NetworkGenesis
from outcry.node.faults import OTHER_RULES_ADVICE, EarlierRules, VersionUnknown
from outcry.primitives import codec
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.storage import Index, IndexView

log = structlog.get_logger(__name__)

_EARLIER: Final = (
    "9cb1d5f00ad5ddc1abf22dda6dee52dda641c7e216ab15520bcba8aff53202ea",
    "80c153ff8473e6827c89fe2382071dcb3b74bc5b2b5d5c75eadb969afb23bc67",
    "eb516ebdad84bb9e63c0c2b2d76068e052db232bb5466928c0bea3841d735873",
    "471d9a302150ddcae0dc4ca56b0f2a1f9cd841befa7497997381a54f07909959",
    "6669782158a95e103c00d7ca2f5838657bb521b9f4e44fad75dc1478bc03ef17",
    "ca13c88124ac396d5532265e0dc019f7e48e5f2744b5fedd2261b491168570c3",
    "66697821cca5f1dbe981e41e6a067f4dba55a1f289673d90a14f3f4cd0327807",
    "08552306510fa01f0b46d0a44f2ebbb19e38588e4dbb93913713282302d9d67a",
)
KNOWN: Final = (*map(bytes.fromhex, _EARLIER), RULES)
"""The names of the rules of versions 2, 3 and so on. The predecessor runs all but the last."""

PPM: Final = 1_000_000
STARTS_MARK: Final = "protocol/starts"  # what the index keeps of versions that are certain
HANDOVER_MARK: Final = "protocol/handover"  # the version for which the node has a state


@dataclass(frozen=True)
class ProtocolStatistics:
    """Versions of the protocol.

    version               version in force
    newest_known          newest version that this node knows
    following             next version; 0 if none was announced
    following_epoch       epoch with which the next version begins; 0 if that is not certain yet
    announced_ppm         part of the power that has announced the next version, in millionths
    stops_before_epoch    epoch before which the node stops, as it does not know its version; or 0
    """

    version: int
    newest_known: int
    following: int
    following_epoch: int
    announced_ppm: int
    stops_before_epoch: int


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
    )


def newest_of(known: Sequence[bytes]) -> int:
    """The highest version that a program knows."""
    return FIRST_VERSION + len(known)


def check_known(upgrades: Upgrades, known: Sequence[bytes], epoch: int) -> None:
    """Check that a program knows the version of an epoch. Errors: `VersionUnknown`."""
    found = first_unknown(upgrades.starts, known)
    if found is not None and found[1] <= epoch:
        raise VersionUnknown(*found, newest_of(known))


def check_first_block(genesis: NetworkGenesis) -> None:
    """Check that this release can execute a network from its genesis. Errors: `EarlierRules`."""
    if genesis.version < PROTOCOL_VERSION:
        raise EarlierRules


def handover_mark(version: int) -> tuple[str, bytes]:
    """What the index keeps once the node has a state from which `version` goes on."""
    return HANDOVER_MARK, codec.encode(version)


def handed_over_version(index: IndexView) -> int:
    """The version of the `handover_mark`; 0 if there is none."""
    found = index.mark(HANDOVER_MARK)
    return 0 if found is None else msgspec.msgpack.decode(found, type=int)


def starts_mark(upgrades: Upgrades) -> tuple[str, bytes]:
    """What the index keeps, so that a node which starts again knows it before it signs."""
    return STARTS_MARK, codec.encode(upgrades.starts)


def stored_starts(index: Index | IndexView) -> list[Start]:
    """Of versions 2, 3 and so on, as far as they were certain with the newest stored block."""
    found = index.mark(STARTS_MARK)
    return [] if found is None else msgspec.msgpack.decode(found, type=list[Start])


def certain_starts(index: Index, upgrades: Upgrades) -> list[Start]:
    """The starts that a node knows before it executes any block: its state may lack some."""
    return max(stored_starts(index), list(upgrades.starts), key=len)


def warn_of_unknown(starts: Sequence[Start], known: Sequence[bytes]) -> None:
    """Log the first version that is certain, and whose rules a program does not know."""
    found = first_unknown(starts, known)
    if found is None:
        return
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
