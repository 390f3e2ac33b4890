"""Chat as a trader sees it: signing messages, and checking those that a node shows.

A message's author signs its room and the messages that it follows; its CID covers all of it. So
a node can keep messages back, but it cannot change one or make one up.
"""

import re
import time
from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import TYPE_CHECKING
from urllib.parse import quote

import msgspec

from outcry.client.amounts import milliseconds
from outcry.client.faults import ForgedMessage, RefusedByNode
from outcry.client.markets.words import market_symbol
from outcry.client.stream import Stream
from outcry.features.parts.types import TypesPart
from outcry.primitives.ed25519 import SigningKey
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import from_text, to_text
from outcry.primitives.seen import SeenKeys

if TYPE_CHECKING:
    from outcry.chat import Body
    from outcry.chat.bodies import PrivateBody

SEEN_CIDS_MAX = 2_048  # more than a node sends in a snapshot, so that none is shown twice


@dataclass(frozen=True, slots=True)
class ChatView:
    """A chat message, as signed by its author.

    `heads` lists the CIDs of the preceding messages. `time_ms` is the time on the author's clock,
    and `until_ms` is the expiry time, or 0 for none. `body` is the content; see `chat.bodies`.
    `block` holds the bytes that the CID identifies, and is empty in private rooms.
    """

    cid: str
    room: str
    account: str
    time_ms: int
    until_ms: int
    heads: list[str]
    body: "PrivateBody"
    block: bytes = field(default=b"", repr=False)

    @property
    def text(self) -> str:
        """The message's text or file name. Empty if it has neither, as with a reaction."""
        return getattr(self.body, "text", "") or getattr(self.body, "name", "")


class Signed(msgspec.Struct, frozen=True):
    """A chat message from a node, reduced to the signed bytes that contain all its fields."""

    cid: str
    signed: str


class SignedList(msgspec.Struct, frozen=True):
    """A page of a room, and what the next message follows."""

    messages: list[Signed]
    heads: list[str] = []


class _PostResult(msgspec.Struct, frozen=True):
    cid: str = ""
    error: dict[str, str] = {}


class AllSaid(msgspec.Struct, frozen=True):
    """A node's answer to chat messages."""

    results: list[_PostResult]

    def cid(self) -> str:
        """The CID of the only message. Errors: `RefusedByNode`."""
        [result] = self.results
        if result.error:
            error = result.error
            raise RefusedByNode(error["code"], error["message"], error.get("next", ""))
        return result.cid


def room_name(text: str) -> str:
    """Return a room's canonical name, such as `#pit`, `listing-7` or a market symbol."""
    numbered = re.fullmatch("([a-z]+)-[0-9]+", text)
    if numbered and numbered[1] in _room_prefixes():
        return text
    return text.lower() if text.startswith("#") else market_symbol(text)


@cache
def _room_prefixes() -> set[str]:
    return set(TypesPart.gather(lambda part: part.room_prefixes))


def room_path(room: str) -> str:
    """Where a node's API has a room."""
    return f"/v1/chat/{quote(room_name(room), safe='')}"


def sign_talk(
    key: SigningKey,
    account: bytes,
    network: bytes,
    room: str,
    heads: Sequence[str],
    body: "Body",
    lasts_s: float = 0,
) -> bytes:
    """The wire bytes of a message of `account` by a trading key, at this machine's clock.

    Errors: the `ChatFault` with which every node would refuse it.
    """
    # That package also imports what nodes need, so only a program that chats loads it.
    from outcry.chat import HEADS_ITEMS_MAX, sign_message
    from outcry.chat.bodies import as_sent

    now_ms = time.time_ns() // 1_000_000
    until_ms = now_ms + milliseconds(lasts_s) if lasts_s else 0
    followed = [from_text(head) for head in heads][-HEADS_ITEMS_MAX:]
    response = as_sent(body)
    return sign_message(key, network, room, account, now_ms, followed, response, until_ms=until_ms)


def read_talk(
    messages: Sequence[Signed], room: str, network: bytes, endpoint: str
) -> list[ChatView]:
    """Messages that a node shows in a room, as their authors signed them.

    Errors: `ForgedMessage` unless every one is signed by the key that it names, for this room.
    """
    from outcry.chat import admit_message

    found = []
    for shown in messages:
        try:
            admitted = admit_message(bytes.fromhex(shown.signed[2:]), network)
        except (RemoteFault, ValueError):
            raise ForgedMessage(endpoint, shown.cid) from None
        message = admitted.message
        if to_text(admitted.cid) != shown.cid or message.room != room:
            raise ForgedMessage(endpoint, shown.cid)
        found.append(
            ChatView(
                shown.cid,
                room,
                "0x" + message.account.hex(),
                message.time_ms,
                message.until_ms,
                [to_text(head) for head in message.heads],
                message.body,
                admitted.block,
            )
        )
    return found


async def each_once(
    stream: Stream, room: str, network: bytes, endpoint: str
) -> AsyncIterator[ChatView]:
    """The messages of a chat stream, checked, without those that a new snapshot repeats.

    Errors: `ForgedMessage`, and those of the stream.
    """
    seen = SeenKeys(SEEN_CIDS_MAX)
    async for update in stream:
        messages = msgspec.convert(update.data["messages"], list[Signed])
        fresh = [item for item in messages if not seen.has(item.cid)]
        for item in read_talk(fresh, room, network, endpoint):
            seen.add(item.cid)
            yield item
