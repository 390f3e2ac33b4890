"""Reading the messages of the chat, and the history of the keys and rooms that allow them."""

from typing import Any, Final

from outcry.storage._reading import QUERY_ROWS_MAX, Reading, Row, integer
from outcry.storage.rows import ChatRow, KeyRow, RoomRole, RoomRow

_KEY_COLUMNS: Final = "account, key, time_ms, scope, expires_ms, height"
_ROOM_COLUMNS: Final = "room, height, time_ms, since_ms, owner, slow_ms, keep_hours, moderators"
_CHAT_COLUMNS: Final = "room, cid, shown, entry"


class ChatQueries(Reading):
    """The queries for messages, community rooms and trading keys."""

    def key_at(self, account: bytes, key: bytes, time_ms: int) -> KeyRow | None:
        """The authorization of `key` that was in force at block time `time_ms`, or None."""
        return self._one(
            KeyRow,
            f"""SELECT {_KEY_COLUMNS} FROM keys WHERE account = ? AND key = ? AND time_ms <= ?
            ORDER BY time_ms DESC, position DESC LIMIT 1""",
            account,
            key,
            integer(time_ms),
        )

    def room_at(self, room: str, time_ms: int) -> RoomRow | None:
        """How a community room was at block time `time_ms`, or None if there was none.

        `room` is its name in the chat, such as "#lounge".
        """
        found = self._one(
            RoomRow,
            f"""SELECT {_ROOM_COLUMNS}, coalesce((SELECT time_ms FROM rooms AS later
                WHERE later.room = this.room AND later.owner = x''
                AND (later.time_ms, later.position) > (this.time_ms, this.position)
                ORDER BY later.time_ms, later.position LIMIT 1), 0)
            FROM rooms AS this WHERE room = ? AND time_ms <= ?
            ORDER BY time_ms DESC, position DESC LIMIT 1""",
            room,
            integer(time_ms),
        )
        return found if found is not None and found.owner else None

    def role_at(self, room: str, account: bytes, time_ms: int) -> RoomRole:
        """What an account was in a community room at block time `time_ms`: "owner", "moderator", or
        empty for anybody, and where there was no such room."""
        found = self.room_at(room, time_ms)
        return "" if found is None else found.role(account)

    def room_changes(self, height: int, limit: int) -> list[RoomRow]:
        """The last changes of community rooms up to `height` that this node saw, oldest first."""
        return self._changes(RoomRow, f"{_ROOM_COLUMNS}, 0 FROM rooms", height, limit)

    def key_changes(self, height: int, limit: int) -> list[KeyRow]:
        """The last changes of trading keys up to `height` that this node saw, oldest first."""
        return self._changes(KeyRow, f"{_KEY_COLUMNS} FROM keys", height, limit)

    def _changes(self, kind: type[Row], rows: str, height: int, limit: int) -> list[Row]:
        sql = f"SELECT {rows} WHERE height BETWEEN 1 AND ? ORDER BY position DESC LIMIT ?"
        return self._many(kind, sql, integer(height), integer(limit))[::-1]

    def chat_rooms(self) -> list[str]:
        """The rooms of which messages are kept."""
        with self._readers.reading() as connection:
            rows: list[Any] = connection.execute("SELECT DISTINCT room FROM chat").fetchall()
        return [room for (room,) in rows]

    def chat(self, room: str) -> list[ChatRow]:
        """All kept messages of a room in the order in which they were recorded."""
        found: list[ChatRow] = []
        last = 0
        while True:
            with self._readers.reading() as connection:
                page: list[Any] = connection.execute(
                    f"""SELECT position, {_CHAT_COLUMNS} FROM chat
                    WHERE room = ? AND position > ? ORDER BY position LIMIT ?""",
                    (room, last, QUERY_ROWS_MAX),
                ).fetchall()
            if not page:
                return found
            found += [ChatRow._make(row[1:]) for row in page]
            last = page[-1][0]
