"""`[feeds]` in node.toml: where a validator reads feeds (docs/feeds/sources.md).

[feeds.sources]
weather = "https://api.brightsky.dev"
rivers = "https://example.org/gauges/{gauge}?key=KEY"
"""

from typing import Annotated, Final

import msgspec

KINDS_MAX: Final = 64  # a file with more is refused with E430
INTERVAL_MS_MAX: Final = 600_000  # so is a longer interval

_Kinds: Final = msgspec.Meta(max_length=KINDS_MAX)
_Interval = Annotated[int, msgspec.Meta(ge=1, le=INTERVAL_MS_MAX)]
_Contact = Annotated[
    str, msgspec.Meta(pattern=r"^[!-~]{0,100}\Z", description="an email address or a URL")
]


class FeedsSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The section `[feeds]` of node.toml. Its tables are by kind of source."""

    sources: Annotated[dict[str, str], _Kinds] = {}
    intervals_ms: Annotated[dict[str, _Interval], _Kinds] = {}
    contact: _Contact = ""
