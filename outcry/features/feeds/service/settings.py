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
    """Where a validator reads feeds; docs/feeds/sources.md has an example."""

    sources: Annotated[dict[str, str], _Kinds] = {}
    """The address of each kind of source, for up to 64 kinds."""
    intervals_ms: Annotated[dict[str, _Interval], _Kinds] = {}
    """The pause between two requests, by kind. Kinds on the same host are paced separately."""
    contact: _Contact = ""
    """Your email address or URL, which sources get in the `User-Agent`."""
