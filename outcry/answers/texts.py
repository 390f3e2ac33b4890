"""The field types with which responses write bytes, numbers and words.

/v1/openapi.json tells all of it, and a node keeps to it. Decoding checks no more than the type in
JSON: a later node may say a word that this version does not know, and is understood all the same.
"""

from typing import Annotated, Any, Final, Literal, get_args

import msgspec

from outcry.primitives.codec import AMOUNT_MAX


def _like(pattern: str) -> msgspec.Meta:
    return msgspec.Meta(extra_json_schema={"pattern": pattern})


ALWAYS: Final = msgspec.Meta(extra_json_schema={"x-always": True})
"""For a field with a default: a program that makes such a value may leave it out, a node never
does."""


def one_of(words: Any) -> msgspec.Meta:
    """For a field that holds one of the words of a `Literal`."""
    return msgspec.Meta(extra_json_schema={"enum": sorted(get_args(words))})


Hex = Annotated[str, _like("^0x([0-9a-f]{2})*$")]
Hex20 = Annotated[str, _like("^0x[0-9a-f]{40}$")]
Hex32 = Annotated[str, _like("^0x[0-9a-f]{64}$")]
Hex64 = Annotated[str, _like("^0x[0-9a-f]{128}$")]
Cid = Annotated[str, _like("^b[a-z2-7]{58}$")]
Number = Annotated[int, msgspec.Meta(extra_json_schema={"minimum": 0, "maximum": AMOUNT_MAX})]

SideText = Literal["buy", "sell"]
Side = Annotated[str, one_of(SideText)]
