"""Applies to the chat what blocks have changed: its rooms, their moderators, and keys.

A block only leaves a note here, so that recording never waits for the chat's lock or its queries.
"""

from typing import Final

import trio

from outcry.chat import ChatService
from outcry.node.chat.speakers import Speakers
from outcry.node.reading import read
from outcry.storage import ChainRecord

UNCHECKED_KEYS_MAX: Final = 100_000  # with more, what the oldest has signed meanwhile stays


class ChainFollower:
    """The changes that the chat has yet to apply, each with the time of its first block."""

    def __init__(self, service: ChatService, speakers: Speakers) -> None:
        self._service = service
        self._speakers = speakers
        self._keys: dict[tuple[bytes, bytes], int] = {}
        self._rooms: dict[str, int] = {}
        self._noted = trio.lowlevel.ParkingLot()
        self._has_other_rooms = True

    def note(self, record: ChainRecord) -> None:
        """Take note of a recorded block; never waits."""
        since_ms = record.block.time_ms
        self._has_other_rooms |= self._speakers.follow(record.rooms)
        for room in record.rooms:
            if room.owner:
                self._rooms.setdefault(room.room, since_ms)
            else:
                self._rooms.pop(room.room, None)
        for row in record.keys:
            self._keys.setdefault((row.account, row.key), since_ms)
        while len(self._keys) > UNCHECKED_KEYS_MAX:
            del self._keys[oldest := next(iter(self._keys))]
            self._speakers.look_again(*oldest)
        if self._is_behind:
            self._noted.unpark()

    async def run(self) -> None:
        """Apply what is noted, until cancelled."""
        while True:
            while not self._is_behind:
                await self._noted.park()
            await self.catch_up()

    async def catch_up(self) -> None:
        """Apply what has been noted so far. Keys come first, because no room may delay them."""
        keys, self._keys = self._keys, {}
        await read(self._recheck_keys, keys)
        if self._has_other_rooms:
            names, rooms = self._speakers.rooms, dict(self._rooms)
            await read(self._service.set_rooms, names)
            for name, since_ms in rooms.items():
                self._rooms.pop(name, None)
                await read(self._service.recheck_room, name, since_ms)
            self._has_other_rooms = bool(self._rooms) or names != self._speakers.rooms

    @property
    def _is_behind(self) -> bool:
        return self._has_other_rooms or bool(self._keys)

    def _recheck_keys(self, keys: dict[tuple[bytes, bytes], int]) -> None:
        for (account, key), since_ms in keys.items():
            self._service.recheck(account, key, since_ms)
