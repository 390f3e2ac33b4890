"""Flow control: bounds and counts the bytes that peers have sent and nobody has read."""

from typing import Any

from libp2p.stream_muxer.yamux import yamux
from libp2p.stream_muxer.yamux.yamux import DEFAULT_WINDOW_SIZE


def bound_windows() -> None:
    """Have windows grow only where `CreditReader` says so.

    libp2p doubles that of any stream with every read, up to 16 MiB for any peer.
    """
    yamux.MAX_WINDOW_SIZE = DEFAULT_WINDOW_SIZE


def unread_bytes(muxed: Any) -> int:
    """How much waits to be read on all streams of a connection."""
    return sum(map(len, muxed.stream_buffers.values()))
