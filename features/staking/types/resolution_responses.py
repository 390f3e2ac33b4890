"""The API's responses about operators' motions and resolutions."""

from typing import Annotated, Literal

import msgspec

from outcry.answers.texts import Hex20, Hex32, Number, one_of

MotionKind = Literal[
    "pool",
    "move",
    "pause",
    "resume",
    "token",
    "perpetual",
    "issuer",
    "issuer_removal",
    "validator",
    "admission",
    "terms",
    "fund",
    "treasury",
    "proven",
]


class MotionView(msgspec.Struct, frozen=True):
    """A motion that is not resolved yet, and the operators who are for it.

    `subject` is the hash of the keys with which the pool would open, or the id of the network to
    which this one would move; for "resume" the height at which the pauses began, as a big-endian
    number. Other kinds repeat `motion` there, and have their `terms` in words. It is resolved
    when `support_ppm` reaches 800,000, or 666,667 for "validator".
    """

    kind: Annotated[str, one_of(MotionKind)]
    motion: Hex32
    subject: Hex32
    operators: list[Hex20]
    support_ppm: Number
    terms: str = ""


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
