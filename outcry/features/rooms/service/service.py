"""Community rooms as rows of the index, from which the chat takes its rules."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from outcry.exchange import Event, Exchange
from outcry.features.rooms.rules import Rooms, chat_name
from outcry.features.rooms.types import RoomClosed, RoomSet
from outcry.node.execution.history import Events
from outcry.node.execution.recorder import Recorder
from outcry.node.service import Service
from outcry.storage import ChainRecord, RoomRow


class RoomsRecorder(Recorder):
    """The recorder of each change of a community room."""

    def add_block(
        self, record: ChainRecord, events: Sequence[Event], by_type: Events
    ) -> ChainRecord:
        if not by_type[RoomSet] and not by_type[RoomClosed]:
            return record
        return replace(record, rooms=[*_changes(events, record.block.height, record.block.time_ms)])

    def add_snapshot(self, record: ChainRecord, exchange: Exchange) -> ChainRecord:
        """The snapshot's own history of rooms is more exact, so it comes last."""
        return replace(record, rooms=[*_open_rooms(exchange), *record.rooms])


class RoomsService(Service):
    """The service that gives the chat the community rooms that are open when the node starts."""

    async def prepare(self) -> None:
        self._node.chat_node.speakers.follow(_open_rooms(self._node.exchange))


def _changes(events: Sequence[Event], height: int, time_ms: int) -> Iterator[RoomRow]:
    """What became of community rooms, in order: one may be closed, and opened by somebody else."""
    for event in events:
        if isinstance(event, RoomSet):
            rules = event.slow_ms, event.keep_hours, b"".join(event.moderators)
            name = chat_name(event.room)
            yield RoomRow(name, height, time_ms, event.since_ms, event.account, *rules)
        elif isinstance(event, RoomClosed):
            yield RoomRow(chat_name(event.room), height, time_ms, 0, b"", 0, 0, b"")


def _open_rooms(exchange: Exchange) -> Iterator[RoomRow]:
    """The open rooms, as if they had always been as they are."""
    for room in exchange.context.the(Rooms).all():
        request, since_ms = room.request, room.since_ms
        rules = request.slow_ms, request.keep_hours, b"".join(request.moderators)
        yield RoomRow(chat_name(request.name), 0, since_ms, since_ms, room.account.address, *rules)
