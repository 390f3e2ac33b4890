"""The names of the public chat rooms of listings.

No other room can have such a name: markets are in upper case, and communities begin with "#".
"""

import re
from typing import Final

ROOM_PREFIX: Final = "listing"

_ROOM: Final = re.compile(f"{ROOM_PREFIX}-(0|[1-9][0-9]*)")


def discussion_room(number: int) -> str:
    """The chat room in which anybody can ask about a listing."""
    return f"{ROOM_PREFIX}-{number}"


def discussed_listing(room: str) -> int | None:
    """The number of the listing that a room is named after, or None for any other room."""
    found = _ROOM.fullmatch(room)
    return None if found is None else int(found[1])
