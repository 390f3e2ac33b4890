"""Names the operator's STUN and TURN servers, with credentials that soon expire.

The credentials are those of the TURN REST API, which coturn checks with `use-auth-secret`.
"""

import hmac
import time
from base64 import b64encode
from pathlib import Path
from typing import TYPE_CHECKING, Final

from outcry.answers.queries import Nothing
from outcry.features.calls.service.settings import CallsSection
from outcry.features.calls.types import ICE_SERVERS, IceServer, IceServers
from outcry.node.api.route import Call, Route
from outcry.node.faults import ConfigInvalid
from outcry.node.service import Service
from outcry.primitives.text.text_files import TextUnreadable, read_text

if TYPE_CHECKING:
    from outcry.node.node import Node

CREDENTIAL_S: Final = 600  # later, TURN servers open no new relay for it
SECRET_BYTES_MIN: Final = 32  # a shorter one could be guessed from a credential: E430
SECRET_BYTES_MAX: Final = 128  # a longer file: E430


class CallServers(Service):
    """The servers of `[calls]`. The node itself never connects to them."""

    def __init__(self, node: "Node") -> None:
        """Read the secret, if there are TURN servers. Errors: `ConfigInvalid`."""
        super().__init__(node)
        self._section = node.config.section(CallsSection)
        path = node.config.path(self._section.turn_secret)
        self._secret = _read_secret(path) if self._section.turn else b""

    def for_client(self, client: str, now_s: int) -> IceServers:
        """The servers for a client. It is always the same TURN user, so that a quota binds it."""
        servers = [IceServer(self._section.stun, "", "")] if self._section.stun else []
        if self._section.turn:
            user = hmac.digest(self._secret, client.encode(), "sha256")[:8].hex()
            username = f"{now_s + CREDENTIAL_S}:{user}"
            password = b64encode(hmac.digest(self._secret, username.encode(), "sha1"))
            servers.append(IceServer(self._section.turn, username, password.decode()))
        return IceServers(servers, CREDENTIAL_S)


def _read_secret(path: Path) -> bytes:
    advice = "put the TURN server's shared secret there, such as that of: openssl rand -hex 32"
    try:
        secret = read_text(path, bytes_max=SECRET_BYTES_MAX).strip().encode()
    except (OSError, TextUnreadable):
        raise ConfigInvalid(f"calls.turn_secret: cannot read {path}; {advice}") from None
    if len(secret) < SECRET_BYTES_MIN:
        raise ConfigInvalid(f"{path} has fewer than {SECRET_BYTES_MIN} bytes; {advice}")
    return secret


async def list_ice_servers(call: Call[Nothing, Nothing]) -> IceServers:
    """The STUN and TURN servers for calls.

    Anybody can get a TURN credential here. It opens relays for 10 minutes, and each client address
    is one TURN user.
    """
    return call.node.service(CallServers).for_client(call.client, int(time.time()))


ROUTES = [Route.of(ICE_SERVERS, list_ice_servers)]
