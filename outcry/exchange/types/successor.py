"""The successor of a network, as the state root names it."""

from typing import Annotated, Final

import msgspec

from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned

URL_CHARS_MAX: Final = 200  # a longer address of a node is refused with E101
MOVED: Final = "moved"  # the tag of a `Moving` in the counters of the state root

NodeUrl = Annotated[
    str, msgspec.Meta(max_length=URL_CHARS_MAX, pattern=r"^https?://[0-9A-Za-z._:/\[\]-]+\Z")
]


class Moving(Record):
    """A resolved move to a successor; the old network runs until block time `ends_ms` at least."""

    network: Bytes32
    vault: Bytes20
    node: NodeUrl
    ends_ms: Unsigned
