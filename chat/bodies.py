"""Chat message bodies: text, marks on other messages, and moderators' decisions.

A body never says who or when: that is in the message around it (`chat.message`, or the encrypted
one of a private room). What a reader sees of all bodies together is in `chat.timeline`.

    Say, Share                 words; words about an order of one's own
    Edit, React, Retract       marks on a message: of one's own, of anybody, of one's own
    Pin, Hide, Ban             decisions of a room's owner and moderators
    Typing, Seen               pass by, and are kept nowhere
    Attach                     a file; in private rooms only

Tag 49 is taken by the signals of calls between browsers, which this package passes over.
"""

import unicodedata
from typing import Annotated, Any, Final, TypeVar

import msgspec

from outcry.chat.faults import MalformedMessage, MessageTooLong, TextRefused
from outcry.primitives.codec import Bytes20, Bytes32, Record, Unsigned
from outcry.primitives.ipfs.cid import CID_BYTES, DAG_CBOR, is_cid, to_text
from outcry.primitives.text.human_text import pasted

TEXT_BYTES_MAX: Final = 2_048  # longer texts in UTF-8: MessageTooLong
REASON_BYTES_MAX: Final = 200  # longer reasons of moderators: MessageTooLong
SIGN_BYTES_MAX: Final = 32  # longer reactions: MessageTooLong; an emoji may have 28

_NAMES: Final = {
    "account": "banned",  # of a ban, not its author
    "until_ms": "banned_until_ms",
    "cid": "file",  # of a file, not of the message
}

Cid = Annotated[bytes, msgspec.Meta(min_length=CID_BYTES, max_length=CID_BYTES)]


class Say(Record, tag=1):
    """A text message, optionally in reply to another. A thread is what answers its first one."""

    text: str
    answers: Cid | None = None


class Edit(Record, tag=2):
    """New text for a message of one's own; the newest edit counts."""

    target: Cid
    text: str


class Retract(Record, tag=3):
    """The retraction of a message of one's own, whatever it says: nodes delete it."""

    target: Cid


class React(Record, tag=4):
    """A short sign on a message, such as an emoji; taken back like any message."""

    target: Cid
    sign: str


class Share(Record, tag=5):
    """A message that shows one's own order by transaction id; readers ask the chain for it."""

    transaction: Bytes32
    text: str


class Pin(Record, tag=16):
    """A decision to pin a message, or (`pinned` false) to unpin it; the newest counts."""

    target: Cid
    pinned: bool


class Hide(Record, tag=17):
    """A decision to hide a message from readers, or (`hidden` false) to show it again."""

    target: Cid
    hidden: bool
    reason: str


class Ban(Record, tag=18):
    """A ban, which hides what an account says from now until `until_ms` (Unix); 0 lifts it."""

    account: Bytes20
    until_ms: Unsigned
    reason: str


class Typing(Record, tag=32):
    """A typing indicator: the author is writing."""


class Seen(Record, tag=33):
    """A read receipt: the author has read up to and including a message."""

    target: Cid


class Attach(Record, tag=48):
    """An encrypted file, to be had from nodes by its CID; see `chat.private.files`."""

    cid: Cid
    key: Bytes32
    size: Unsigned
    name: str


Body = Say | Edit | Retract | React | Share | Pin | Hide | Ban | Typing | Seen
Decision = Pin | Hide | Ban
Passing = Typing | Seen
PrivateBody = Body | Attach
B = TypeVar("B", bound=Record)


def check_body(body: Body) -> None:
    """Validate a message body. Errors: `MessageTooLong`, `TextRefused`, `MalformedMessage`."""
    match body:
        case Say(text) | Edit(_, text):
            _check_text(text, TEXT_BYTES_MAX)
        case Share(_, text) if text:
            _check_text(text, TEXT_BYTES_MAX)
        case React(_, sign):
            _check_text(sign, SIGN_BYTES_MAX)
            if any(character.isspace() for character in sign):
                raise TextRefused("a reaction has no spaces; send one sign, such as an emoji")
        case Hide(_, _, reason) | Ban(_, _, reason) if reason:
            _check_text(reason, REASON_BYTES_MAX)
    target = target_of(body)
    if target is not None and not (is_cid(target) and target[1] == DAG_CBOR):
        raise MalformedMessage("the message that it answers or changes is not named by a CID")


def as_sent(body: B) -> B:
    """A body as nodes take it, whatever its words were copied from: see `pasted`."""
    words = {
        name: pasted(getattr(body, name))
        for name in ("text", "reason")
        if name in body.__struct_fields__
    }
    return msgspec.structs.replace(body, **words)


def target_of(body: Body) -> bytes | None:
    """The message that a body is about or answers, if there is one."""
    if isinstance(body, Say):
        return body.answers
    return getattr(body, "target", None)


def described(body: PrivateBody) -> dict[str, Any]:
    """A body as JSON has it: its `type`, and its fields under names of their own."""
    fields: dict[str, Any] = {"type": type(body).__name__.lower()}
    for name in body.__struct_fields__:
        value = getattr(body, name)
        if name in ("answers", "target", "cid") and value is not None:
            value = to_text(value)
        elif isinstance(value, bytes):
            value = "0x" + value.hex()
        fields[_NAMES.get(name, name)] = value
    return fields


def _check_text(text: str, size_max: int) -> None:
    try:
        size = len(text.encode())
    except UnicodeEncodeError:
        raise TextRefused("the text is not valid Unicode; remove lone surrogates") from None
    if size > size_max:
        raise MessageTooLong(size, size_max)
    if not text.strip():
        raise TextRefused("the text is empty; write something")
    if not text.isprintable() and any(_is_control(sign) for sign in text):
        raise TextRefused("the text has control characters; remove all but line breaks")


def _is_control(sign: str) -> bool:
    return unicodedata.category(sign) == "Cc" and sign != "\n"
