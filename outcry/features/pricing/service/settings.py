"""`[downloads]` in node.toml: who is paid for downloads beyond the free rate."""

from typing import Annotated

import msgspec

_ADDRESS = msgspec.Meta(
    pattern=r"^(0x[0-9a-fA-F]{40})?\Z", description="an address, 0x and 40 hexadecimal digits"
)


class DownloadsSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section `[downloads]`. Without an `account`, a validator's operator is paid."""

    account: Annotated[str, _ADDRESS] = ""
