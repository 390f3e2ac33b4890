"""The metadata by which a room keeps and orders a message; the content is in its block.

Public messages (`chat.message`) and those of private rooms (`chat.sealed`) come as the same entry,
so there is one history, one retention and one synchronisation for both.
"""

from enum import IntEnum

from outcry.primitives.codec import Record


class Kind(IntEnum):
    """The kinds of chat message, by how they affect other messages."""

    PLAIN = 0
    EDIT = 1  # other words for `target`: goes when that is taken back
    RETRACT = 2  # takes back `target`
    DECISION = 3  # of a moderator: talk cannot push it out
    PASSING = 4  # sent to current listeners, and kept nowhere


class Entry(Record, gc=False):
    """One message that is kept.

    `author` is who is limited, an account (20 bytes) or a private room (32 bytes); `key` signed it.
    `time_ms` is the author's clock, `until_ms` when it has to be gone, or 0.
    """

    cid: bytes
    author: bytes
    key: bytes
    time_ms: int
    until_ms: int
    heads: list[bytes]
    kind: Kind = Kind.PLAIN
    target: bytes = b""

    @property
    def is_private(self) -> bool:
        """Whether it is of a private room, for which no account answers."""
        return self.author == self.key

    def takes_back(self, other: "Entry") -> bool:
        """Whether this message has another one, or what edits it, deleted.

        Only what its author said before. Decisions, and what takes back, cannot be taken back:
        whether a message is there would depend on which of them a node still keeps.
        """
        return (
            self.kind is Kind.RETRACT
            and self.author == other.author
            and self.time_ms >= other.time_ms
            and other.kind in (Kind.PLAIN, Kind.EDIT)
            and self.target in (other.cid, other.target)
        )
