"""The term sheet of a community room. A change signs the settings that it keeps, too."""

from typing import TYPE_CHECKING

from outcry.answers.chat import RoomView
from outcry.client.faults import UnknownSymbol
from outcry.client.queries.term_sheets import TermSheet
from outcry.features.rooms.types import SetRoom

if TYPE_CHECKING:
    from outcry.client.viewer import Viewer


def room_sheet(room: SetRoom | RoomView) -> TermSheet:
    """The settings that an action gives a room, or that a node shows."""
    moderators = (one if isinstance(one, str) else f"0x{one.hex()}" for one in room.moderators)
    figures = {
        "about": room.about or "nothing",
        "slow mode": f"{room.slow_ms} ms",
        "messages kept": f"{room.keep_hours} hours" if room.keep_hours else "as the node chooses",
        "moderators": ", ".join(sorted(moderators)) or "none",
    }
    return TermSheet(f"room:{room.name.removeprefix('#')}", figures, can_change=True)


async def _read(viewer: "Viewer", name: str) -> TermSheet:
    rooms = {room.name.removeprefix("#"): room for room in await viewer.rooms() if room.owner}
    if name not in rooms:
        raise UnknownSymbol("room", name, list(rooms))
    return room_sheet(rooms[name])


READERS = {"room": _read}
