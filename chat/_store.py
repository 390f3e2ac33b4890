"""The storage of chat rooms in a node's index, and changes of rooms on their way there."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

import structlog

from outcry.chat._retention import bounds_of
from outcry.chat.admission import Admitted, Spoken, spoken_in
from outcry.chat.discussions import DISCUSSIONS_LANE, DiscussionEntry, DiscussionLane
from outcry.chat.entry import Entry
from outcry.chat.faults import ChatFault, HistoryDamaged
from outcry.chat.room import Change, Room
from outcry.primitives import codec
from outcry.primitives.codec import Malformed, Oversized
from outcry.primitives.faults import RemoteFault
from outcry.storage import ChatRow, Index

NOTHING: Final[Mapping[bytes, Admitted]] = {}
ENTRY_BYTES_MAX: Final = 1_024  # of what a room knows of a message; the largest has 700

log = structlog.get_logger(__name__)


@dataclass(frozen=True, slots=True)
class KeptMessage:
    """A message and its CID, as shown to readers."""

    cid: bytes
    message: Spoken


class Changes:
    """The changes that one call made to rooms; `admitted` are the messages that it brought."""

    def __init__(self) -> None:
        self.admitted: dict[bytes, Admitted] = {}
        self._rooms: dict[str, tuple[Room, list[Change]]] = {}

    def add(self, room: Room, change: Change) -> None:
        """Note a change of a room, in the order in which they happened."""
        self._rooms.setdefault(room.name, (room, []))[1].append(change)

    def by_room(self) -> list[tuple[Room, Change]]:
        """The changes of each room as one: what came and left in between is not in it."""
        return [(room, _sum(room, parts)) for room, parts in self._rooms.values()]


class MessageStore:
    """Messages of all rooms on the disk. Calls block on it."""

    def __init__(self, index: Index) -> None:
        self._index = index

    def names(self) -> list[str]:
        """The rooms of which anything is kept."""
        return self._index.chat_rooms()

    def load(self, name: str, opened_ms: int, history: int) -> Room:
        """A room as it was kept, without what is from before it was opened.

        Errors: `HistoryDamaged`, and the local faults of `storage`.
        """
        room = (
            DiscussionLane() if name == DISCUSSIONS_LANE else Room(name, bounds_of(name, history))
        )
        shape = DiscussionEntry if name == DISCUSSIONS_LANE else Entry
        kept: list[tuple[Entry, bool]] = []
        dropped: list[bytes] = []
        for row in self._index.chat(name):
            try:
                entry = codec.decode(shape, row.entry, bytes_max=ENTRY_BYTES_MAX)
            except (Malformed, Oversized) as fault:
                raise HistoryDamaged(row.cid, fault.sentence) from fault
            if entry.cid != row.cid:
                raise HistoryDamaged(row.cid, "it is listed under another CID")
            if entry.time_ms < opened_ms:
                dropped.append(row.cid)
            else:
                kept.append((entry, bool(row.shown)))
        dropped += room.load(kept).dropped
        if dropped:
            self._index.record_chat([], dropped=dropped)
        if len(room):
            log.info("chat_room_loaded", room=name, messages=len(room))
        return room

    def forget(self, name: str) -> None:
        """Delete all that was said in a room."""
        self._index.record_chat([], dropped=[row.cid for row in self._index.chat(name)])

    def write(self, changes: Changes) -> None:
        """Make changes durable, all or none.

        Errors: the local faults of `storage`; then the rooms have to be loaded again.
        """
        rows: list[ChatRow] = []
        blocks: list[tuple[bytes, bytes]] = []
        shown: list[bytes] = []
        dropped: list[bytes] = []
        for room, change in changes.by_room():
            for cid in change.kept:
                entry = codec.encode(room.entry(cid))
                rows.append(ChatRow(room.name, cid, int(room.is_shown(cid)), entry))
                blocks.append((cid, changes.admitted[cid].block))
            shown += [cid for cid in change.shown if cid not in changes.admitted]
            dropped += change.dropped
        if rows or shown or dropped:
            self._index.record_chat(rows, blocks, shown=shown, dropped=dropped)

    def read(
        self, cids: Iterable[bytes], at_hand: Mapping[bytes, Admitted] = NOTHING
    ) -> tuple[KeptMessage, ...]:
        """Messages by their CIDs, without those that were deleted meanwhile.

        Errors: `HistoryDamaged`.
        """
        wanted = list(cids)
        found = {cid: at_hand[cid].spoken for cid in wanted if cid in at_hand}
        if len(found) < len(wanted):
            blocks = self._index.blocks.get_many([cid for cid in wanted if cid not in found])
            found |= {cid: _message_in(cid, block) for cid, block in blocks.items()}
        return tuple(KeptMessage(cid, found[cid]) for cid in wanted if cid in found)

    def notify(
        self, cids: Sequence[bytes], at_hand: Mapping[bytes, Admitted]
    ) -> tuple[KeptMessage, ...]:
        """New messages of a history, for who listens. While the index is too busy to read others
        than those at hand, listeners find these only in the history.

        Errors: `HistoryDamaged`.
        """
        try:
            return self.read(cids, at_hand)
        except RemoteFault as fault:
            log.warning("chat_not_told", messages=len(cids), code=fault.code)
            return self.read([cid for cid in cids if cid in at_hand], at_hand)


def _message_in(cid: bytes, block: bytes) -> Spoken:
    try:
        return spoken_in(block)
    except ChatFault as fault:
        raise HistoryDamaged(cid, fault.sentence) from fault


def _sum(room: Room, changes: Sequence[Change]) -> Change:
    kept = dict.fromkeys(cid for change in changes for cid in change.kept)
    dropped = dict.fromkeys(cid for change in changes for cid in change.dropped)
    shown = room.in_order(cid for change in changes for cid in change.shown)
    return Change(
        tuple(cid for cid in kept if cid in room),
        tuple(shown),
        tuple(cid for cid in dropped if cid not in room),
    )
