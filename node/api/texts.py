"""How clients write bytes, ids and numbers, as types of what routes take; and how to read them.

`answers.texts` has the types of what is answered.
"""

import binascii
from typing import Annotated, Final

import msgspec

from outcry.node.faults import BadRequest
from outcry.primitives.codec import AMOUNT_MAX
from outcry.primitives.ipfs import cid
from outcry.primitives.text.times import read_time

CID_CHARS_MAX: Final = 128  # longer texts of a CID: refused with E401
TIME_CHARS_MAX: Final = 64  # likewise longer texts of a time
HEX_CHARS_MAX: Final = 65_538  # longer hex in a request is refused with E401

GivenHex = Annotated[  # `unhexed` checks the digits: that costs a twentieth of the pattern
    str,
    msgspec.Meta(max_length=HEX_CHARS_MAX, extra_json_schema={"pattern": "^0x([0-9a-fA-F]{2})+$"}),
]
GivenHex20 = Annotated[str, msgspec.Meta(pattern="^0x[0-9a-fA-F]{40}$")]
GivenHex32 = Annotated[str, msgspec.Meta(pattern="^0x[0-9a-fA-F]{64}$")]
GivenCid = Annotated[str, msgspec.Meta(max_length=CID_CHARS_MAX)]  # the rest: `cid_bytes`
GivenNumber = Annotated[int, msgspec.Meta(ge=0, le=AMOUNT_MAX)]
GivenTime = GivenNumber | Annotated[str, msgspec.Meta(max_length=TIME_CHARS_MAX)]  # see `moment`
GivenSymbol = Annotated[str, msgspec.Meta(pattern="^[A-Za-z0-9-]{1,25}$")]
GivenRoom = Annotated[str, msgspec.Meta(pattern="^#?[A-Za-z0-9-]{1,24}$")]


def hexed(data: bytes) -> str:
    """`data` as 0x and lower-case hex."""
    return "0x" + data.hex()


def unhexed(text: str) -> bytes:
    """The bytes of a hex text, at least one. Errors: `BadRequest`."""
    try:
        data = binascii.unhexlify(text[2:]) if text.startswith("0x") else b""
    except ValueError:
        data = b""
    if not data:
        raise BadRequest("this is not hex; write 0x and an even number of hex digits")
    return data


def moment(given: int | str) -> int:
    """The time in ms that a client wrote, see `read_time`. Errors: `BadRequest`."""
    try:
        return read_time(given)
    except ValueError as error:
        raise BadRequest(str(error)) from None


def cid_bytes(text: str) -> bytes:
    """The binary CID that a client wrote. Errors: `BadRequest`."""
    try:
        return cid.from_text(text)
    except ValueError:
        raise BadRequest(
            "this is not the base32 text of a CIDv1 with SHA-256; take it from /v1/blocks"
        ) from None
