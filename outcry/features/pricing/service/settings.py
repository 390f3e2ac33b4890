"""`[downloads]` in node.toml: who is paid for downloads beyond the free rate."""

from typing import Annotated

import msgspec

_ADDRESS = msgspec.Meta(
    pattern=r"^(0x[0-9a-fA-F]{40})?\Z", description="an address, 0x and 40 hexadecimal digits"
)


class DownloadsSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Payment for downloads beyond the free rate."""

    account: Annotated[str, _ADDRESS] = ""
    """The account that is paid for downloads. If empty, a validator's operator is paid, and a
    gateway sells none. Credit belongs to this account: if you change it, customers lose theirs, and
    if two nodes name it, each serves the whole credit. See docs/trading/files.md."""
