"""The actions, events, errors and queries of community rooms."""

from typing import Annotated

import msgspec

from outcry.answers.chat import Rooms
from outcry.answers.queries import Query
from outcry.exchange.types.actions import Action
from outcry.exchange.types.events.base import Event
from outcry.exchange.types.faults.orders import ActionFault
from outcry.exchange.types.scopes import Scope
from outcry.primitives.codec import Bytes20, Bytes32, Unsigned


class NotYourRoom(ActionFault, code="E285"):
    """The room belongs to another account, or does not exist."""

    advice = "see its owner with outcry room list, or choose another name"


class RoomsFull(ActionFault, code="E286"):
    """A network can have at most 200 community rooms."""

    advice = "use an existing room, or repeat this when one has closed"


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


ABOUT_CHARS_MAX = 200  # a longer text about a room: refused with E101
SLOW_MS_MAX = 3_600_000  # a longer pause between two messages of an account: refused with E101
KEEP_HOURS_MAX = 87_600  # ten years; to keep messages for longer: refused with E101
MODERATORS_ITEMS_MAX = 16  # more moderators of a room: refused with E101
# ASCII alone, so that nobody looks like somebody else; "$" would let a line feed at the end pass.
RoomName = Annotated[str, msgspec.Meta(pattern=r"^[a-z][a-z0-9-]{2,19}\Z")]
# Neither control characters and line breaks, nor signs that turn the direction of what follows.
About = Annotated[
    str,
    msgspec.Meta(
        max_length=ABOUT_CHARS_MAX,
        pattern=r"^[^\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]*\Z",
    ),
]


class SetRoom(Action, tag=46):
    """Open a community room, or change one's own. See `features.rooms.rules`.

    `about` says what it is for. An account waits `slow_ms` between two messages there, and what is
    said is deleted after `keep_hours`; 0 is as late as possible. So no pause is longer than what
    the room remembers. The `moderators` look after it, beside the owner.
    """

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 2

    name: RoomName
    about: About
    slow_ms: Annotated[int, msgspec.Meta(ge=0, le=SLOW_MS_MAX)]
    keep_hours: Annotated[int, msgspec.Meta(ge=0, le=KEEP_HOURS_MAX)]
    moderators: Annotated[list[Bytes20], msgspec.Meta(max_length=MODERATORS_ITEMS_MAX)]


class CloseRoom(Action, tag=47):
    """End a community room of one's own."""

    scope = Scope.TRANSFER | Scope.CHAT
    weight = 2

    name: RoomName


ROOMS = Query("/v1/rooms", "The rooms of the chat", Rooms)
