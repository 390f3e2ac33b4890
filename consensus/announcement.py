"""A validator's announcement of the protocol versions that its software supports.

    wire = codec.encode(Announcement(rules, starts))        # into a report link, as its answer

It travels where answers to storage challenges do, and is none: programs that know nothing of
versions take it for a wrong answer to nobody's question, and drop it. So validators can be upgraded
one after the other.

It names the rules of every version, and not only a hash over all: so a program that does not know
the newest version can still count what is announced for the one before.
"""

from typing import Annotated, Final

import msgspec

from outcry.primitives import codec
from outcry.primitives.codec import Bytes32, Malformed, Record, Unsigned

VERSIONS_ITEMS_MAX: Final = 100  # after version 1; of a program that knows more these are announced
ANNOUNCEMENT_BYTES_MAX: Final = 8_192  # what a report link has room for; larger: it says nothing
_TAG: Final = "outcry/versions/1"


class Start(Record):
    """The activation of a protocol version at `epoch`; `rules` are the 32 bytes that name it."""

    rules: Bytes32
    epoch: Unsigned


class Announcement(Record, tag=_TAG):
    """The protocol versions that a validator supports, and the activations that it has seen.

    rules    of versions 2, 3 and so on that the program knows, each by the 32 bytes that name it
    starts   of versions 2, 3 and so on, as far as they are certain
    """

    rules: Annotated[list[Bytes32], msgspec.Meta(max_length=VERSIONS_ITEMS_MAX)]
    starts: Annotated[list[Start], msgspec.Meta(max_length=VERSIONS_ITEMS_MAX)]


_HEAD: Final = codec.encode(Announcement([], []))[:-2]


def is_announcement(answer: bytes) -> bool:
    """Whether what a report link carries as an answer means to be an announcement."""
    return answer.startswith(_HEAD)


def decode_announcement(answer: bytes) -> Announcement | None:
    """None for anything else."""
    if not is_announcement(answer) or len(answer) > ANNOUNCEMENT_BYTES_MAX:
        return None
    try:
        return codec.decode(Announcement, answer, bytes_max=ANNOUNCEMENT_BYTES_MAX)
    except Malformed:
        return None
