"""What owners are called."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class Named(Event, tag=75, gc=False):
    """An owner is called `name` from now on, or nothing if that is empty.

    Nobody else can have the name that he `left` before block time `until_ms`; empty and 0 where he
    had none.
    """

    source: Bytes32
    account: Bytes20
    name: str
    left: str
    until_ms: Unsigned
