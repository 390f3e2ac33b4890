"""Routes that read and post chat messages."""

from collections.abc import Iterable
from typing import Annotated, Final

import msgspec
import trio

from outcry.answers.chat import (
    AllSaid,
    Decisions,
    Messages,
    MessageView,
    Said,
    SealedMessages,
    SealedView,
)
from outcry.answers.parameters import GivenCid, GivenHex, GivenHex32, GivenNumber, GivenRoom
from outcry.answers.queries import Nothing
from outcry.chat import PAGE_MESSAGES_MAX, ChatService, KeptMessage, Message, Sealed, wire_of
from outcry.chat.bodies import described
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.refusals import refusal_of
from outcry.node.api.route import JSON, Call, Route
from outcry.node.api.texts import cid_bytes, hexed, moment, unhexed
from outcry.primitives.faults import RemoteFault
from outcry.primitives.ipfs.cid import to_text

MESSAGES: Final = 50
POSTS_ITEMS_MAX: Final = 32  # more in one request: refused with E401
POST_BYTES_MAX: Final = 300_000  # a larger body: E413
OPENING_S_MAX: Final = 5.0  # a new room that takes longer to open: E806
_LOOK_S: Final = 0.01


class MessagesQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    room: GivenRoom
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_MESSAGES_MAX)] = MESSAGES
    before: GivenCid | None = None


class RoomQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    room: GivenRoom


class Post(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Signed messages, public or sealed ones, the canonical bytes of each in hex."""

    messages: Annotated[list[GivenHex], msgspec.Meta(min_length=1, max_length=POSTS_ITEMS_MAX)]


def message_view(cid: bytes, message: Message) -> MessageView:
    return MessageView(
        cid=to_text(cid),
        room=message.room,
        account=hexed(message.account),
        time_ms=message.time_ms,
        signed=hexed(wire_of(message)),
        until_ms=message.until_ms,
        **described(message.body),
    )


def read_room(chat: ChatService, room: str, limit: int, before: bytes | None) -> Messages:
    """A page of a room. Blocks: call it in a thread. Errors: `UnknownRoom`, `UnknownCursor`."""
    kept = chat.history(room, limit, before)
    return Messages(room, message_views(kept), [to_text(head) for head in chat.heads(room)])


def message_views(kept: Iterable[KeptMessage]) -> list[MessageView]:
    """Messages of a public room."""
    return [
        message_view(item.cid, item.message) for item in kept if isinstance(item.message, Message)
    ]


async def _wait_open(node: NodeInterface, room: str) -> None:
    """Wait for a room that the chain has already, since the chat follows blocks by itself."""
    if room in node.chat.rooms or all(f"#{one.name}" != room for one in node.exchange.rooms()):
        return
    with trio.move_on_after(OPENING_S_MAX):
        while room not in node.chat.rooms:
            await trio.sleep(_LOOK_S)


async def list_messages(call: Call[MessagesQuery, Nothing]) -> Messages:
    """A page of a room's messages. Errors: `UnknownRoom`, `UnknownCursor`.

    For older ones, set `before` to the `cid` of the oldest message.
    """
    query = call.parameters
    before = None if query.before is None else cid_bytes(query.before)
    await _wait_open(call.node, query.room)
    return await call.services.read(read_room, call.node.chat, query.room, query.limit, before)


async def list_decisions(call: Call[RoomQuery, Nothing]) -> Decisions:
    """A room's moderation decisions. Errors: `UnknownRoom`."""
    room = call.parameters.room
    await _wait_open(call.node, room)
    kept = await call.services.read(call.node.chat.decisions, room)
    return Decisions(room, message_views(kept))


class SealedQuery(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    room: GivenHex32
    since_ms: GivenNumber = 0
    limit: Annotated[int, msgspec.Meta(ge=1, le=PAGE_MESSAGES_MAX)] = MESSAGES


def sealed_views(kept: Iterable[KeptMessage]) -> list[SealedView]:
    """Messages of a private room."""
    return [
        SealedView(to_text(item.cid), item.message.time_ms, hexed(wire_of(item.message)))
        for item in kept
        if isinstance(item.message, Sealed)
    ]


async def list_sealed(call: Call[SealedQuery, Nothing]) -> SealedMessages:
    """What a private room holds; a room that nobody wrote to is empty.

    To read on, set `since_ms` to the time of the last message, which comes again. Set `limit` above
    120, as so many can have one time.
    """
    query = call.parameters
    arguments = unhexed(query.room), moment(query.since_ms), query.limit
    kept = await call.services.read(call.node.chat.private_room, *arguments)
    return SealedMessages(sealed_views(kept))


async def post_messages(call: Call[Nothing, Post]) -> AllSaid:
    """Take signed messages.

    From: any holder of a key with the scope to chat, or that of a private room.
    Checks: allowance; then all that the room of each checks.
    Effects: those that pass are kept and gossiped.
    Errors: `BadRequest`, `TooManyRequests`, then none was taken; each result tells its own.
    """
    wires = [unhexed(text) for text in call.body.messages]
    call.services.allowance.spend_messages(call.client, len(wires))
    return AllSaid([_post_result(outcome) for outcome in await call.node.say(wires)])


def _post_result(outcome: bytes | RemoteFault) -> Said:
    if isinstance(outcome, RemoteFault):
        return Said(error=refusal_of(outcome))
    return Said(cid=to_text(outcome))


CHAT_ROUTES = [
    Route(
        "GET",
        "/v1/chat/{room}",
        "A room's messages, oldest first",
        list_messages,
        Messages,
        MessagesQuery,
    ),
    Route(
        "GET",
        "/v1/chat/{room}/decisions",
        "The decisions of a room's owner and moderators",
        list_decisions,
        Decisions,
        RoomQuery,
    ),
    Route(
        "GET",
        "/v1/private/{room}",
        "A private room's messages, by time",
        list_sealed,
        SealedMessages,
        SealedQuery,
    ),
    Route(
        "POST",
        "/v1/chat",
        "Post signed chat messages",
        post_messages,
        AllSaid,
        body={JSON: Post},
        body_bytes_max=POST_BYTES_MAX,
    ),
]
