"""Community rooms."""

from outcry.exchange.types.events.base import Event
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class RoomSet(Event, tag=76, gc=False):
    """A community room is like this from now on; it has been open since block time `since_ms`.

    `moderators` ascend. `bond` units of the stake token are reserved as long as it is open.
    """

    source: Bytes32
    account: Bytes20
    room: str
    about: str
    slow_ms: Unsigned
    keep_hours: Unsigned
    moderators: list[Bytes20]
    since_ms: Unsigned
    bond: Unsigned


class RoomClosed(Event, tag=77, gc=False):
    """A community room has ended, and its bond is free: `account` has closed it, or itself."""

    source: Bytes32
    account: Bytes20
    room: str
