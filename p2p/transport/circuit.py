"""The socket under a relayed connection."""

from typing import Any

import trio

from outcry.p2p.transport.tcp import ReadAheadStream


class CircuitSocket(ReadAheadStream):
    """One end of a socket pair, whose other end is spliced to a stream with the relay.

    So Noise, Yamux and all limits treat a relayed connection as they treat one over TCP.
    """

    def __init__(self, stream: trio.SocketStream, relay: str, peer: str) -> None:
        super().__init__(stream)
        self.relay = relay
        self.peer = peer

    def get_remote_address(self) -> tuple[str, int]:
        """A name in place of an IP address, under which the circuit's handshakes are counted."""
        return f"{self.relay}/{self.peer}", 0


def circuit_of(connection: Any) -> CircuitSocket | None:
    """The circuit under one of libp2p's connections, or None if the connection is direct."""
    stream = connection.muxed_conn.secured_conn.conn.read_writer.read_write_closer.stream
    return stream if isinstance(stream, CircuitSocket) else None
