"""The query for the STUN and TURN servers of a node's operator."""

import msgspec

from outcry.answers.queries import Query


class IceServer(msgspec.Struct, frozen=True):
    """Servers in the form of WebRTC's `RTCIceServer`. For STUN the credentials are empty."""

    urls: list[str]
    username: str
    credential: str


class IceServers(msgspec.Struct, frozen=True):
    """The operator's servers, if any. Their credentials are valid for `valid_s` seconds."""

    servers: list[IceServer]
    valid_s: int


ICE_SERVERS = Query("/v1/calls/servers", "The STUN and TURN servers for calls", IceServers)
