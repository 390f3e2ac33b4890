"""The types of the API's parameters: bytes, ids and numbers as clients write them."""

from typing import Annotated, Final

import msgspec

from outcry.primitives.codec import AMOUNT_MAX

ROWS_DEFAULT: Final = 100
ROWS_MAX: Final = 1_000  # more rows in one answer: E401
WAIT_MS_MAX: Final = 5_000  # a longer wait for an answer: E401
CID_CHARS_MAX: Final = 128  # longer texts of a CID: refused with E401
TIME_CHARS_MAX: Final = 64  # longer texts of a time: refused with E401
SYMBOL_CHARS_MAX: Final = 25  # longer symbols of markets and tokens: refused with E401
HEX_CHARS_MAX: Final = 65_538  # longer hex in a request is refused with E401
GivenHex = Annotated[  # `unhexed` checks the digits: that costs a twentieth of the pattern
    str,
    msgspec.Meta(max_length=HEX_CHARS_MAX, extra_json_schema={"pattern": "^0x([0-9a-fA-F]{2})+$"}),
]
GivenHex20 = Annotated[
    str, msgspec.Meta(pattern="^0x[0-9a-fA-F]{40}$", description="an address, 0x and 40 hex digits")
]
GivenHex32 = Annotated[
    str, msgspec.Meta(pattern="^0x[0-9a-fA-F]{64}$", description="0x and 64 hex digits")
]
GivenCid = Annotated[str, msgspec.Meta(max_length=CID_CHARS_MAX)]  # the rest: `cid_bytes`
GivenNumber = Annotated[int, msgspec.Meta(ge=0, le=AMOUNT_MAX)]
GivenTime = GivenNumber | Annotated[str, msgspec.Meta(max_length=TIME_CHARS_MAX)]  # see `moment`
SYMBOL_PATTERN: Final = f"^[A-Za-z0-9-]{{1,{SYMBOL_CHARS_MAX}}}$"
GivenSymbol = Annotated[  # its lookup checks the pattern, and suggests near symbols
    str,
    msgspec.Meta(
        max_length=SYMBOL_CHARS_MAX,
        description=f"a symbol of up to {SYMBOL_CHARS_MAX} letters, digits and dashes",
        extra_json_schema={"pattern": SYMBOL_PATTERN},
    ),
]
GivenRoom = Annotated[
    str,
    msgspec.Meta(pattern="^#?[A-Za-z0-9-]{1,24}$", description="the name of a room in /v1/rooms"),
]

Limit = Annotated[int, msgspec.Meta(ge=1, le=ROWS_MAX)]
WaitMs = Annotated[int, msgspec.Meta(ge=0, le=WAIT_MS_MAX)]


class PageQuery(
    msgspec.Struct,
    frozen=True,
    kw_only=True,
    forbid_unknown_fields=True,
    rename={"from_ms": "from", "to_ms": "to"},
):
    """Selects rows between the cursors `after` and `before`, and by block time, [`from`, `to`).

    With `after` or `from` a page has the oldest of them, oldest first; otherwise the newest.
    """

    limit: Limit = ROWS_DEFAULT
    before: GivenNumber | None = None
    after: GivenNumber | None = None
    from_ms: GivenTime | None = None
    to_ms: GivenTime | None = None


class AccountQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    address: GivenHex20
