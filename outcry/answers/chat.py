"""Responses about chat rooms and their messages."""

import msgspec

from outcry.answers.node import Refusal
from outcry.answers.texts import Cid, Hex, Hex20, Hex32, Number


class RoomView(msgspec.Struct, frozen=True):
    """A room of the chat, by its name. The room of a market has no `owner` and none of the fields
    that follow.

    `about` says what the room is for. An account has to wait `slow_ms` between two messages there.
    If `keep_hours` is not 0, messages are deleted after that time. `moderators` look after the room
    beside its owner. It was opened at block time `since_ms`, and reserves `bond` units of the stake
    token.
    """

    name: str
    owner: Hex20 | None
    about: str = ""
    slow_ms: Number = 0
    keep_hours: Number = 0
    moderators: list[Hex20] = []
    since_ms: Number = 0
    bond: Number = 0


class Rooms(msgspec.Struct, frozen=True):
    """All rooms: those of markets first, then those of communities, oldest first."""

    rooms: list[RoomView]


class MessageView(msgspec.Struct, frozen=True, omit_defaults=True):
    """A message of a room. `time_ms` is the time on its author's clock.

    `signed` are the bytes that the key has signed; they include the messages that this one follows,
    so a client can check everything without trusting the node. From `until_ms` on, the message is
    not shown any more. If several messages change the same thing, the newest counts.

    The `type` is one of these: `say` has a `text`, and the message that it `answers`; `edit` has a
    new `text` for the author's message `target`; `retract` deletes the author's `target`; `react`
    adds a `sign` to it; and `share` shows the author's order in `transaction`, with a `text`.
    Moderators send `pin` with `target` and `pinned`; `hide` with `target`, `hidden` and `reason`;
    and `ban`, which hides the account `banned` until `banned_until_ms`, or ends that with 0. Nodes
    do not store `typing`, nor `seen`, which says that the author has read up to `target`.
    """

    cid: Cid
    room: str
    account: Hex20
    time_ms: Number
    signed: Hex
    type: str
    until_ms: Number = 0
    text: str = ""
    answers: Cid | None = None
    target: Cid | None = None
    sign: str = ""
    transaction: Hex32 | None = None
    banned: Hex20 | None = None
    banned_until_ms: Number = 0
    pinned: bool | None = None
    hidden: bool | None = None
    reason: str = ""


class Messages(msgspec.Struct, frozen=True):
    """Messages of a room, oldest first. For older ones, ask again with `before` = the first CID. A
    new message has to follow `heads`."""

    room: str
    messages: list[MessageView]
    heads: list[Cid]


class Decisions(msgspec.Struct, frozen=True):
    """The decisions of a room's owner and moderators, by time. A program that shows the room
    hides the messages and accounts that these decisions hide, however old the decisions are."""

    room: str
    messages: list[MessageView]


class SealedView(msgspec.Struct, frozen=True):
    """A message of a private room. `signed` are its encrypted bytes, which no node can read."""

    cid: Cid
    time_ms: Number
    signed: Hex


class SealedMessages(msgspec.Struct, frozen=True):
    """Messages of a private room, by time. For later ones, ask again with `since_ms` = the time of
    the last one, which is then sent again."""

    messages: list[SealedView]


class Said(msgspec.Struct, frozen=True, omit_defaults=True):
    """The result for one message: either its CID, or the reason for which it was refused."""

    cid: Cid | msgspec.UnsetType = msgspec.UNSET
    error: Refusal | msgspec.UnsetType = msgspec.UNSET


class AllSaid(msgspec.Struct, frozen=True):
    """One result for each message, in order."""

    results: list[Said]


class ChatData(msgspec.Struct, frozen=True):
    """A stream message with a chat room's new messages, oldest first."""

    messages: list[MessageView]


class SealedData(msgspec.Struct, frozen=True):
    """New messages of a private room, by time. Earlier ones are read with GET /v1/private/ROOM."""

    messages: list[SealedView]
