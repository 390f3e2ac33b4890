"""The API's responses about operators' motions and resolutions."""

from typing import Annotated

import msgspec

from outcry.answers.texts import Hex, Hex20, Hex32, Number
from outcry.exchange.types.resolutions import MOTION_KINDS


class MotionView(msgspec.Struct, frozen=True):
    """A motion that is not resolved yet, and the operators who are for it.

    `subject` is the hash of the keys with which the pool would open, or the id of the network to
    which this one would move; for "resume" the height at which the pauses began, as a big-endian
    number. Other kinds repeat `motion` there, and have their `terms` in words. It is resolved
    when `support_ppm` reaches 800,000, or 666,667 for "validator". `record` is the action in
    msgpack, with which another operator can vote for the same.
    """

    kind: Annotated[str, msgspec.Meta(extra_json_schema={"enum": MOTION_KINDS})]
    motion: Hex32
    subject: Hex32
    operators: list[Hex20]
    support_ppm: Number
    terms: str = ""
    record: Hex = "0x"


class MovingView(msgspec.Struct, frozen=True):
    """The network that succeeds this one, its vault, and one of its nodes. This one runs until
    `ends_ms` at least. Before you send money there, check it in the counters of a signed proof."""

    network: Hex32
    vault: Hex20
    node: str
    ends_ms: Number


class ResolutionsView(msgspec.Struct, frozen=True):
    """Open motions, the best supported first; and the move, if one was resolved."""

    motions: list[MotionView]
    moving: MovingView | None
