"""The wire formats of private rooms, from the outside in; all are canonical records.

    payload of a room       a `Letter` or a `Speech`, hidden from who does not know the room
      Letter                from one device to some: `Keys` or `Words`, opened over Olm
      Speech                to all who have the author's keys: `Words`, opened by Megolm
    payload of an inbox     an `Invitation` or an `Advance`, sealed to one chat key

Each device shows a `Card`, and with it the `Ticket` that lets its account in.
"""

from typing import Annotated, Final

import msgspec

from outcry.chat.bodies import Attach, Cid, PrivateBody, Say, check_body
from outcry.chat.faults import MalformedMessage, MessageTooLong, TextRefused
from outcry.primitives.codec import Bytes20, Bytes32, Bytes64, Record, Unsigned
from outcry.primitives.ipfs.cid import cid_of, is_cid
from outcry.primitives.ipfs.dagcbor import encode as encode_block

ACCOUNTS_ITEMS_MAX: Final = 96  # that ever belonged to a group; more: GroupFull
CHANGES_ITEMS_MAX: Final = 254  # times that an account came or went; more: GroupFull
HEADS_ITEMS_MAX: Final = 4  # more heads: MalformedMessage
LACKS_ITEMS_MAX: Final = 8  # sessions that a letter asks for; more: in the next one
NAME_BYTES_MAX: Final = 64  # longer names of groups: MessageTooLong
FILE_NAME_BYTES_MAX: Final = 255  # longer names of files: MessageTooLong

Bytes8 = Annotated[bytes, msgspec.Meta(min_length=8, max_length=8)]
Count = Annotated[int, msgspec.Meta(ge=1, le=CHANGES_ITEMS_MAX)]


class Ticket(Record):
    """A credential, signed by an owner's device `key`, of whether an account belongs to a group.

    It does when `count` is odd: it grows with each time that the account comes or goes.
    """

    count: Count
    key: Bytes32
    signature: Bytes64


class Card(Record):
    """A device in a group: its chat key, and the Olm keys with which others write to it.

    The newest counts. One that `leaves` says that its account goes, with all its devices. The
    signature is by `key` over the group and all other fields.
    """

    account: Bytes20
    key: Bytes32
    identity: Bytes32
    fallback: Bytes32
    time_ms: Unsigned
    leaves: bool
    ticket: Ticket
    signature: Bytes64


class Slot(Record):
    """The encrypted key to a letter for one device, named by the start of its chat key."""

    device: Bytes8
    kind: Annotated[int, msgspec.Meta(ge=0, le=1)]  # of Olm: 0 begins a session
    message: bytes


class Letter(Record, tag=1):
    """A message from the device of `card` to those with a slot; without slots it only says hello.

    `lacks` are sessions whose keys the sender asks for.
    """

    card: Card
    lacks: Annotated[list[Bytes32], msgspec.Meta(max_length=LACKS_ITEMS_MAX)]
    slots: list[Slot]
    content: bytes


class Speech(Record, tag=2):
    """A message of Megolm; only who has the session's keys knows whose it is."""

    session: Bytes32
    message: bytes


class Payload(Record):
    """The plaintext under a room's key."""

    content: Letter | Speech


class Keys(Record, tag=1):
    """The keys to one of the sender's Megolm sessions, from its start."""

    start: bytes


class Words(Record, tag=2):
    """A group message's plaintext. A reader deletes it at `until_ms`, or `read_ms` after reading.

    `author` is the chat key: without it, a member could claim the session of another one.
    """

    author: Bytes32
    time_ms: Unsigned
    until_ms: Unsigned
    read_ms: Unsigned
    heads: Annotated[list[Cid], msgspec.Meta(max_length=HEADS_ITEMS_MAX)]
    body: PrivateBody


class Note(Record):
    """The plaintext of a letter."""

    content: Keys | Words


class Standing(Record):
    """A count of how often an account has joined and left a group; see `Ticket`."""

    account: Bytes20
    count: Count


class Invitation(Record):
    """A group invitation to one chat key, from a device of the owner or of the invited account.

    The account belongs since `since_ms`; `generation` and `made_ms` are the room's. The signature
    is by `key` over the invited chat key and all other fields.
    """

    group: Bytes32
    name: str
    since_ms: Unsigned
    seed: Bytes32
    generation: Unsigned
    made_ms: Unsigned
    members: Annotated[list[Standing], msgspec.Meta(max_length=ACCOUNTS_ITEMS_MAX)]
    ticket: Ticket
    account: Bytes20
    key: Bytes32
    signature: Bytes64


class Advance(Record):
    """The keys to a session in a group, for a chat key whose device has shown no card there yet.

    So an invited account can read before the author has heard of it. The signature is by `key` over
    that chat key and all other fields.
    """

    group: Bytes32
    start: bytes
    account: Bytes20
    key: Bytes32
    signature: Bytes64


def id_of(ciphertext: bytes) -> bytes:
    """The id of what somebody said: only its author can make another one with the same meaning.

    A node's CID would not do: anyone who knows the room can wrap the same words again.
    """
    return cid_of(encode_block(ciphertext))


def check_private_body(body: PrivateBody) -> None:
    """Validate a private body. Errors: `MessageTooLong`, `TextRefused`, `MalformedMessage`."""
    if not isinstance(body, Attach):
        check_body(body)
        return
    if not is_cid(body.cid):
        raise MalformedMessage("the file is not named by a CID")
    check_name(body.name, FILE_NAME_BYTES_MAX)


def check_name(name: str, bytes_max: int) -> None:
    """A text of one line.

    Errors: `MessageTooLong`, `TextRefused`.
    """
    check_body(Say(name))
    if "\n" in name:
        raise TextRefused("a name has only one line; remove the line breaks")
    if len(name.encode()) > bytes_max:
        raise MessageTooLong(len(name.encode()), bytes_max)
