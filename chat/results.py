"""What the calls of a `ChatService` return."""

from collections.abc import Mapping
from dataclasses import dataclass

from outcry.chat._store import KeptMessage
from outcry.chat.room import RoomStatistics


@dataclass(frozen=True, slots=True)
class Accepted:
    """The result of `accept` for one chat message.

    `is_new` is False for one that was here already: do not pass it on again. `shown` are the
    messages that the history gained, in causal order: none while this one waits for what it
    follows, several when others waited for it.
    """

    cid: bytes
    is_new: bool
    shown: tuple[KeptMessage, ...]


@dataclass(frozen=True, slots=True)
class Absorbed:
    """The result of taking in one page of a room's synchronisation.

    `kept` are the CIDs that were new, `shown` what the history gained, `refused` counts by the
    code of the fault. `next_request` goes to the same peer, at most SYNC_PAGES_MAX times.
    """

    kept: tuple[bytes, ...]
    shown: tuple[KeptMessage, ...]
    refused: Mapping[str, int]
    next_request: bytes | None


@dataclass(frozen=True, slots=True)
class ChatStatistics:
    """The rooms of the chat.

    rooms       messages by room
    accepted    messages that were accepted from clients and peers, since start
    absorbed    messages that came when rooms were compared with other nodes, since start
    refused     messages refused since start, by code: docs/errors.md lists them
    accounts    accounts that have written lately
    """

    rooms: Mapping[str, RoomStatistics]
    accepted: int
    absorbed: int
    refused: Mapping[str, int]
    accounts: int
