"""The route about the rooms of the chat: those of the markets, and those of communities."""

from outcry.answers.account_events import RoomClosedView, RoomSetView
from outcry.answers.chat import Rooms, RoomView
from outcry.answers.queries import Nothing
from outcry.exchange import RoomView as Open
from outcry.features.rooms import types
from outcry.features.rooms.rules import chat_name
from outcry.features.rooms.types import RoomClosed, RoomSet
from outcry.node.api.channels.event_table import Entry, to_account
from outcry.node.api.route import Call, Route
from outcry.node.api.texts import hexed
from outcry.node.chat.speakers import market_rooms


def room_view(room: Open) -> RoomView:
    """A community room."""
    return RoomView(
        name=chat_name(room.name),
        owner=hexed(room.owner),
        about=room.about,
        slow_ms=room.slow_ms,
        keep_hours=room.keep_hours,
        moderators=[hexed(account) for account in room.moderators],
        since_ms=room.since_ms,
        bond=room.bond,
    )


def room_event(event: RoomSet | RoomClosed) -> RoomSetView | RoomClosedView:
    """What an event says to the owner."""
    source = hexed(event.source)
    if isinstance(event, RoomClosed):
        return RoomClosedView(source, chat_name(event.room))
    about = event.room, event.account, event.about, event.slow_ms, event.keep_hours
    moderators = tuple(event.moderators)
    return RoomSetView(source, room_view(Open(*about, moderators, event.since_ms, event.bond)))


async def list_rooms(call: Call[Nothing, Nothing]) -> Rooms:
    markets = call.node.exchange.markets
    return Rooms(
        [
            *(RoomView(room, None) for room in market_rooms(markets)),
            *map(room_view, call.node.exchange.rooms()),
        ]
    )


ROUTES = [Route.of(types.ROOMS, list_rooms)]


ACCOUNT_EVENTS: list[Entry] = [
    to_account(RoomSet, lambda event, _: room_event(event)),
    to_account(RoomClosed, lambda event, _: room_event(event)),
]
