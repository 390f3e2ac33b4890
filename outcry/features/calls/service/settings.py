"""`[calls]` in node.toml: the operator's own servers that connect browsers in a call.

[calls]
stun = ["stun:turn.example.org:3478"]
turn = ["turn:turn.example.org:3478", "turns:turn.example.org:5349?transport=tcp"]
turn_secret = "turn.secret"     # the file with coturn's static-auth-secret
"""

from typing import Annotated, Final

import msgspec

URLS_MAX: Final = 4  # of each kind; a file with more is refused with E430

_ADDRESS: Final = r"([A-Za-z0-9.-]{1,253}|\[[0-9A-Fa-f:]{2,39}\])(:[1-9][0-9]{0,4})?"
StunUrl = Annotated[
    str,
    msgspec.Meta(pattern=rf"^stun:{_ADDRESS}\Z", description="a URL such as stun:HOST:3478"),
]
TurnUrl = Annotated[
    str,
    msgspec.Meta(
        pattern=rf"^turns?:{_ADDRESS}(\?transport=(udp|tcp))?\Z",
        description="a URL such as turn:HOST:3478",
    ),
]


class CallsSection(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Your own servers for calls between browsers.

    There is no default server. Without STUN, calls seldom reach beyond a local network; without
    TURN, they fail behind strict firewalls. Anybody can get a TURN credential, so limit the server
    as docs/operations/settings.md shows.
    """

    stun: Annotated[list[StunUrl], msgspec.Meta(max_length=URLS_MAX)] = []
    """Up to 4 URLs, such as `"stun:turn.example.org:3478"`."""
    turn: Annotated[list[TurnUrl], msgspec.Meta(max_length=URLS_MAX)] = []
    """Up to 4 URLs, such as `"turn:turn.example.org:3478"` or
    `"turns:turn.example.org:5349?transport=tcp"`."""
    turn_secret: str = "turn.secret"
    """The file with the secret that node and TURN servers share, of at least 32 bytes. Make one
    with `openssl rand -hex 32`."""
