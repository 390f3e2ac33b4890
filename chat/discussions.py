"""Discussions: small public rooms without moderators, of which there may be very many.

A node keeps and synchronises all of them as one lane, so an empty one costs nothing. They share
the lane's bounds and have none of their own: a flood pushes out the messages of the accounts that
have most, not those of one discussion. Messages are ordered by their time alone.

So to push out one of an account's newest five messages, a flood needs 10,000 accounts.
"""

from bisect import bisect_left, insort
from collections import OrderedDict
from collections.abc import Callable
from dataclasses import replace
from itertools import islice
from typing import Final, Literal

import msgspec

from outcry.chat._retention import Bounds, FairRetention, Key
from outcry.chat.admission import Admitted
from outcry.chat.entry import Entry
from outcry.chat.faults import PageInvalid, UnknownCursor
from outcry.chat.room import PAGE_MESSAGES_MAX, Change, Room

DISCUSSIONS_LANE: Final = "~discussions"
DISCUSSION_BOUNDS: Final = Bounds(30, 500, 50_000)
HIDDEN_ITEMS_MAX: Final = 500  # more hidden messages in a page make it shorter
SWEEP_ROOMS_MAX: Final = 256  # are checked for their end at once; the others have the next turns

DiscussionState = Literal["unknown", "open", "ended"]
"""A node that is behind may not know a discussion yet; it deletes only those that have ended."""


class DiscussionEntry(Entry, gc=False):
    """An entry of the lane, with the `room` in which it was written."""

    room: str = ""


def in_lane(admitted: Admitted) -> Admitted:
    """A message of a discussion as the lane keeps it."""
    fields = msgspec.structs.asdict(admitted.entry) | {"heads": [], "room": admitted.room}
    return replace(admitted, room=DISCUSSIONS_LANE, entry=DiscussionEntry(**fields))


class DiscussionLane(Room):
    """The messages of all discussions, with an index by room."""

    def __init__(self) -> None:
        super().__init__(DISCUSSIONS_LANE)
        self._messages = FairRetention(DISCUSSION_BOUNDS)
        self._by_room: OrderedDict[str, list[Key]] = OrderedDict()

    def page_in(self, room: str, limit: int, before: bytes | None) -> list[bytes]:
        """Like `page`, for one discussion, with earlier messages to replace hidden ones.

        Errors: `PageInvalid`, `UnknownCursor`.
        """
        if not 1 <= limit <= PAGE_MESSAGES_MAX:
            raise PageInvalid(limit, PAGE_MESSAGES_MAX)
        if before is not None and before not in self:
            raise UnknownCursor(
                "this node does not have that message; begin again with the newest page"
            )
        keys = self._by_room.get(room, [])
        end = len(keys) if before is None else bisect_left(keys, self._place(before)[1])
        return [cid for _, cid in keys[max(0, end - limit - HIDDEN_ITEMS_MAX) : end]]

    def sweep(self, state_of: Callable[[str], DiscussionState]) -> Change:
        """Drop the messages of ended discussions, among the rooms whose turn it is."""
        due = list(islice(self._by_room, SWEEP_ROOMS_MAX))
        for room in due:
            self._by_room.move_to_end(room)
        ended = [room for room in due if state_of(room) == "ended"]
        return self.drop([cid for room in ended for _, cid in self._by_room[room]])

    def _keep(self, entry: Entry) -> bytes | None:
        leaving = super()._keep(entry)
        if entry.cid in self:
            room, key = self._place(entry.cid)
            insort(self._by_room.setdefault(room, []), key)
        return leaving

    def _drop(self, cid: bytes) -> list[bytes]:
        room, key = self._place(cid)
        keys = self._by_room[room]
        del keys[bisect_left(keys, key)]
        if not keys:
            del self._by_room[room]
        return super()._drop(cid)

    def _place(self, cid: bytes) -> tuple[str, Key]:
        entry = self.entry(cid)
        assert isinstance(entry, DiscussionEntry), "only `in_lane` leads here"
        return entry.room, (entry.time_ms, cid)
