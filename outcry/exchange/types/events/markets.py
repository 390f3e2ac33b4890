"""The events of a market as a whole: halts and reopenings."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Unsigned


class Halted(Event, tag=70):
    """`order` would have traded at `price`, beyond the band: orders wait for an auction now."""

    market: Unsigned
    order: Unsigned
    price: Unsigned


class Reopened(Event, tag=71):
    """The auction of a market that had halted, or opens, is held, and its trades follow.

    From then on orders meet at once.
    """

    market: Unsigned
