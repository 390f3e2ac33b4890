"""Room that validators keep for files."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Leased(Event, tag=72, gc=False):
    """Lease `lease` of the file `cid` runs up to and including the epoch `last`.

    It is a new one, or one that runs for longer now; `units` of the stake token were paid.
    """

    source: Bytes32
    account: Bytes20
    lease: Unsigned
    cid: bytes
    size: Unsigned
    pieces: Bytes32
    last: Unsigned
    units: Unsigned


class LeaseEnded(Event, tag=73, gc=False):
    """Validators keep the file no more: its time is over, or its owner has said so."""

    lease: Unsigned
    account: Bytes20
    cid: bytes
